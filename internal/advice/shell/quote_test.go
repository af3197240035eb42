package shell

import (
	"os/exec"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// Every quoted string must reach a command as it was.
func TestQuoteSurvivesTheShell(t *testing.T) {
	for _, shell := range []string{"bash", "dash"} {
		t.Run(shell, func(t *testing.T) { quoteSurvives(t, shell) })
	}
}

func quoteSurvives(t *testing.T, shell string) {
	testenv.Tool(t, shell)
	for _, s := range []string{
		"/etc/kubernetes/manifests/etcd.yaml", "a b", "it's", "$(rm -rf /)", "`id`", "a;b", "a\nb", "a\x1b[31mb", "한글", "", `back\slash`, `\'`, "*", "~root", "a\"b", "!x",
		"e\t';echo ran;#%s)", `a\x09`, "##[a]",
	} {
		out, err := exec.Command(shell, "-c", report.Visible("printf %s "+Quote(s), 0)).Output()
		if err != nil || string(out) != s {
			t.Errorf("Quote(%q) = %s reaches the command as %q, %v", s, Quote(s), out, err)
		}
		if strings.ContainsAny(Quote(s), "\n\x1b") {
			t.Errorf("Quote(%q) holds a control character", s)
		}
	}
}

func TestNamesAreNeverOptions(t *testing.T) {
	if got := Quote("--all"); got != "./--all" {
		t.Errorf("Quote: %s", got)
	}
	for in, want := range map[string]string{"v1beta1.metrics.k8s.io": "v1beta1.metrics.k8s.io", "system:node": "system:node",
		"--all": "NAME", "": "NAME", "/etc/kubernetes/manifests/etcd": "NAME", "../x": "NAME", "a b": "NAME", "a$(id)": "NAME", "a\n": "NAME"} {
		if got := Object(in); got != want {
			t.Errorf("Object(%q) = %s, want %s", in, got, want)
		}
	}
}
