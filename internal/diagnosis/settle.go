package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/clocks"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/propose"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/health"
	"coldplane/internal/model/need"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A standing is what the rest of the evidence makes of a finding.
type standing struct {
	ended       *time.Time
	ceiling     report.Severity // that it ranks at most; "" if there is none
	doubted     bool
	recovered   bool // it has ended, and the control plane was measured working
	blocksAudit bool // it keeps an upgrade audit from a grave check
	note        msg.Text
}

// judge decides the grounds, the times and the waiver of a draft.
func (d *Diagnosis) judge(x *draft) {
	e, f := d.Engine, &x.Finding
	cluster, _ := episode.OfCluster.Get(e.Ctx(nil)) // always there
	if f.Grounds = cmp.Or(f.Grounds, groundsOf(e, f)); expiresLater(e, f) {
		f.Kind = report.Risk
	}
	if x.standing = standingOf(e, cluster, f); x.standing == (standing{}) && d.BuiltIn(f.Rule) && breaksNothing(e, cluster, f) {
		x.standing = standing{ceiling: report.Medium, note: msg.Text("The control plane was seen to work despite this.")}
	}
	if f.Rule == "BUN101" {
		x.standing = d.gapStanding(f.Node, d.Report.Target)
	}
	if f.EndedAt, x.recovered = x.ended, x.ended != nil && cluster.Working; x.doubted {
		f.Confidence = report.Possible
	}
	f.Waiver, x.expiredWaiver = d.Waiver(*f)
	correctClock(e, f)
}

// correctClock moves a time from a node's clock that is known to be wrong, because causes are told from effects by
// their order. What the store says has other writers.
func correctClock(e *analyze.Engine, f *report.Finding) {
	offsets, err := clocks.Measured.Get(e.Ctx(nil))
	n := e.Set().Node(f.Evidence[0].Node)
	if err != nil || n == nil || f.ObservedAt == nil || f.NodeTime != nil || f.Evidence[0].Key != "" {
		return
	}
	if right, ok := offsets.Of(n).Right(*f.ObservedAt); ok {
		f.ObservedAt, f.NodeTime = &right, f.ObservedAt
	}
}

// expiresLater reports what has expired only by a reference time after the collection. It broke nothing that was seen.
func expiresLater(e *analyze.Engine, f *report.Finding) bool {
	n := e.Set().Node(f.Node)
	expired := f.ObservedAt != nil && f.ObservedAt.Equal(f.Args.Expires)
	return expired && n != nil && !n.CollectedAt.IsZero() && f.Args.Expires.After(n.CollectedAt)
}

func standingOf(e *analyze.Engine, cluster *episode.Cluster, f *report.Finding) standing {
	if f.EndedAt != nil {
		return standing{ended: f.EndedAt, ceiling: report.Medium}
	}
	if f.Kind != report.Risk {
		if why := cluster.Expected(f); why != "" && f.Severity.AtLeast(report.Medium) {
			return standing{ceiling: report.Info, note: why}
		}
		if s := allOver(e, f); s.ended != nil && origins[f.Rule] != cause.FailingFunction {
			return s
		}
	}
	if f.Severity.AtLeast(report.High) {
		return outdated(e, f)
	}
	return standing{}
}

// breaksNothing reports a grave finding that rests on log lines alone, while what it would break was measured
// working. No probe shows damaged data, slowness or one component's lack of rights, so those stay.
func breaksNothing(e *analyze.Engine, cluster *episode.Cluster, f *report.Finding) bool {
	node := e.Set().Node(f.Node)
	if node == nil || !f.Reported || !f.Severity.AtLeast(report.High) || slices.ContainsFunc(f.Evidence, func(x report.Evidence) bool { return !propose.InLog(e, x) }) {
		return false
	}
	switch reason.ClassOf(f.Reason) {
	case reason.Admission: // if it blocked a component, that would have an unmet need
		h, _ := health.OnNode.Get(e.Ctx(node)) // always there
		return h.Serving
	case reason.Unavailable, reason.Limit, reason.DiskSpace:
		return cluster.Working
	case reason.Credential:
		ofOthers := slices.Contains(handshakes, f.Reason) && !handshakeFails(e)
		return cluster.Working && (f.Component == component.Etcd || ofOthers)
	}
	return false
}

