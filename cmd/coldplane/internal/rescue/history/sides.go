package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/internal/text/msg"
)

// A side is one history: its newest group, and those with lower revisions that do not contradict it.
type side struct {
	*group
	older []*olderGroup
	why   string // it is not the first side
}

// An olderGroup is how a group relates to the newest of a side.
type olderGroup struct {
	*group
	comparison
	// earlier says that it is shown to have ended first. A lower revision does not show that, because a restore goes back.
	earlier bool
	// sameCount says that its raft index and term fit before the side's.
	sameCount bool
	rival     *group // another older group that it contradicts, so that it is not used
}

// sides sorts the groups into histories.
func (in *inputs) sides(groups []*group) (all []*side) {
	slices.SortStableFunc(groups, func(a, b *group) int {
		x, _ := a.end()
		y, _ := b.end()
		return cmp.Or(cmp.Compare(b.Latest(), a.Latest()), cmp.Compare(min(len(b.logs), 1), min(len(a.logs), 1)), cmp.Compare(y, x))
	})
	for _, g := range groups {
		fits, first := false, ""
		for _, s := range all {
			why := in.join(s, g)
			fits, first = fits || why == "", cmp.Or(first, why)
		}
		if !fits {
			all = append(all, &side{group: g, why: first})
		}
	}
	return all
}

// join adds a group to a side, or says why it is of another history.
func (in *inputs) join(s *side, g *group) (why string) {
	if why := in.logsDiverge(s.group, g); why != "" {
		return why
	}
	o := &olderGroup{group: g, comparison: compare(g.History, s.History), sameCount: g.countsUpTo(s.group)}
	if o.parted() > 0 {
		return differentWrites(nil, o.parted()).why
	}
	for _, pair := range [][2]*group{{g, s.group}, {s.group, g}} {
		if d := pair[0].ahead(); d != nil && d.apart != together && slices.ContainsFunc(pair[1].parts, func(p part) bool { return in.leadsUpTo(d, p) }) {
			return d.contradiction
		}
	}
	contained, clock, dated := o.leadsUpTo(g.History, s.History) && !g.unplaced, 0, int64(0)
	if !contained {
		clock, dated = g.byClock(s.History, o.shared)
	}
	// A restore is in the past of both if they share a write of its log.
	restored := g.restored() && !slices.ContainsFunc(g.records, func(r record) bool { return r.main <= o.shared && r.is(replayed) })
	if clock > 0 {
		return "the one with the lower revision was written later"
	}
	d := g.ahead()
	fits := contained || clock < 0 || o.sameCount && (!restored || s.restored()) ||
		d != nil && len(g.logs) == 0 && (d.member.log != nil && s.has(d.member.log) || s.restored())
	o.earlier = contained || fits && g.endsBefore(s, max(o.shared, dated))
	if restored && o.earlier && g.Latest() < s.Latest() {
		o.earlier = !g.mayRollBack(s)
	}
	if !fits && !s.unplaced && len(g.logs) > 0 && restored && slices.ContainsFunc(g.trees, (*tree).sound) {
		return "one was restored, and nothing shows that the other has its later writes"
	}
	for _, other := range s.older {
		if other.rival == nil && compare(g.History, other.History).parted() > 0 {
			o.rival = other.group
		}
	}
	s.older = append(s.older, o)
	return ""
}

// uses reports whether a part is on the side.
func (s *side) uses(p part) bool { return s.has(p) || s.olderWith(p) != nil }

func (s *side) usesAll(m *member) bool {
	return !slices.ContainsFunc(m.parts(), func(p part) bool { return !s.uses(p) })
}

func (s *side) olderWith(p part) *olderGroup {
	if i := slices.IndexFunc(s.older, func(o *olderGroup) bool { return o.has(p) }); i >= 0 {
		return s.older[i]
	}
	return nil
}

