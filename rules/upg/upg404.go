package upg

import (
	"cmp"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG404", Name: "etcd-half-upgraded-or-pinned", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.Etcd, Reason: reason.VersionMismatch,
	Latent: true,
	Doc: analyze.Doc{
		Title: "An etcd version change is unfinished, or an old image tag is pinned",
		Why: "While an etcd downgrade is enabled, the cluster stays at the lower version and cannot be upgraded. kubeadm installs an image tag that is pinned in " +
			"kubeadm-config regardless of the Kubernetes version, so etcd or CoreDNS is not upgraded. From 1.36, kubeadm sets flags " +
			"that prevent etcd versions before 3.6 from starting.",
		Fix:   "Finish or cancel etcd's version change first (etcdctl downgrade cancel). If the etcd image is pinned (imageTag), remove the pin or set a version that the target supports.",
		Links: []string{"https://etcd.io/docs/v3.6/downgrades/"},
		Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "settle", Default: 60, Unit: "seconds", Source: "etcd checks its members' versions every 4 s"}},
	Wants:    []analyze.Need{etcddb.OnNode, running.Config, running.OnNode, logs.OnNode, objects.Any},
	Run:      halfway,
	Fallback: said.Doubted(),
})

// betweenVersions compares the versions a database remembers with each other and with
// the servers. etcd raises that of the cluster when every member runs the next minor,
// and then that of the storage; it does not start below that of the cluster.
func betweenVersions(p *analyze.Pass, n *bundle.Node, d *etcddb.DB) {
	cluster, ok := releases.Parse(d.Store.Meta.ClusterVersion)
	if !ok || cluster.Minor == 0 { // 3.0 stands for one that is not settled yet
		return
	}
	at := analyze.See(d.AtKey("cluster/clusterVersion", 0), "clusterVersion: "+d.Store.Meta.ClusterVersion)
	say := func(subject string, text msg.Text, fix []report.Step, ev ...analyze.Evidence) {
		p.Report(analyze.Finding{Node: n, Subject: subject, Kind: report.Fault, Severity: report.High, Text: text, Evidence: ev, Fix: fix})
	}
	status := func(text msg.Text) report.Step { return look.Etcdctl(text, look.EndpointStatus) }
	if s, ok := releases.Parse(d.Store.Meta.StorageVersion); ok && s.Minor != cluster.Minor {
		say("etcd storage version", msg.Sprintf("etcd has cluster version 3.%d but storage version 3.%d. The version change did not finish.", cluster.Minor, s.Minor),
			steps(status(msg.Text("Check that every member is healthy. Read the etcd log to find out why the change does not finish."))),
			analyze.See(d.AtKey("meta/storageVersion", 0), "storageVersion: "+d.Store.Meta.StorageVersion), analyze.Expect(at.Ref, at.Excerpt))
	}
	if d.Saved() {
		return // servers may have moved on since
	}
	if r, err := running.OnNode.Try(p, n); err == nil {
		if v := r.Of(staticpod.Etcd); v != nil && v.Major == 3 && v.Minor < cluster.Minor {
			then := msg.Text("It does not start.")
			fix := steps(status(msg.Sprintf("Run etcd 3.%d on this node again. To downgrade, first enable the downgrade on the newer version.", cluster.Minor)))
			if v.Minor < 6 && cluster.Minor > 6 { // 3.7 cannot read requests of the v2 API
				then = msg.Text("It does not start, or it writes entries that crash the newer members.")
				fix = append(fix, look.Destroys(report.RestoresBackup, look.Do("If members still exit with \"unmarshal should never fail\", back up every data directory and restore a copy of member/snap/db on all nodes (--skip-hash-check).")))
			}
			say("etcd version", msg.Sentences(msg.Sprintf("etcd %s is older than the cluster version 3.%d.", v.Version, cluster.Minor), then), fix,
				analyze.See(v.Ref, "etcd "+v.Text), analyze.Expect(at.Ref, at.Excerpt))
		}
	}
	if start, lowest, ok := newestStart(p, len(d.Store.Members)); ok && lowest.Minor > cluster.Minor && writtenAfter(p, start.Time.Add(time.Duration(p.Param("settle"))*time.Second)) {
		say("etcd cluster version", msg.Sprintf("Every member runs etcd 3.%d or later, but the cluster version is still 3.%d. One member does not report its version to the others.", lowest.Minor, cluster.Minor),
			steps(look.Destroys(report.RemovesMember, status(msg.Text("Find the member that does not respond, and repair or remove it.")))), at, analyze.Expect(start.Ref(), start.Excerpt()))
	}
}

