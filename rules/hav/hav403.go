package hav

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "HAV403", Name: "single-control-plane", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Medium, report.Low, report.Info},
	Component:  component.Cluster, Reason: reason.SingleControlPlane,
	Latent: true,
	Doc: analyze.Doc{
		Title: "Cluster has only one control-plane node",
		Why: "If the node fails, nothing can be scheduled, replaced or changed, but running pods keep running. Without a copy of the etcd data and " +
			"/etc/kubernetes/pki elsewhere, losing its disk means losing the cluster.",
		Fix:   "Store etcd snapshots and the cluster's CA keys off the node, and test a restore. For high availability, run three control-plane nodes behind a stable endpoint.",
		Links: []string{"https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/ha-topology/"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{config.ControlPlane},
	Wants: []analyze.Need{objects.Any, running.Config, etcddb.OnNode},
	Run:   single,
})

func single(p *analyze.Pass) error {
	count, known := 0, false
	var ref bundle.Ref
	excerpt := ""
	if set, err := objects.Any.Try(p, nil); err == nil {
		if set.Exported() && !set.Nodes().Complete() {
			return nil // the list is a gap already
		}
		for _, n := range set.Nodes().Items {
			known = true
			if objects.IsControlPlane(n.Value) {
				count++
				ref, excerpt = n.Ref, "the only control-plane node: "+n.Value.Name
			}
		}
	}
	with := 0
	for _, n := range p.Nodes() {
		api := config.Of(p, n, staticpod.APIServer)
		if api == nil || known {
			continue
		}
		with, ref, excerpt = with+1, api.At, "API server of "+n.Name
		servers, _ := api.Flag("etcd-servers")
		members, _ := config.Of(p, n, staticpod.Etcd).Flag("initial-cluster")
		if len(servers.List()) > 1 || len(members.List()) > 1 {
			return nil // more nodes than those given
		}
	}
	switch {
	case known && count != 1 || !known && with != 1:
		if !known && with == 0 {
			return p.NotApplicable("no API server in the input")
		}
		return nil
	case !known && (len(p.Nodes()) == 1 || slices.ContainsFunc(p.Nodes(), func(n *bundle.Node) bool { return layout.Of(n).HasServer() })):
		// There may be more nodes than the one given, and a server of k3s may have left no flags.
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "the input has no Node objects, so the number of control-plane nodes is unknown")
		return nil
	}
	sev, text := report.Info, msg.Text("The cluster has only one control-plane node. If it fails, scheduling and self-healing stop, but running pods keep running.")
	if cfg, err := running.Config.Try(p, nil); err == nil && cfg.ControlPlaneEndpoint == "" {
		sev = report.Low
		text = msg.Sentences(text, msg.Text("A second node cannot join until controlPlaneEndpoint is set (HAV101)."))
		saved := false
		for _, n := range p.All() {
			if dbs, err := etcddb.OnNode.Try(p, n); err == nil {
				for _, d := range dbs {
					saved = saved || d.Saved()
				}
			}
		}
		if !saved && p.Target() != "" {
			sev = report.Medium
			text = msg.Sentences(text, msg.Text("No etcd snapshot was found."))
		}
	}
	p.Report(analyze.Finding{Subject: "control plane", Severity: sev, Text: text, Evidence: []analyze.Evidence{analyze.See(ref, excerpt)}})
	return nil
}
