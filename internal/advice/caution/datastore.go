package caution

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A Datastore is what the evidence shows of where a cluster keeps its data.
type Datastore struct {
	shell.Platform
	OnlyMember bool   // etcd has no second member
	Kine       string // the SQLite database; "" with etcd
	JoinURL    string // of the k3s or RKE2 server whose data is to be kept; "" if that is not known
}

// DatastoreOf returns the datastore for the advice on one finding.
func DatastoreOf(e *analyze.Engine, p shell.Platform, f *report.Finding) Datastore {
	d := Datastore{Platform: p}
	view, err := quorum.Joined.Get(e.Ctx(nil))
	if err != nil {
		for _, n := range e.Set().Nodes {
			if db, err := kinedb.OnNode.Get(e.Ctx(n)); err == nil && db != nil && (f.Node == "" || f.Node == n.Name) {
				d.Kine = db.File.Origin
			}
		}
		return d
	}
	// A member that was emptied, restored or split off lists only itself, and so do the flags of a cluster's first node.
	cutOff := slices.Contains([]reason.Class{reason.Data, reason.Restore, reason.Membership, reason.Procedure}, reason.ClassOf(f.Reason))
	first := view.Clusters[0]
	d.OnlyMember = !cutOff && len(view.Clusters) == 1 && len(first.Members) == 1 && first.Members[0].ID != 0
	for _, c := range view.Clusters {
		for _, m := range c.Members {
			if home := m.Home(); home != nil && m.Life == quorum.Alive && keepsData(f, home) {
				d.JoinURL = cmp.Or(d.JoinURL, joinURL(home, m))
			}
		}
	}
	return d
}

// keepsData reports whether a finding names a node as one that the others are to join.
func keepsData(f *report.Finding, n *bundle.Node) bool {
	switch d := f.Defect.(type) {
	case defect.Dropped:
		return d.Keeper == n.Name
	case defect.Split:
		return slices.Contains(d.Keep, n.Name)
	}
	return false
}

func joinURL(n *bundle.Node, m *quorum.Member) string {
	urls, _ := endpoint.List(strings.Join(m.PeerURLs, ","))
	if len(urls) == 0 || urls[0].Loopback() {
		return ""
	}
	return "https://" + net.JoinHostPort(urls[0].Host, shell.Platform{Layout: layout.Of(n)}.JoinPort())
}
