package cause

import (
	"cmp"
	"slices"
	"time"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A Root is a hypothesis that needs action and that nothing explains.
type Root struct {
	*Hypothesis
	Effects []Link // one for each hypothesis that it explains
	Tier    Tier
	Weight  float64 // of itself and its effects
	// Began is when it or the first of its grave effects was seen. Dated says that this is its beginning, and not only a time by which it had begun.
	Began time.Time
	Dated bool

	breadth breadth
	rank    Impact // the worst that it has or explains
	harmful bool   // it or an effect breaks something now, so that its rank is not only that of a risk
	proof   proof
	onset   time.Time // zero when not known
}

// Explained returns the hypotheses that follow from it.
func (r Root) Explained() (out []*Hypothesis) {
	for _, l := range r.Effects {
		out = append(out, l.Effect)
	}
	return out
}

// compare is the order of headlines: the most urgent, then what breaks the most vital function, the most
// severe, the best proven, and the earliest. An unfinished recovery plan comes first, because no other advice fits until it is finished.
func compare(a, b Root) int {
	return cmp.Or(first(a.Reason == reason.RecoveryUnfinished, b.Reason == reason.RecoveryUnfinished),
		cmp.Compare(a.Tier, b.Tier), cmp.Compare(b.breadth, a.breadth), cmp.Compare(b.rank, a.rank), first(a.harmful, b.harmful),
		cmp.Compare(b.proof, a.proof), first(a.Confidence != report.Possible, b.Confidence != report.Possible), earliest(a.onset, b.onset))
}

// breakTie orders roots that the evidence does not tell apart. The names of nodes play no part.
func breakTie(a, b Root) int {
	return cmp.Or(cmp.Compare(b.Weight, a.Weight), cmp.Compare(depth(a.Hypothesis), depth(b.Hypothesis)), cmp.Compare(a.Proposer+a.Subject, b.Proposer+b.Subject))
}

func earliest(a, b time.Time) int { return cmp.Or(first(!a.IsZero(), !b.IsZero()), a.Compare(b)) }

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

func (g *graph) roots() (out []Root) {
	for _, f := range g.hypotheses {
		if g.in[f] == nil && f.Impact >= Minor {
			out = append(out, g.root(f))
		}
	}
	slices.SortStableFunc(out, func(a, b Root) int { return cmp.Or(compare(a, b), breakTie(a, b)) })
	return out
}

func (g *graph) root(f *Hypothesis) Root {
	all := g.below(f)
	r := Root{Hypothesis: f, Effects: g.tree(f), breadth: g.breadth(all), rank: ownRank(f), proof: g.proofOf(f)}
	for _, x := range all {
		r.Weight += x.Impact.Weight()
		r.harmful = r.harmful || x.breaks()
		if x != f { // a minor hypothesis does not become the worst through one link
			r.rank = max(r.rank, min(x.Impact, f.Impact+1))
		}
		if grave := x == f || x.Impact >= Breaking || x.says(reason.StatusStale); grave && x.ObservedAt != nil && x.EndedAt == nil {
			r.Began, r.Dated = slices.MinFunc([]time.Time{r.Began, *x.ObservedAt}, earliest), r.Dated || !x.BeganEarlier
		}
		// A minor error may have been logged all along, and so does not date its cause.
		if t := cmp.Or(f.ObservedAt, x.ObservedAt); t != nil && x.Impact >= Minor && earliest(*t, r.onset) < 0 {
			r.onset = *t
		}
	}
	r.Tier, r.Began = r.tier(), cmp.Or(r.Began, g.until)
	return r
}

func ownRank(f *Hypothesis) Impact {
	switch {
	case f.Confidence == report.Possible && f.distance < observed: // of a failure, only the cause is in doubt
		return min(f.Impact, Minor)
	case f.Kind == report.Symptom && f.about(component.Workloads): // any failure of the control plane says more
		return min(f.Impact, Breaking)
	}
	return f.Impact
}

// Weight is what an impact counts for in a sum: twice as much as the next, and a slight one little.
func (i Impact) Weight() float64 { return [...]float64{0, 0.5, 2, 4, 8}[max(i, None)] }

// A Tier is how urgent a root is.
type Tier int

// The tiers, the most urgent first.
const (
	Outage Tier = iota
	CriticalRisk
	MinorFault
	HighRisk
	MinorSymptom
	Over
	MinorRisk
	Posture // how the cluster is built and maintained
)

func (r Root) tier() Tier {
	grave := r.rank >= Breaking
	harms := slices.ContainsFunc(append(r.Explained(), r.Hypothesis), func(f *Hypothesis) bool { return f.Kind != report.Risk })
	switch {
	case r.EndedAt != nil:
		return Over
	case harms && grave:
		return Outage
	case harms && r.Kind == report.Symptom:
		return MinorSymptom
	case harms:
		return MinorFault
	case r.Impact == Total:
		return CriticalRisk
	case r.is(reason.Layout, reason.Posture):
		return Posture
	case grave:
		return HighRisk
	}
	return MinorRisk
}

// A breadth is the most vital of the failing functions that some hypotheses account for.
type breadth int

const (
	noFunction breadth = iota
	oneNeed            // a webhook, an aggregated API, or another need that is seen to be unmet
	someFunction
	everyClient // the API, writes, quorum or the data
)

func (g *graph) breadth(findings []*Hypothesis) (out breadth) {
	if slices.ContainsFunc(findings, func(f *Hypothesis) bool { return f.OfNeed && f.breaks() }) {
		out = oneNeed
	}
	for _, x := range g.functions {
		if !slices.ContainsFunc(findings, func(f *Hypothesis) bool { return f.shows(x.Subject) || g.ruleFor(f, x) != nil }) {
			continue
		}
		switch x.Subject {
		case report.FunctionAPI, report.FunctionWrites, report.FunctionQuorum, report.FunctionSameData:
			return everyClient
		case report.FunctionExtensions:
			out = max(out, oneNeed)
		default:
			out = someFunction
		}
	}
	return out
}

// A proof is how well the evidence bears a root out, from the least.
type proof int

const (
	pointsAway proof = iota // it says only that something else does not answer
	guessed                 // it is not certain, and nothing fails with it
	found                   // it is certain, and nothing fails with it
	fitting                 // something fails as it must
	witnessed               // a program says so in its own words
	located                 // and it names the flag or file to change
	traced                  // an error was followed to both ends of a need
)

func (g *graph) proofOf(f *Hypothesis) proof {
	said := f.distance != diagnosed || slices.ContainsFunc(g.out[f], func(e edge) bool { return !e.general && e.to.distance != diagnosed })
	switch {
	case f.Kind == report.Symptom && f.is(reason.Unavailable):
		return pointsAway
	case f.says(reason.WorkerReset): // whoever did that knows, and asks about what failed next
		return found
	case f.OfNeed:
		return traced
	case said && f.Kind == report.Fault && (f.Args.Flag+f.Args.Path != "" || f.Change != nil || f.Condition != nil):
		return located
	case said:
		return witnessed
	case g.out[f] != nil:
		return fitting
	case f.Confidence == report.Certain:
		return found
	}
	return guessed
}

// rivals are faults of another kind that explain the same grave failures as the best root, with no word
// of a program to tell them apart.
func rivals(best Root, others []Root) (out []Root) {
	grave := func(r Root) []*Hypothesis {
		return slices.DeleteFunc(r.Explained(), func(f *Hypothesis) bool { return f.Impact < Breaking })
	}
	// Two faults that are each enough, and each certain, are two causes.
	sure := func(r Root) bool {
		return r.Confidence == report.Certain && r.Grounds == report.GroundsNecessary && r.Impact == Total
	}
	failures := grave(best)
	if best.Kind != report.Fault || best.proof != fitting || len(failures) == 0 {
		return nil
	}
	for _, o := range others {
		missesOne := slices.ContainsFunc(failures, func(f *Hypothesis) bool { return !slices.Contains(grave(o), f) })
		if compare(best, o) == 0 && !(sure(best) && sure(o)) && o.Kind == report.Fault && o.class() != best.class() && !missesOne {
			out = append(out, o)
		}
	}
	return out
}
