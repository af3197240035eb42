package upg

import (
	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/function"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG501", Name: "kubeadm-upgrade-checks-fail", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical, report.High},
	Component:  component.Kubeadm,
	Latent:     true, Kubeadm: true,
	Doc: analyze.Doc{
		Title: "kubeadm refuses or aborts an upgrade or a join",
		Why: "kubeadm upgrade stops if a control-plane node is NotReady, an etcd member does not respond, or its health check Job does not finish. " +
			"It also stops if one of its ConfigMaps or the node's CRI socket annotation is missing, or if CoreDNS is newer than its own. " +
			"Up to 1.36 it requires every etcd member to respond, and from 1.37 a majority. Upgrading despite these failures can cause an outage.",
		Fix: "Fix the reported problem, then analyze again. Do not pass --ignore-preflight-errors. For a missing manifest, see STA102. For a webhook that rejects the Job, see ADM101.",
		Links: []string{
			"https://github.com/kubernetes/kubernetes/blob/master/cmd/kubeadm/app/phases/upgrade/health.go",
		},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{running.Nodes, running.Config, quorum.Joined},
	Uses:     []analyze.Need{objects.Any, function.IsWorker, config.ControlPlane, kubelet.CommandLine},
	Run:      upgradeChecks,
	Fallback: behind(refusedBy("health"), &analyze.Fallback{Needs: kubeadmSays.Needs, Run: kubeadmStops}),
})

// lenientMinor is the first kubeadm that is content with a majority of etcd
// (CHANGELOG-1.37).
const lenientMinor = 37

func upgradeChecks(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok && p.Target() != "" { // a refusal need not name the target
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	emptyFlagsFiles(p, t)
	nodes, err := running.Nodes.Try(p, nil)
	if err != nil {
		p.UnknownErr(bundle.KindStore, nil, err)
	} else {
		nodesReady(p, nodes)
		healthJob(p, nodes, t.Minor)
		kubeadmObjects(p, nodes, t.Minor)
	}
	cfg, err := running.Config.Try(p, nil)
	if !ok || err == nil && cfg.External() {
		return nil
	}
	v, err := quorum.Joined.Try(p, nil)
	if err != nil || len(v.Clusters) == 0 {
		if err != nil {
			p.UnknownErr(bundle.KindEtcdctl, nil, err)
		}
		return nil
	}
	c := v.Clusters[0]
	s := c.Sum()
	_, best := s.Tolerance()
	if s.Voters == 0 || s.Silent == 0 || t.Minor >= lenientMinor && best >= 0 {
		return nil
	}
	var names []string
	var ev []analyze.Evidence
	for _, m := range c.Voters() {
		if m.Life != quorum.Silent {
			continue
		}
		names = append(names, m.Label())
		for _, s := range m.Proofs {
			if s.Life == quorum.Silent && len(ev) < 5 {
				ev = append(ev, analyze.Context(s.Ref, s.Text))
			}
		}
	}
	if len(ev) == 0 {
		return nil
	}
	ev[0].Role = report.RoleSubject
	want := msg.Sprintf("kubeadm 1.%d requires every member to respond.", t.Minor)
	if t.Minor >= lenientMinor {
		want = msg.Sprintf("kubeadm 1.%d requires a majority of the members to respond.", t.Minor)
	}
	p.Report(analyze.Finding{Subject: "etcd health", Severity: report.Critical, Evidence: ev,
		Text: msg.Sentences(msg.Count(len(names), "%d of %d etcd members does not respond (%s), so kubeadm upgrade will fail.",
			"%d of %d etcd members do not respond (%s), so kubeadm upgrade will fail.", s.Voters, msg.List(names, 0)), want)})
	return nil
}

// nodesReady mirrors kubeadm's check of the control plane's nodes.
func nodesReady(p *analyze.Pass, nodes running.Objects) {
	for _, o := range nodes {
		if !o.ControlPlane || o.Ready == corev1.ConditionTrue {
			continue
		}
		state := msg.Plain("NotReady")
		if o.Ready == corev1.ConditionUnknown {
			state = msg.Text("in state Unknown")
		}
		text := msg.Sprintf("Control-plane node %s is %s, so kubeadm upgrade will fail.", o.Name, state)
		if o.ReadyReason != "" {
			text = msg.Sprintf("Control-plane node %s is %s (%s), so kubeadm upgrade will fail.", o.Name, state, o.ReadyReason)
		}
		p.Report(analyze.Finding{Subject: "node " + o.Name, Severity: report.Critical, Text: text,
			Evidence: []analyze.Evidence{analyze.See(o.Ref, "Ready="+string(o.Ready)+" "+o.ReadyReason)}})
	}
}
