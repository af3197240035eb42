package secrets

import (
	"strings"
	"testing"

	"coldplane/internal/text/msg"
	"coldplane/report"
)

func setOf(settings ...setting) *Set {
	s := &Set{byName: map[string][]string{}, public: "kube-apiserver\ncp1"}
	for _, x := range settings {
		s.add(x)
	}
	return s
}

func TestOrdinaryWordsAreMaskedOnlyBesideTheirName(t *testing.T) {
	s := setOf(setting{"DB_PASSWORD", "admin"}, setting{"TOKEN", "kube-apiserver-9Z"}, setting{"NODE", "cp1"},
		setting{"--snapshot-cont", "10000"}, setting{"DB_PIN", "4471"}, setting{"OTHER", "Made4471Up"})
	for text, want := range map[string]string{
		"DB_PASSWORD is admin, see admin.conf":   "DB_PASSWORD is $(MASKED), see admin.conf",
		"the user admin restarts kube-apiserver": "the user admin restarts kube-apiserver",
		"NODE=cp1 --snapshot-cont=10000":         "NODE=cp1 --snapshot-cont=10000",
		"DB_PIN=4471":                            "DB_PIN=$(MASKED)",
		"cannot use Made4471Up":                  "cannot use xxxx1111xx",
	} {
		if got := s.mask(text, nil); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNoCommandHoldsAMask(t *testing.T) {
	shared := []report.Step{{Text: "Edit it.", Command: "sed s/a/Made4471Up/ f"}, {Command: "echo $(MASKED)"}, {Command: "kubectl get nodes"}}
	r := &report.Report{Findings: []report.Finding{{ID: "1", Fix: shared, Args: report.Args{Change: report.Change{Flag: "a", Value: "Made4471Up"}}}}}
	Mask(setOf(setting{"OTHER", "Made4471Up"}), r, &msg.Table{})
	f := r.Findings[0]
	if f.Fix[0].Command+f.Fix[1].Command != "" || !strings.HasPrefix(f.Fix[0].Text, "Edit it. A command is left out") || f.Fix[2].Command == "" || f.Args.Change.Flag != "" {
		t.Errorf("%+v", f)
	}
	if shared[0].Command == "" {
		t.Error("the steps of the rule were changed")
	}
}
