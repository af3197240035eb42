package rules

import (
	"slices"
	"testing"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

type causeOfNeed struct {
	rule    string
	reason  report.Reason
	setting string // the file that configures one of the needs
}

// The cause of an unmet need heads the report, under the ID of the rule that saw the fault before.
func TestCauseOfANeedIsTheHeadline(t *testing.T) {
	expectCausesOfNeeds(t, "../testdata/corpus", map[string]causeOfNeed{
		"kubelet-name-lost": {"DEP101", reason.NameNotResolved, "etc/kubernetes/kubelet.conf"},
		"wrong-etcd-port":   {"STA201", reason.WrongEndpoint, "etc/kubernetes/manifests/kube-apiserver.yaml"},
		"etcd-ca-owner":     {"STA302", reason.FileUnreadable, "etc/kubernetes/manifests/kube-apiserver.yaml"},
	})
}

func TestSlowCauseOfANeedIsTheHeadline(t *testing.T) {
	expectCausesOfNeeds(t, testenv.Shared(t, "faults"), map[string]causeOfNeed{
		"firewall-6443.tar.zst":                 {"DEP101", reason.PacketsFiltered, "etc/kubernetes/kubelet.conf"},
		"kubelet-drop-in-other-runtime.tar.zst": {"NOD107", reason.WrongEndpoint, "etc/systemd/system/kubelet.service.d/20-crio.conf"},
		"liveness-too-strict.tar.zst":           {"STA302", reason.ProbeMisconfigured, "etc/kubernetes/manifests/kube-apiserver.yaml"},
	})
}

func expectCausesOfNeeds(t *testing.T, dir string, causes map[string]causeOfNeed) {
	for input, want := range causes {
		r := evaluateInput(t, dir+"/"+input)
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
	r := evaluateInput(t, "../testdata/corpus/corrupt-database")
	needs := r.UnmetNeeds()
	i := slices.IndexFunc(needs, func(n report.Need) bool { return n.Component == component.APIServer })
	if i < 0 || needs[i].Provider != component.Etcd || needs[i].Cause != "" || needs[i].Target != "127.0.0.1:2379" {
		t.Errorf("needs: %+v", needs)
	}
}
