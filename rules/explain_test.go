package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func openSet(t *testing.T, input string) *bundle.Set {
	t.Helper()
	set, err := bundle.Open(t.Context(), []string{input}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	return set
}

// explainNothing keeps every hypothesis as it was proposed.
func explainNothing(_ cause.Case, proposed []cause.Hypothesis, _ time.Time) (out cause.Result) {
	for i := range proposed {
		out.Hypotheses = append(out.Hypotheses, &proposed[i])
	}
	return out
}

func TestOnlyExplainStatesACause(t *testing.T) {
	causes := func(input string, explain cause.Explainer) (out []string) {
		a, err := newAnalysis(t.Context(), openSet(t, "../testdata/"+input), Options{})
		if err != nil || a.runRules() != nil {
			t.Fatal(input, err)
		}
		a.describeState()
		a.decide(explain)
		if v := a.report.Verdict; v.Claim == report.ClaimRootCause || v.State == report.StateCause || v.Trigger != nil {
			out = append(out, v.Summary)
		}
		for _, f := range a.report.Findings {
			out = append(out, f.ExplainedBy...)
		}
		for _, o := range a.report.Incidents() {
			if o.Cause != nil {
				out = append(out, o.Cause.Text)
			}
		}
		return out
	}
	for _, input := range []string{"corpus/scheduler-flag-typo", "corpus/scheduler-dead-proxy", "corpus/nospace", "recovered/runtime-and-api.tar.zst"} {
		if with, without := causes(input, cause.Explain), causes(input, explainNothing); with == nil || without != nil {
			t.Errorf("%s: the causes are %q, and without Explain %q", input, with, without)
		}
	}
}

func TestAnExitIsTracedToItsFlag(t *testing.T) {
	const manifest = "etc/kubernetes/manifests/kube-apiserver.yaml"
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	files[manifest] = []byte(strings.Replace(string(files[manifest]), "    - kube-apiserver\n", "    - kube-apiserver\n    - --event-ttl=7d\n", 1))
	files["crictl/logs/kube-apiserver.log"] = []byte(`Error: invalid argument "7d" for "--event-ttl" flag: time: unknown unit "d" in duration "7d"` + "\n")
	all := evaluateInput(t, analyzetest.Write(t, files)).Findings
	if !slices.ContainsFunc(all, func(f report.Finding) bool {
		return f.Rule == "STA302" && f.Kind == report.Fault && f.Reason == reason.InvalidFlagValue && f.Evidence[0].Path == manifest &&
			strings.HasPrefix(f.Message, "kube-apiserver exited because of --event-ttl=7d. The flag is set in kube-apiserver.yaml, line ")
	}) {
		t.Errorf("got %+v", all)
	}
}

func TestADefectInTheStoryLeavesTheVerdict(t *testing.T) {
	a, err := newAnalysis(t.Context(), openSet(t, "../testdata/recovered/runtime-and-api.tar.zst"), Options{})
	if err != nil || a.runRules() != nil {
		t.Fatal(err)
	}
	a.describeState()
	calls := 0
	a.decide(func(c cause.Case, proposed []cause.Hypothesis, until time.Time) cause.Result {
		if calls++; calls > 1 {
			panic("in the story")
		}
		return cause.Explain(c, proposed, until)
	})
	if r := a.report; r.Verdict.Control != report.PlaneUp || r.Outcomes()[report.Errored] != 1 {
		t.Errorf("the control plane is %q, with the outcomes %v", r.Verdict.Control, r.Outcomes())
	}
}
