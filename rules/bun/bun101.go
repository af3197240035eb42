package bun

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/facts"
	"coldplane/analyze/host"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "BUN101", Name: "evidence-missing", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Medium, report.Info},
	Component:  component.Evidence, Reason: reason.EvidenceIncomplete,
	Latent: true,
	Doc: analyze.Doc{
		Title: "The input is incomplete, so some checks were skipped",
		Why:   "A check that lacks its data is skipped, which does not mean that it passed. Do not start an upgrade while checks of the etcd database or the manifests are skipped.",
		Fix:   "Collect the missing data with the commands shown, add it to the input and run the analysis again.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/"},
		Since: "v0.1",
	},
	Wants: []analyze.Need{staticpod.Manifests, kubelet.File, running.Config, cri.OnNode, logs.OnNode, etcddb.OnNode, host.Machine},
	Uses:  []analyze.Need{kinedb.OnNode, function.IsWorker},
	Run:   evidenceMissing,
})

// nodeLayout is the layout of a node's distribution, also where only its logs or the Node objects name that.
var nodeLayout = &analyze.Fact[*distro.Layout]{
	Name: "bun.layout", Ambient: true,
	Needs: []analyze.Need{logs.OnNode, objects.Any},
	Compute: func(c *analyze.Ctx) (*distro.Layout, error) {
		l := layout.Of(c.Node())
		if d := distro.Named(facts.Distribution(c)); d != nil && !l.Recognised {
			l = d.Default()
		}
		return l, nil
	},
}

func evidenceMissing(p *analyze.Pass) error {
	n := p.Node()
	if n.StoreOnly {
		return p.NotApplicable("the input is only a database")
	}
	have := 0
	var missing []bundle.Kind
	grave := false
	check := func(k bundle.Kind, err error, important bool) {
		if err == nil {
			have++
			return
		}
		missing = append(missing, k)
		grave = grave || important
	}
	m, err := staticpod.Manifests.Try(p, n)
	distribution, layoutErr := nodeLayout.Try(p, n)
	if layoutErr != nil {
		return layoutErr
	}
	worker, _ := function.IsWorker.In(p) // always there
	if distribution.StaticPods != "" && !worker || err == nil {
		check(bundle.KindManifests, err, true)
	}
	if distribution.Kubeadm {
		_, err = running.Config.Try(p, nil)
		check(bundle.KindKubeadmConfig, err, true)
		_, err = kubelet.File.Try(p, n)
		check(bundle.KindKubelet, err, false)
	}
	_, err = cri.OnNode.Try(p, n)
	check(bundle.KindCRI, err, false)
	l, err := logs.OnNode.Try(p, n)
	check(bundle.KindLogs, err, false)
	if err == nil && distribution.Kubeadm && !l.Has(signature.Kubelet) {
		missing = append(missing, bundle.KindJournal)
	}
	if _, err := kinedb.OnNode.Try(p, n); err == nil {
		have++
	} else if m == nil && !worker || m != nil && m.Component(staticpod.Etcd) != nil {
		_, err = etcddb.OnNode.Try(p, n)
		check(bundle.KindStore, err, true)
	}
	_, err = host.Machine.Try(p, n)
	check(bundle.KindHost, err, false)
	if have == 0 {
		p.Unknown(bundle.KindFiles, n, bundle.NotCollected, "no control-plane files were found for this node")
		return nil
	}
	if len(missing) == 0 {
		return nil
	}
	sev := report.Info
	if grave && p.Target() != "" {
		sev = report.Medium
	}
	platform := shell.Platform{Layout: distribution}
	var names []string
	var fix []report.Step
	for _, k := range missing {
		info, ok := look.Evidence(platform, k)
		if names = append(names, info.What); ok {
			fix = append(fix, look.Host(msg.Sprintf("Collect %s.", info.What), info.Command))
		}
	}
	if all, ok := look.Evidence(platform, bundle.KindFiles); ok && !slices.ContainsFunc(fix, func(s report.Step) bool { return s.Command == all.Command }) {
		fix = append(fix, look.Host("Run coldplane collect on the node to collect everything at once.", all.Command))
	}
	dir := "/etc/kubernetes"
	if !distribution.Kubeadm {
		dir = cmp.Or(distribution.DataDir, dir)
	}
	p.Report(analyze.Finding{Subject: "evidence", Severity: sev, Text: msg.Sprintf("The input is incomplete. It lacks %s.", msg.Join(names, "; ")),
		Evidence: []analyze.Evidence{analyze.See(n.Ref(dir), "not in the input: "+join(missing))}, Fix: fix})
	return nil
}

func join(kinds []bundle.Kind) string {
	var out []string
	for _, k := range kinds {
		out = append(out, string(k))
	}
	return strings.Join(out, ", ")
}
