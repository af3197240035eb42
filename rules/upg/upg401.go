package upg

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/quorum"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG401", Name: "etcd-below-floor-for-next-minor", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Component:  component.Etcd,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "etcd is too old for a safe upgrade to the next minor version",
		Why: "Old etcd patch releases leave data that the next minor version cannot use. After an upgrade to 3.6 from a version before 3.5.26, removed members can reappear and voting members " +
			"can become learners. The upgrade to 3.7 is unsafe from versions before 3.6.11. kubeadm installs its default etcd version without checking the current one. " +
			"etcd cannot skip a minor version.",
		Fix: "Update every member to a safe patch of its current minor version, one at a time. Check that all members are healthy. " +
			"Then upgrade to the next minor version, and never skip one.",
		Links: []string{
			"https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/", "https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/",
			"https://etcd.io/blog/2025/upgrade_from_3.5_to_3.6_issue/",
		},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{running.OnNode},
	Wants:    []analyze.Need{running.Config, quorum.Joined, etcdwal.OnNode, etcddb.OnNode},
	Run:      etcdFloor,
	Fallback: behind(rollbacks, said.In()),
})

// patchFirst brings the members to a safe patch of their own series before they go to the minor of to.
func patchFirst(safe, to releases.Version) []report.Step {
	return steps(
		look.Etcdctl("Check that all members are healthy, and save a snapshot.", look.EndpointHealth),
		look.Do(msg.Sprintf("Update every member to etcd %s or a later patch, one at a time. Only then upgrade to 3.%d.", safe, to.Minor)),
		pinEtcd)
}

var pinEtcd = look.Kubeadm("Set that patch as etcd.local.imageTag in kubeadm-config, and run kubeadm upgrade with the current Kubernetes version. Remove imageTag before the next upgrade.", "")

func etcdFloor(p *analyze.Pass) error {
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
	to, toText, why, ok := etcdAfter(p, t, cfg)
	if !ok {
		return nil
	}
	seen := false
	for _, n := range p.Nodes() {
		r, err := running.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		v := r.Of(staticpod.Etcd)
		if v == nil || v.Major != 3 {
			continue
		}
		seen = true
		step := to.Minor - v.Minor
		ev := []analyze.Evidence{analyze.See(v.Ref, "etcd "+v.Text)}
		if cfg != nil {
			ev = append(ev, analyze.Context(cfg.Ref("/etcd/local/imageTag"), why))
		}
		if step > 1 {
			p.Report(analyze.Finding{Node: n, Subject: "etcd", Severity: report.Critical, Evidence: ev,
				Text: msg.Sprintf("The upgrade from etcd %s to %s would skip 3.%d. etcd does not start on data that is two minor versions older.", v.Version, toText, v.Minor+1)})
			continue
		}
		floor, advised, known := releases.EtcdFloor(v.Minor, to.Minor)
		if step < 1 || !known {
			continue
		}
		switch {
		case v.Less(floor):
			sev, stock := report.High, stockEtcd(r)
			if stock != "" {
				sev = report.Medium
			}
			p.Report(analyze.Finding{Node: n, Subject: "etcd", Severity: sev, Evidence: ev, Fix: patchFirst(advised, to),
				Text: msg.Sentences(msg.Sprintf("etcd %s is older than %s, the minimum for a safe upgrade to 3.%d.", v.Version, floor, to.Minor), advice(toText, floor, advised), stock, comparison(p, n))})
		case v.Less(advised):
			p.Report(analyze.Finding{Node: n, Subject: "etcd", Severity: report.Low, Evidence: ev, Fix: patchFirst(advised, to),
				Text: msg.Sprintf("etcd %s is older than %s, which the etcd documentation recommends before an upgrade to 3.%d.", v.Version, advised, to.Minor)})
		}
	}
	if !seen {
		p.Unknown(bundle.KindManifests, nil, bundle.NotCollected, "the etcd version is unknown")
	}
	return nil
}

// stockEtcd says that a node's etcd is as new as kubeadm makes it, or returns "".
func stockEtcd(r *running.Node) msg.Text {
	server := r.Of(staticpod.APIServer)
	if server == nil {
		return ""
	}
	k, _ := releases.KubeadmOf(server.Minor) // an unknown one names no etcd
	if own, ok := releases.Parse(k.Etcd); !ok || r.Of(staticpod.Etcd).Less(own) {
		return ""
	}
	return msg.Sprintf("kubeadm %s installs no newer etcd, so every cluster with its defaults has this warning.", k.Version)
}

// comparison says what UPG402 found on a node of 3.5: the fault that the floor
// of 3.6 is about shows there before the step, and a member on its own whose
// lists agree has little to fear.
func comparison(p *analyze.Pass, n *bundle.Node) msg.Text {
	differ := map[uint64]*difference{}
	switch s, err := compareNode(p, n, differ); {
	case err != nil || s != done:
		return ""
	case len(differ) > 0:
		return msg.Text("The member lists in its v2 store and its database already differ.")
	}
	return msg.Text("The member lists in its v2 store and its database still match, which lowers the risk.")
}

func advice(tag string, floor, advised releases.Version) msg.Text {
	if floor == advised {
		return msg.Sprintf("The upgrade installs etcd %s.", tag)
	}
	return msg.Sprintf("The upgrade installs etcd %s, and %s or later is recommended first.", tag, advised)
}

// etcdAfter is the etcd version that kubeadm of the target installs.
func etcdAfter(p *analyze.Pass, t releases.Version, conf *kubeadm.Config) (v releases.Version, text, why string, ok bool) {
	minor := tabled(p, t)
	tag := ""
	if conf != nil {
		tag = render.EtcdTag(minor, "v"+t.String(), &conf.ClusterConfiguration)
	} else if k, known := releases.KubeadmOf(minor); known {
		tag = k.Etcd
	}
	v, ok = releases.Parse(tag)
	if !ok {
		p.Unknown(bundle.KindKubeadmConfig, nil, bundle.Undecided, p.Render(msg.Text("the etcd version that the upgrade installs is unknown")))
		return
	}
	text, why = tag, fmt.Sprintf("no imageTag: kubeadm 1.%d installs etcd %s", minor, tag)
	if conf != nil && conf.Etcd.Local != nil && conf.Etcd.Local.ImageTag != "" {
		why = "imageTag: " + tag
	}
	return v, text, why, true
}
