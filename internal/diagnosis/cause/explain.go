// Package cause is the one search for causes, in the present and in each past incident.
//
// It makes one hypothesis of those that are one fault (identity.go), and links them by a few named rules, each with
// its grounds (rules.go), unless a link is refuted (refute.go). What nothing explains is a root. Each root gets the best
// of its leads (lead.go), and the roots are put in order (order.go).
package cause

import (
	"slices"
	"time"

	"coldplane/internal/diagnosis/fault"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A Case is what the evidence shows of the time in question.
type Case struct {
	Needs     []Need
	Functions []report.Function // nil if they were not judged
	Failures  []observe.Group
	Up        []Party // the components that were seen running
	Started   []Party // those that wait for no kubelet: their processes run, or systemd starts them
	// Trace proposes leads for a root. It may be nil.
	Trace func(Root) []Lead
}

// A Need is one of a component.
type Need struct {
	report.Need
	AtStart bool // the kubelet or the runtime had its error
}

// A Result is the answer to a Case.
type Result struct {
	Hypotheses []*Hypothesis // that are left, as they were refined
	Needs      []Need        // with the hypotheses about each
	Links      []Link
	Roots      []Root // the headline first; none if nothing needs action

	// Of the headline:
	Claim        report.Claim // "" if it is no outage
	Rivals       []Root       // explain the same failure as well
	Contributing []*Hypothesis
	Suspects     []*Hypothesis // may have caused it, if its cause was not found

	// Accounts has, for each failure of the case, the hypothesis that quotes or explains it, or nil.
	Accounts []*Hypothesis
}

// A Link says that one hypothesis explains another.
type Link struct {
	Cause, Effect *Hypothesis
	Rule          string
	Grounds       report.Grounds
}

// An Explainer is Explain, or what a test puts in its place.
type Explainer func(c Case, proposed []Hypothesis, until time.Time) Result

// Explain finds the causes of what fails up to a time, which is zero if it is not known. It changes none of its arguments.
func Explain(c Case, proposed []Hypothesis, until time.Time) Result {
	s := &search{Case: c, until: until}
	s.Needs = slices.Clone(c.Needs)
	for _, h := range proposed {
		if h.Setting = Choose(h.Settings); h.Setting != nil {
			h.follow(h.Setting)
		}
		s.all = append(s.all, &h)
	}
	s.identifyNeeds()
	s.drop(s.unfounded)
	s.drop(s.redundant)
	s.identifyRepeats()
	out := s.link()
	if s.trace(out) {
		out = s.link()
	}
	for _, g := range c.Failures {
		out.Accounts = append(out.Accounts, s.accountFor(g))
	}
	return out
}

// Explains reports whether one hypothesis can explain another, with nothing else known.
func Explains(cause, effect Hypothesis) bool {
	var s search
	return s.explains(s.place(&cause), s.place(&effect))
}

// A search is one call of Explain.
type search struct {
	Case
	until time.Time
	all   []*Hypothesis
}

func (c *search) explains(a, b *Hypothesis) bool { return c.ruleFor(a, b) != nil }

func (c *search) drop(unwanted func(*Hypothesis) bool) {
	for _, h := range c.all {
		c.place(h)
	}
	c.all = slices.DeleteFunc(slices.Clone(c.all), func(h *Hypothesis) bool { return !h.Fixed && unwanted(h) })
}

func (c *search) link() Result {
	g := c.graph()
	out := Result{Hypotheses: c.all, Needs: c.Needs, Roots: g.roots()}
	for _, f := range g.hypotheses {
		for _, e := range g.out[f] {
			out.Links = append(out.Links, e.link())
		}
	}
	if len(out.Roots) == 0 {
		return out
	}
	best := out.Roots[0]
	out.Claim, out.Rivals, out.Contributing = g.claim(best), rivals(best, out.Roots[1:]), g.contributing(best)
	if out.Claim == report.ClaimNotFound {
		out.Suspects = suspects(best, out.Roots)
	}
	return out
}

// claim is how much may be said of the headline.
func (g *graph) claim(r Root) report.Claim {
	switch {
	case r.Tier != Outage:
		return ""
	case r.Kind == report.Symptom, r.Confidence == report.Possible:
		return report.ClaimNotFound
	case r.breadth == noFunction && len(g.functions) > 0: // something else fails
		return report.ClaimNotFound
	case r.breadth == noFunction && r.latent():
		return report.ClaimWillFail
	}
	return report.ClaimRootCause
}

// latent reports a fault in a file that no failure bears out, so that nothing is seen to have run with it.
func (r Root) latent() bool {
	inFiles := func(f *Hypothesis) bool { return f.Grounds == report.GroundsNecessary && f.Kind != report.Symptom }
	failed := slices.ContainsFunc(r.Explained(), func(f *Hypothesis) bool { return !inFiles(f) })
	return inFiles(r.Hypothesis) && !r.OfNeed && !failed && fault.Of(r.Reason).Read != 0
}

// maxSuspects is as many as somebody will check one by one.
const maxSuspects = 3

// suspects are the faults upstream of an unexplained failure that no rule links to it, and that nothing rules out.
func suspects(failure Root, roots []Root) (out []*Hypothesis) {
	for _, r := range roots {
		candidate := r.Kind == report.Fault && r.EndedAt == nil && r.class() != reason.Posture
		if !candidate || len(out) == maxSuspects {
			continue
		}
		if r.Hypothesis == failure.Hypothesis {
			out = append(out, r.Hypothesis)
		} else if component.Upstream(r.Component, failure.Component) && !apart(r.Hypothesis, failure.Hypothesis) && !beganLater(r.Hypothesis, failure.Hypothesis) {
			out = append(out, r.Hypothesis)
		}
	}
	return out
}
