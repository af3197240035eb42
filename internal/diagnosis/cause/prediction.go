package cause

import (
	"slices"
	"strings"

	"coldplane/internal/diagnosis/fault"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// consequence: b is an effect that a predicts. A program's report of a fault does not explain what files show.
func (c *search) consequence(a, b *Hypothesis) bool {
	hearsay := a.Reported && !b.Reported && a.class() == b.class() && b.Kind == report.Fault
	is := func(e fault.Effect) bool { return isEffect(e, a, b) }
	return !hearsay && slices.ContainsFunc(fault.Of(a.Reason).Effects, is) || slices.ContainsFunc(a.Predicts.Effects, is) || a.Predicts.Quoted && c.shareFailure(a, b)
}

func isEffect(e fault.Effect, a, b *Hypothesis) bool {
	if !b.says(e.Reasons...) {
		return false
	}
	switch e.Scope {
	case fault.OnNode:
		return sameNode(a, b)
	case fault.InLog:
		return sameNode(a, b) && b.Reported
	case fault.Measured:
		return !b.Reported
	case fault.SameThing:
		return sameThing(a, b)
	case fault.IfBreaking:
		return a.Impact >= Breaking
	case fault.IfTotal:
		return a.Impact == Total && a.ObservedAt != nil
	}
	return true
}

// sameThing reports that b names what a is about.
func sameThing(a, b *Hypothesis) bool {
	x, y := a.Args, b.Args
	switch {
	case a.says(reason.CAExpiresSoon):
		return !x.Expires.IsZero() && x.Expires.Equal(y.Expires)
	case a.is(reason.Credential): // its file, or the role of the component that bears it
		return citesFile(a, b) || slices.Contains(a.stops, Party{a.Node, component.Named(y.Object)})
	case a.is(reason.Config, reason.Version): // its process
		return sameNode(a, b) && a.Component == b.Component
	case a.is(reason.Membership): // its member, or the error that names it
		return x.Member != "" && (x.Member == b.Node || b.fromOutside() && seenOnlyOn(b, x.Member)) || a.Grounds == report.GroundsNamed && len(a.Evidence) > 0 && pointsAt(b, a.Evidence[0])
	case a.is(reason.Procedure, reason.Identity, reason.Outcome): // its machine
		return b.Node != "" && a.Node == b.Node
	}
	return a.Subject == b.Subject || x.Address != "" && x.Address == y.Address || y.Object != "" && (x.Object == y.Object || strings.Contains(a.Subject, y.Object))
}

// seenOnlyOn reports that all evidence of a hypothesis is from one node.
func seenOnlyOn(f *Hypothesis, node string) bool {
	return len(f.Evidence) > 0 && !slices.ContainsFunc(f.Evidence, func(e report.Evidence) bool { return e.Node != node })
}

// citesFile reports that b cites the file that a is about.
func citesFile(a, b *Hypothesis) bool {
	return sameNode(a, b) && len(a.Evidence) > 0 && slices.ContainsFunc(b.Evidence, func(e report.Evidence) bool { return e.Path == a.Evidence[0].Path })
}

// stoppedBy returns the components that cannot do their work with a hypothesis.
func (c *search) stoppedBy(f *Hypothesis) (out []Party) {
	touched := f.says(reason.StaleCredential) && f.Confidence != report.Certain // the file may have the same content
	dispensable := touched || fault.Dispensable(f.Reason, f.Subject)
	if !f.breaks() || dispensable && f.about(component.PKI) {
		return nil
	}
	users := f.Predicts.Stops
	if users == nil {
		users = fault.Users(f.Component, f.Reason, f.Subject)
	}
	for _, name := range users {
		out = append(out, Party{f.Node, name})
	}
	for _, n := range c.Needs {
		if unmet := f.ID != "" && (n.Cause == f.ID || slices.Contains(n.Findings, f.ID)); unmet && vital(n) && !dispensable {
			out = append(out, clientOf(n))
		}
	}
	return slices.DeleteFunc(out, func(p Party) bool { return c.runsWith(p, f) })
}

// runsWith reports that a component runs although the fault would end it. So the fault is not in effect for it.
func (c *search) runsWith(p Party, f *Hypothesis) bool {
	fatal := f.readAtStart() || f.is(reason.DiskSpace, reason.Port)
	betweenCrashes := func(o *Hypothesis) bool { return o.observes() && isOutage(o) && o.party() == p }
	return fatal && f.Origin == Detector && !f.OfNeed && f.distance < observed && slices.Contains(c.Up, p) && !slices.ContainsFunc(c.all, betweenCrashes)
}

// unfounded reports a broken relation that explains no outage. A necessary one needs none, and gives way to a detector
// that reports the same.
func (c *search) unfounded(f *Hypothesis) bool {
	if f.Origin != Relation {
		return false
	}
	outages := slices.DeleteFunc(slices.Clone(c.all), func(o *Hypothesis) bool { return !isOutage(o) || o.Origin == Relation })
	if f.Predicts.Necessary {
		return slices.ContainsFunc(outages, func(o *Hypothesis) bool {
			return o.Origin != OpenFailure && (o.Reason == f.Reason || c.shareFailure(f, o))
		})
	}
	return !slices.ContainsFunc(outages, func(o *Hypothesis) bool { return c.explains(f, o) })
}
