package history

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/schema"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/walframe"
)

// findVoters returns the IDs of the members that vote at the end of the logs, or nil if nothing tells.
func (g *group) findVoters() map[uint64]bool {
	var ids map[uint64]bool
	var index uint64
	take := func(at uint64, list []uint64) {
		if len(list) > 0 && (ids == nil || at > index) {
			ids, index = map[uint64]bool{}, at
			for _, id := range list {
				ids[id] = true
			}
		}
	}
	for _, l := range g.logs {
		if _, ok := l.find(1); ok && ids == nil {
			ids = map[uint64]bool{}
		}
		for _, mark := range l.Marks.Items {
			if c := mark.ConfState; c != nil {
				take(mark.Index, c.Voters)
			}
		}
		for _, s := range l.member.snaps {
			if l.marks(s.Index) {
				take(s.Index, s.ConfState.Voters)
			}
		}
	}
	// The members of a database count last, because a restore of etcd 3.4 leaves the old ones in it.
	if ids == nil || !g.logsEveryEntryAfter(index) {
		for _, d := range g.databases {
			for _, t := range d.trees {
				if at, _ := t.indexIn(g.logs); at == t.applied {
					take(at, t.voters())
				}
			}
		}
	}
	if ids == nil {
		return nil
	}
	for _, c := range g.confChanges() {
		switch {
		case c.Index <= index:
		case c.Type == walframe.AddNode:
			ids[c.NodeID] = true
		case c.Type == walframe.RemoveNode:
			delete(ids, c.NodeID)
		}
	}
	return ids
}

func (g *group) logsEveryEntryAfter(index uint64) bool {
	newest := slices.MaxFunc(g.logs, byEnd)
	return slices.ContainsFunc(g.logs, func(l *memberLog) bool {
		_, after, ok := l.around(index)
		return ok && index+uint64(len(after)) >= newest.LastIndex
	})
}

// confChanges returns the changes of membership in order. One that is not committed is not in effect.
func (g *group) confChanges() (all []walframe.ConfChange) {
	for _, l := range g.logs {
		for _, c := range l.ConfChanges.Items {
			if !c.Replaced && (c.Proposal == 0 || c.Type != walframe.RemoveNode || c.Index <= l.Log.State.Commit) {
				all = append(all, c)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b walframe.ConfChange) int { return cmp.Compare(a.Index, b.Index) })
	return all
}

func (t *tree) members() (all []walframe.MemberInfo) {
	for _, v := range t.admin[schema.Members.String()] {
		var m walframe.MemberInfo
		if !t.adminWhole || json.Unmarshal(v, &m) != nil {
			return nil
		}
		all = append(all, m)
	}
	return all
}

func (t *tree) voters() (ids []uint64) {
	for _, m := range t.members() {
		if !m.IsLearner {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// members describes the voters. Of the descriptions of one, the last counts.
func (g *group) members() (all []etcdstore.Member) {
	known, ids := map[uint64]etcdstore.Member{}, slices.Collect(maps.Keys(g.voters))
	note := func(list ...walframe.MemberInfo) {
		for _, m := range list {
			if len(m.PeerURLs) == 0 {
				m.PeerURLs = known[m.ID].PeerURLs
			}
			known[m.ID] = etcdstore.Member{ID: m.ID, Name: cmp.Or(m.Name, known[m.ID].Name), PeerURLs: m.PeerURLs}
		}
	}
	for _, l := range slices.Backward(g.logs) {
		for _, s := range slices.Backward(l.member.snaps) {
			note(s.Store.Members...)
		}
	}
	t := newestTree(g.trees)
	if t != nil {
		note(t.members()...)
	}
	for _, c := range g.confChanges() {
		note(c.Member)
	}
	for _, l := range slices.Backward(g.logs) {
		for _, a := range l.Attrs.Items {
			note(walframe.MemberInfo{ID: a.ID, Name: a.Name})
		}
	}
	if t != nil && (g.ahead() != nil && t.term > 0 || len(ids) == 0) {
		note(t.members()...)
		ids = t.voters()
	}
	for _, id := range ids {
		all = append(all, known[id])
	}
	slices.SortFunc(all, func(a, b etcdstore.Member) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), slices.Compare(a.PeerURLs, b.PeerURLs))
	})
	return slices.CompactFunc(all, func(a, b etcdstore.Member) bool { return a.Name == b.Name && slices.Equal(a.PeerURLs, b.PeerURLs) })
}

// release returns the cluster version at the end, or "".
func (g *group) release() (version string) {
	if t := newestTree(g.trees); t != nil {
		version = string(t.admin[schema.Cluster.String()][string(schema.ClusterClusterVersionKeyName)])
	}
	for _, l := range g.logs {
		if n := len(l.Versions.Items); n > 0 && !l.Versions.Items[n-1].Downgrade {
			version = max(version, l.Versions.Items[n-1].Version)
		}
	}
	return version
}
