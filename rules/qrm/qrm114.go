package qrm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/provenance"
	"coldplane/analyze/quorum"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM114", Name: "etcd-version-known-bad-old-or-mixed", Scope: analyze.PerCluster, Latent: true,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Component:  component.Etcd, Reason: reason.OutdatedVersion,
	Doc: analyze.Doc{
		Title: "The etcd version is outdated or differs between members",
		Why: "etcd 3.5.0 to 3.5.2 can lose applied writes in a crash and leave members with different data. Later patches fixed bugs in defragmentation, leases, membership and reads. " +
			"Members should run different minor versions only during a rolling upgrade. A difference of two minor versions is not supported.",
		Fix: "Upgrade etcd to the latest patch of its minor version, one member at a time. Wait until each is healthy. " +
			"From 3.4 or older, continue to the next minor version and never skip one. On 3.5.0 to 3.5.2, compare the members' data first.",
		Links: []string{"https://github.com/etcd-io/etcd/blob/main/CHANGELOG/README.md", "https://etcd.io/docs/v3.6/op-guide/versioning/"},
		Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "upgrade", Default: 24, Unit: "hours", Source: "a rolling upgrade normally finishes within this time"}},
	Wants:    []analyze.Need{quorum.Servers, etcddb.OnNode, logs.OnNode, cri.OnNode, staticpod.Manifests, provenance.OfNode},
	Run:      etcdVersions,
	Fallback: said.Doubted(),
})

// running is one version with those who run it.
type running struct {
	v      releases.Version
	who    []msg.Text
	nodes  []*bundle.Node // whose own evidence names it
	refs   []analyze.Evidence
	vendor bool
	// logged is what etcd called itself at its last start, on each node where that is not this version.
	logged map[msg.Text]string
}

func etcdVersions(p *analyze.Pass) error {
	var all []*running
	for _, n := range p.All() {
		vs, err := quorum.Servers.Try(p, n)
		if err != nil {
			continue
		}
		// On one node the manifest tells what will run; its log may be older.
		own := false
		for _, x := range vs {
			if x.Member == 0 && own {
				continue
			}
			own = own || x.Member == 0
			v, ok := releases.Parse(x.Text)
			if !ok || v.Major != 3 {
				continue
			}
			i := slices.IndexFunc(all, func(r *running) bool { return r.v == v })
			if i < 0 {
				all = append(all, &running{v: v, logged: map[msg.Text]string{}})
				i = len(all) - 1
			}
			who := nodeName(n)
			if x.Member != 0 {
				who = msg.Sprintf("member %s", quorum.ID(x.Member))
			} else {
				all[i].nodes = append(all[i].nodes, n)
				for _, other := range vs {
					if started, ok := releases.Parse(other.Text); ok && other.Member == 0 && started != v {
						all[i].logged[who] = other.Text
					}
				}
			}
			all[i].vendor = all[i].vendor || x.Vendor
			if !slices.Contains(all[i].who, who) {
				all[i].who = append(all[i].who, who)
			}
			if len(all[i].refs) < 6 {
				all[i].refs = append(all[i].refs, analyze.Context(x.Ref, "etcd "+x.Text))
			}
		}
	}
	if len(all) == 0 {
		p.Unknown(bundle.KindManifests, nil, bundle.NotCollected, "the etcd version is not in the input")
		return nil
	}
	slices.SortFunc(all, func(a, b *running) int { return a.v.Compare(b.v) })
	for _, r := range all {
		judgeVersion(p, r)
	}
	mixed(p, all)
	return nil
}

// judgeVersion reports one version by the gravest thing known about it.
func judgeVersion(p *analyze.Pass, r *running) {
	f := analyze.Finding{Subject: "etcd " + r.v.String(), Evidence: r.refs, Defect: defect.EtcdOutdated{}}
	bugs := releases.EtcdBugs(r.v)
	var texts []msg.Text
	for _, b := range bugs {
		texts = append(texts, msg.Sprintf("%s (fixed in 3.%d.%d)", b.What, b.Minor, b.Fixed))
	}
	switch {
	case slices.ContainsFunc(bugs, func(b releases.KnownBug) bool { return b.Grave }):
		f.Severity = report.Critical
		f.Text = msg.Sprintf("etcd %s has a critical bug: %s.", r.v, texts[0])
	case r.v.Minor == 5 && r.v.Patch < 6:
		f.Severity = report.High
		f.Text = msg.Sprintf("etcd %s is older than 3.5.6, the minimum recommended for production. Known bugs: %s.", r.v, msg.Join(head(texts, 2), ", "))
	case r.v.Minor < 4 || r.v.Minor == 4 && r.v.Patch < 22:
		f.Severity = report.High
		f.Text = msg.Sprintf("etcd %s is no longer supported. It is older than 3.4.22, the minimum 3.4 release recommended for production.", r.v)
		if supported(p, r.v) {
			f.Severity = report.Medium
			f.Text = msg.Sprintf("etcd %s is outdated. Its minor version was still supported at the time, but later releases fix many bugs.", r.v)
		}
	case r.v.Minor == 4 && supported(p, r.v):
		return
	case r.v.Minor == 4:
		f.Severity = report.Medium
		f.Text = msg.Sprintf("etcd %s is no longer supported. The 3.4 series has reached end of life.", r.v)
	case len(bugs) > 0:
		f.Severity = report.Low
		f.Text = msg.Sprintf("etcd %s is not the latest patch release. Known bugs: %s.", r.v, msg.Join(head(texts, 3), ", "))
	default:
		return
	}
	where := msg.Sprintf("This version runs on %s.", msg.List(r.who, 8))
	if first := r.who[0]; len(r.logged) == len(r.who) {
		where = msg.Sprintf("Only the image's tag on %s names this version. At its last logged start, etcd on %s was %s.", msg.List(r.who, 8), first, r.logged[first])
	}
	if r.vendor {
		// what the project fixed later may be in it
		f.Confidence = report.Possible
		if f.Severity == report.Critical {
			f.Severity = report.Medium
		} else {
			f.Severity = report.Low
		}
		where = msg.Sprintf("The image on %s is a vendor build, so check with the vendor whether it includes the fixes.", msg.List(r.who, 8))
	}
	f.Text = msg.Sentences(f.Text, where)
	f.Evidence[0].Role = report.RoleSubject
	p.Report(f)
}

