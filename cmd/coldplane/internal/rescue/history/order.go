package history

import (
	"slices"
	"strings"

	"go.etcd.io/etcd/server/v3/storage/schema"
)

// startEntries is more than the entries of a restore and of the start after it, with seven members.
const startEntries = 32

// endsBefore reports whether the writes of a group after a revision are as old as that revision, which
// is known to be from before the end of a side. A raft index that fits does not show that: a restore
// starts the count again, and a copy of a member that is started later continues it.
func (g *group) endsBefore(s *side, known int64) bool {
	d := g.ahead()
	if mine := g.lastStart(); !mine.IsZero() && !s.lastStart().IsZero() && (d == nil || d.member.log != nil) {
		return !mine.After(s.lastStart())
	}
	if len(g.records) == 0 || g.Latest() <= known {
		return true
	}
	// A later run of Kubernetes would have renewed a Lease. That leaves writes by hand, in a copy that
	// was restored or forced to be a cluster.
	index, _ := g.end()
	return known > 0 && g.onlyKubernetesAfter(known, s.History) && !g.removedMemberOf(s) &&
		(int64(index) > g.Latest()-known+startEntries || d != nil && d.member.log != nil && s.has(d.member.log))
}

// mayRollBack reports whether a group has the log of a restore that nothing shows to be from before
// the end of a side. Without a write since, its records are those of its backup, and do not tell.
func (g *group) mayRollBack(s *side) bool {
	if !slices.ContainsFunc(g.logs, func(l *memberLog) bool { return l.restoredAt() > 0 && !s.has(l) }) {
		return false
	}
	mine := g.lastStart()
	return mine.IsZero() || mine.After(s.lastStart()) && mine.After(s.exactTimeAt(s.Latest()))
}

// onlyKubernetesAfter reports whether all writes after a revision are to the keys of a Kubernetes
// whose Leases a later history shows, and none renews a Lease after the end of that history.
func (h *History) onlyKubernetesAfter(rev int64, later *History) bool {
	leases := later.newestOf(later.Latest(), systemLeases)
	if len(leases) == 0 || leases[0].main <= h.Latest() || h.renewed(leases[0]).IsZero() {
		return false
	}
	prefix, _, _ := strings.Cut(h.names[leases[0].key], systemLeases)
	end := h.renewed(leases[0])
	return !slices.ContainsFunc(h.records, func(r record) bool {
		name := h.names[r.key]
		if r.main <= rev || name == "compact_rev_key" {
			return false
		}
		return !strings.HasPrefix(name, prefix+"/") || strings.Contains(name, systemLeases) && h.renewed(&r).After(end)
	})
}

// removedMemberOf reports whether a group has removed a member that a side still has, as --force-new-cluster does.
func (g *group) removedMemberOf(s *side) bool {
	mine, theirs := newestTree(g.trees), newestTree(s.trees)
	if mine == nil || theirs == nil || s.restored() { // a restore gives the first members their IDs again
		return false
	}
	for id := range mine.admin[schema.MembersRemoved.String()] {
		if _, ok := theirs.admin[schema.Members.String()][id]; ok {
			return true
		}
	}
	return false
}

// countsUpTo reports whether a group can be an earlier point in the raft log of another. Each revision takes an entry.
func (g *group) countsUpTo(later *group) bool {
	index, term := g.end()
	laterIndex, laterTerm := later.end()
	if index == 0 && len(g.logs) > 0 {
		index, term = g.logs[0].LastIndex, g.logs[0].LastTerm
	}
	unnumbered := g.unplaced || len(g.records) == 0
	return index > 0 && index <= laterIndex && (term <= laterTerm || laterTerm == 0) && (unnumbered || later.latest-g.Latest() <= int64(laterIndex-index))
}

// restored reports whether the raft log of a group began after its first revision.
func (g *group) restored() bool {
	index, _ := g.end()
	return index > 0 && g.latest > int64(index)+1 || slices.ContainsFunc(g.logs, func(l *memberLog) bool { return l.restoredAt() > 0 })
}

// seemsAfter guesses whether the last run of a group, which has no revisions, is newer than another group.
func (g *group) seemsAfter(o *group) bool {
	mine, theirs := g.exactTimeAt(g.Latest()), o.exactTimeAt(o.Latest())
	if !mine.IsZero() && mine.After(theirs) != theirs.IsZero() {
		return true
	} else if !mine.IsZero() && !theirs.IsZero() && len(g.runs) == 1 {
		return false
	}
	index, _ := g.end()
	other, _ := o.end()
	return index > other || len(o.logs) == 0 && (mine.IsZero() || theirs.IsZero()) && g.restored() && slices.ContainsFunc(g.runs[len(g.runs)-1].entries, entry.mayWrite)
}
