package upg

import (
	"fmt"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG403", Name: "etcd-flags-target-rejects", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical, report.High},
	Component:  component.Etcd,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The new etcd version will not start with a removed flag or v2 API data",
		Why: "etcd exits at startup if it is given an unknown flag. 3.6 removed the v2 API and the proxy, and 3.7 removed all experimental- flags. kubeadm copies extraArgs to the manifest unchanged. " +
			"Data that was written through the v2 API is not migrated, and etcd 3.6 does not start while it exists.",
		Fix: "Rename each experimental- flag of etcd, or remove it, as part of the upgrade. Move data of the v2 API elsewhere first. Check the result with etcdutl check v2store of 3.5.",
		Links: []string{
			"https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/", "https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/",
		},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{running.Config, running.OnNode, config.ControlPlane, etcdwal.OnNode},
	Run:      etcdRejects,
	Fallback: behind(rollbacks, said.Reports()),
})

// kubeadmWrote are flags that kubeadm up to 1.35 wrote for etcd 3.5 by itself
// and renames on upgrade (cmd/kubeadm/app/phases/etcd/local.go).
var kubeadmWrote = map[string]bool{"experimental-initial-corrupt-check": true, "experimental-watch-progress-notify-interval": true}

func etcdRejects(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	cfg, err := running.Config.Try(p, nil)
	if err != nil {
		cfg = nil
	}
	if cfg != nil && cfg.External() {
		return p.NotApplicable("kubeadm does not upgrade an external etcd")
	}
	to, toText, _, ok := etcdAfter(p, t, cfg)
	if !ok {
		return nil
	}
	seen := cfg != nil
	if cfg != nil {
		for _, tok := range running.ConfigTokens(cfg) {
			etcdFlag(p, nil, tok, to, toText, msg.Text("kubeadm copies the flag to the manifest."))
		}
	}
	for _, n := range p.Nodes() {
		if etcd := config.Of(p, n, staticpod.Etcd); cfg == nil && etcd != nil && etcd.Pod != nil {
			seen = true
			for _, f := range etcd.Arguments() {
				for _, tok := range running.FlagTokens(staticpod.Etcd, f) {
					if !kubeadmWrote[tok.Name] {
						etcdFlag(p, n, tok, to, toText, "")
					}
				}
			}
		}
		v2Data(p, n, to)
	}
	if !seen {
		p.Unknown(bundle.KindKubeadmConfig, nil, bundle.NotCollected, "the input has no kubeadm-config and no etcd manifest")
	}
	return nil
}

func etcdFlag(p *analyze.Pass, n *bundle.Node, t running.Token, to releases.Version, toText string, more msg.Text) {
	if t.Component != staticpod.Etcd {
		return
	}
	r, refused, known := running.Refused(t, to.Minor)
	if !known {
		p.Unknown(bundle.KindKubeadmConfig, n, bundle.Undecided, p.Render(msg.Sprintf("coldplane has no list of flags for etcd 3.%d", to.Minor)))
		return
	}
	if !refused {
		return
	}
	fix := msg.Sprintf("Remove etcd's --%s before the upgrade.", t.Name)
	if t.Kind == running.GateToken {
		fix = msg.Sprintf("Remove %s from etcd's --feature-gates before the upgrade.", t.Name)
		if meant := releases.MeantGateOf(t.Component, t.Name, to.Minor); meant != "" && r.Presence == releases.Never {
			fix = msg.Sprintf("Change %s to %s in etcd's --feature-gates, or remove it.", t.Name, meant)
		}
	}
	var change report.Change
	if dispensable(t) {
		change = report.Change{Op: report.RemoveFlag, Path: t.Ref.Origin, Flag: t.Name}
	}
	if bare, ok := strings.CutPrefix(t.Name, "experimental-"); ok {
		if have, _ := releases.Flag(staticpod.Etcd, bare, to.Minor); have == releases.Present {
			fix = msg.Sprintf("Rename etcd's --%s to --%s. If the running etcd does not accept the new name, do this together with the upgrade.", t.Name, bare)
			change = report.Change{Op: report.RenameFlag, Path: t.Ref.Origin, Flag: t.Name, Value: bare}
		}
	}
	if n == nil { // the flag is not in a file of a node
		change = report.Change{}
	}
	p.Report(analyze.Finding{Node: n, Subject: t.Label() + " in " + t.Source, Severity: report.High, Args: report.Args{Change: change},
		Text:     msg.Sentences(msg.Sprintf("%s (%s) %s.", t.LabelMessage(), t.Source, r.Message), msg.Sprintf("The upgrade installs etcd %s, which will not start with this flag.", toText), more),
		Evidence: []analyze.Evidence{analyze.See(t.Ref, t.Text)},
		Fix:      steps(look.Do(fix), look.Kubeadm("Make the change in etcd.local.extraArgs of kubeadm-config.", ""))})
}

// v2Data finds keys somebody wrote through the v2 API.
func v2Data(p *analyze.Pass, n *bundle.Node, to releases.Version) {
	ds, err := etcdwal.OnNode.Try(p, n)
	if err != nil || to.Minor < 6 {
		return
	}
	d := ds.Live()
	if d == nil {
		return
	}
	snap := d.NewestSnap()
	if snap == nil || !snap.Store.Present || snap.Store.UserKeys == 0 {
		return
	}
	p.Report(analyze.Finding{Node: n, Subject: "etcd v2 data", Severity: report.Critical,
		Text: msg.Count(int(snap.Store.UserKeys), "%d key written through the v2 API will prevent etcd 3.%d from starting. That version has no v2 API.",
			"%d keys written through the v2 API will prevent etcd 3.%d from starting. That version has no v2 API.", to.Minor),
		Evidence: []analyze.Evidence{analyze.See(snap.File.Ref(), fmt.Sprintf("v2 keys other than membership data: %d", snap.Store.UserKeys))},
		Fix: steps(report.Step{Text: "Save the keys elsewhere and delete them through the v2 API, while etcd 3.5 runs."},
			look.Do(msg.Sprintf("Run etcdutl check v2store on a copy of %s to confirm that none is left. Use an etcdutl from 3.5.18 to 3.6.", d.Dir.Path)))})
}
