package facts

import (
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A grid collects the rows of the matrix. Every row is known by itself: none
// is inferred from another.
type grid struct {
	c    *analyze.Ctx
	e    *analyze.Engine
	rows []report.MatrixRow

	api     tally    // API servers by their processes and containers
	writers [2]tally // the same of controller-manager and scheduler
	reads   tally    // authenticated reads that were tried
	full    bool     // an alarm refuses writes
	orphans []string // components whose lease nobody renews
}

func matrix(e *analyze.Engine, q *report.Quorum) *report.Matrix {
	g := &grid{c: e.Ctx(nil), e: e}
	g.nodes()
	g.members()
	g.nodeObjects()
	g.cluster(q)
	if len(g.rows) == 0 {
		return nil
	}
	return &report.Matrix{Rows: g.rows}
}

func (g *grid) add(pl, subject, name, state string, text msg.Text, at time.Time, refs ...bundle.Ref) {
	row := report.MatrixRow{Plane: pl, Subject: subject, Name: name, State: state, Text: g.c.Render(text), Evidence: []report.Evidence{}}
	if !at.IsZero() {
		t := at.UTC()
		row.Time = &t
	}
	for _, r := range refs {
		if !r.IsZero() && r.Path != "" {
			row.Evidence = append(row.Evidence, analyze.ToEvidence(r, "", report.RoleContext))
		}
	}
	g.rows = append(g.rows, row)
}

// cluster adds the rows about the cluster as a whole.
func (g *grid) cluster(q *report.Quorum) {
	if q != nil {
		state := map[string]string{"held": report.Alive, "at-risk": report.Alive, "lost": report.Dead}[q.State]
		if state == "" {
			state = report.NotKnown
		}
		g.add(report.PlaneOfControl, report.SubjectAll, "etcd quorum", state, msg.Plain(q.Text), time.Time{})
	}
	g.alarm()
	if s, err := objects.Any.Get(g.c); err == nil {
		g.leaders(s)
		g.coreDNS(s)
		g.applications(s)
	}
	state, text := g.control(q)
	g.add(report.PlaneOfControl, report.SubjectAll, report.RowControlPlane, state, text, time.Time{})
	g.workloads()
}

// control sums up whether the control plane can be used: what stops it first,
// then what takes a part of it away.
func (g *grid) control(q *report.Quorum) (state string, text msg.Text) {
	total := g.api.alive + g.api.dead + g.api.open
	tried := g.reads.alive + g.reads.dead
	switch {
	case q != nil && q.State == "lost":
		return report.Dead, msg.Text("etcd has no quorum")
	case tried > 0 && g.reads.alive == 0:
		return report.Dead, msg.Sprintf("0 of %d authenticated reads succeeded", tried)
	case total > 0 && g.api.dead == total:
		return report.Dead, msg.Sprintf("0 of %d API servers running", total)
	case tried == 0 && g.api.alive == 0:
		return report.NotKnown, msg.Text("no probe results or container states for the API servers")
	case g.full:
		return report.PlaneDegraded, msg.Text("reads succeed, but the NOSPACE alarm blocks writes")
	case len(g.orphans) > 0:
		return report.PlaneDegraded, msg.Sprintf("no leader for %s", msg.List(g.orphans, 0))
	case g.idle() != "":
		return report.PlaneDegraded, msg.Sprintf("%s is not running on any node", g.idle())
	case g.reads.dead > 0:
		return report.PlaneDegraded, msg.Sprintf("%d of %d authenticated reads succeeded", g.reads.alive, tried)
	case g.api.dead > 0:
		return report.PlaneDegraded, msg.Sprintf("%d of %d API servers running", g.api.alive, total)
	case g.reads.alive > 0:
		return report.Alive, msg.Sprintf("%d of %d authenticated reads succeeded", g.reads.alive, tried)
	case g.api.open > 0:
		return report.NotKnown, msg.Sprintf("%d of %d API servers running, the others unknown", g.api.alive, total)
	}
	return report.Alive, msg.Sprintf("%d of %d API servers running, not probed", g.api.alive, total)
}

// leading are the components of which one on any node is enough.
var leading = [2]string{staticpod.ControllerManager, staticpod.Scheduler}

// idle names those of them that are dead on every control-plane node there is.
func (g *grid) idle() string {
	known := 1 // control-plane nodes; one of those that are not in the evidence may lead
	if nodes, err := quorum.Nodes.Get(g.c); err == nil {
		known = max(known, len(nodes.ControlPlanes()))
	}
	if v, err := quorum.Joined.Get(g.c); err == nil && len(v.Clusters) > 0 {
		known = max(known, len(v.Clusters[0].Voters()))
	}
	var out []string
	for i, t := range g.writers {
		if t.dead >= known && t.alive+t.open == 0 {
			out = append(out, leading[i])
		}
	}
	return strings.Join(out, " and ")
}

// alarm looks whether a member of the cluster refuses writes, in a store that is in use.
func (g *grid) alarm() {
	for _, n := range g.e.Set().Nodes {
		dbs, err := etcddb.OnNode.Get(g.e.Ctx(n))
		if err != nil || dbs.Live() == nil || dbs.Live().Store == nil {
			continue
		}
		s := dbs.Live().Store
		for _, a := range s.Alarms {
			if a.Type == "NOSPACE" && slices.ContainsFunc(s.Members, func(m etcdstore.Member) bool { return m.ID == a.MemberID }) && !g.full {
				g.full = true
				g.add(report.PlaneOfControl, report.SubjectAll, "writes", report.Dead, msg.Sprintf("rejected because of the NOSPACE alarm on %s", n.Name), time.Time{}, dbs.Live().Ref())
			}
		}
	}
}

// leaders compares the renewal of the leader leases with the last write of the store.
func (g *grid) leaders(s *objects.Set) {
	last, ok := s.LastWrite()
	asOf := g.c.AsOf()
	for _, l := range s.Leases().Items {
		if l.Value.Namespace != "kube-system" || l.Value.Name != staticpod.ControllerManager && l.Value.Name != staticpod.Scheduler || l.Value.Spec.RenewTime == nil {
			continue
		}
		holder := "nobody"
		if h := l.Value.Spec.HolderIdentity; h != nil && *h != "" {
			holder, _, _ = strings.Cut(*h, "_")
		}
		at := l.Value.Spec.RenewTime.Time
		state, text := report.LastSeen, msg.Sprintf("held by %s", holder)
		switch {
		case ok && last.Time.Sub(at) > leaseStale:
			state, text = report.Dead, msg.Sprintf("held by %s, not renewed for %s before the last write", holder, msg.Duration(last.Time.Sub(at)))
			g.orphans = append(g.orphans, l.Value.Name)
		case asOf.Source != "inferred" && !asOf.Time.IsZero() && asOf.Time.Sub(at).Abs() <= leaseStale:
			state = report.Alive
		}
		g.add(report.PlaneOfControl, report.SubjectAll, l.Value.Name+" lease", state, text, at, l.Ref)
	}
}

// leaseStale is the age at which a leader lease is nobody's: duration 15 s and
// retry 10 s (component-base/config/options).
const leaseStale = 25 * time.Second

func coreDNSPod(p *corev1.Pod) bool {
	return p.Namespace == "kube-system" && p.Labels["k8s-app"] == "kube-dns"
}

// coreDNS says where CoreDNS was last seen.
func (g *grid) coreDNS(s *objects.Set) {
	nodes := map[string]bool{}
	running, all := 0, 0
	var refs []bundle.Ref
	for _, p := range s.Pods().Items {
		if !coreDNSPod(p.Value) {
			continue
		}
		all++
		if p.Value.Status.Phase == corev1.PodRunning {
			running++
			nodes[p.Value.Spec.NodeName] = true
		}
		if len(refs) < 3 {
			refs = append(refs, p.Ref)
		}
	}
	if all == 0 {
		return
	}
	at := time.Time{}
	if last, ok := s.LastWrite(); ok {
		at = last.Time
	}
	g.add(report.PlaneOfUsers, report.SubjectAll, "CoreDNS", report.LastSeen, msg.Sprintf("%d of %d pods Running on %s (last stored status)", running, all, some(nodes)), at, refs...)
}

// applications counts ArgoCD Applications by sync and health.
func (g *grid) applications(s *objects.Set) {
	apps := s.Applications().Items
	if len(apps) == 0 {
		return
	}
	synced, healthy := 0, 0
	for _, a := range apps {
		if a.Value.Sync == "Synced" {
			synced++
		}
		if a.Value.Health == "Healthy" {
			healthy++
		}
	}
	at := time.Time{}
	if last, ok := s.LastWrite(); ok {
		at = last.Time
	}
	g.add(report.PlaneOfUsers, report.SubjectAll, "ArgoCD Applications", report.LastSeen, msg.Sprintf("%d of %d Synced, %d Healthy (last stored status)", synced, len(apps), healthy), at, apps[0].Ref)
}

// some names up to four of a set.
func some(set map[string]bool) msg.Text {
	names := slices.Sorted(maps.Keys(set))
	switch {
	case len(names) == 0:
		return msg.Text("no node")
	case len(names) > 4:
		return msg.Sprintf("%s and %d more", strings.Join(names[:4], ", "), len(names)-4)
	}
	return msg.Plain(strings.Join(names, ", "))
}
