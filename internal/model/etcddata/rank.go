package etcddata

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/walframe"
)

// accepted is how long a cluster must have worked without some data for that to count as its owner's decision.
const accepted = 7 * 24 * time.Hour

// rank works out how the directories stand to each other.
func (a *Account) rank() {
	var unused, archived []*Dir
	for _, d := range a.Dirs {
		switch {
		case d == a.Used || d.DB == nil || d.UsedBy != "":
		case d.archived():
			archived = append(archived, d)
		default:
			unused = append(unused, d)
		}
	}
	for _, dirs := range [][]*Dir{unused, archived} {
		// Of copies with the same times, a whole data directory comes before a bare member directory.
		depth := func(d *Dir) int { return len(d.MemberDir()) - len(d.Path) }
		slices.SortStableFunc(dirs, func(x, y *Dir) int { return cmp.Or(y.Modified().Compare(x.Modified()), depth(y)-depth(x)) })
	}
	if i := slices.Index(unused, a.Meant); i > 0 { // of equal copies, the first is kept
		unused = slices.Insert(slices.Delete(unused, i, i+1), 0, a.Meant)
	}
	a.Contenders = a.withoutObsolete(slices.DeleteFunc(slices.Clone(unused), a.ofAnotherEtcd))
	if a.Spares = a.Contenders; len(a.Spares) == 0 && len(archived) > 0 {
		a.Spares = archived[:1]
	}
	used := a.Used
	if used == nil || used.DB == nil {
		return
	}
	for _, d := range unused {
		d.ToUsed = d.Beyond(used)
		if d.GivenUp = d != a.Running && !a.ofAnotherEtcd(d) && used.replaces(d); d.ToUsed.Relation != OtherCluster && !used.EmptyBeside(d.Content) && d.sameMember(used) {
			d.Origin = Copy
		}
	}
	a.Displaced = first(unused, a.displaced)
	a.Contenders = slices.DeleteFunc(slices.Clone(a.Contenders), func(d *Dir) bool { return a.obsolete(d, used) })
	empty := slices.ContainsFunc(a.Contenders, func(d *Dir) bool { return used.EmptyBeside(d.Content) })
	for _, d := range a.Contenders {
		if !d.Pending() && (d.Store == nil || d.Store.Clean()) && !used.wentOnWithout(d) {
			a.Stranded = append(a.Stranded, d)
		}
	}
	if !empty {
		a.Contenders = slices.Insert(a.Contenders, 0, used)
	}
}

func (a *Account) displaced(d *Dir) bool {
	if !d.GivenUp || d.Pending() || !d.Startable() {
		return false
	}
	// An API server renews a Lease as soon as it starts.
	last := a.Used.LastWrite()
	neverServed := a.Used.Pending() || !last.IsZero() && !last.After(cmp.Or(d.LastWrite(), a.Used.RestoredAt))
	return neverServed && (d.HasNewerObjects() || !d.ToUsed.Counted && d.Modified().After(last))
}

// HasNewerObjects reports an unused directory of the same cluster with changes that the one in use lacks.
func (d *Dir) HasNewerObjects() bool {
	return d.ToUsed.Objects > 0 && d.ToUsed.Relation != OtherCluster
}

// WorthKeeping returns the paths of the best snapshot, and of the unused directories with which the cluster might go on.
func (a *Account) WorthKeeping() (paths []string) {
	if len(a.Snapshots) > 0 {
		paths = []string{slices.MinFunc(a.Snapshots, BestFirst).Path}
	}
	for _, d := range a.Dirs {
		if d != a.Used && (d.HasNewerObjects() || d == a.Displaced || slices.Contains(a.Contenders, d)) {
			paths = append(paths, d.Path)
		}
	}
	return paths
}

func (a *Account) withoutObsolete(dirs []*Dir) (left []*Dir) {
	for _, d := range dirs {
		if !slices.ContainsFunc(left, func(by *Dir) bool { return a.obsolete(d, by) }) {
			left = append(slices.DeleteFunc(left, func(old *Dir) bool { return a.obsolete(old, d) }), d)
		}
	}
	return left
}