func highest(groups []*group) (rev int64) {
	for _, g := range groups {
		rev = max(rev, g.Latest())
		for _, l := range g.logs { // a log without a place still shows which revisions its clients have seen
			rev = max(rev, l.expected)
		}
	}
	return rev
}

// A ForkError means that the sources are of several histories and none was chosen, or that the chosen one does not exist.
type ForkError struct {
	Why   string // "" if there is one side
	Sides []Side // the highest revision first
}

// A Side is one of the histories in the sources.
type Side struct {
	Sources  []string
	Revision int64     // its last; 0 if nothing shows it
	Time     time.Time // of that revision; zero if no Lease shows it
	Started  time.Time // about when etcd last started; zero without a log
	Origin   string    // how it began, if its log shows that
}

func (e *ForkError) Error() string { return "the inputs are from different histories: " + e.Why }

// choose returns the side of a number, or for 0 the only one.
func (in *inputs) choose(all []*side, number int) (*side, error) {
	if len(all) == 0 {
		return nil, ErrNothing
	}
	why := all[min(1, len(all)-1)].why
	// A backup that was only found on a node makes no side, unless a part that was given has no other.
	asked := slices.DeleteFunc(slices.Clone(all), func(s *side) bool {
		return s.parts[0].source().Optional && !slices.ContainsFunc(in.parts, func(p part) bool {
			return !p.source().Optional && s.uses(p) && !slices.ContainsFunc(all, func(o *side) bool { return !o.parts[0].source().Optional && o.uses(p) })
		})
	})
	if len(asked) > 0 {
		all = asked
	}
	blank := func(s *side) bool {
		return len(s.records) == 0 && !slices.ContainsFunc(s.older, func(o *olderGroup) bool { return len(o.records) > 0 })
	}
	if i := slices.IndexFunc(all, blank); i >= 0 { // there is nothing to choose
		name := all[i].parts[0].source().Name
		if all = slices.DeleteFunc(all, blank); len(all) == 0 {
			return nil, ErrNothing
		} else if number == 0 {
			all[0].Doubts.Order = msg.Sprintf("%s is from another history, of which no key is left", name)
		}
	}
	if number == 0 && len(all) == 1 || number > 0 && number <= len(all) {
		return all[max(number-1, 0)], nil
	}
	e := &ForkError{Why: why}
	for _, s := range all {
		d := Side{Revision: s.latest, Time: s.TimeAt(s.Latest()), Started: s.lastStart(), Origin: s.origin(all)}
		if s.unplaced {
			d.Revision = 0
		}
		for _, m := range in.members {
			var labels []string
			for _, p := range m.parts() {
				if s.uses(p) {
					labels = append(labels, p.label())
				}
			}
			if len(labels) > 0 && s.usesAll(m) {
				d.Sources = append(d.Sources, m.Name)
			} else if len(labels) > 0 && !slices.ContainsFunc(all, func(o *side) bool { return o.usesAll(m) }) {
				d.Sources = append(d.Sources, fmt.Sprintf("the %s of %s", strings.Join(labels, " and "), m.Name))
			}
		}
		e.Sides = append(e.Sides, d)
	}
	return nil, e
}

// origin says what its logs show of how a side has parted from the others.
func (s *side) origin(all []*side) string {
	for _, l := range s.logs {
		if at := l.forcedAt(); at > 0 && !slices.ContainsFunc(all, func(o *side) bool {
			return o != s && slices.ContainsFunc(o.logs, func(other *memberLog) bool { return other.forcedAt() == at && other.Identity == l.Identity })
		}) {
			return l.member.Name + " was started with --force-new-cluster"
		}
	}
	for _, l := range s.logs {
		if l.restoredAt() > 0 {
			return l.member.Name + " was restored from a snapshot"
		} else if l.bootstrapped() && len(l.member.parts()) > 1 && !s.uses(l.member.parts()[0]) {
			return "this log begins a new cluster beside another database, as after member/wal was removed. etcd may never have applied it"
		}
	}
	return ""
}
