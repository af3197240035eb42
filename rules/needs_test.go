package rules

import (
	"slices"
	"testing"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// The cause of an unmet need heads the report, under the ID of the rule that saw the fault before.
func TestCauseOfANeedIsTheHeadline(t *testing.T) {
	for input, want := range map[string]struct {
		rule    string
		reason  report.Reason
		setting string // the file that configures one of the needs
	}{
		"firewall-6443":                 {"DEP101", reason.PacketsFiltered, "etc/kubernetes/kubelet.conf"},
		"kubelet-drop-in-other-runtime": {"NOD107", reason.WrongEndpoint, "etc/systemd/system/kubelet.service.d/20-crio.conf"},
		"liveness-too-strict":           {"STA302", reason.ProbeMisconfigured, "etc/kubernetes/manifests/kube-apiserver.yaml"},
	} {
		r := evaluateInput(t, testenv.Shared(t, "faults/"+input+".tar.zst"))
		root := r.HeadlineFinding()
		if root == nil || root.Rule != want.rule || root.Reason != want.reason || r.Verdict.State != report.StateCause {
			t.Errorf("%s: %+v", input, root)
			continue
		}
		needs := r.UnmetNeeds()
		if !slices.ContainsFunc(needs, func(n report.Need) bool {
			return n.Cause == root.ID && n.Setting != nil && n.Setting.Path == want.setting
		}) {
			t.Errorf("%s: no need is set in %s: %+v", input, want.setting, needs)
		}
		for _, f := range r.Findings {
			if f.ID != root.ID && f.Severity.AtLeast(report.High) && f.Kind != report.Risk && len(f.ExplainedBy) == 0 {
				t.Errorf("%s: nothing explains %s: %s", input, f.Rule, f.Message)
			}
		}
	}
}

// A client whose server is down has an unmet need without a cause of its own.
func TestNeedsLeadToTheProvider(t *testing.T) {
	r := evaluateInput(t, testenv.Shared(t, "faults/etcd-volume-read-only.tar.zst"))
	needs := r.UnmetNeeds()
	i := slices.IndexFunc(needs, func(n report.Need) bool { return n.Component == component.APIServer })
	if i < 0 || needs[i].Provider != component.Etcd || needs[i].Cause != "" || needs[i].Target != "127.0.0.1:2379" {
		t.Errorf("needs: %+v", needs)
	}
}
