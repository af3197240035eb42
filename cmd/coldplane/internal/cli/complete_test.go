package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// completions are what a shell is offered for the last of args, without descriptions.
func completions(t *testing.T, args ...string) []string {
	t.Helper()
	_, out, _ := command(t, append([]string{cobra.ShellCompNoDescRequestCmd}, args...)...)
	return slices.DeleteFunc(strings.Split(out, "\n"), func(s string) bool { return s == "" || s[0] == ':' })
}

func TestCompletion(t *testing.T) {
	for typed, want := range map[string]string{
		"analyze -o j":               "json junit",
		"analyze -o csv-time":        "csv-timeline",
		"analyze --lang ":            "en ko",
		"certs --fail-on n":          "none",
		"analyze --report h":         "html=",
		"logs --level w":             "warning",
		"etcd top -o w":              "wide",
		"rescue -o ":                 "text json",
		"get pods db -o custom":      "custom-columns=",
		"collect -o ":                "",
		"analyze --rules CAP,-PKI10": "CAP,-PKI101 CAP,-PKI102 CAP,-PKI103",
		"diff --rules BUN101":        "BUN101",
		"get deploy":                 "deployments",
		"get pods,eve":               "pods,events",
		"get pods de":                "",
	} {
		if got := strings.Join(completions(t, strings.Split(typed, " ")...), " "); got != want {
			t.Errorf("%q: got %q, want %q", typed, got, want)
		}
	}
}

func TestCompletedFormatsAreAccepted(t *testing.T) {
	var visit func(c *cobra.Command)
	visit = func(c *cobra.Command) {
		for _, s := range c.Commands() {
			visit(s)
		}
		if f := c.LocalFlags().Lookup("output"); f == nil || f.DefValue != "text" {
			return
		}
		path := strings.Fields(c.CommandPath())[1:]
		offered := completions(t, append(path, "-o", "")...)
		if !slices.Contains(offered, "text") {
			t.Errorf("%s: offers %q", c.CommandPath(), offered)
		}
		args := []string{}
		for c.ValidateArgs(args) != nil && len(args) < 2 {
			args = append(args, "absent")
		}
		for _, name := range offered {
			_, _, stderr := command(t, slices.Concat(path, args, []string{"-o", name})...)
			if strings.Contains(name, " ") || strings.Contains(stderr, `"`+name+`"`) {
				t.Errorf("%s -o %s: %s", c.CommandPath(), name, stderr)
			}
		}
	}
	visit(newRoot(&env{}))
}

func TestMistypedFlagGetsASuggestion(t *testing.T) {
	for typed, want := range map[string]string{
		"analyze x --ouput json":   "did you mean --output?",
		"analyze x --fail=high":    "did you mean --fail-on?",
		"timeline x --nodes cp1":   "did you mean --node?",
		"timeline x -since=2h":     "did you mean --since?",
		"etcd top x --quite":       "did you mean --quiet?",
		"analyze x --frobnication": "see coldplane analyze --help",
		"analyze x -z":             "see coldplane analyze --help",
	} {
		if code, _, stderr := command(t, strings.Fields(typed)...); code != exitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit %d: %s", typed, code, stderr)
		}
	}
}