// obsolete reports that nobody would go on with a directory who has the other.
func (a *Account) obsolete(d, by *Dir) bool {
	switch {
	case by.EmptyBeside(d.Content):
		return false
	case d.EmptyBeside(by.Content):
		return true
	case d == a.Running: // it may take a write at any moment
		return false
	case by.Pending() && !by.InUse: // nobody has decided on it yet
		return d.Pending() && d != a.Meant && d.Revision == by.Revision
	case by.replaces(d):
		return true
	case d.Pending(), d.RestoredAfter(by): // it goes back on purpose
		return false
	}
	diff := d.ToUsed
	if by != a.Used {
		diff = d.Beyond(by)
	}
	switch {
	case diff.Relation == Same, diff.Relation == Behind:
		return true
	case diff.Relation == OtherCluster, diff.Relation == "":
		return by.InUse || d != a.Meant && !d.Modified().After(by.Modified())
	}
	return diff.Counted && diff.Objects == 0 && (by.InUse || by == a.Meant || diff.Relation == Diverged)
}

// ofAnotherEtcd reports the directory of a restore drill or of a second etcd: it has served at other addresses
// than the node's own, and no control plane has written to it there.
func (a *Account) ofAnotherEtcd(d *Dir) bool {
	if d.InUse || d == a.Meant || d.Pending() || len(a.clientURLs) == 0 || len(d.Members()) == 0 || a.servedHere(d) {
		return false
	}
	if d.Restored() && !d.RestoredAt.IsZero() {
		return !d.LastWrite().After(d.RestoredAt)
	}
	return d.Store != nil && d.Cluster == ""
}

// servedHere reports that a member has published the node's client URL in a directory.
func (a *Account) servedHere(d *Dir) bool {
	return slices.ContainsFunc(d.Members(), func(m etcdstore.Member) bool {
		return slices.ContainsFunc(m.ClientURLs, func(u string) bool { return slices.Contains(a.clientURLs, u) })
	})
}

// replaces reports a restore that has taken the place of older data, in which nobody has changed an object since.
func (d *Dir) replaces(old *Dir) bool {
	if !d.RestoredAfter(old) {
		return false
	}
	taken := d.firstWriteAfter(d.RestoredAt)
	back := old.firstWriteAfter(taken.Time)
	return back.Rev == 0 || old.Beyond(d).newest < back.Rev
}

// RestoredAfter reports data that goes back to a later restore than the other's, if that has any.
func (d *Dir) RestoredAfter(other *Dir) bool {
	switch {
	case !d.Restored() || d.sameRestore(other):
		return false
	case !other.Restored():
		// The signs of a restore fade, so an old copy may have them while the same member's later data has none.
		return d.InUse || d.Pending() || !d.sameIdentity(other) || other.Log.FirstIndex == 1 || d.Beyond(other).Relation != Behind
	case d.RestoredAt.IsZero() && other.RestoredAt.IsZero():
		return d.InUse && !other.Pending()
	}
	return d.RestoredAt.After(other.RestoredAt)
}

// sameRestore reports that two directories go back to one restore, or both to none.
func (d *Dir) sameRestore(other *Dir) bool {
	if !d.Restored() || !other.Restored() {
		return d.Restored() == other.Restored()
	}
	if !d.sameIdentity(other) {
		return false
	}
	if d.RestoredAt.Equal(other.RestoredAt) {
		return !d.RestoredAt.IsZero() || d.Pending() == other.Pending()
	}
	// A copy may have new file times, and etcd purges old raft snapshots. Two restores would hardly elect a later leader at the same entry.
	const firstLeader = 2
	return slices.ContainsFunc(d.Log.Terms.Items, func(t walframe.TermSpan) bool {
		return t.Term > firstLeader && slices.ContainsFunc(other.Log.Terms.Items, func(o walframe.TermSpan) bool { return o.Term == t.Term && o.FirstIndex == t.FirstIndex })
	})
}

