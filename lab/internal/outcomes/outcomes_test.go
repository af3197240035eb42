package outcomes

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/verdict"
)

func TestChecksAreShell(t *testing.T) {
	if out, err := exec.Command("bash", "-nc", checks).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

var broken = Observation{Failing: []string{"w1/dns_works"}}

func TestJudge(t *testing.T) {
	answers := []Answer{{Thing: []string{"etcd", "cp1"}, How: "empty"}, {Thing: []string{"token"}}}
	for _, c := range []struct {
		seen                  Observation
		text, claim, incident string
		want                  verdict.Outcome
	}{
		{broken, "CRITICAL  etcd on cp1\n  is empty", "root-cause", "ongoing", verdict.Right},
		{broken, "CRITICAL  etcd on cp1 is slow", "root-cause", "ongoing", verdict.Wrong},
		{broken, "CRITICAL  etcd is empty\nNodes: cp1", "not-found", "ongoing", verdict.NotFound},
		{broken, "OK  The token is fine", "", "none", verdict.Missed},
		{Observation{CommandFailed: true}, "HIGH  The token is unknown", "root-cause", "ongoing", verdict.Right},
		{Observation{}, "HIGH  etcd on cp1 is empty", "root-cause", "ongoing", FalseAlarm},
		{Observation{}, "OK  No problems found", "", "none", verdict.Harmless},
		{Observation{Unsteady: true}, "HIGH  etcd is slow", "root-cause", "ongoing", Unsteady},
	} {
		r := &runner.Report{Text: c.text}
		r.Verdict.Claim, r.Verdict.Incident = c.claim, c.incident
		if got := judge("", Case{Observation: c.seen, Answers: answers}, r).Outcome; got != c.want {
			t.Errorf("%q after %+v is %s, want %s", c.text, c.seen, got, c.want)
		}
	}
}

func TestTargets(t *testing.T) {
	faults := func(n int, o verdict.Outcome, repair *verdict.Repair) Results {
		r := Result{Case: Case{Observation: broken}, Grade: verdict.Grade{Outcome: o}}
		r.Repair = repair
		return slices.Repeat(Results{r}, n)
	}
	good, failed := faults(36, verdict.Right, &verdict.Repair{}), &verdict.Repair{Error: "step 1"}
	lost := faults(1, verdict.Right, failed)
	lost[0].SecretsLost = true
	for name, c := range map[string]struct {
		results Results
		pass    bool
	}{
		"30 faults":        {good[:30], true},
		"29 faults":        {good[:29], false},
		"85 % right":       {slices.Concat(good[:34], faults(6, verdict.NotFound, nil)), true},
		"83 % right":       {slices.Concat(good[:34], faults(7, verdict.NotFound, nil)), false},
		"a wrong cause":    {slices.Concat(good, faults(1, verdict.Wrong, nil)), false},
		"an OK":            {slices.Concat(good, faults(1, verdict.Missed, nil)), false},
		"a false alarm":    {slices.Concat(good, Results{{Grade: verdict.Grade{Outcome: FalseAlarm}}}), false},
		"90 % repair":      {slices.Concat(good, faults(4, verdict.Right, failed)), true},
		"88 % repair":      {slices.Concat(good, faults(5, verdict.Right, failed)), false},
		"one is worse":     {slices.Concat(good, faults(1, verdict.Right, &verdict.Repair{Error: "step 1", Lost: []string{"cp1/healthy"}})), false},
		"Secrets are lost": {slices.Concat(good, lost), false},
	} {
		if err := c.results.Check(); (err == nil) != c.pass {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestHeldOutIsPrintedApart(t *testing.T) {
	var out strings.Builder
	Results{{Case: Case{Observation: broken}, Grade: verdict.Grade{Outcome: verdict.Right}}, {Case: Case{Observation: broken, HeldOut: true}, Grade: verdict.Grade{Outcome: verdict.NotFound}}}.Print(&out)
	for _, want := range []string{"open: 1 of 1 right", "held out: 0 of 1 right", "all: 1 of 2 right"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in\n%s", want, &out)
		}
	}
}

func TestSecretsLost(t *testing.T) {
	down, up, readable := []string{"cp1/runtime_answers"}, []string{"cp1/api_ready"}, []string{"cp1/api_ready", "cp1/secrets_readable"}
	for _, c := range []struct {
		before, after []string
		want          bool
	}{{readable, up, true}, {down, up, true}, {up, up, false}, {down, down, false}, {down, readable, false}} {
		if got := secretsLost(c.before, c.after); got != c.want {
			t.Errorf("from %v to %v: %t", c.before, c.after, got)
		}
	}
}
