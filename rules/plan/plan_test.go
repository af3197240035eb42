package plan_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/report"
	"coldplane/rules"
	"coldplane/rules/bun"
	"coldplane/rules/upg"
)

// audit evaluates the UPG rules over a base tree with some files changed.
func audit(t *testing.T, base, target string, edit func(map[string][]byte)) *report.Report {
	t.Helper()
	return auditBy(t, upg.Rules.List(), base, target, edit)
}

// auditBy evaluates rules, nil for the whole catalogue.
func auditBy(t *testing.T, asked []*analyze.Rule, base, target string, edit func(map[string][]byte)) *report.Report {
	t.Helper()
	files, err := analyzetest.Base(base)
	if err != nil {
		t.Fatal(err)
	}
	if edit != nil {
		edit(files)
	}
	set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := rules.Evaluate(t.Context(), set, rules.Options{Rules: asked, Options: analyze.Options{Target: target, AsOf: time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)}})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestPlan(t *testing.T) {
	r := audit(t, "ha", "v1.37.2", func(f map[string][]byte) {
		for p, b := range f {
			s := strings.ReplaceAll(string(b), "v1.37.2", "v1.35.4")
			if strings.HasSuffix(p, "cp1/etc/kubernetes/manifests/etcd.yaml") {
				s = strings.Replace(s, "    - --snapshot-count", "    - --quota-backend-bytes=8589934592\n    - --snapshot-count", 1)
			}
			f[p] = []byte(strings.ReplaceAll(s, "etcd:3.7.3-0", "etcd:3.6.8-0"))
		}
	})
	p := r.Plan
	if p == nil || p.State != report.PlanBlocked || p.From != "v1.35.4" || len(p.Stages) != 2 {
		t.Fatalf("%+v", p)
	}
	if p.Stages[0].Etcd != "3.6.8-0" || p.Stages[1].Etcd != "3.7.0-0" || p.Stages[1].Version != "v1.37.2" {
		t.Errorf("stages %+v", p.Stages)
	}
	if s := p.Stages[0].Steps; len(s) != 10 || s[0].Node != "cp1" || s[3].Node != "cp2" || !strings.HasSuffix(s[3].Command, "\nkubeadm upgrade node") {
		t.Errorf("steps %+v", s)
	}
	// kubeadm 1.36 leaves etcd at 3.6.8; the way to 3.7 goes over a safe patch.
	if s := p.Stages[1].Steps; len(s) != 16 || !strings.Contains(s[1].Text, "at or above 3.6.11") || s[4].Node != "cp3" || s[6].Node != "cp1" {
		t.Errorf("steps %+v", s)
	}
	hand := 0
	for _, w := range p.Rewrites {
		if w.HandEdit {
			hand++
			if w.Item != "--quota-backend-bytes" || w.Node != "cp1" || w.Loses == "" {
				t.Errorf("rewrite %+v", w)
			}
		}
	}
	if hand != 1 {
		t.Errorf("%d hand edits in %+v", hand, p.Rewrites)
	}
	if len(p.First) < 5 || !strings.Contains(p.First[0].Command, "snapshot save") {
		t.Errorf("first %+v", p.First)
	}
}

// TestBegun: an upgrade that one node has behind it goes on with the others.
func TestBegun(t *testing.T) {
	p := audit(t, "ha", "v1.37.2", func(f map[string][]byte) {
		clean(t, f)
		for p, b := range f { // clean made all of them 1.36.3
			if strings.HasPrefix(p, "nodes/cp1/etc/kubernetes/manifests/kube-") || p == "kubeadm-config.yaml" {
				f[p] = []byte(strings.ReplaceAll(string(b), "v1.36.3", "v1.37.2"))
			}
		}
	}).Plan
	if len(p.Stages) != 1 || p.From != "v1.36.3" {
		t.Fatalf("%+v", p)
	}
	var got []string
	for _, s := range p.Stages[0].Steps {
		got = append(got, s.Node+" "+s.Command[strings.LastIndexByte(s.Command, '\n')+1:])
	}
	const restart = " systemctl daemon-reload && systemctl restart kubelet"
	want := []string{"cp1" + restart, "cp1 kubectl uncordon cp1", "cp2 kubeadm upgrade node", "cp2" + restart, "cp2 kubectl uncordon cp2", "cp3 kubeadm upgrade node", "cp3" + restart, "cp3 kubectl uncordon cp3",
		" ! kubectl get nodes --no-headers | grep -vF ' v1.37.'"}
	if !slices.Equal(got, want) {
		t.Errorf("steps %q", got)
	}
}

