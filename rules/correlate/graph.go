package correlate

import (
	"cmp"
	"slices"
	"time"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A graph is which finding explains which.
type graph struct {
	model model
	fs    []*report.Finding
	out   [][]arrow // by cause
	in    []int     // arrows into each
}

type arrow struct {
	to  int
	fit fit
}

// build finds every arrow between findings, the most telling first, and leaves out those
// that would close a cycle. An effect that has a specific cause gets no other.
func build(m model, fs []*report.Finding) *graph {
	g := &graph{model: m, fs: fs, out: make([][]arrow, len(fs)), in: make([]int, len(fs))}
	var weak [][2]int
	for i, a := range fs {
		for j, b := range fs {
			switch m.explains(a, b) {
			case specific:
				g.add(i, j, specific)
			case possible:
				weak = append(weak, [2]int{i, j})
			}
		}
	}
	settled := slices.Clone(g.in)
	for _, w := range weak {
		if settled[w[1]] == 0 || reason.ClassOf(fs[w[1]].Reason) == reason.Unavailable {
			g.add(w[0], w[1], possible)
		}
	}
	return g
}

func (g *graph) add(from, to int, f fit) {
	if _, cycle := g.reach(to)[from]; !cycle {
		g.out[from] = append(g.out[from], arrow{to, f})
		g.in[to]++
	}
}

// mark writes Explains and ExplainedBy.
func (g *graph) mark() {
	for i, as := range g.out {
		for _, a := range as {
			g.fs[i].Explains = append(g.fs[i].Explains, g.fs[a.to].ID)
			g.fs[a.to].ExplainedBy = append(g.fs[a.to].ExplainedBy, g.fs[i].ID)
		}
	}
}

// reach maps a root, and every finding that it explains, to the one before it (-1 for the
// root). Of several, that is the one nearest to it.
func (g *graph) reach(root int) map[int]int {
	from := map[int]int{root: -1}
	for todo := []int{root}; len(todo) > 0; todo = todo[1:] {
		i := todo[0]
		for _, a := range g.out[i] {
			before, seen := from[a.to]
			if !seen {
				todo = append(todo, a.to)
			}
			if !seen || before >= 0 && (from[i] == before && g.model.level(g.fs[i]) == observed || component.Depth(g.fs[i].Component) > component.Depth(g.fs[before].Component)) {
				from[a.to] = i
			}
		}
	}
	return from
}

// A candidate is a finding that nothing explains.
type candidate struct {
	f         *report.Finding
	i         int
	from      map[int]int
	explained []*report.Finding
	score     float64
	rank      int       // the gravest thing that it is or explains
	onset     time.Time // of the earliest of these; zero when not known
	several   bool      // other candidates have the same cause
	walked    bool      // it is the cause of an unmet need
	confirmed bool      // a failure says the same in its own words
}

// candidates returns the findings that nothing explains, best first.
func (g *graph) candidates() (out []candidate) {
	m := g.model
	for i, f := range g.fs {
		if g.in[i] > 0 || !f.Severity.AtLeast(report.Medium) {
			continue
		}
		c := candidate{f: f, i: i, from: g.reach(i), rank: f.Severity.Rank(), confirmed: m.level(f) != diagnosed || m.walk.causes(f), walked: m.walk.causes(f)}
		if f.Confidence == report.Possible && m.level(f) != observed { // of a failure only the cause is in doubt
			c.rank = min(c.rank, report.Medium.Rank())
		}
		if c.pointsUpstream() && f.Component == component.Workloads { // any failure that was seen says more
			c.rank = min(c.rank, report.High.Rank())
		}
		for j, h := range g.fs {
			if _, ok := c.from[j]; !ok {
				continue
			}
			c.score += severityWeight(h.Severity) * confidenceWeight(f.Confidence)
			if t := h.ObservedAt; t != nil && (j == i || f.ObservedAt == nil) && (c.onset.IsZero() || t.Before(c.onset)) {
				c.onset = *t
			}
			if j != i {
				c.explained = append(c.explained, h)
				c.rank = max(c.rank, min(h.Severity.Rank(), f.Severity.Rank()+1))
			}
		}
		c.confirmed = c.confirmed || slices.ContainsFunc(g.out[i], func(a arrow) bool { return a.fit == specific && m.level(g.fs[a.to]) != diagnosed })
		out = append(out, c)
	}
	slices.SortStableFunc(out, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.tier(), b.tier()), cmp.Compare(b.rank, a.rank), first(!a.pointsUpstream(), !b.pointsUpstream()),
			first(a.walked, b.walked), first(a.confirmed, b.confirmed), first(a.confirmed || a.explained != nil, b.confirmed || b.explained != nil), first(a.located(), b.located()),
			first(!a.guessed(), !b.guessed()), first(!a.onset.IsZero(), !b.onset.IsZero()), a.onset.Compare(b.onset),
			cmp.Compare(b.score, a.score), cmp.Compare(component.Depth(a.f.Component), component.Depth(b.f.Component)),
			cmp.Compare(a.f.Rule, b.f.Rule), cmp.Compare(a.f.Subject, b.f.Subject))
	})
	return out
}

