package history

import (
	"cmp"
	"slices"

	"coldplane/bundle/decode/walframe"
	"coldplane/internal/text/msg"
)

// Doubts say what the sources fail to prove of a history as a whole. Each is "" if it is proven.
type Doubts struct {
	Base    msg.Text // the store was empty where the log begins
	Version msg.Text // every release of etcd applies the log alike

	// These concern only the latest revision.
	Log      msg.Text // the log continues the base to its end
	Later    msg.Text // no source shows a later point
	Order    msg.Text // every other source is older
	Majority msg.Text // the end of the log is known for a majority of the voters
}

// OpenEnd says why writes after the latest revision may have existed; "" if there were none.
func (d Doubts) OpenEnd() string { return cmp.Or(d.Later, d.Majority, d.Log, d.Order).String() }

func (s *side) doubtEnd(all []*member) {
	members := slices.DeleteFunc(slices.Clone(all), func(m *member) bool { return len(m.parts()) > 0 && !slices.ContainsFunc(m.parts(), s.uses) })
	switch {
	case s.unplaced:
		s.Doubts.Log = msg.Text("no database shows the state on which the end of the write-ahead log builds")
	case s.guessed > s.latest:
		s.Doubts.Log = msg.Text("the outcome of the last entries of the log is not known")
	}
	for _, m := range members {
		s.Doubts.Later = cmp.Or(s.Doubts.Later, s.laterPoint(m))
	}
	for _, o := range s.older {
		if tip := o.parts[0]; !o.earlier && !tip.source().Optional {
			s.Doubts.Order = msg.Sprintf("nothing shows that the %s of %s is older, and not from after a restore. If you know that it is, leave it out", tip.label(), tip.source().Name)
		}
	}
	s.Doubts.Majority = s.doubtMajority(members)
}

// laterPoint says what of a source has a higher raft index than the side has reached.
func (s *side) laterPoint(m *member) msg.Text {
	end, _ := s.end()
	what, index := "", end
	see := func(name string, at uint64) {
		if at > index {
			what, index = name, at
		}
	}
	see(m.snapName, m.snapIndex)
	logged := m.log != nil && (s.uses(m.log) || m.log.LastIndex == 0)
	if logged {
		see("the commit index", m.log.Log.State.Commit)
		for _, mark := range m.log.Marks.Items {
			see("a snapshot in the log", mark.Index)
		}
		for _, segment := range m.log.Segments {
			see(segment.Name, max(segment.Index, 1)-1)
		}
	}
	for _, d := range m.databases {
		if len(d.trees) == 0 || !s.uses(d) {
			continue
		}
		// A tree that may be from before a restore is placed by its records, if it has the last ones.
		t := d.trees[0]
		leftover := logged && t.former && (m.log.restoredAt() > 0 || s.restored() && t.revision() < d.reach)
		if logged && !leftover || t.holes.last() >= t.revision() && !(leftover && t.revision() < d.alone.stored.last()) {
			see("the "+d.label(), d.trees[0].applied)
		}
	}
	if what == "" || end == 0 {
		return ""
	}
	return msg.Sprintf("%s of %s is at raft index %d, and what could be read ends at %d", what, m.Name, index, end)
}

func (s *side) doubtMajority(members []*member) msg.Text {
	logs, voters := slices.Clone(s.logs), s.voters
	for _, o := range s.older {
		if o.earlier && o.sameCount {
			if logs = append(logs, o.logs...); voters == nil {
				voters = o.voters
			}
		}
	}
	_, term := s.end()
	whole, voting := 0, map[uint64]bool{}
	for _, l := range logs {
		// A member that was wiped has only the entries of a bootstrap, in term 1.
		if l.endsWhole() && (l.LastTerm > 1 || term <= 1) {
			if whole++; voters[l.Identity.Node] {
				voting[l.Identity.Node] = true
			}
		}
	}
	unlogged := !slices.ContainsFunc(members, func(m *member) bool { return m.log != nil && (s.uses(m.log) || m.log.LastIndex == 0) })
	switch tip := s.ahead(); {
	case unlogged && slices.ContainsFunc(members, func(m *member) bool { return !hasChecksum(m.Database) }):
		return msg.Text("there is no write-ahead log")
	case unlogged && slices.ContainsFunc(members, func(m *member) bool { return !m.databases[0].sealed }):
		// A member's database that was cut off can have the length of a snapshot.
		return msg.Text("there is no write-ahead log, and no matching checksum shows that the file is a whole snapshot")
	case unlogged:
		return ""
	case whole == 0 && !slices.ContainsFunc(members, func(m *member) bool { return m.log != nil && s.uses(m.log) && m.log.endsWhole() }):
		return msg.Text("the end of the write-ahead log is damaged or missing")
	case tip != nil && (!tip.sealed || whole == 0):
		return msg.Sprintf("no write-ahead log continues the %s of %s", tip.label(), tip.member.Name)
	case len(voters) == 0:
		return msg.Text("nothing shows whether the cluster had other members")
	case len(voting) <= len(voters)/2:
		return msg.Sprintf("the end of the log is known for only %d of %d members", len(voting), len(voters))
	}
	return ""
}

// endsWhole reports whether nothing shows that entries are lost at the end of the log.
func (l *memberLog) endsWhole() bool {
	last := l.LastIndex
	if len(l.entries) == 0 && l.Entries > 0 || l.Torn != nil || l.Trimmed || l.DamageDropped > 0 || l.Log.State.Commit > last || l.member.snapIndex > last {
		return false
	}
	if n := len(l.entries); n > 0 && l.entries[n-1].index < last && !l.marks(last) {
		return false
	}
	return !slices.ContainsFunc(l.Damage, func(d walframe.Damage) bool { return d.Kind != walframe.BadPadding && d.After == 0 }) &&
		!slices.ContainsFunc(l.member.databases, func(d *database) bool { return len(d.trees) > 0 && d.trees[0].applied > last })
}
