package history

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// A group is a part, its tip, with all parts that are shown to lead up to it. A backup from before
// a fork is in the groups of both sides.
type group struct {
	*History
	parts     []part // the tip first
	databases []*database
	logs      []*memberLog
	runs      []*run
	voters    map[uint64]bool

	// unplaced says that nothing ties the last run to a revision. It is then replayed after floor.
	unplaced bool
	floor    int64

	// What failed replays have shown.
	notEmpty bool     // the store had keys before entry 1
	unsure   []uint64 // indexes from which the outcomes up to the next pin are not those of the replay
}

// maxRetries bounds the replays of one group. The last one trusts no outcome.
const maxRetries = 8

// A contradiction means that a replay does not fit what a database or the log itself shows.
type contradiction struct {
	why      string
	database *database // that does not fit, or nil
	index    uint64    // the replay was borne out before this entry; 0 if it never was
}

func (c *contradiction) Error() string { return c.why }

// combine returns the groups, each with its history.
func (in *inputs) combine(ctx context.Context) ([]*group, error) {
	in.link()
	groups := in.gather()
	for i := 0; i < len(groups); i++ {
		err := in.build(ctx, groups[i])
		if c, ok := errors.AsType[*contradiction](err); ok {
			if !in.cutLogsBefore(groups[i]) {
				in.culprit(groups[i], c.database).setApart(c.why)
			}
			groups, i = in.gather(), -1
		} else if err != nil {
			return nil, err
		}
	}
	for _, g := range groups {
		for _, o := range groups {
			if g.unplaced && !o.unplaced && in.logsDiverge(g, o) == "" && g.seemsAfter(o) {
				g.floor = max(g.floor, o.Latest())
			}
		}
		if g.floor > 0 {
			if err := in.build(ctx, g); err != nil {
				return nil, err
			}
		}
	}
	return groups, nil
}

func newGroup(parts []part) *group {
	g := &group{}
	for _, p := range parts {
		g.add(p)
	}
	return g
}

func (g *group) add(p part) {
	g.parts = append(g.parts, p)
	switch p := p.(type) {
	case *database:
		g.databases = append(g.databases, p)
	case *memberLog:
		g.logs = append(g.logs, p)
	}
}

func (g *group) has(p part) bool { return slices.Contains(g.parts, p) }

// ahead returns the tip if it is a database, which then goes beyond the logs.
func (g *group) ahead() *database {
	d, _ := g.parts[0].(*database)
	return d
}

// build makes the history of a group. It gives up assumptions of the replay until nothing contradicts
// it, and fails with a *contradiction if a database still does.
func (in *inputs) build(ctx context.Context, g *group) error {
	if len(g.parts) == 1 && g.ahead() != nil {
		g.History = g.ahead().alone
		return nil
	}
	for {
		err := in.attempt(ctx, g)
		c, ok := errors.AsType[*contradiction](err)
		switch {
		case !ok:
			return err
		case c.index > 0:
			g.unsure = append(g.unsure, c.index)
		case len(g.runs) > 0 && g.runs[0].fromEmpty:
			g.notEmpty = true
		default:
			return c
		}
	}
}

func (in *inputs) attempt(ctx context.Context, g *group) error {
	g.voters = g.findVoters()
	g.runs = g.committed()
	var trees []*tree
	size := 0
	for _, d := range g.databases {
		trees, size = append(trees, d.trees...), size+len(d.records)
	}
	for _, r := range g.runs {
		size += len(r.entries)
	}
	records := make([]record, 0, size)
	for _, d := range g.databases {
		records = append(records, d.records...)
	}
	g.History = merge(in.catalog, records, trees)
	if err := g.replayAll(ctx, in.progress); err != nil {
		return err
	}
	return in.verify(g)
}

// verify compares each database with the history of its group. One short value may be damaged in a database that is anchored.
func (in *inputs) verify(g *group) error {
	for _, d := range g.databases {
		c := compare(d.alone, g.History)
		if c.fork > 0 || len(c.ambiguous) > 1 || len(c.ambiguous) > 0 && !in.anchored(g, d) {
			return differentWrites(d, c.parted())
		}
		for _, o := range g.databases { // its copy may have won the vote
			if len(c.ambiguous) > 0 && !in.anchored(g, o) && g.disputedAt(c.ambiguous[0]) && compare(d.alone, o.alone).parted() > 0 {
				return differentWrites(o, c.parted())
			}
		}
		g.dispute(c.contested)
	}
	return nil
}

func differentWrites(d *database, rev int64) *contradiction {
	return &contradiction{why: fmt.Sprintf("they hold different writes at revision %d", rev), database: d}
}

// end returns the raft index and term that the group has reached. Either is 0 if it is not known.
func (g *group) end() (index, term uint64) {
	if d := g.ahead(); d != nil && len(d.trees) > 0 {
		return d.trees[0].applied, d.trees[0].term
	}
	if n := len(g.runs); n > 0 {
		last := g.runs[n-1].entries[len(g.runs[n-1].entries)-1]
		index, term = last.index, last.term
	}
	for _, t := range g.trees {
		if at, ok := t.indexIn(g.logs); ok && at > index {
			index, term = at, t.term
		}
	}
	return index, term
}