func (d *Dir) sameIdentity(other *Dir) bool {
	return d.Log != nil && other.Log != nil && d.Log.Identified && d.Log.Identity == other.Log.Identity
}

func (d *Dir) sameMember(other *Dir) bool { return d.sameIdentity(other) && d.sameRestore(other) }

// wentOnWithout reports that the cluster has worked on a directory for long after another was left.
func (d *Dir) wentOnWithout(old *Dir) bool {
	left := old.LastWrite()
	return !left.IsZero() && d.LastWrite().Sub(left) > accepted
}

// Uncompared reports an unused directory of which nothing shows whether it has what the cluster lacks.
func (a *Account) Uncompared(d *Dir) bool {
	return a.Used != nil && a.Used.DB != nil && d.ToUsed.Relation == "" && !d.archived() && !d.GivenUp && !d.Pending()
}

// Undone reports a restore that etcd has served, and has left for older data.
func (a *Account) Undone(d *Dir) bool {
	return slices.Contains(a.Stranded, d) && d.RestoredAfter(a.Used)
}

// Settled reports that etcd is configured with a member's data, and that no other directory holds what that lacks.
func (a *Account) Settled() bool {
	return a.Used != nil && a.Used.Member() && len(a.Stranded) == 0 && slices.Contains(a.Contenders, a.Used)
}

// PendingRestore returns the restore that somebody is about to put into use, or nil. One after which the cluster
// went on writing may be left from a test of the backup, unless a manifest names it.
func (a *Account) PendingRestore() *Dir {
	if a.Meant.Pending() {
		return a.Meant
	}
	return first(a.Contenders, func(d *Dir) bool {
		wentOn := func(o *Dir) bool {
			return !o.Pending() && cmp.Or(o.LastWrite(), o.DB.ModTime).Sub(d.DB.ModTime) > time.Minute
		}
		return d.Pending() && d.Member() && (d.InUse || first(a.Contenders, wentOn) == nil)
	})
}

// ReplacedAt is when the restore in use was made, if it serves in the place of data that the node still has. Else it is zero.
func (a *Account) ReplacedAt() time.Time {
	if a.Used.Pending() || first(a.Dirs, func(d *Dir) bool { return d.GivenUp }) == nil {
		return time.Time{}
	}
	return a.Used.RestoredAt
}

// FellowOf returns the directory of this node's member in the cluster that another node's directory belongs to, or nil.
// Restores belong together only if they are of one snapshot, and each has its node's own address.
func (a *Account) FellowOf(other *Dir) *Dir {
	if a.Manifest == nil || other.Log == nil {
		return nil
	}
	own, _ := a.Manifest.Setting("initial-advertise-peer-urls")
	fits := func(d *Dir) bool {
		if !d.Startable() || d.Log.Identity.Cluster != other.Log.Identity.Cluster || d.EmptyBeside(other.Content) {
			return false
		}
		if d.Pending() && other.Pending() && d.Revision != other.Revision {
			return false
		}
		return slices.ContainsFunc(other.Members(), func(m etcdstore.Member) bool {
			return m.ID == d.Log.Identity.Node && slices.Equal(slices.Sorted(slices.Values(m.PeerURLs)), slices.Sorted(slices.Values(own.List())))
		})
	}
	all := slices.Concat(a.Contenders, a.Spares)
	return cmp.Or(first(all, func(d *Dir) bool { return d.Path == other.Path && fits(d) }), first(all, fits))
}

// EmptyBeside reports a member of another node's cluster that has founded an empty one. The same flags give it the same IDs.
func (a *Account) EmptyBeside(other *Account) bool {
	d, theirs := a.Used, other.Used
	return d != nil && theirs != nil && d.Cluster != "" && d.Log != nil && d.EmptyBeside(theirs.Content) &&
		slices.ContainsFunc(theirs.Members(), func(m etcdstore.Member) bool { return m.ID == d.Log.Identity.Node })
}
