package scan

import (
	"cmp"
	"slices"
	"time"

	"coldplane/internal/diagnosis/observe/owner"
	"coldplane/internal/diagnosis/observe/streak"
)

// maxSpells bounds the spells of the program's own errors in one stream, and as many of other owners.
const maxSpells = 256

// spellRaw is how many bytes a spell keeps of its line.
const spellRaw = 2 << 10

// A Spell is one streak of an error, at any time in the stream.
type Spell struct {
	streak.Streak
	Owner owner.Owner

	first rawLine
}

// Line is the one with which it began. It is parsed and redacted on each call.
func (s *Spell) Line() Line { return s.first.kept() }

// extend adds an occurrence, unless the error had ended. That takes less silence than for a streak, which would span a short recovery.
func (s *Spell) extend(at time.Time) bool {
	const recovery = 20 * time.Second
	return s != nil && !(s.Count > 1 && s.Overdue(at.Sub(s.Last), recovery)) && s.Extend(at)
}

// begin starts a spell of a group. To make room, the half goes that says least: the shortest, and of those the oldest.
func (t *templates) begin(g *group, raw, ident []byte, number int, offset int64, at time.Time) {
	if len(t.spells) == maxSpells {
		significance := func(s *Spell) time.Duration {
			if at.Sub(s.Last) < streak.Settling { // it may have only just begun
				return time.Minute
			}
			return min(s.Length(), time.Minute)
		}
		slices.SortFunc(t.spells, func(a, b *Spell) int {
			return cmp.Or(cmp.Compare(significance(b), significance(a)), cmp.Compare(b.first.number, a.first.number))
		})
		t.spells = t.spells[:maxSpells/2]
	}
	g.spell = &Spell{Streak: streak.At(at), Owner: g.owner}
	g.spell.first.set(raw[:min(len(raw), spellRaw)], ident, number, offset, at)
	t.spells = append(t.spells, g.spell)
}

// allSpells returns those of the stream that have times, in the order in which they began.
func (s *state) allSpells() []*Spell {
	all := slices.DeleteFunc(slices.Concat(s.templates.spells, s.foreign.spells), func(s *Spell) bool { return s.First.IsZero() })
	slices.SortFunc(all, func(a, b *Spell) int { return cmp.Compare(a.first.number, b.first.number) })
	return all
}
