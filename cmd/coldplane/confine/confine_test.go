package confine

import "testing"

func TestVerdict(t *testing.T) {
	for _, c := range []struct {
		code          int
		signal, crash string
		spent         bool
		want          End
	}{
		{code: Exit(0), want: End{}},
		{code: Exit(130), want: End{Code: 130}},
		{code: 2, crash: "fatal error: runtime: out of memory\n\nruntime stack:", want: End{Died: "out of memory", Limit: "memory"}},
		{code: 2, crash: "runtime/cgo: pthread_create failed: Resource temporarily unavailable\nSIGABRT: abort", want: End{Died: "out of memory", Limit: "memory"}},
		{code: 2, crash: "SIGSEGV: segmentation violation\nPC=0x439e5d m=4 sigcode=1 addr=0x0\n\ngoroutine 0 gp=0x308b7336d860 m=4 [idle]:\nruntime.(*spanQueue).tryDrain", want: End{Died: "out of memory", Limit: "memory"}},
		{code: 2, crash: "SIGSEGV: segmentation violation\nPC=0x439e5d m=4\n\ngoroutine 7 [running]:\n", want: End{Died: "SIGSEGV: segmentation violation"}},
		{code: 2, crash: "runtime: goroutine stack exceeds 1000000000-byte limit\n", want: End{Died: "runtime: goroutine stack exceeds 1000000000-byte limit"}},
		{code: -1, signal: "terminated by signal killed", spent: true, want: End{Died: "CPU time limit exceeded", Limit: "cpu"}},
		{code: -1, signal: "terminated by signal killed", want: End{Died: "terminated by signal killed"}},
		{code: 1, want: End{Died: "exit code 1"}},
	} {
		c.want.Crash = ""
		got := verdict(c.code, c.signal, c.crash, c.spent)
		got.Crash = ""
		if got != c.want {
			t.Errorf("%d %q %q: %+v, want %+v", c.code, c.signal, c.crash, got, c.want)
		}
	}
}

func TestLevel(t *testing.T) {
	for _, c := range []struct {
		abi  int
		want string
	}{{0, "no Landlock in this kernel"}, {1, "Landlock version 1 (files)"}, {4, "Landlock version 4 (files, TCP)"}} {
		if got := (Level{ABI: c.abi}).String(); got != c.want {
			t.Errorf("%d: %q, want %q", c.abi, got, c.want)
		}
	}
}
