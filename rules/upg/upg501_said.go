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
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
	"coldplane/rules/said"
)

// kubeadmSays are the refusals of kubeadm that are no other rule's.
var kubeadmSays = said.In(
	refusal(said.Line{IDs: []string{"control-planes-not-ready", "manifests-not-found", "preflight-create-job"}, Subject: "kubeadm upgrade checks", Severity: report.High,
		Says: "kubeadm refuses the upgrade"}),
	refusal(said.Line{IDs: []string{"preflight-coredns"}, Subject: "Corefile", Severity: report.High,
		Says: "kubeadm refuses the upgrade because it cannot migrate the configuration of CoreDNS",
		Fix: []report.Step{
			{Text: "Compare the Corefile and the image's tag with what the target's CoreDNS knows, and take out by hand what is gone.", Command: "kubectl -n kube-system get configmap coredns -o yaml"},
			{Text: "Then pass over these two checks, and no others.", Command: "kubeadm upgrade apply VERSION --ignore-preflight-errors=CoreDNSUnsupportedPlugins,CoreDNSMigration"},
			{Text: "See that the new CoreDNS pods become ready: one that does not know a directive ends at once.", Command: "kubectl -n kube-system get pods -l k8s-app=kube-dns"},
		}}),
	refusal(said.Line{IDs: []string{"preflight-files-exist"}, Subject: "files of a control plane", Severity: report.High,
		Says: "kubeadm refuses to make a control plane where files of one are",
		Fix: []report.Step{
			{Text: "See whether a control plane runs here: then this is the wrong command, and nothing is to be removed.", Command: "crictl ps --name 'kube-apiserver|etcd'; ls -lA /etc/kubernetes/manifests /var/lib/etcd"},
			{Text: "Else they are left from an earlier attempt. On a healthy control-plane node remove the etcd member this machine had, if it is still listed.", Command: "etcdctl member list -w table"},
			{Text: "Keep a copy of /var/lib/etcd, clean up, and join again.", Command: "kubeadm reset"},
		}}),
	refusal(said.Line{IDs: []string{"ca-key-missing"}, Subject: "CA key", Severity: report.High,
		Says: "kubeadm wants to sign with a CA whose private key is not on this machine",
		Fix: []report.Step{
			{Text: "Do not let kubeadm make a new CA: every certificate of the cluster hangs on the old one.", Command: "ls -l /etc/kubernetes/pki/*.key /etc/kubernetes/pki/etcd/*.key"},
			{Text: "If the key was meant to be here, copy it from another control-plane node or the backup, and start again."},
			{Text: "With an external CA sign the new certificates there, and upgrade without renewal.", Command: "kubeadm upgrade apply VERSION --certificate-renewal=false"},
		}}),
	refusal(said.Line{IDs: []string{"multiple-cri-endpoints"}, Subject: "container runtimes", Severity: report.High,
		Says: "kubeadm does not go on because two container runtimes answer on this machine and it was not told which to use",
		Fix: []report.Step{
			{Text: "See which one the kubelet uses; where it has none yet, choose the one of the other nodes.", Command: "cat /var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/instance-config.yaml; ls /run/*/*.sock"},
			{Text: "Start kubeadm again with that socket (--cri-socket, or nodeRegistration.criSocket in its configuration file), or remove the other runtime."},
		}}),
	refusal(said.Line{IDs: []string{"preflight-host"}, Subject: "kubeadm preflight checks", Severity: report.High,
		Says: "kubeadm refuses to go on",
		Fix:  []report.Step{{Text: "Set right what the check names on this machine, and start kubeadm again."}}}),
)

// rolledBack is what kubeadm says of an upgrade it took back.
var (
	notTaken = said.In(refusal(said.Line{IDs: []string{"static-pod-hash-unchanged"}, Subject: "kubeadm upgrade", Severity: report.High,
		Says: "kubeadm broke the upgrade off because the kubelet did not start the new version of a component in time",
		Fix: []report.Step{
			{Text: "See on that node whether the kubelet runs and what it says of the pod: a runtime that cannot pull or start it, a stray copy of the manifest (STA101), a refused mirror pod.", Command: "systemctl status kubelet; journalctl -u kubelet -n 200 --no-pager; ls -lA /etc/kubernetes/manifests"},
			{Text: "See whether the new container was there and ended.", Command: "crictl ps -a; ls -ltr /var/log/pods/kube-system_*/*/ | tail"},
			{Text: "Then start the same upgrade again; it may be repeated."},
		}}))
	rolledBack = said.In(refusal(said.Line{IDs: []string{"upgrade-rolled-back"}, Subject: "kubeadm upgrade", Severity: report.High,
		Says: "the new version of a component did not come up, and kubeadm put the old manifests back",
		Fix: []report.Step{
			{Text: "Read the last words of the new version's container, which are still there.", Command: "ls -ltr /var/log/pods/kube-system_*/*/ | tail; crictl ps -a"},
			{Text: "Compare the two manifests: what the new one has that the component refuses comes from kubeadm-config.", Command: "ls -d /etc/kubernetes/tmp/*; kubeadm upgrade diff"},
			{Text: "Set it right in kubeadm-config, then start the same upgrade again; it may be repeated."},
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
			Message: "kubeadm breaks off: " + strings.TrimPrefix(said.Words(last), "] FATAL: "), Evidence: []analyze.Evidence{last.See()},
			Fix: []report.Step{
				{Text: "Cure what its last words name, then start the same command again: kubeadm may be repeated."},
				{Text: "Where they do not say enough, let it tell what it was doing.", Command: "kubeadm upgrade plan --v=5"},
			}})
	}
	return nil
}
