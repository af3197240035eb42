package history

import (
	"fmt"
	"sort"
)

// A checkpoint is a tree that has applied a part of a run.
type checkpoint struct {
	*tree
	after int   // so many entries of the run
	bump  int64 // that a restore has added to its revision
	// numbered says that its revision is known to be the one after these entries.
	numbered bool
	// From these entries on, its users and its alarms were as it has them.
	authFrom, alarmsFrom int
}

func (c *checkpoint) revision() int64 { return c.tree.revision() + c.bump }

// checkpoints returns the trees that stand in a run.
func (g *group) checkpoints(r *run) (out []checkpoint) {
	for _, t := range g.trees {
		index, ok := t.indexIn(g.logs)
		if !ok || index+1 < r.first() || index > r.last() {
			continue
		}
		c := checkpoint{tree: t, after: int(index + 1 - r.first())}
		for _, l := range g.logs {
			c.bump = max(c.bump, t.bumps[l])
		}
		g.complete.add(t.revision()+1, c.revision())
		for i := range r.entries[:c.after] {
			if e := &r.entries[i]; e.changesAuth() {
				c.authFrom = i + 1
			} else if e.isAlarm() {
				c.alarmsFrom = i + 1
			}
		}
		out = append(out, c)
	}
	return out
}

// number compares the revision of a checkpoint with the pins around it.
func (c *checkpoint) number(pins []pin) error {
	rev := c.revision()
	next := sort.Search(len(pins), func(i int) bool { return pins[i].at >= c.after })
	ahead := next < len(pins) && pins[next].rev <= rev
	if ahead && c.sound() {
		return c.mismatch()
	}
	// The pages under an older root may have been used again for later revisions.
	c.numbered = !ahead && (next == 0 || pins[next-1].rev <= rev) && c.trusted && c.holes.last() < rev && c.bit == c.db.trees[0].bit
	return nil
}

func (c *checkpoint) mismatch() *contradiction {
	return &contradiction{why: fmt.Sprintf("the log does not have revision %d where the database has it", c.revision()), database: c.db}
}
