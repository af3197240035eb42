package cause

import (
	"slices"
	"strings"

	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A rule is one way in which a hypothesis a explains a hypothesis b.
type rule struct {
	name    string // appears in reports
	grounds report.Grounds
	holds   func(c *search, a, b *Hypothesis) bool
	// general says that b only fails as anything with a would. An effect that names its cause gets no such link.
	general bool
	// ofFaults says that it also links risks, and faults that were found in files. The others explain failures.
	ofFaults bool
}

// rules are tried in this order.
var rules = []rule{
	{name: report.LinkSameFault, grounds: report.GroundsNamed, holds: (*search).sameFault, ofFaults: true},
	{name: "consequence", grounds: report.GroundsNecessary, holds: (*search).consequence, ofFaults: true},
	{name: "endpoint-fault", grounds: report.GroundsMeasured, holds: (*search).endpointFault, ofFaults: true},
	{name: "last-words", grounds: report.GroundsNamed, holds: (*search).lastWords, ofFaults: true},
	{name: "names-setting", grounds: report.GroundsNamed, holds: (*search).namesSetting},
	{name: "names-condition", grounds: report.GroundsNamed, holds: (*search).namesCondition},
	{name: "unmet-need", grounds: report.GroundsNamed, holds: (*search).unmetNeed, general: true},
	{name: "bottleneck", grounds: report.GroundsMeasured, holds: (*search).bottleneck, general: true},
	{name: "cannot-work", grounds: report.GroundsNecessary, holds: (*search).cannotWork, general: true},
	{name: "provider-down", grounds: report.GroundsNecessary, holds: (*search).providerDown, general: true},
	{name: "not-started", grounds: report.GroundsNecessary, holds: (*search).notStarted, general: true},
}

// ruleFor returns the first rule by which a explains b, or nil if there is none or the link is refuted.
func (c *search) ruleFor(a, b *Hypothesis) *rule {
	if a == b || a.Impact < Minor || c.refuted(a, b) {
		return nil
	}
	failure := a.Kind != report.Risk && b.Kind != report.Risk && b.distance != diagnosed && !failsOtherwise(a, b)
	for i := range rules {
		r := &rules[i]
		if applies := failure || r.ofFaults; applies && r.holds(c, a, b) {
			return r
		}
	}
	return nil
}

// aboutSameNeed reports that b is about the need whose cause a names.
func (c *search) aboutSameNeed(a, b *Hypothesis) bool {
	return a.OfNeed && slices.ContainsFunc(c.Needs, func(n Need) bool { return n.Cause == a.ID && slices.Contains(n.Findings, b.ID) })
}

// sameFault: another rule has reported what a says, and knows less of it.
func (c *search) sameFault(a, b *Hypothesis) bool {
	if b.distance >= observed || b.OfNeed {
		return false
	}
	knowsWhichCopy := b.says(reason.FlagsDiffer) && a.says(reason.EncryptionKeyMissing) && a.Kind == report.Fault && citesFile(a, b)
	if knowsWhichCopy || restates(b, a) || c.aboutSameNeed(a, b) {
		return true
	}
	knowsMore := a.OfNeed || pinpoints(a)
	return knowsMore && interprets(b, a)
}

// restates reports that b says only that a's component is down, by the very line in which a has found why.
func restates(b, a *Hypothesis) bool {
	sameLine := len(a.Evidence) == 1 && len(b.Evidence) == 1 && a.Evidence[0].Line > 0 && pointsAt(b, a.Evidence[0])
	return sameLine && a.party() == b.party() && a.Kind == report.Fault && a.class().NamesCause() && b.is(reason.Unavailable, reason.Container)
}

// endpointFault: the endpoint was measured to fail, and a is a fault of its load balancer or VIP.
func (*search) endpointFault(a, b *Hypothesis) bool {
	return b.fromOutside() && !a.fromOutside() && a.about(component.Endpoint) && a.breaks() && a.Kind == report.Fault
}

// lastWords: a says what the error means with which b fails.
func (c *search) lastWords(a, b *Hypothesis) bool {
	if b.distance != observed {
		return false
	}
	knowsMore := a.distance < observed && interprets(a, b) && !pinpoints(b)
	return knowsMore || c.aboutSameNeed(a, b)
}

// interprets reports that a rests on a line that b quotes.
func interprets(a, b *Hypothesis) bool {
	if !a.Reported || len(a.Evidence) == 0 || a.Evidence[0].Line == 0 {
		return false
	}
	line := a.Evidence[0]
	return slices.ContainsFunc(b.Evidence, func(e report.Evidence) bool {
		return e.Input == line.Input && e.Path == line.Path && e.Line == line.Line
	})
}

// pinpoints reports that a failure's own error has led to the setting that is wrong.
func pinpoints(f *Hypothesis) bool {
	return f.distance == observed && f.is(reason.Config) && f.namesSetting()
}

// namesSetting: b's error is about the flag, address or file that a finds wrong.
func (c *search) namesSetting(a, b *Hypothesis) bool {
	switch {
	case !sameNode(a, b) || a.distance >= b.distance:
		return false
	case a.Args.Flag != "" && a.Args.Flag == b.Args.Flag && a.Component == b.Component:
		return true
	case a.says(reason.WrongEndpoint) && a.Component == b.Component && b.waits() && c.dials(a):
		return true
	case b.Args.Path == "":
		return false
	}
	wholeFile := a.Args.Flag == "" && len(a.Evidence) > 0 && len(b.Evidence) > 0 && a.Evidence[0].Path == b.Evidence[0].Path
	return wholeFile || a.Args.Path == b.Args.Path
}

// dials reports that a fault's component fails to reach an address in the setting that the fault cites.
func (c *search) dials(f *Hypothesis) bool {
	return len(f.Evidence) > 0 && slices.ContainsFunc(c.Failures, func(g observe.Group) bool {
		return g.Open() && g.Node == f.Node && g.Component == f.Component && g.Dialed != "" && strings.Contains(f.Evidence[0].Excerpt+",", "/"+g.Dialed+",")
	})
}

// namesCondition: b's error states the condition that a has found in something that b uses, such as a
// full disk, an expired certificate or damaged data.
func (c *search) namesCondition(a, b *Hypothesis) bool {
	states := func(g observe.Group) bool { return g.Concrete() && g.Reason == a.Reason }
	switch {
	case a.about(component.PKI) && a.Kind == report.Fault && b.Kind == report.Symptom && slices.ContainsFunc(b.Quotes(c.Failures), states):
		return component.Upstream(a.Component, b.Component)
	case a.class() != b.class(), b.is(reason.Unclassified, reason.Unavailable, reason.Container, reason.Clock):
		return false
	case b.is(reason.Config) && b.namesSetting(): // it names another
		return false
	case a.Component == b.Component:
		samePlace := a.party().is(b.party()) || component.Shared(a.Component)
		return samePlace && closer(a, b)
	case b.is(reason.Config): // a program reads only its own
		return b.wraps() && sameNode(a, b) && component.Upstream(a.Component, b.Component)
	case a.about(component.Host):
		return sameNode(a, b) && component.Upstream(a.Component, b.Component)
	case a.about(component.PKI, component.RBAC, component.Extensions):
		return component.Upstream(a.Component, b.Component)
	}
	return slices.ContainsFunc(c.providers(b, true), a.party().is)
}

// closer reports whether, of two hypotheses about one component, a is closer to the cause.
func closer(a, b *Hypothesis) bool {
	hasTheWords := b.is(reason.Container) && !a.is(reason.Container) && interprets(a, b)
	ofOneProcess := a.distance == observed && a.Node != "" && b.Node == "" // and b is the cluster's view of it
	return a.distance < b.distance || hasTheWords || ofOneProcess
}

// unmetNeed: the errors of b's component name a need, and unmet needs lead from there to a.
func (*search) unmetNeed(a, b *Hypothesis) bool {
	if b.says(reason.RepeatedErrors) && b.Impact < Minor { // it names no need
		return false
	}
	if a.OfNeed {
		waiting := a.breaks() && slices.ContainsFunc(append([]Party{a.party()}, a.waiting...), b.party().is)
		fits := b.Kind == report.Symptom || b.waits() || b.is(a.class(), reason.Container)
		return waiting && fits
	}
	vague := b.Kind == report.Symptom && b.is(reason.Unclassified, reason.Container)
	fits := b.waits() || vague
	return fits && !a.party().is(b.party()) && !servesOthers(a, b) && slices.ContainsFunc(a.waiting, b.party().is)
}

// bottleneck: something that b needs was measured to be slow, and b runs out of time.
func (c *search) bottleneck(a, b *Hypothesis) bool {
	return b.says(reason.RepeatedErrors, reason.ProbeFailed, reason.DependencyUnavailable, reason.LeaseLost) &&
		c.isBottleneck(a) && overlap(a.stops, append(c.providers(b, true), b.party()))
}

func (c *search) isBottleneck(f *Hypothesis) bool {
	return slices.ContainsFunc(c.Needs, func(n Need) bool { return n.Kind == report.NeedSpeed && n.Cause == f.ID })
}

func overlap(a, b []Party) bool {
	return slices.ContainsFunc(a, func(p Party) bool { return slices.ContainsFunc(b, p.is) })
}

// cannotWork: with a, b's own component cannot work, and b names nothing else.
func (*search) cannotWork(a, b *Hypothesis) bool {
	own := a.Component == b.Component
	if own && !closer(a, b) {
		return false
	}
	failure := a.Kind == report.Symptom || a.distance == observed // the latter may have been traced to an edit
	if own && failure && b.distance == observed && b.waits() {    // even a short exit loses a Lease
		return a.party().is(b.party())
	}
	if !slices.ContainsFunc(a.stops, b.party().is) {
		return false
	}
	switch {
	case a.about(component.Node) && b.about(component.Kubelet):
		return b.waits()
	case b.waits():
		return true
	case b.silent():
		return !a.is(reason.Admission, reason.Authorization) || b.wraps() // being refused ends no process
	case a.is(reason.Unclassified) && a.Kind == report.Fault: // a fault without a class fits any failure
		return own && !(a.namesSetting() && b.namesSetting())
	}
	// Credentials and the machine's resources fail in words that are known. Other words are about something else.
	unknownWords := b.is(reason.Unclassified) && !b.namesSetting()
	if b.wraps() {
		return unknownWords
	}
	return unknownWords && own && !a.is(reason.Credential)
}

// providerDown: b waits, and a stops something without which b's component cannot work.
func (c *search) providerDown(a, b *Hypothesis) bool {
	saysWhy := b.namesSetting() || b.says(reason.KubeadmRefused) && b.Kind == report.Fault
	givesUp := b.wraps() && b.is(reason.Unclassified, reason.Container) && !saysWhy
	unhealthy := b.says(reason.ProbeFailed, reason.NotRunning, reason.Killed) && b.about(component.APIServer) // it does not live without etcd
	if !b.waits() && !givesUp && !unhealthy {
		return false
	}
	if a.Component == b.Component || servesOthers(a, b) {
		return false
	}
	stopped := slices.DeleteFunc(slices.Clone(a.stops), func(p Party) bool { return c.hasStandIn(p, b) })
	return overlap(stopped, c.providers(b, b.EndedAt != nil))
}

// notStarted: a stops the kubelet or the runtime, and b shows that something which they start is not there.
func (c *search) notStarted(a, b *Hypothesis) bool {
	var missing []Party
	switch {
	case b.says(reason.NodesNotReady): // nothing reports for that one Node
		return b.Node != "" && slices.ContainsFunc(a.stops, func(s Party) bool {
			return s.Node == b.Node && (s.Component == component.Runtime || s.is(Party{b.Node, component.Kubelet}))
		})
	case b.silent():
		missing = []Party{b.party()}
	case b.says(reason.ConnectionRefused, reason.EndpointUnusable, reason.MembersDown, reason.NoLeader), b.distance == noticed:
		missing = slices.DeleteFunc(append(c.providers(b, false), b.party()), func(p Party) bool { return slices.ContainsFunc(c.Up, p.is) })
	}
	for _, p := range missing {
		balancer := p.Component == component.Endpoint && !b.silent() // it need not be a pod
		pod := slices.Contains(component.StaticPods, p.Component) && !balancer
		needsRuntime := pod || p.Component == component.Kubelet
		for _, s := range a.stops {
			runtime := s.Component == component.Runtime && needsRuntime
			kubelet := s.Component == component.Kubelet && pod && !a.waits()
			// A starter that runs may also keep ending a pod that has started.
			unaffected := slices.ContainsFunc(c.Started, p.is) && !slices.ContainsFunc(c.Up, s.is)
			if starter := runtime || kubelet; starter && !differ(s.Node, p.Node) && !unaffected {
				return true
			}
		}
	}
	return false
}
