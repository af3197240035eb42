package etcddata

import (
	"cmp"
	"math"
	"slices"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/walframe"
	"coldplane/internal/text/msg"
)

// A Relation is how the history of some data stands to another's.
type Relation string

// The relations. The empty one is unknown.
const (
	Same         Relation = "same"
	Behind       Relation = "behind" // nothing shows a write that the other lacks
	Ahead        Relation = "ahead"
	Diverged     Relation = "diverged" // each has writes of its own
	OtherCluster Relation = "other cluster"
)

// A Difference is what some data has that another lacks.
type Difference struct {
	Relation Relation
	// Counted says that both databases were read whole, so that the fields about objects hold.
	Counted bool
	// Objects is how many were created, changed or deleted only here. What the control plane writes by itself does not count.
	Objects int
	// Example is the key, without its prefix, of the last of those.
	Example string
	// CopiedAt is the last raft entry that the other has of this one's last term, if it was copied while this one ran; else 0.
	CopiedAt uint64

	newest int64 // the revision of Example, 0 if that was deleted
}

// ByProgress orders the data of one cluster's members by how much of its history they have.
func ByProgress(a, b Content) int { return cmp.Compare(a.Revision, b.Revision) }

// Beyond compares a directory with another.
func (d *Dir) Beyond(other *Dir) Difference {
	diff := d.Content.Beyond(other.Content)
	if diff.Relation == OtherCluster || d.Log == nil || other.Log == nil || !d.sameRestore(other) {
		return diff
	}
	if diff.CopiedAt = copiedAt(d.Log, other.Log); diff.CopiedAt > 0 && diff.Relation != Ahead {
		diff.Relation = Diverged
		diff.Counted = diff.Counted && d.Store.Meta.ConsistentIndex > diff.CopiedAt // else only the log has those writes
	}
	return diff
}

// Beyond compares a database with another by the revisions of their keys, which a bundle keeps.
// Revisions alone do not tell: after a restore or a copy, both sides count on from the same number.
func (c Content) Beyond(other Content) (diff Difference) {
	if c.Store == nil || other.Store == nil || c.Store.Lossy || other.Store.Lossy {
		return diff
	}
	diff.Counted = true
	own, foreign := firstUnshared(c.Store, other.Store), firstUnshared(other.Store, c.Store)
	fork := min(own, foreign)
	switch {
	case c.Cluster != "" && other.Cluster != "" && c.Cluster != other.Cluster:
		diff.Relation, fork = OtherCluster, 0
	case fork <= min(c.Revision, other.Revision):
		diff.Relation = Diverged
	case c.Revision > other.Revision:
		diff.Relation = Ahead
	case c.Revision < other.Revision:
		return Difference{Relation: Behind, Counted: true}
	default:
		return Difference{Relation: Same, Counted: true}
	}
	diff.count(c, other, fork)
	return diff
}

// firstUnshared is the lowest revision of a current value that the other history is proven not to have, or the largest number.
func firstUnshared(s, other *etcdstore.Store) int64 {
	lowest := int64(math.MaxInt64)
	eachKey(s, func(v etcdstore.Version) {
		theirs, found := other.Latest(v.Key)
		mayBeOverwritten := found && theirs.Rev.Main >= v.Rev.Main
		mayBeDeleted := !found && v.Rev.Main < other.Compacted()
		if !mayBeOverwritten && !mayBeDeleted {
			lowest = min(lowest, v.Rev.Main)
		}
	})
	return lowest
}

// count finds the objects that only c has, given a revision by which the histories had parted. Where compaction
// hides the exact point, it lies after the last value that both still have.
func (d *Difference) count(c, against Content, fork int64) {
	s, other := c.Store, against.Store
	var shared int64
	eachKey(s, func(v etcdstore.Version) {
		if theirs, found := other.Latest(v.Key); found && theirs.Rev == v.Rev && v.Rev.Main < fork {
			shared = max(shared, v.Rev.Main)
		}
	})
	// Where s has no tombstone any more, it has deleted what the other has from before they parted.
	eachKey(other, func(v etcdstore.Version) {
		ours, found := s.Latest(v.Key)
		deleted := ours.Tombstone && ours.Rev.Main >= min(v.Rev.Main, fork) || !found && (v.Rev.Main <= shared || d.Relation == Ahead)
		if name, ok := objectName(other, v); ok && deleted && !hasPrefix(name, collected) && !against.generated(name, v) {
			d.Objects, d.Example = d.Objects+1, max(d.Example, name)
		}
	})
	eachKey(s, func(v etcdstore.Version) {
		name, isObject := objectName(s, v)
		if !isObject || v.Rev.Main <= shared {
			return
		}
		theirs, found := other.Latest(v.Key)
		if found && (v.Rev.Main < fork || c.onlyReconciled(name, v, against, theirs)) || c.generated(name, v) {
			return
		}
		if d.Objects++; cmp.Or(cmp.Compare(v.Rev.Main, d.newest), cmp.Compare(name, d.Example)) > 0 {
			d.newest, d.Example = v.Rev.Main, name
		}
	})
}

// eachKey visits the current version of each key, in no order and without keeping a list.
func eachKey(s *etcdstore.Store, visit func(etcdstore.Version)) {
	s.Select(0, func(key []byte) bool {
		if v, ok := s.Latest(string(key)); ok && v.Key == string(key) {
			visit(v)
		}
		return false
	})
}

// copiedAt returns the last entry that two logs of one member share, if the original has committed more in that term and the copy has left it; else 0.
func copiedAt(original, copied *walframe.Log) uint64 {
	const firstTerm = 2 // it begins at the same entry in every cluster, and a new one with the same flags has the same IDs
	terms := copied.Terms.Items
	i := slices.IndexFunc(terms, func(t walframe.TermSpan) bool { return t.Term == original.LastTerm })
	if !original.Identified || original.Identity != copied.Identity || len(original.Terms.Items) == 0 || i < 0 || i == len(terms)-1 {
		return 0
	}
	began, shared := original.Terms.Items[len(original.Terms.Items)-1].FirstIndex, terms[i+1].FirstIndex-1
	sameStart := began == terms[i].FirstIndex && original.LastTerm > firstTerm
	purged := original.FirstIndex > 1 && began <= shared
	if (sameStart || purged) && original.State.Commit > shared {
		return shared
	}
	return 0
}

// Describe names the objects of a difference that has some.
func (d Difference) Describe() msg.Text {
	if d.Objects == 1 {
		return msg.Sprintf("a change to %s", d.Example)
	}
	return msg.Sprintf("changes to %d objects, such as %s", d.Objects, d.Example)
}
