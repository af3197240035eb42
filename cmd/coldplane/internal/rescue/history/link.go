package history

import (
	"cmp"
	"slices"
)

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
			if order(a, l, before, after); before && l.member == a.member {
				a.lineage = l.lineage()
			}
		}
		for _, b := range all.databases[:i] {
			c := compare(a.alone, b.alone)
			order(a, b, c.leadsUpTo(a.alone, b.alone), c.leadsUpTo(b.alone, a.alone))
		}
	}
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
	return apart == together && (len(g.logs) == 0 || byEnd(l, g.logs[0]) <= 0 || in.leadsUpTo(g.logs[0], l)) &&
		!slices.ContainsFunc(g.logs, func(o *memberLog) bool { return in.diverged[[2]*memberLog{l, o}] != "" })
}

// anchored reports whether a database stands in the log of its own directory, or is a part of one that does.
func (in *inputs) anchored(g *group, d *database) bool {
	return slices.ContainsFunc(g.databases, func(o *database) bool {
		return in.inOwnLog(g, o) && (o == d || in.leadsUpTo(d, o))
	})
}

func (in *inputs) inOwnLog(g *group, d *database) bool {
	l := d.member.log
	return l != nil && g.has(l) && in.leadsUpTo(d, l)
}

func (in *inputs) leadsUpTo(a, b part) bool { return slices.Contains(in.earlier[b], a) }

// cutLogsBefore gives up the weakest links of a group, which no index confirms: that a log ends within
// a database. It reports whether there were any.
func (in *inputs) cutLogsBefore(g *group) (cut bool) {
	for _, d := range g.databases {
		in.earlier[d] = slices.DeleteFunc(in.earlier[d], func(p part) bool {
			_, log := p.(*memberLog)
			cut = cut || log && g.has(p)
			return log && g.has(p)
		})
	}
	return cut
}

// culprit returns a database that contradicts its group, unless it stands in its own log and another does not.
func (in *inputs) culprit(g *group, d *database) *database {
	own := func(d *database) bool { return in.inOwnLog(g, d) }
	strangers := slices.DeleteFunc(slices.Clone(g.databases), own)
	if !own(d) || len(strangers) == 0 {
		return d
	}
	return slices.MaxFunc(strangers, func(a, b *database) int { return cmp.Compare(a.alone.latest, b.alone.latest) })
}
