package e2e

import (
	"strings"
	"testing"
)

// An input that cannot be used beside good ones is an error of the whole run,
// after everything else was answered; findings come first.
func TestUnusableInputBesideGoodOnes(t *testing.T) {
	cp1 := sampleDir + "/nodes/cp1"
	for _, c := range []struct {
		args []string
		want int
	}{
		{[]string{"analyze", cp1, "/nonexistent", "--fail-on", "none"}, exitUsage},
		{[]string{"analyze", "-q", cp1, "/nonexistent", "--fail-on", "none"}, exitUsage},
		{[]string{"analyze", cp1, "/nonexistent"}, exitFindings},
		{[]string{"analyze", cp1, "--fail-on", "none"}, exitOK},
		{[]string{"certs", cp1, "/nonexistent", "--fail-on", "none"}, exitUsage},
		{[]string{"analyze", cp1, "--rules", "STA,-STA"}, exitUsage},
	} {
		code, out, errs := command(t, append(c.args, "--as-of", "2026-05-12T09:30:00Z")...)
		if code != c.want {
			t.Errorf("%v: exit %d, want %d: %s", c.args, code, c.want, errs)
		}
		if c.args[len(c.args)-1] == "STA,-STA" {
			if !strings.Contains(errs, "selects no rule") {
				t.Errorf("%v: %s", c.args, errs)
			}
			continue
		}
		if !strings.Contains(out, "cp1") {
			t.Errorf("%v: the good input was not answered", c.args)
		}
		if strings.Contains(strings.Join(c.args, " "), "nonexistent") && !strings.Contains(errs, "/nonexistent: ") {
			t.Errorf("%v: nothing says what was wrong: %q", c.args, errs)
		}
	}
}
