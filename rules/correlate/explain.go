package correlate

import (
	"slices"
	"time"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A fit is how well one finding explains another.
type fit int

const (
	none     fit = iota
	possible     // it stops something that the other depends on
	specific     // the other says the same in its own words
)

// clockSlack is how much later than its effect a cause may seem to begin: clocks of nodes
// differ, and a process is often seen to fail only after its clients have.
const clockSlack = 5 * time.Minute

// A model holds what decides whether one finding explains another.
type model struct {
	traits   map[string]Traits
	clusters Clusters
	walk     walk
}

// explains says whether a can have caused b: it is upstream, began no later, and the reasons fit.
func (m model) explains(a, b *report.Finding) fit {
	switch {
	case a == b, !a.Severity.AtLeast(report.Medium), m.clusters.apart(a, b),
		a.EndedAt != nil && b.EndedAt == nil:
		return none
	case m.walk.repeats(a, b):
		return specific
	case a.ObservedAt != nil && b.ObservedAt != nil && !a.BeganEarlier && a.ObservedAt.Sub(*b.ObservedAt) > clockSlack,
		a.ObservedAt != nil && b.EndedAt != nil && a.EndedAt == nil && !a.BeganEarlier && a.ObservedAt.After(*b.EndedAt),
		// One hint does not explain what is known and far graver.
		a.Confidence == report.Possible && b.Confidence != report.Possible && b.Severity.Rank() > a.Severity.Rank()+1:
		return none
	case follows(a, b):
		return specific
	case m.walk.causes(b): // but that an endpoint does not answer is seen from outside, and its own faults say why
		return when(fromOutside(b) && !fromOutside(a) && a.Component == component.Endpoint && a.Kind != report.Risk && a.Severity.AtLeast(report.High), specific)
	// Of two findings about one line, the one that knows more is nearer to the cause.
	case m.level(b) == observed && m.level(a) < observed && sameLine(a, b):
		return when(!pinpoints(b), specific)
	case m.level(a) == observed && m.level(b) < observed && sameLine(b, a):
		return when(pinpoints(a), specific)
	case b.Args.StoppedUnit != "" && a.Args.StoppedUnit == "": // somebody stopped it
		return none
	case a.Kind == report.Risk, b.Kind == report.Risk, m.level(b) == diagnosed:
		return none
	case m.level(a) < m.level(b) && sameSetting(a, b):
		return specific
	}
	if m.waitsFor(a, b) {
		return possible
	}
	same := a.Component == b.Component
	if same && !(m.closer(a, b) && (sameNode(a, b) || component.Shared(a.Component) || component.SeesAllNodes(a.Component))) ||
		!same && !m.walk.leads(a, b, anyNeed) || differ(a.Args.Member, b.Args.Member) {
		return none
	}
	return m.reasonsFit(a, b)
}

func fromOutside(f *report.Finding) bool {
	return f.Reason == reason.EndpointUnusable || f.Reason == reason.NoBackend
}

// waitsFor reports whether b only says that its component fails or waits, and unmet needs lead from there to a.
func (m model) waitsFor(a, b *report.Finding) bool {
	class := reason.ClassOf(b.Reason)
	vague := class == reason.Unavailable || b.Kind == report.Symptom && (class == reason.Unclassified || class == reason.Container)
	if m.walk.causes(a) {
		if fromOutside(a) && !fromOutside(b) && b.Component == component.Endpoint {
			return false
		}
		if slices.Contains(reasons{reason.RepeatedErrors, reason.ProbeFailed, reason.DependencyUnavailable, reason.LeaseLost}, b.Reason) && m.walk.slows(a, b) {
			return true
		}
		return a.Severity.AtLeast(report.High) && (vague || b.Kind == report.Symptom || class == reason.ClassOf(a.Reason) || class == reason.Container) &&
			(m.walk.waits(a, b) || partyOf(a).is(partyOf(b)))
	}
	return vague && a.Severity.AtLeast(report.High) && a.Component != b.Component && Upstream(a.Component, b.Component) && m.walk.waits(a, b) && canStop(a, b)
}

// A level is how far a finding is from the thing to change.
type level int

const (
	diagnosed level = iota // found in files or data; only an earlier step or a link explains it
	reported               // a program's own report of a fault, or something that is down
	observed               // a symptom rule's
)

func (m model) level(f *report.Finding) level {
	switch class := reason.ClassOf(f.Reason); {
	case m.walk.causes(f):
	case f.Kind == report.Symptom, m.traits[f.Rule].Symptom:
		return observed
	case f.Reported, class == reason.Unavailable, class == reason.Container:
		return reported
	}
	return diagnosed
}

// closer reports whether, of two findings about one component, a is closer to the cause:
// by its level, because it has the words of an exit that b only states, or because it is about a process and b about the cluster's view of it.
func (m model) closer(a, b *report.Finding) bool {
	states := func(f *report.Finding) bool { return reason.ClassOf(f.Reason) == reason.Container }
	return m.level(a) < m.level(b) || states(b) && !states(a) && sameLine(a, b) || m.level(a) == observed && a.Node != "" && b.Node == ""
}

func differ(a, b string) bool { return a != "" && b != "" && a != b }

func sameNode(a, b *report.Finding) bool { return !differ(a.Node, b.Node) }

// sameLine reports whether a interprets a line that b quotes.
func sameLine(a, b *report.Finding) bool {
	return a.Reported && slices.ContainsFunc(b.Evidence, func(e report.Evidence) bool {
		return len(a.Evidence) > 0 && e.Line > 0 && e.Input == a.Evidence[0].Input && e.Path == a.Evidence[0].Path && e.Line == a.Evidence[0].Line
	})
}

// pinpoints reports whether a failure's own error has led to the setting that is wrong.
func pinpoints(f *report.Finding) bool {
	return f.Confidence != report.Possible && reason.ClassOf(f.Reason) == reason.Config && f.Args.Flag+f.Args.Path != ""
}

// sameSetting reports whether b's error is about the flag or file that a finds wrong.
func sameSetting(a, b *report.Finding) bool {
	if !sameNode(a, b) {
		return false
	}
	if a.Args.Flag != "" && a.Args.Flag == b.Args.Flag && a.Component == b.Component {
		return true
	}
	return b.Args.Path != "" && (a.Args.Path == b.Args.Path || len(a.Evidence) > 0 && len(b.Evidence) > 0 && a.Args.Flag == "" && a.Evidence[0].Path == b.Evidence[0].Path)
}

// reasonsFit says whether what a is can lead to what b says, whose component is a's or depends on it.
func (m model) reasonsFit(a, b *report.Finding) fit {
	cause, effect := reason.ClassOf(a.Reason), reason.ClassOf(b.Reason)
	grave := a.Severity.AtLeast(report.High)
	same, runsOn := a.Component == b.Component, sameNode(a, b) && m.walk.leads(a, b, toStart)
	stops := canStop(a, b) && (same || b.EndedAt != nil || m.walk.leads(a, b, notMet))
	named := b.Confidence != report.Possible && (b.Args.Flag != "" || b.Args.Path != "")
	switch {
	case cause == reason.Clock: // it acts through certificates alone, which is a link
		return none
	case a.Reason == reason.ProbeMisconfigured && same && (b.Reason == reason.FatalError || b.Reason == reason.Panic):
		return none // the kubelet stops it from outside, which leaves no error of its own
	case same && cause == reason.Unclassified && a.Kind == report.Fault && (!named || a.Args.Flag+a.Args.Path == ""):
		return when(grave, possible) // a fault without a class fits any failure of its component
	case effect == reason.Unavailable:
		return when(stops, possible)
	case effect == reason.Container, b.Reason == reason.NotRunning, b.Reason == reason.ProbeFailed: // it left no words
		waits := effect != reason.Container && b.Component != component.Kubelet || b.Component == component.Kubeadm
		waits = waits && (cause != reason.Admission && cause != reason.Authorization || b.Component == component.Kubeadm) // being refused ends no process
		return when(grave && (same || runsOn || waits && stops), possible)
	case effect == reason.Unclassified: // its words fit no class, so neither does a cause that has telling words
		return when(grave && !named && (same && cause != reason.Credential || b.Component == component.Server || b.Component == component.Kubeadm), possible)
	case effect == reason.Config && (named || !same && b.Component != component.Server && b.Component != component.Kubeadm):
		return none // a wrong flag is explained by nothing upstream
	}
	return when(cause == effect, specific)
}

// canStop reports whether a is of a kind that makes b's dependency unavailable.
func canStop(a, b *report.Finding) bool {
	cause := reason.ClassOf(a.Reason)
	refuses := slices.Contains([]reason.Class{reason.Credential, reason.Authorization, reason.Admission, reason.Encryption, reason.Quota, reason.DiskIO, reason.Speed}, cause)
	switch {
	case refuses && a.Kind == report.Fault && !a.Reported && (b.Reason == reason.ConnectionRefused || b.Reason == reason.HostUnreachable):
		return false // what refuses requests, or is slow, still accepts connections
	case b.Reason == reason.EndpointRefuses && (a.Component == component.Etcd || a.Component == component.EtcdCluster || a.Component == component.Host):
		return false // the API server refuses a credential before it asks etcd
	case a.Kind == report.Symptom && a.Component == b.Component:
		return true
	case a.Component == component.EtcdCluster && a.Severity == report.High && a.Kind == report.Fault && !refuses: // short of critical, etcd still serves
		return b.Component == a.Component || b.Component == component.Kubeadm || b.Component == component.Server
	}
	return a.Severity.AtLeast(report.High)
}

func when(ok bool, f fit) fit {
	if ok {
		return f
	}
	return none
}