// supported reports whether a series had support at the time the evidence is judged for.
func supported(p *analyze.Pass, v releases.Version) bool {
	now, ok := p.ReferenceTime(nil)
	end := releases.EtcdEnd(v.Minor)
	return ok && now.Before(end)
}

// mixed reports members of different versions, unless the newer ones began a
// short time ago.
func mixed(p *analyze.Pass, all []*running) {
	lo, hi := all[0], all[len(all)-1]
	if lo.v.Minor == hi.v.Minor {
		return
	}
	f := analyze.Finding{Subject: "etcd versions of the members", Severity: report.Medium,
		Text: msg.Sprintf("etcd members run different minor versions, %s (%s) and %s (%s).", lo.v, msg.List(lo.who, 0), hi.v, msg.List(hi.who, 0))}
	if hi.v.Minor-lo.v.Minor > 1 {
		f.Severity = report.Critical
		f.Text = msg.Sentences(f.Text, msg.Text("A difference of more than one minor version is not supported."))
	} else if at := agreed(p); at > lo.v.Minor {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("The cluster version is already 3.%d, so the older etcd cannot start.", at))
	} else {
		began := firstStart(p, hi)
		now, ok := p.AsOf(nil)
		switch {
		case began.IsZero() || !ok:
			f.Confidence = report.Possible
			f.Text = msg.Sentences(f.Text, msg.Text("The input does not show since when."))
		case now.Sub(began).Hours() < p.Param("upgrade"):
			p.Unknown(bundle.KindManifests, nil, bundle.Undecided, fmt.Sprintf("an upgrade from etcd %s (%s) to %s (%s) started at %s and may still be in progress",
				lo.v, msg.List(lo.who, 0), hi.v, msg.List(hi.who, 0), bundle.FormatTime(began)))
			return
		}
		f.Text = msg.Sentences(f.Text, msg.Text("The cluster stays at the older version until you finish the upgrade."))
	}
	for _, r := range []*running{lo, hi} {
		f.Evidence = append(f.Evidence, r.refs[0])
	}
	f.Evidence[0].Role = report.RoleSubject
	p.Report(f)
}

// agreed is the minor version that the members agreed on, 0 when no database says.
func agreed(p *analyze.Pass) (minor int) {
	for _, n := range p.All() {
		dbs, _ := etcddb.OnNode.Try(p, n)
		for _, d := range dbs {
			if d.Store == nil || d.Saved() {
				continue
			}
			if v, ok := releases.Parse(d.Store.Meta.ClusterVersion); ok && v.Major == 3 {
				minor = max(minor, v.Minor)
			}
		}
	}
	return minor
}

// firstStart is the oldest time at which a version is known to run or to be asked
// for: by start lines, containers and manifests. Zero when nothing says.
func firstStart(p *analyze.Pass, r *running) (first time.Time) {
	take := func(t time.Time) {
		if !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	for _, n := range r.nodes {
		if l, err := logs.OnNode.Try(p, n); err == nil {
			for _, at := range l.Events(signature.Etcd, event.Starting) {
				if v, ok := releases.Parse(cmp.Or(at.Value("etcd-version"), at.Value("etcdversion"))); ok && v == r.v {
					take(at.Time)
				}
			}
		}
		if v, err := cri.OnNode.Try(p, n); err == nil {
			for _, c := range v.Of(staticpod.Etcd) {
				if v, ok := releases.Parse(c.Image[strings.LastIndexByte(c.Image, ':')+1:]); ok && v == r.v {
					take(c.Began())
				}
			}
		}
		times, err := provenance.OfNode.Try(p, n)
		m, merr := staticpod.Manifests.Try(p, n)
		if err == nil && merr == nil && times.Times == "" && m.Component(staticpod.Etcd) != nil {
			take(m.Component(staticpod.Etcd).File().ModTime)
		}
	}
	return first
}
