package bun

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/host"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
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
	Uses:  []analyze.Need{kinedb.OnNode},
	Run:   evidenceMissing,
})

// collectStep leaves out, on other distributions, a command that reads kubeadm's paths or units.
func collectStep(info bundle.KindInfo) report.Step {
	text := msg.Sprintf("Collect %s.", info.What)
	if info.Command == bundle.KindFiles.Info().Command {
		return look.Host(text, info.Command)
	}
	return look.Kubeadm(text, info.Command)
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
	distribution := layout.Of(n)
	if distribution.StaticPods != "" {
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
	} else if m == nil || m.Component(staticpod.Etcd) != nil {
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
	var names []string
	var fix []report.Step
	for _, k := range missing {
		info := k.Info()
		names = append(names, info.What)
		fix = append(fix, collectStep(info))
	}
	if all := bundle.KindFiles.Info().Command; !slices.ContainsFunc(fix, func(s report.Step) bool { return s.Command == all }) {
		fix = append(fix, look.Host("Run coldplane collect on the node to collect everything at once.", all))
	}
	p.Report(analyze.Finding{Subject: "evidence", Severity: sev, Text: msg.Sprintf("The input is incomplete. It lacks %s.", msg.Join(names, "; ")),
		Evidence: []analyze.Evidence{analyze.See(n.Ref("/etc/kubernetes"), "not in the input: "+join(missing))}, Fix: fix})
	return nil
}

func join(kinds []bundle.Kind) string {
	var out []string
	for _, k := range kinds {
		out = append(out, string(k))
	}
	return strings.Join(out, ", ")
}
