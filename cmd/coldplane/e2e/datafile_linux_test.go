package e2e

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// Where a bundle can go, and what is said where it cannot.
func TestCollectOutputs(t *testing.T) {
	node := "../../../testdata/incident/nodes/cp1"
	dir := t.TempDir()
	p := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"here", "killed.partial"} {
		if err := os.WriteFile(p(name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := syscall.Mkfifo(p("pipe"), 0o600); err != nil {
		t.Fatal(err)
	}
	piped := make(chan int64)
	go func() {
		f, err := os.Open(p("pipe"))
		if err != nil {
			piped <- 0
			return
		}
		defer f.Close()
		n, _ := io.Copy(io.Discard, f)
		piped <- n
	}()
	for _, c := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"--out", p("new.tar.zst")}, exitOK, ""},
		{[]string{"-o", dir}, exitOK, ""},
		{[]string{"-o", p("pipe")}, exitOK, ""},
		{[]string{"-o", "/dev/null"}, exitOK, ""},
		{[]string{"-o", "/dev/full"}, exitFailure, "no space left"},
		{[]string{"-o", p("here")}, exitUsage, "never overwritten"},
		{[]string{"-o", p("killed")}, exitUsage, "If that run was killed"},
		{[]string{"-o", p("none/x.tar.zst")}, exitUsage, "no such directory"},
		{[]string{"-o", p("none") + "/"}, exitUsage, "no such directory"},
		{[]string{"-o", node + "/x.tar.zst"}, exitUsage, "never modifies"},
		{[]string{"-o", p("x"), "--spool", node}, exitUsage, "never modifies"},
	} {
		code, _, errs := coldplane(t, append([]string{"collect", "-q", "--reserve", "0", "--root", node}, c.args...)...)
		if code != c.code || !strings.Contains(errs, c.says) {
			t.Errorf("%v: %d, %s", c.args, code, errs)
		}
	}
	if n := <-piped; n < 1000 {
		t.Errorf("%d bytes came through the pipe", n)
	}
}

// -o names a format where a report is written, and a file where data are: a file's
// name that tells the format is taken for what it is.
func TestFileGivenAsFormat(t *testing.T) {
	node := "../../../testdata/incident/nodes/cp1"
	dir := t.TempDir()
	for name, begins := range map[string]string{"r.json": "{", "r.html": "<!doctype html>"} {
		p := filepath.Join(dir, name)
		if code, out, errs := coldplane(t, "analyze", "-q", "--fail-on", "none", node, "-o", p); code != exitOK || out != "" {
			t.Errorf("%s: %d, %s%s", name, code, out, errs)
		}
		if b, err := os.ReadFile(p); err != nil || !strings.HasPrefix(strings.ToLower(string(b)), begins) {
			t.Errorf("%s: %.40q, %v", name, b, err)
		}
	}
	if code, _, errs := coldplane(t, "analyze", node, "-o", "report.pdf"); code != exitUsage || !strings.Contains(errs, "--out sets the file") {
		t.Errorf("report.pdf: %d, %s", code, errs)
	}
}

// Two collections of one node are not two machines, and the report says so.
func TestNodeCollectedTwice(t *testing.T) {
	var in []string
	for _, name := range []string{"a.tar.zst", "b.tar.zst"} {
		p := filepath.Join(t.TempDir(), name)
		if code, _, errs := coldplane(t, "collect", "-q", "--reserve", "0", "--root", "../../../testdata/incident/nodes/cp1", "-o", p); code != exitOK {
			t.Fatal(errs)
		}
		in = append(in, p)
	}
	_, out, errs := coldplane(t, append([]string{"analyze", "--fail-on", "none"}, in...)...)
	if s := strings.Join(strings.Fields(out), " "); !strings.Contains(s, "The state of cp1 is taken from") || strings.Contains(s, "cp1~2") {
		t.Errorf("%.1000s\n%s", out, errs)
	}
}
