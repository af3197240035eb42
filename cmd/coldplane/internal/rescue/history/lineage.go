package history

import (
	"cmp"
	"fmt"
	"slices"

	"coldplane/bundle/decode/walframe"
)

// compareLogs reports whether two logs share a request, or else why they cannot be of one raft history.
// The entries of a bootstrap and of a new leader are the same in every cluster, and show nothing.
func compareLogs(a, b *memberLog) (shared bool, why string) {
	if x, y := a.Identity.Cluster, b.Identity.Cluster; x != 0 && y != 0 && x != y {
		return false, fmt.Sprintf("their cluster IDs are %x and %x", y, x)
	}
	forcedA, forcedB := a.forcedAt(), b.forcedAt()
	j, last := 0, uint64(0)
	for _, e := range a.entries {
		for j < len(b.entries) && b.entries[j].index < e.index {
			j++
		}
		if j == len(b.entries) || b.entries[j].index > e.index {
			continue
		}
		switch o := b.entries[j]; {
		case o.term == e.term && o.hash == e.hash:
			shared, last = shared || e.isRequest(), e.index
		case o.term == e.term, o.committed && e.committed, e.index == forcedA, e.index == forcedB:
			return false, fmt.Sprintf("their logs differ at index %d", e.index)
		}
	}
	if a.LastIndex > b.LastIndex {
		a, b = b, a
	}
	if last < min(a.LastIndex, a.Log.State.Commit) {
		why = a.cannotPrecede(b)
	}
	return shared && why == "", why
}

// cannotPrecede says why a log is not an earlier part of one that does not hold its last entries.
func (l *memberLog) cannotPrecede(later *memberLog) string {
	if i, _ := later.find(l.LastIndex); i < len(later.entries) && later.entries[i].committed &&
		slices.ContainsFunc(l.entries, func(e entry) bool { return e.committed && e.term > later.entries[i].term }) {
		return "the log with the lower indexes has the later term"
	}
	for _, c := range l.ConfChanges.Items {
		if forces(c) && c.Type == walframe.RemoveNode && c.NodeID == later.Identity.Node {
			return fmt.Sprintf("member %x went on after --force-new-cluster had removed it", c.NodeID)
		}
	}
	for member, mine := range l.proposals {
		if theirs := later.proposals[member]; theirs.index > l.LastIndex && theirs.started < mine.started {
			return "the log with the lower indexes has the later requests"
		}
	}
	return ""
}

// byEnd orders logs as raft does in an election.
func byEnd(a, b *memberLog) int {
	return cmp.Or(cmp.Compare(a.LastTerm, b.LastTerm), cmp.Compare(a.LastIndex, b.LastIndex))
}

// forces reports a change of --force-new-cluster. Only it and a bootstrap, in term 1, need no proposal.
func forces(c walframe.ConfChange) bool { return c.Proposal == 0 && c.Term > 1 && !c.V2 && !c.Replaced }

// forcedAt returns the index at which --force-new-cluster last began to write, or 0.
func (l *memberLog) forcedAt() (index uint64) {
	for _, c := range slices.Backward(l.ConfChanges.Items) {
		if forces(c) && (index == 0 || c.Index == index-1) {
			index = c.Index
		}
	}
	return index
}

// restoredAt returns the index of the last entry that a restore wrote, or 0. A restore writes entries
// from index 1 as a bootstrap does, and a snapshot mark after them before any member has run.
func (l *memberLog) restoredAt() uint64 {
	for _, m := range l.Marks.Items {
		if m.Index > 0 && m.Term <= 1 {
			return m.Index
		}
	}
	return 0
}

// bootstrapped reports whether the log begins with a new cluster. That had no keys, unless it was
// started on a database whose log had been removed.
func (l *memberLog) bootstrapped() bool {
	return len(l.entries) > 0 && l.entries[0].index == 1 && l.Marks.Dropped == 0 && l.restoredAt() == 0
}

// logsDiverge says why the logs of two groups are not of one raft history.
func (in *inputs) logsDiverge(a, b *group) string {
	for _, x := range a.logs {
		for _, y := range b.logs {
			if why := in.diverged[[2]*memberLog{x, y}]; why != "" {
				return why
			}
		}
	}
	return ""
}
