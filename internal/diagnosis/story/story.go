// Package story tells the incidents of a timeline. One that goes on has the verdict's cause, and for each other it calls Explain.
package story

import (
	"cmp"
	"path"
	"slices"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/propose"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A cluster is a timeline with the report that it is told in.
type cluster struct {
	*state.Timeline
	engine  *analyze.Engine
	report  *report.Report
	file    *propose.CaseFile
	explain cause.Explainer
	fault   msg.Text
}

// Add gives a report that has its verdict the states over time and the incidents.
// fault is what the headline finds wrong, if its first sentence tells only of a change.
func Add(r *report.Report, file *propose.CaseFile, explain cause.Explainer, fault msg.Text) {
	e, states := file.Engine, file.Timeline
	if states.Length() <= 0 {
		return
	}
	c := &cluster{states, e, r, file, explain, fault}
	var all []report.Outage
	for in := range states.Incidents(r) {
		all = append(all, c.tell(in))
	}
	if lanes := states.Publish(e); lanes != nil {
		r.Facts[report.FactStates] = lanes
		if all != nil {
			r.Facts[report.FactIncidents] = all
		}
	}
}

// An explanation is the cause of an incident, with the leads that it rests on.
type explanation struct {
	report.Cause
	leads []*cause.Lead
}

// explanationOf returns nil if no cause is claimed.
func (c *cluster) explanationOf(in state.Incident) *explanation {
	if f := c.report.HeadlineFinding(); in.Ongoing {
		if f == nil || c.report.Verdict.Claim != report.ClaimRootCause {
			return nil
		}
		text := msg.Sentences(msg.Plain(report.Sentence(f.Message)), c.fault)
		if f.Node != "" {
			text = msg.Sprintf("%s: %s", f.Node, text)
		}
		return &explanation{report.Cause{Subject: report.Subject{Node: f.Node, Component: f.Component}, Text: c.engine.Render(text), Grounds: f.Grounds,
			Finding: f.ID, Evidence: state.Published(state.Cited(f.Evidence))}, []*cause.Lead{{Things: []string{f.Args.Path}}}}
	}
	then, proposed := c.file.Past(in.Period)
	found := c.explain(then, proposed, in.To)
	if found.Claim != report.ClaimRootCause {
		return nil
	}
	h := found.Roots[0]
	changed, condition := cmp.Or(h.Change, &cause.Lead{}), cmp.Or(h.Condition, &cause.Lead{})
	text := msg.Sentences(changed.Text, condition.Text)
	if changed.Basis == cause.Repair && h.Condition != nil {
		if text = condition.Text; !slices.ContainsFunc(changed.Things, condition.Names) {
			text = msg.Sentences(text, changed.Detail)
		}
	}
	return &explanation{report.Cause{Subject: cmp.Or(condition.At, report.Subject{Node: h.Node, Component: h.Component}), Text: c.engine.Render(text), Grounds: h.Grounds,
		WithRepair: changed.Basis == cause.Repair && text != condition.Text,
		Evidence:   state.Published(state.Cited(h.Evidence))}, []*cause.Lead{changed, condition}}
}

// concerns reports a change of what it names.
func (why *explanation) concerns(e report.Event) bool {
	return slices.ContainsFunc(why.leads, func(l *cause.Lead) bool {
		return slices.ContainsFunc(e.Change.Names, func(name string) bool { return l.Names(name) || l.Names(path.Base(name)) })
	})
}

// acts returns what was done in one part of the story by an explanation, which may be nil.
func (c *cluster) acts(why *explanation, part report.Part) []report.Moment {
	for _, l := range cmp.Or(why, &explanation{}).leads {
		for _, a := range l.Acts {
			if a.Part == part {
				return []report.Moment{*moment(a.At, part, why.Node, a.Text, a.Evidence, c.engine)}
			}
		}
	}
	return nil
}
