// Package rank says which errors are new, by comparing runs and nodes, and puts the most telling first.
// It uses no log signatures.
package rank

import (
	"slices"
	"time"

	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/observe/owner"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/diagnosis/observe/streak"
)

// A Group is the errors of one component that have the same template.
type Group struct {
	Component string
	Owner     owner.Owner
	Level     byte   // the gravest of 'I', 'W', 'E' and 'F'
	Message   string // of the last one
	Histories []*History
}

func (g *Group) isError() bool { return g.Level == 'E' || g.Level == 'F' }

// On returns the group's history on the node of a program, and begins it if there is none.
func (g *Group) On(p *Program) *History {
	i := slices.IndexFunc(g.Histories, func(h *History) bool { return h.Program.Node == p.Node })
	if i < 0 {
		i, g.Histories = len(g.Histories), append(g.Histories, &History{Program: p})
	}
	return g.Histories[i]
}

// A History is a group on one node.
type History struct {
	Program  *Program
	Spells   []Spell // oldest first; at least one
	LastLine int     // the number of its last line in its log
	Wanted   bool    // else it is only there for comparison
}

func (h *History) latest() *Spell { return &h.Spells[len(h.Spells)-1] }

// A Spell is a streak of one run.
type Spell struct {
	streak.Streak
	Run *process.Run
}

// A Program is a component on one node.
type Program struct {
	Node       string
	Runs       []*process.Run // oldest first, each with its log
	Begin, End time.Time      // of the node's logs
	// Excerpt says that somebody chose where its log ends, so that an error of the last moments may have gone on.
	Excerpt bool
}

func (p *Program) current() *process.Run { return p.Runs[len(p.Runs)-1] }

// crashedLast reports that r ended with an error, and that no later run has had the time to get further.
func (p *Program) crashedLast(r *process.Run) bool {
	if w := r.Words(); w == nil || w.Orderly {
		return false
	}
	if r == p.current() {
		return true
	}
	previous := len(p.Runs) > 1 && r == p.Runs[len(p.Runs)-2]
	return previous && p.End.Sub(p.current().Log.From) < min(streak.Settling, r.Log.To.Sub(r.Log.From)+over.Startup)
}

// outlived reports whether a run went on without the error, and so was a good one at the time.
func (p *Program) outlived(s *Spell) bool {
	return over.Rhythm{Latest: s.Streak, Silence: p.endOf(s.Run).Sub(s.Last)}.Stopped()
}

// endOf is until when a run is known to have lived.
func (p *Program) endOf(r *process.Run) time.Time {
	const restartDelay = 10 * time.Second // RestartSec of the kubelet's unit
	ofSystemd := r.Log.Started && r.Attempt() < 0
	if i := slices.Index(p.Runs, r); ofSystemd && i >= 0 && i+1 < len(p.Runs) {
		if t := p.Runs[i+1].Log.From.Add(-restartDelay); t.After(r.Log.To) {
			return t
		}
	}
	return r.Log.To
}