// handshakes are the reasons for which a TLS connection fails. The components also talk to workers, registries,
// identity providers and scanners, so such an error alone does not show whose certificate it is about.
var handshakes = []report.Reason{reason.CertificateExpired, reason.CertificateUntrusted, reason.CertificateNameMismatch, reason.CertificateWrongUsage, reason.TLSHandshakeFailed}

// handshakeFails reports that a connection which a component needs is seen to fail at TLS.
func handshakeFails(e *analyze.Engine) bool {
	needs, _ := need.OfCluster.Get(e.Ctx(nil)) // always there
	return slices.ContainsFunc(needs, func(n *need.Need) bool { return n.State == report.NeedUnmet && n.Failure.Step == syserr.TLS })
}

// states are the effects of lines that say where a process stands, until another such line does.
var states = []signature.Effect{signature.Start, signature.Ready, signature.Stop}

// allOver ends a finding if all the errors that it cites are over.
func allOver(e *analyze.Engine, f *report.Finding) standing {
	if f.Args.StoppedUnit != "" { // a state, also where only the journal shows it
		return standing{}
	}
	var last time.Time
	var calm time.Duration
	atBoot := true
	for i, x := range f.Evidence {
		cited, ok := errorAt(e, x)
		isError := ok && !slices.Contains(states, cited.Effect)
		switch {
		case !isError && x.Role == report.RoleSubject: // a file, a measurement or a state shows the fault
			return standing{}
		case !isError, i > 0 && cited.Effect == signature.Routine:
			continue
		}
		cited.Reason, cited.Component = f.Reason, f.Component
		if f.Component == component.Host { // the kernel names its victim
			cited.Component = cmp.Or(component.Named(f.Subject), f.Component)
		}
		if cited.Effect == signature.Event && f.ObservedAt != nil {
			cited.Since = *f.ObservedAt
		}
		judge, _ := episode.OnNode.Get(e.Ctx(cited.Stream.File.Node)) // it has logs
		v := judge.Of(cited)
		if !v.Over() || cited.Last.IsZero() {
			return standing{}
		}
		if atBoot = atBoot && judge.AtBoot(cited); cited.Last.After(last) {
			last, calm = cited.Last, v.Calm
		}
	}
	if last.IsZero() {
		return standing{}
	}
	s := standing{ended: &last, ceiling: report.Medium,
		note: msg.Sprintf("It was last logged at %s and has not recurred for %s.", bundle.FormatTime(last), msg.Duration(calm))}
	if f.Severity == report.High && calm > over.LongCalm {
		s.ceiling = report.Low
	} else if atBoot && !f.Severity.AtLeast(report.High) { // the errors of a boot are no incident
		s.ceiling = report.Info
	}
	return s
}

// outdated ends, as possibly over, a finding that rests only on logs much older than the database.
func outdated(e *analyze.Engine, f *report.Finding) standing {
	var end time.Time
	for _, x := range f.Evidence {
		l, streams := propose.LogsAt(e, x)
		if len(streams) == 0 {
			return standing{}
		}
		for _, s := range l.Streams {
			if s.Result != nil && s.Result.Last.After(end) {
				end = s.Result.Last
			}
		}
	}
	written, ok := episode.Outdated(e.Ctx(e.Set().Node(f.Node)), end)
	if !ok {
		return standing{}
	}
	return standing{ended: &end, ceiling: report.Medium, doubted: true,
		note: msg.Sprintf("This may be over, because the logs stop on %s and etcd was still written to on %s.", end.UTC().Format(time.DateOnly), written.UTC().Format(time.DateOnly))}
}
