package report_test

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"coldplane/report"
	"coldplane/report/reporttest"
)

func TestVisible(t *testing.T) {
	for _, c := range []struct{ in, want string }{
		{"plain /etc/kubernetes", "plain /etc/kubernetes"},
		{"\x1b[31m\x07", `\x1b[31m\x07`},
		{"a\u009bb\u202ec", `a\u009bb\u202ec`},
		{"a\nb\tc\r", `a\nb\tc\x0d`},
		{"bad \xff", `bad \xff`},
		{`C:\windows \n`, `C:\windows \\n`},
		{"##vso[task.x]y ##[error]", `\x23#vso[task.x]y \x23#[error]`},
		{"::error::x and ::set-output name=a::b", `\x3a:error::x and \x3a:set-output name=a::b`},
		{"::1 and fe80::1 and ::ffff:10.0.0.1 a::b::c ## head", "::1 and fe80::1 and ::ffff:10.0.0.1 a::b::c ## head"},
		{"노드 控制面", "노드 控制面"},
		{"a\u3164b\ufe0f", `a\u3164b\ufe0f`}, // a filler and a variation selector show nothing
	} {
		if got := report.Visible(c.in, 0); got != c.want {
			t.Errorf("%q: got %q, want %q", c.in, got, c.want)
		}
	}
	if got := report.Visible("abcdef", 3); got != "abc…" {
		t.Errorf("cut: %q", got)
	}
}

// FuzzVisible: nothing that comes out is invisible, changes how its neighbours show,
// or begins a command of a CI system's log.
func FuzzVisible(f *testing.F) {
	for _, s := range reporttest.HostileStrings() {
		f.Add(s, 80)
	}
	f.Fuzz(func(t *testing.T, s string, max int) {
		out := report.Visible(s, max)
		if !utf8.ValidString(out) || strings.Contains(out, "##[") || strings.Contains(out, "##vso[") {
			t.Fatalf("%q", out)
		}
		for _, r := range out {
			if unicode.In(r, unicode.Cc, unicode.Cf, unicode.Co, unicode.Zl, unicode.Zp) {
				t.Fatalf("%U in %q", r, out)
			}
		}
	})
}

func TestSentence(t *testing.T) {
	for in, want := range map[string]string{
		"Check the clock first. Then renew.": "Check the clock first.",
		"Copy it, e.g. with tar. Then stop.": "Copy it, e.g. with tar.",
		"Run kubeadm 1.30 once":              "Run kubeadm 1.30 once",
		"시계를 먼저 확인하십시오. 그다음 갱신하십시오.":         "시계를 먼저 확인하십시오.",
		"": "",
	} {
		if got := report.Sentence(in); got != want {
			t.Errorf("Sentence(%q) = %q, want %q", in, got, want)
		}
	}
}

func TestVisibleCommand(t *testing.T) {
	for in, want := range map[string]string{`tr '\0' '\n'`: `tr '\0' '\n'`, "echo \x1b '\\n'": `echo \x1b '\\n'`} {
		if got := report.VisibleCommand(in); got != want {
			t.Errorf("%q: got %s, want %s", in, got, want)
		}
	}
}