// newestStart is the last start of any of the members and the oldest version among
// them; ok is false when not all of them are known.
func newestStart(p *analyze.Pass, members int) (last logs.At, lowest releases.Version, ok bool) {
	known := 0
	for _, n := range p.Nodes() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		at, found := l.LastEvent(signature.Etcd, event.Starting)
		if !found {
			continue
		}
		v, ok := releases.Parse(cmp.Or(at.Value("etcd-version"), at.Value("etcdversion")))
		if !ok {
			continue
		}
		if known++; known == 1 || v.Less(lowest) {
			lowest = v
		}
		if at.Time.After(last.Time) {
			last = at
		}
	}
	return last, lowest, known > 0 && known >= members && !last.Time.IsZero()
}

func writtenAfter(p *analyze.Pass, t time.Time) bool {
	set, err := objects.Any.Try(p, nil)
	if err != nil {
		return false
	}
	last, ok := set.LastWrite()
	return ok && last.Time.After(t)
}

func halfway(p *analyze.Pass) error {
	seen := false
	for _, n := range p.All() {
		dbs, err := etcddb.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, d := range dbs {
			if d.Store == nil || d != dbs.Live() && !d.Saved() {
				continue
			}
			seen = true
			if g := d.Store.Meta.Downgrade; g != nil && g.Enabled {
				p.Report(analyze.Finding{
					Node: n, Subject: "etcd downgrade", Severity: report.High, Evidence: []analyze.Evidence{analyze.See(d.AtKey("cluster/downgrade", 0), "downgrade to "+g.TargetVersion)},
					Text: msg.Sprintf("An etcd downgrade to %s is enabled and has not finished. The cluster version is %s.", g.TargetVersion, d.Store.Meta.ClusterVersion),
					Fix:  steps(report.Step{Text: "Finish the downgrade one member at a time, or cancel it (etcdctl downgrade cancel)."}),
				})
			} else {
				betweenVersions(p, n, d)
			}
		}
	}
	cfg, err := running.Config.Try(p, nil)
	if err != nil {
		if !seen {
			p.UnknownErr(bundle.KindKubeadmConfig, nil, err)
		}
		return nil
	}
	t, ok := target(p)
	if !ok || cfg.DNS.ImageTag == "" && (cfg.Etcd.Local == nil || cfg.Etcd.Local.ImageTag == "") {
		return nil // nothing is pinned
	}
	k, known := releases.KubeadmOf(tabled(p, t))
	if !known {
		return nil
	}
	if l := cfg.Etcd.Local; l != nil && l.ImageTag != "" {
		have, ok := releases.Parse(l.ImageTag)
		bare := cfg.ClusterConfiguration
		free := *l
		free.ImageTag, bare.Etcd.Local = "", &free
		tag := render.EtcdTag(k.Version.Minor, "v"+t.String(), &bare)
		want, _ := releases.Parse(tag)
		ev := []analyze.Evidence{analyze.See(cfg.Ref("/etcd/local/imageTag"), "imageTag: "+l.ImageTag)}
		switch {
		case !ok:
		case t.Minor >= 36 && !have.AtLeast(3, 6, 0):
			p.Report(analyze.Finding{Subject: "etcd imageTag", Severity: report.Critical, Evidence: ev,
				Text: msg.Sprintf("etcd is pinned to %s and will not start after the upgrade. kubeadm 1.%d sets flags that require etcd 3.6 or later.", l.ImageTag, t.Minor)})
		case have.Less(want):
			p.Report(analyze.Finding{Subject: "etcd imageTag", Severity: report.Medium, Evidence: ev,
				Text: msg.Sprintf("etcd is pinned to %s and will not be upgraded. Without the pin, kubeadm 1.%d would install %s.", l.ImageTag, k.Version.Minor, tag)})
		}
	}
	if tag := cfg.DNS.ImageTag; tag != "" {
		have, ok1 := releases.Parse(tag)
		want, ok2 := releases.Parse(strings.TrimPrefix(k.CoreDNS, "v"))
		if ok1 && ok2 && have.Less(want) {
			p.Report(analyze.Finding{Subject: "dns imageTag", Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(cfg.Ref("/dns/imageTag"), "imageTag: "+tag)},
				Text: msg.Sprintf("CoreDNS is pinned to %s and will not be upgraded. Without the pin, kubeadm 1.%d would install %s.", tag, k.Version.Minor, k.CoreDNS)})
		}
	}
	return nil
}
