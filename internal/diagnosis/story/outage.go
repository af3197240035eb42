package story

import (
	"cmp"
	"slices"
	"time"

	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// tell makes the report of an incident.
func (c *cluster) tell(in state.Incident) report.Outage {
	o := report.Outage{From: in.From, Impact: c.impact(in)}
	if !in.Ongoing {
		o.To = &in.To
	}
	o.Overtaken = in.Overtaken
	o.EndedLater = !in.Ongoing && slices.ContainsFunc(c.ComponentLanes(""), func(l *state.Lane) bool {
		return l.At(in.To.Add(-state.Instant)).State.Broken() && l.At(in.To.Add(state.Retry)).Text == state.NothingLogged
	})
	o.BeganEarlier = !slices.ContainsFunc(c.Watched(), func(l *state.Lane) bool {
		return in.From.After(c.From) && state.Working(l.At(in.From.Add(-state.Instant)).State)
	})
	why := c.explanationOf(in)
	if why != nil {
		o.Cause = &why.Cause
	}
	o.Summary = c.engine.Render(cmp.Or(c.partialOutage(in), summary(o)))
	for i, x := range o.Impact {
		if l := c.unresolved(in); l != nil && l.Subject == x.Subject && in.To.Sub(*x.To) <= state.Retry {
			o.Impact[i].To, o.EndedLater = nil, true
		}
	}
	o.Story = c.moments(in, o, why)
	for _, text := range c.unknowns(in, o, why) {
		o.Unknown = append(o.Unknown, c.engine.Render(text))
	}
	return o
}

// unresolved returns a component whose log ends with an incident, or nil.
func (c *cluster) unresolved(in state.Incident) *state.Lane {
	for _, l := range c.ComponentLanes("") {
		if last := l.At(c.To); !in.Ongoing && last.Text == state.LogEnds && state.Around(in.To, state.Retry, 0).Has(last.From) {
			return l
		}
	}
	return nil
}

// partialOutage counts the broken API servers while only some requests fail, and is "" otherwise.
func (c *cluster) partialOutage(in state.Incident) msg.Text {
	servers := c.ComponentLanes(component.APIServer)
	broken := slices.DeleteFunc(slices.Clone(servers), func(l *state.Lane) bool {
		return !l.At(c.To).State.Broken() && (l.Host == nil || !l.At(l.Host.To.Add(-state.Instant)).State.Broken()) // another node's log may go on for longer
	})
	if !in.Ongoing || len(broken) == 0 || !slices.ContainsFunc(c.Now.Functions, func(s function.Status) bool { return s.Intermittent }) {
		return ""
	}
	return msg.Sprintf("The API is down on %d of %d servers.", len(broken), max(len(servers), c.ControlPlaneNodes()))
}

// impact lists what was broken for more than a moment, or still is. An API that was down counts however briefly.
func (c *cluster) impact(in state.Incident) []report.Impact {
	const noticed = 10 * time.Second
	out := []report.Impact{}
	for _, l := range c.Watched() {
		for _, p := range l.Stretches(in.Period) {
			x := report.Impact{Subject: l.Subject, State: state.Worst(l.Broken(p)).State, From: p.From, To: &p.To}
			if in.Ongoing && !p.To.Before(c.To) {
				x.To = nil
			}
			ofAnother := slices.ContainsFunc(in.Nested, func(other state.Incident) bool { return other.Has(p.From) })
			if x.To == nil || (p.Length() >= noticed || x.State == report.SpanDown && x.Function == report.FunctionAPI) && !ofAnother {
				out = append(out, x)
			}
		}
	}
	return out
}

// outages say what it meant that a function failed: while it does, and afterwards.
var outages = map[string][2]msg.Text{
	report.FunctionAPI:         {msg.Text("The API is unavailable."), msg.Text("The API was unavailable.")},
	report.FunctionQuorum:      {msg.Text("etcd has no quorum."), msg.Text("etcd had no quorum.")},
	report.FunctionSameData:    {msg.Text("The API servers serve different data."), msg.Text("The API servers served different data.")},
	report.FunctionWrites:      {msg.Text("Writes are refused."), msg.Text("Writes were refused.")},
	report.FunctionControllers: {msg.Text("No controller manager is working."), msg.Text("No controller manager was working.")},
	report.FunctionScheduler:   {msg.Text("No pods are being scheduled."), msg.Text("No pods were scheduled.")},
	report.FunctionExtensions:  {msg.Text("A webhook or an aggregated API does not answer."), msg.Text("A webhook or an aggregated API did not answer.")},
	report.FunctionPods:        {msg.Text("New pods do not start."), msg.Text("New pods did not start.")},
	report.FunctionNodes:       {msg.Text("Nodes cannot run pods."), msg.Text("Nodes could not run pods.")},
	report.FunctionCredentials: {msg.Text("Credentials are not issued or not accepted."), msg.Text("Credentials were not issued or not accepted.")},
	report.FunctionDNS:         {msg.Text("Cluster DNS is not working."), msg.Text("Cluster DNS was not working.")},
	report.FunctionServices:    {msg.Text("Services are not being updated."), msg.Text("Services were not updated.")},
	report.FunctionProcedure:   {msg.Text("A maintenance procedure has failed or is unfinished."), msg.Text("A maintenance procedure had failed or was unfinished.")},
}

// summary is the most vital function that failed for a good part of the incident, or else the component at its origin.
func summary(o report.Outage) msg.Text {
	var longest time.Duration
	for _, x := range o.Impact {
		longest = max(longest, length(x))
	}
	impacts := slices.DeleteFunc(slices.Clone(o.Impact), func(x report.Impact) bool {
		return x.Function == report.FunctionKubelets || o.To == nil && x.To != nil // the component's own impact names the node
	})
	i := slices.IndexFunc(impacts, func(x report.Impact) bool { return o.To == nil || length(x) >= longest/3 })
	switch {
	case i < 0 && o.To == nil:
		return msg.Text("The control plane has a fault.")
	case i < 0:
		return msg.Text("Several components were restarted.")
	}
	x := impacts[i]
	if x.Function == "" {
		x = origin(o.Cause, impacts, longest, x)
	}
	switch words, known := outages[x.Function]; {
	case known && o.To == nil:
		return words[0]
	case known:
		return words[1]
	case x.Node == "" && o.To == nil:
		return msg.Sprintf("This function is failing: %s.", state.NameOf(x.Subject))
	case x.Node == "":
		return msg.Sprintf("This function was failing: %s.", state.NameOf(x.Subject))
	case o.To == nil:
		return msg.Sprintf("On %s, %s is not working.", x.Node, component.Called(x.Component))
	}
	return msg.Sprintf("On %s, %s was not working.", x.Node, component.Called(x.Component))
}

// length is zero for an impact that goes on.
func length(x report.Impact) time.Duration { return cmp.Or(x.To, &x.From).Sub(x.From) }

// origin returns the impact that the others follow from. The cause may be nil.
func origin(why *report.Cause, all []report.Impact, longest time.Duration, otherwise report.Impact) report.Impact {
	why = cmp.Or(why, &report.Cause{})
	if i := slices.IndexFunc(all, func(x report.Impact) bool { return x.Subject == why.Subject }); i >= 0 {
		return all[i]
	}
	for _, e := range why.Evidence { // the fault is in the host or in an object, and has no lane
		if i := slices.IndexFunc(all, func(x report.Impact) bool { return state.OfStaticPod(e, x.Subject) }); i >= 0 {
			return all[i]
		}
	}
	if i := slices.IndexFunc(all, func(x report.Impact) bool { return x.State == report.SpanDown && length(x) >= longest/2 }); i >= 0 {
		return all[i] // the others wait for it
	}
	return otherwise
}
