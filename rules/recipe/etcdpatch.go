package recipe

import (
	"coldplane/analyze/releases"
	"coldplane/internal/advice/look"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// EtcdPatch brings the members of a stacked etcd to a safe patch of their own
// series, before kubeadm takes them to the minor of to.
func EtcdPatch(safe, to releases.Version) []report.Step {
	return []report.Step{
		{Text: "Check that all members are healthy and report the same member list. Then take a snapshot.", Command: "etcdctl endpoint health --cluster && etcdctl member list -w table"},
		look.With(msg.Sprintf("Set etcd.local.imageTag in kubeadm-config to a 3.%d patch at or above %s that your registry has, for example %s-0.", safe.Minor, safe, safe), report.Step{Command: "kubectl -n kube-system edit configmap kubeadm-config"}),
		{Text: "Apply the change on the first control-plane node, using kubeadm of the current minor version.", Command: `kubeadm upgrade apply "$(kubeadm version -o short)"`},
		{Text: "Apply the change on the other control-plane nodes, one at a time.", Command: "kubeadm upgrade node"},
		look.With(msg.Sprintf("Check that all members are healthy and run the same version. Then remove imageTag and continue with the upgrade to etcd 3.%d.", to.Minor), report.Step{Command: "etcdctl endpoint health --cluster && etcdctl endpoint status --cluster -w table"}),
	}
}
