package history

import (
	"cmp"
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
			if g := groups[i]; g.ahead() != nil && len(g.logs) > 0 { // no index has placed it
				c.database = g.ahead()
			}
			c.database.setApart(c.why)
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

// link finds out which parts lead up to which.
func (in *inputs) link() {
	in.earlier, in.diverged = map[part][]part{}, map[[2]*memberLog]string{}
	order := func(a, b part, before, after bool) {
		if before {
			in.earlier[b] = append(in.earlier[b], a)
		}
		if after {
			in.earlier[a] = append(in.earlier[a], b)
		}
	}
	all := newGroup(in.parts)
	for i, a := range all.logs {
		for _, b := range all.logs[:i] {
			shared, why := compareLogs(a, b)
			in.diverged[[2]*memberLog{a, b}], in.diverged[[2]*memberLog{b, a}] = why, why
			order(a, b, shared && byEnd(a, b) <= 0, shared && byEnd(a, b) >= 0)
		}
	}
	for i, a := range all.databases {
		for _, l := range all.logs {
			before, after := a.place(l)
			order(a, l, before, after)
		}
		for _, b := range all.databases[:i] {
			c := compare(a.alone, b.alone)
			order(a, b, c.leadsUpTo(a.alone, b.alone), c.leadsUpTo(b.alone, a.alone))
		}
	}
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

// gather returns the largest groups that cover all parts.
func (in *inputs) gather() (groups []*group) {
	var all []*group
	for _, tip := range in.parts {
		g := newGroup([]part{tip})
		for i := 0; i < len(g.parts); i++ {
			for _, p := range in.earlier[g.parts[i]] {
				if !g.has(p) && in.admits(g, p) {
					g.add(p)
				}
			}
		}
		all = append(all, g)
	}
	rank := func(g *group) int { // among equals, a log is the tip, and else a verified snapshot
		d := g.ahead()
		return slices.Index([]bool{d == nil, d != nil && d.sealed, true}, true)
	}
	slices.SortStableFunc(all, func(a, b *group) int { return cmp.Or(len(b.parts)-len(a.parts), rank(a)-rank(b)) })
	for _, g := range all {
		if !slices.ContainsFunc(groups, func(o *group) bool { return o.has(g.parts[0]) }) {
			groups = append(groups, g)
		}
	}
	return groups
}

// admits keeps out what has contradicted a group before, and a log that counts its entries otherwise.
func (in *inputs) admits(g *group, p part) bool {
	apart := together
	if d := g.ahead(); d != nil {
		apart = d.apart
	}
	if d, ok := p.(*database); ok {
		return d.apart <= apart && apart != fromAll
	}
	l := p.(*memberLog)
	return apart == together && (len(g.logs) == 0 || byEnd(l, g.logs[0]) <= 0 || slices.Contains(in.earlier[l], part(g.logs[0]))) &&
		!slices.ContainsFunc(g.logs, func(o *memberLog) bool { return in.diverged[[2]*memberLog{l, o}] != "" })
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
	for _, d := range g.databases {
		c := compare(d.alone, g.History)
		if c.fork > 0 {
			return differentWrites(d, c.fork)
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
