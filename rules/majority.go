package rules

import (
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/quorum"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
	"coldplane/rules/recipe"
)

// keepMajority gives a report one plan when a single node has left an etcd cluster whose other
// members have quorum and newer data: replace that member. The findings that the replacement
// resolves point to it, because their own steps assume that the node keeps its data.
func keepMajority(e *analyze.Engine, fs []report.Finding) {
	split := func(f report.Finding) bool {
		return f.Reason == reason.RestoredWithDefaultIdentity || f.Reason == reason.ClusterSplit
	}
	first := slices.IndexFunc(fs, split)
	if first < 0 {
		return
	}
	r, ok := oddMember(e)
	if !ok {
		return
	}
	steps := r.Steps()
	see := []report.Step{{Text: fmt.Sprintf("Replace the etcd member on %s as described in %s. This finding needs no other change.", r.Node, fs[first].Rule)}}
	for i, f := range fs {
		switch f.Reason {
		case reason.RestoredWithDefaultIdentity, reason.ClusterSplit:
			fs[i].Fix = steps
		case reason.MembersDown, reason.PeerSilent:
			fs[i].Fix = see
		case reason.DataDirMismatch, reason.RevisionWentBack, reason.SeveralDataDirs, reason.ManifestDrift, reason.DuplicateManifest:
			if f.Node == r.Node && (f.Component == component.Etcd || f.Component == component.EtcdCluster) {
				fs[i].Fix = see
			}
		}
	}
}

// oddMember finds the only voter whose node runs on the data of another cluster, provided that
// a quorum of the others is in the evidence with a higher revision, and none is known to be down.
func oddMember(e *analyze.Engine) (recipe.Replacement, bool) {
	v, err := quorum.Joined.Get(e.Ctx(nil))
	if err != nil {
		return recipe.Replacement{}, false
	}
	for _, c := range v.Clusters {
		var r recipe.Replacement
		var odd []*bundle.Node
		var revisions []int64
		down := false
		for _, m := range c.Voters() {
			listed := etcdstore.Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs}
			r.Members = append(r.Members, listed)
			if n := elsewhere(v, c, m); n != nil {
				odd, r.Node, r.Member = append(odd, n), n.Name, listed
			} else if m.Life == quorum.Silent {
				down = true
			} else if n := m.Home(); n != nil && revision(e, n) > 0 {
				if revisions = append(revisions, revision(e, n)); r.Healthy == "" || n.Name < r.Healthy {
					r.Healthy = n.Name
				}
			}
		}
		if down || len(odd) != 1 || r.Member.ID == 0 || len(revisions) <= len(r.Members)/2 {
			continue
		}
		if own := revision(e, odd[0]); own > 0 && own < slices.Max(revisions) {
			addManifests(e, odd[0], &r)
			return r, true
		}
	}
	return recipe.Replacement{}, false
}

// elsewhere returns the node of a member of c if it holds a member of another cluster instead.
func elsewhere(v *quorum.View, c *quorum.Cluster, m *quorum.Member) *bundle.Node {
	for _, other := range v.Clusters {
		for _, x := range other.Members {
			if n := x.Home(); other != c && n != nil && n.Name == m.Name && m.Home() == nil {
				return n
			}
		}
	}
	return nil
}

// revision is that of the database in use on a node, 0 if it was not read.
func revision(e *analyze.Engine, n *bundle.Node) int64 {
	if dbs, err := etcddb.OnNode.Get(e.Ctx(n)); err == nil && dbs.Live() != nil && dbs.Live().Store != nil {
		return dbs.Live().Store.MaxRev
	}
	return 0
}

// addManifests completes a replacement on a node whose etcd kubeadm runs.
func addManifests(e *analyze.Engine, n *bundle.Node, r *recipe.Replacement) {
	cfg, err := running.Config.Get(e.Ctx(nil))
	if err != nil || cfg.External() {
		return
	}
	d, err := staticpod.Manifests.Get(e.Ctx(n))
	if err != nil || d.Mirrored {
		return
	}
	r.DataDir = cfg.DataDir()
	for _, x := range d.Entries {
		switch {
		case x.Pod == nil || x.Ignored != "":
		case x.Pod.Component() == staticpod.Etcd:
			r.EtcdManifests = append(r.EtcdManifests, x.File.Origin)
		case slices.Contains(staticpod.Components(), x.Pod.Component()):
			r.Manifests = append(r.Manifests, x.File.Origin)
		}
	}
}
