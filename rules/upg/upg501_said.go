package upg

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

// kubeadmSays are the refusals of kubeadm that are no other rule's.
var kubeadmSays = said.In(
	refusal(said.Line{IDs: []string{"control-planes-not-ready", "manifests-not-found", "preflight-create-job"}, Subject: "kubeadm upgrade checks", Severity: report.High,
		Says: "kubeadm refuses the upgrade because a cluster health check failed."}),
	refusal(said.Line{IDs: []string{"preflight-coredns"}, Subject: "Corefile", Severity: report.High,
		Says: "kubeadm refuses the upgrade because it cannot migrate the CoreDNS configuration.",
		Fix: []report.Step{
			look.Anywhere("Remove the directives that the target's CoreDNS does not support from the Corefile. Check the image tag too.", "kubectl -n kube-system get configmap coredns -o yaml"),
			{Text: "Repeat the upgrade with --ignore-preflight-errors=CoreDNSUnsupportedPlugins,CoreDNSMigration. Do not skip any other check."},
			look.Anywhere("Check that the new CoreDNS pods become ready.", "kubectl -n kube-system get pods -l k8s-app=kube-dns"),
		}}),
	refusal(said.Line{IDs: []string{"preflight-files-exist"}, Subject: "files of a control plane", Severity: report.High,
		Says: "kubeadm refuses to set up a control plane because files from an existing one are present.",
		Fix: []report.Step{
			look.Kubeadm("Check whether a control plane runs here. If so, the command was wrong for this node. Do not remove anything in that case.", "crictl ps --name 'kube-apiserver|etcd'; ls -lA /etc/kubernetes/manifests /var/lib/etcd"),
			look.Etcdctl("Otherwise an earlier attempt left these files. On a healthy control-plane node, remove this machine's etcd member if it is still listed.", look.Members),
			{Text: "Back up /var/lib/etcd, because kubeadm reset empties it. Then reset the node and join again."},
		}}),
	refusal(said.Line{IDs: []string{"ca-key-missing"}, Subject: "CA key", Severity: report.High,
		Says: "kubeadm cannot sign certificates because the CA private key is not on this node.",
		Fix: []report.Step{
			look.Kubeadm("Check which CA keys are present. Do not let kubeadm create a new CA, because every certificate depends on the old one.", "ls -l /etc/kubernetes/pki/*.key /etc/kubernetes/pki/etcd/*.key"),
			{Text: "If the key belongs here, copy it from another control-plane node or a backup. Then try again."},
			{Text: "With an external CA, sign the new certificates there and upgrade with --certificate-renewal=false."},
		}}),
	refusal(said.Line{IDs: []string{"multiple-cri-endpoints"}, Subject: "container runtimes", Severity: report.High,
		Says: "kubeadm found multiple container runtimes, and no CRI socket is configured.",
		Fix: []report.Step{
			look.Kubeadm("Check which runtime socket the kubelet uses. On a new node, choose the one that the other nodes use.", "cat /var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/instance-config.yaml; ls /run/*/*.sock"),
			{Text: "Start kubeadm again with that socket (--cri-socket, or nodeRegistration.criSocket in its configuration file), or remove the other runtime."},
		}}),
	refusal(said.Line{IDs: []string{"preflight-host"}, Subject: "kubeadm preflight checks", Severity: report.High,
		Says: "A kubeadm preflight check failed.",
		Fix:  []report.Step{{Text: "Fix the problem that the preflight check reports, then run kubeadm again."}}}),
)

// rolledBack is what kubeadm says of an upgrade it took back.
var (
	notTaken = said.In(refusal(said.Line{IDs: []string{"static-pod-hash-unchanged"}, Subject: "kubeadm upgrade", Severity: report.High,
		Says: "kubeadm aborted the upgrade because the kubelet did not start the new static pod in time.",
		Fix: []report.Step{
			look.Logs("Read the kubelet log on that node. Look for a failed image pull, a stray copy of the manifest or a rejected mirror pod.", component.Kubelet),
			look.Kubeadm("Check whether the new container started and exited.", "crictl ps -a; ls -ltr /var/log/pods/kube-system_*/*/ | tail"),
			{Text: "Run the same upgrade again. It is safe to repeat."},
		}}))
	rolledBack = said.In(refusal(said.Line{IDs: []string{"upgrade-rolled-back"}, Subject: "kubeadm upgrade", Severity: report.High,
		Says: "kubeadm rolled back the upgrade because an upgraded component did not start.",
		Fix: []report.Step{
			look.Kubeadm("Read the log of the new version's container, which is still on the node.", "ls -ltr /var/log/pods/kube-system_*/*/ | tail; crictl ps -a"),
			look.Kubeadm("Compare the old and new manifests to find the rejected setting.", "ls -d /etc/kubernetes/tmp/*; kubeadm upgrade diff"),
			{Text: "Correct that setting in kubeadm-config, then run the same upgrade again."},
		}}))
)

// refusals are the texts of kubeadm that say more than that it ends.
var refusals = sync.OnceValue(func() (ids []string) {
	for _, s := range signature.Table() {
		if s.By&signature.Kubeadm != 0 && s.By&signature.Kubelet == 0 && s.Name != "kubeadm-phase-failed" && s.Name != "etcd-upgrade-skipped" && len(s.Rules) > 0 {
			ids = append(ids, s.Name)
		}
	}
	return ids
})

// kubeadmStops reports why kubeadm ended: a known refusal, else its last words.
func kubeadmStops(p *analyze.Pass) error {
	back := rolledBack
	if slices.ContainsFunc(p.All(), func(n *bundle.Node) bool {
		l, err := logs.OnNode.Try(p, n)
		return err == nil && l.Count(0, "static-pod-hash-unchanged") > 0 // which says why
	}) {
		back = notTaken
	}
	if err := errors.Join(kubeadmSays.Run(p), back.Run(p)); err != nil {
		return err
	}
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil || len(l.Hits(0, refusals()...)) > 0 {
			continue
		}
		hits := l.Hits(0, "kubeadm-phase-failed")
		hits = slices.DeleteFunc(hits, func(h logs.At) bool {
			return !h.Kept() || strings.HasSuffix(strings.TrimSpace(h.Excerpt()), "fatal errors occurred:")
		})
		if len(hits) == 0 {
			continue
		}
		last := hits[len(hits)-1]
		p.Report(analyze.Finding{Node: n, Subject: "kubeadm", Severity: report.High, Confidence: report.Probable, ObservedAt: last.Time,
			Kind: report.Symptom, Component: component.Kubeadm, Reason: reason.KubeadmRefused,
			Text: msg.Sprintf("kubeadm failed with \"%s\".", strings.TrimPrefix(said.Words(last), "] FATAL: ")), Evidence: []analyze.Evidence{last.See()},
			Fix: []report.Step{
				{Text: "Fix the reported error, then run the same kubeadm command again. Add --v=5 for more detail."},
			}})
	}
	return nil
}
