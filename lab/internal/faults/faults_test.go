package faults

import (
	"os/exec"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"coldplane/lab/internal/bench"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/verdict"
)

func mustLoad(t *testing.T) (ways, decoys []*Way) {
	t.Helper()
	ways, decoys, err := loadWays()
	if err != nil {
		t.Fatal(err)
	}
	return ways, decoys
}

func TestWaysAreValid(t *testing.T) {
	ways, decoys := mustLoad(t)
	scripts := []string{bench.Functions}
	for _, w := range append(decoys, ways...) {
		scripts = append(scripts, w.Each, w.Prepare, w.Break)
		answers := []Answer{w.Answer}
		if w.Cases != nil || w.Decoy {
			answers = nil
		}
		for _, a := range w.Cases {
			answers = append(answers, a)
		}
		for _, a := range answers {
			if _, err := regexp.Compile(a.How + strings.Join(a.Thing, "")); err != nil || a.How == "" || len(a.Thing) == 0 {
				t.Errorf("%s has no usable answer: %v", w.Name, err)
			}
		}
	}
	if out, err := exec.Command("bash", "-nc", strings.Join(scripts, "\n")).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestPlanDrawsEveryWayEquallyOften(t *testing.T) {
	ways, decoys := mustLoad(t)
	all := plan(ways, decoys, 7, 2*len(ways), 5*time.Minute)
	if !reflect.DeepEqual(all, plan(ways, decoys, 7, 2*len(ways), 5*time.Minute)) {
		t.Fatal("one seed gives two plans")
	}
	drawn := map[string]int{}
	for _, s := range all {
		for _, st := range s.Steps {
			drawn[st.faults[0].Name]++
			if st.delay < MinDelay || st.delay > 5*time.Minute {
				t.Errorf("%s has a delay of %s", st.Dir(), st.delay)
			}
		}
	}
	for _, w := range ways {
		if drawn[w.Name] != 2 {
			t.Errorf("%s was drawn %d times", w.Name, drawn[w.Name])
		}
	}
}

func TestJudge(t *testing.T) {
	ways, _ := mustLoad(t)
	dropped := record{Broken: true, Faults: []change{{Way: "dropped", Dependency: "program=etcd port=2379"}}}
	for _, c := range []struct {
		text, claim string
		want        verdict.Outcome
	}{
		{"CRITICAL  A firewall drops packets to\n  127.0.0.1:2379 [NED101]\nControl plane: down", "root-cause", verdict.Right},
		{"CRITICAL  A firewall drops packets\nEvidence\n  port 2379", "root-cause", verdict.Wrong},
		{"CRITICAL  A firewall drops packets to port 23790", "root-cause", verdict.Wrong},
		{"CRITICAL  Nothing listens on port 2379", "root-cause", verdict.Wrong},
		{"CRITICAL  etcd quorum is lost", "not-found", verdict.NotFound},
		{"OK  No problems found", "", verdict.Missed},
	} {
		r := &runner.Report{Text: c.text}
		r.Verdict.Claim, r.Verdict.Incident = c.claim, "ongoing"
		got := judge("", dropped, r, ways)
		if got.Repair = (&verdict.Repair{}); got.Outcome != c.want || (Results{got}.Check() == nil) != (c.want == verdict.Right) {
			t.Errorf("%q is %s, want %s", c.text, got.Outcome, c.want)
		}
	}
}

func TestRepairTargets(t *testing.T) {
	none, repaired, failed := Result{Grade: verdict.Grade{Outcome: verdict.Right}}, Result{Grade: verdict.Grade{Outcome: verdict.Right}, Repair: &verdict.Repair{}}, Result{Grade: verdict.Grade{Outcome: verdict.Right}, Repair: &verdict.Repair{Error: "step 1"}}
	for name, c := range map[string]struct {
		results Results
		pass    bool
	}{
		"half get a plan":   {Results{repaired, none, {Grade: verdict.Grade{Outcome: verdict.Harmless}}}, true},
		"a third get one":   {Results{repaired, none, none}, false},
		"one of them fails": {Results{repaired, repaired, failed}, false},
	} {
		if err := c.results.Check(); (err == nil) != c.pass {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestFailedPlansAreToldApart(t *testing.T) {
	var out strings.Builder
	Results{
		{Grade: verdict.Grade{Outcome: verdict.Right}, HasPlan: true, Repair: &verdict.Repair{Plan: "a"}},
		{Grade: verdict.Grade{Outcome: verdict.Right}, HasPlan: true, Repair: &verdict.Repair{Plan: "b", Error: "after the plan", FalsePass: true}},
		{Grade: verdict.Grade{Outcome: verdict.Right}, Repair: &verdict.Repair{Plan: "c", Error: "step 2", Lost: []string{"cp1/writes_work"}}},
		{Grade: verdict.Grade{Outcome: verdict.Harmless}, HasPlan: true},
	}.printRepairs(&out)
	for _, want := range []string{"b passed its checks and repaired nothing", "c failed and broke [cp1/writes_work]",
		"3 plans were run: 1 repaired the cluster, 0 repaired one of two faults, 2 failed; 1 made it worse, 1 passed their checks falsely", "a plan for 2 faults"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in\n%s", want, &out)
		}
	}
}

func TestRebootsFollowOnlyDurableFaults(t *testing.T) {
	ways, decoys, err := loadWays()
	if err != nil {
		t.Fatal(err)
	}
	drawn := 0
	for _, s := range plan(ways, decoys, 7, 60, MinDelay) {
		for _, st := range s.Steps {
			if !st.reboot {
				continue
			}
			if drawn++; len(st.faults) > 1 || !st.faults[0].Durable {
				t.Errorf("a reboot may end a fault of %s", st.Dir())
			}
		}
	}
	if drawn == 0 {
		t.Error("60 faults have no reboot")
	}
}