// first orders the one for which something holds before the one for which it does not.
func first(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// A tier is how urgent a candidate is, the most urgent first.
type tier int

const (
	outage tier = iota
	criticalRisk
	fault // short of high
	highRisk
	symptom // short of high
	episode // over
	risk
	posture // how the cluster is built and maintained
)

func (c candidate) tier() tier {
	grave, class := c.rank >= report.High.Rank(), reason.ClassOf(c.f.Reason)
	harms := c.f.Kind != report.Risk || slices.ContainsFunc(c.explained, func(f *report.Finding) bool { return f.Kind != report.Risk })
	switch {
	case c.f.EndedAt != nil:
		return episode
	case harms && grave:
		return outage
	case harms && c.f.Kind == report.Symptom:
		return symptom
	case harms:
		return fault
	case c.f.Severity == report.Critical:
		return criticalRisk
	case class == reason.Layout, class == reason.Posture:
		return posture
	case grave:
		return highRisk
	}
	return risk
}

// pointsUpstream reports a symptom that only says that something else does not answer.
func (c candidate) pointsUpstream() bool {
	return c.f.Kind == report.Symptom && reason.ClassOf(c.f.Reason) == reason.Unavailable
}

// guessed reports a fault that is neither certain nor borne out by any failure.
func (c candidate) guessed() bool {
	return !c.confirmed && c.explained == nil && c.f.Confidence != report.Certain
}

// located reports whether it names the flag or file to change.
func (c candidate) located() bool {
	return c.confirmed && c.f.Kind == report.Fault && (c.f.Args.Flag != "" || c.f.Args.Path != "")
}

// rivals are the faults that explain a grave symptom of the best one as well, with nothing
// in the evidence to tell them apart.
func rivals(best candidate, others []candidate) (out []candidate) {
	for _, o := range others {
		shares := slices.ContainsFunc(o.explained, func(f *report.Finding) bool {
			return f.Severity.AtLeast(report.High) && slices.Contains(best.explained, f)
		})
		if shares && o.tier() == best.tier() && o.rank == best.rank && o.onset.Equal(best.onset) && o.score*rivalRatio > best.score && !best.confirmed && !o.confirmed &&
			o.f.Kind == report.Fault && best.f.Kind == report.Fault && reason.ClassOf(o.f.Reason) != reason.ClassOf(best.f.Reason) {
			out = append(out, o)
		}
	}
	return out
}

// rivalRatio is how much better the best candidate must score than one that
// explains the same symptoms.
const rivalRatio = 1.5

// severityWeight is what a finding is worth in a candidate's score.
func severityWeight(s report.Severity) float64 {
	switch s {
	case report.Critical:
		return 8
	case report.High:
		return 4
	case report.Medium:
		return 2
	case report.Low:
		return 0.5
	}
	return 0
}

func confidenceWeight(c report.Confidence) float64 {
	switch c {
	case report.Certain:
		return 1
	case report.Probable:
		return 0.7
	}
	return 0.4
}