func TestNoTarget(t *testing.T) {
	if r := audit(t, "single", "", nil); r.Plan != nil {
		t.Errorf("a plan without a target: %+v", r.Plan)
	}
}

// TestBeyondTheTables: a target newer than the tables is said to be unknown,
// and is never ready.
func TestBeyondTheTables(t *testing.T) {
	p := audit(t, "ha", "v1.99.0", nil).Plan
	if p == nil || p.State == report.PlanReady || !strings.Contains(p.Summary, "no release data for Kubernetes 1.99") {
		t.Errorf("%+v", p)
	}
}

// TestNotAsked: a selection of rules without those of the upgrade finds nothing
// against it, and answers nothing either.
func TestNotAsked(t *testing.T) {
	p := auditBy(t, bun.Rules.List(), "ha", "v1.37.3", nil).Plan
	if p.State != report.PlanUnknown || !slices.Contains(p.Open, "UPG101") {
		t.Errorf("%s: %s %v", p.State, p.Summary, p.Open)
	}
}

// TestReached: a cluster that runs the target, or a later version, has nothing to do.
func TestReached(t *testing.T) {
	for _, target := range []string{"v1.36.0", "v1.37.0", "v1.37.2"} {
		p := audit(t, "ha", target, nil).Plan
		if p.State != report.PlanReady || !p.Reached || !strings.Contains(p.Summary, "already runs v1.37.2") || len(p.Stages)+len(p.First)+len(p.Blockers) != 0 {
			t.Errorf("%+v", p)
		}
	}
}

func TestNextMinor(t *testing.T) {
	if r := audit(t, "ha", report.NextMinor, func(f map[string][]byte) { clean(t, f) }); r.Target != "v1.37.0" || r.Plan.State != report.PlanReady || r.Plan.Reached {
		t.Errorf("%s: %+v", r.Target, r.Plan)
	}
}

func TestANodeThatWasNotCollected(t *testing.T) {
	p := audit(t, "ha", "v1.37.2", func(f map[string][]byte) {
		clean(t, f)
		maps.DeleteFunc(f, func(path string, _ []byte) bool { return strings.HasPrefix(path, "nodes/cp3/") })
	}).Plan
	if p.State != report.PlanUnknown || !slices.Equal(p.Uncollected, []string{"cp3"}) {
		t.Errorf("%s: %s", p.State, p.Summary)
	}
}

func TestKubeadmGetsTheFlagsOfEachNode(t *testing.T) {
	p := audit(t, "ha", report.NextMinor, func(f map[string][]byte) {
		clean(t, f)
		f["nodes/cp2/host/node.json"] = []byte(`{"hostname": "cp2", "kernel": "6.8.0", "cgroupV2": false, "swaps": []}`)
		f["nodes/cp3/etc/kubernetes/patches/etcd.yaml"] = []byte("spec: {}")
	}).Plan
	var got []string
	for _, s := range p.Stages[0].Steps {
		if last := s.Command[strings.LastIndexByte(s.Command, '\n')+1:]; strings.HasPrefix(last, "kubeadm upgrade") {
			got = append(got, last)
		}
	}
	if want := []string{`kubeadm upgrade apply "$(kubeadm version -o short)"`, "kubeadm upgrade node --ignore-preflight-errors=SystemVerification", "kubeadm upgrade node --patches /etc/kubernetes/patches"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
