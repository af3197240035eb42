package nod

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/clocks"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/pki"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "NOD103", Name: "clock-wrong", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.Host, Reason: reason.ClockWrong,
	Latent: true, // until something fails because of it
	Doc: analyze.Doc{
		Title: "The node's clock is wrong or not synchronized",
		Why: "Certificates are validated against the local clock. If it is ahead, valid certificates appear expired. If it is behind, new ones appear not yet valid. " +
			"Leases, tokens and the order of events across nodes need clocks that agree to within a second.",
		Fix:   "Fix the time service and let it slew the clock. If the clock must be stepped, do it on one node at a time while all other etcd members are healthy.",
		Links: []string{"https://etcd.io/docs/v3.6/tuning/"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "critical", Default: 300, Unit: "seconds"},
		{Name: "high", Default: 1, Unit: "seconds between etcd members", Source: "etcd server/etcdserver/api/rafthttp/probing_status.go"},
		{Name: "step", Default: 30, Unit: "seconds the clock went back"},
	},
	Wants: []analyze.Need{host.Clock, logs.OnNode, quorum.Joined, clocks.Measured, pki.Files},
	Run:   clockWrong,
})

func clockWrong(p *analyze.Pass) error {
	looked := false
	if c, err := host.Clock.Try(p, p.Node()); err == nil && (c.Synchronized != nil || c.OffsetSeconds != nil) {
		looked = true
		switch {
		case c.OffsetSeconds != nil && math.Abs(*c.OffsetSeconds) >= p.Param("high"):
			sev := report.High
			if math.Abs(*c.OffsetSeconds) >= p.Param("critical") {
				sev = report.Critical
			}
			by, source := math.Abs(*c.OffsetSeconds), cmp.Or(msg.Plain(c.Source), msg.Text("unknown"))
			text := msg.Sprintf("The clock is %.1f s ahead of its time source (%s).", by, source)
			if *c.OffsetSeconds < 0 {
				text = msg.Sprintf("The clock is %.1f s behind its time source (%s).", by, source)
			}
			f := analyze.Finding{Subject: "clock offset", Severity: sev, Text: text,
				Evidence: []analyze.Evidence{analyze.See(c.Ref, fmt.Sprintf("offset %.3f s", *c.OffsetSeconds))}}
			if cr := misjudged(p, time.Duration(*c.OffsetSeconds*float64(time.Second))); cr != nil {
				f.Severity = report.Critical
				f.Text = msg.Sentences(f.Text, msg.Sprintf("As a result, this node rejects the valid certificate %s.", cr.Name()))
				f.Evidence = append(f.Evidence, analyze.Context(cr.Ref(), fmt.Sprintf("valid from %s to %s", bundle.FormatTime(cr.Cert().NotBefore), bundle.FormatTime(cr.Cert().NotAfter))))
			}
			p.Report(f)
		case c.Synchronized != nil && !*c.Synchronized:
			p.Report(analyze.Finding{Subject: "time service", Reason: reason.ClockNotSynchronized, Severity: report.Medium, Text: "The clock is not synchronized with any time source.",
				Evidence: []analyze.Evidence{analyze.See(c.Ref, "synchronized: no")}})
		}
	}
	if n, err := logs.OnNode.Try(p, p.Node()); err == nil {
		stepped(p, n)
		notYetValid(p, n)
	}
	if !peerClocks(p) && !looked { // logs can show a wrong clock, but not a right one
		p.Unknown(bundle.KindHost, p.Node(), bundle.NotCollected, "the status of the time service")
	}
	return nil
}

// misjudged finds a certificate that is valid by the right time and not by the
// node's clock, which is ahead by offset.
func misjudged(p *analyze.Pass, offset time.Duration) *pki.Credential {
	n, err := pki.Files.Try(p, p.Node())
	now, ok := p.AsOf(p.Node())
	if err != nil || !ok {
		return nil
	}
	valid := func(c *x509.Certificate, at time.Time) bool { return !at.Before(c.NotBefore) && !at.After(c.NotAfter) }
	for _, c := range n.Credentials {
		if c.Cert() != nil && len(c.Users) > 0 && !valid(c.Cert(), now) && valid(c.Cert(), now.Add(-offset)) {
			return c
		}
	}
	return nil
}

// peerClocks judges what etcd members found out about each other's clocks, and says
// whether there was anything about the node's.
func peerClocks(p *analyze.Pass) (found bool) {
	v, err := clocks.Measured.Try(p, nil)
	if err != nil {
		return false
	}
	report := func(subject string, text msg.Text, by time.Duration, ev []analyze.Evidence) {
		f := analyze.Finding{Subject: subject, Severity: report.High, Confidence: report.Probable, Text: text, Evidence: ev} // no time: the clocks differ until somebody sets them
		if by.Seconds() >= p.Param("critical") {
			f.Severity = report.Critical
		}
		p.Report(f)
		found = true
	}
	if o := v.Of(p.Node()); o != nil && len(o.Others) > 0 {
		by, others := msg.Duration(o.By.Abs()), msg.List(o.Others, 0)
		text := msg.Sprintf("The clock was %s ahead of the clocks of %s.", by, others)
		if o.By < 0 {
			text = msg.Sprintf("The clock was %s behind the clocks of %s.", by, others)
		}
		report("clock", text, o.By.Abs(), o.Evidence)
		return found
	}
	members, _ := quorum.Joined.Try(p, nil)
	for _, d := range v.Drifts {
		if d.Ahead == p.Node() && d.Behind != p.Node() && d.Least().Seconds() >= p.Param("high") && (d.Behind == nil || v.Of(d.Behind) == nil) {
			report("clock of peer "+d.Peer, msg.Sprintf("The clock was %s ahead of the clock of etcd peer %s. One of the two is wrong.", msg.Duration(d.By), members.Label(d.Peer)), d.By, []analyze.Evidence{d.Worst.See()})
		}
	}
	return found
}

// stepped reports clocks that went back within a log of one program, or that the
// time service found far off.
func stepped(p *analyze.Pass, n *logs.Node) {
	told := slices.DeleteFunc(n.Events(0, event.ClockStepped), func(at logs.At) bool {
		// A clock is set at every boot, by a little.
		return offsetOf(at) < time.Duration(p.Param("step"))*time.Second && !strings.Contains(at.Excerpt(), "time jump detected")
	})
	for _, s := range n.Of(signature.Etcd | signature.Kubelet | signature.APIServer) {
		if s.Result.ZoneAssumed {
			continue // summer time looks the same
		}
		for _, b := range s.Result.Back {
			// Whole quarter hours are a change of zone, not of the clock.
			if b.By.Seconds() < p.Param("step") || b.By%(15*time.Minute) == 0 || s.Namespace == "" && !seen(n, s, b, told) {
				continue
			}
			sev := report.Medium
			if b.By.Seconds() >= p.Param("critical") {
				sev = report.High
			}
			ref := s.Ref(b.Line, 0)
			p.Report(analyze.Finding{Subject: "clock step", Severity: sev, Confidence: report.Possible,
				Text:     msg.Sprintf("The clock jumped back by %s after %s.", msg.Duration(b.By), bundle.FormatTime(b.At)),
				Evidence: []analyze.Evidence{analyze.See(ref, "timestamp is earlier than that of the previous line")}, ObservedAt: b.At})
			return
		}
	}
	if len(told) == 0 || !episode.Lasts(p, told[len(told)-1]) {
		return
	}
	at := told[len(told)-1]
	f := analyze.Finding{Subject: "clock step", Severity: report.Medium, Confidence: report.Probable,
		Text: msg.Sentences(msg.Text("The clock was stepped."), when(at.Time)), Evidence: []analyze.Evidence{at.See()}, ObservedAt: at.Time}
	if off := offsetOf(at); off > 0 {
		f.Text = msg.Sentences(msg.Sprintf("The clock was off by %s and was stepped.", msg.Duration(off)), when(at.Time))
		if off.Seconds() >= p.Param("critical") {
			f.Severity = report.High
		}
	}
	p.Report(f)
}

// offsetOf is by how much the time service found the clock wrong, 0 if it does not say.
func offsetOf(at logs.At) time.Duration {
	d, _ := time.ParseDuration(at.Value("offset") + "s")
	return d.Abs()
}

// seen reports whether something else of the node tells of a step that a saved log
// shows: somebody may have put several logs into one file.
func seen(n *logs.Node, s *logs.Stream, b scan.Step, told []logs.At) bool {
	near := func(t time.Time) bool {
		return t.Sub(b.At).Abs() < time.Minute || t.Sub(b.At.Add(-b.By)).Abs() < time.Minute
	}
	return slices.ContainsFunc(told, func(at logs.At) bool { return near(at.Time) }) ||
		slices.ContainsFunc(n.Streams, func(o *logs.Stream) bool {
			return o != s && o.SameAs == nil && o.Result != nil && slices.ContainsFunc(o.Result.Back, func(x scan.Step) bool { return near(x.At) && (x.By-b.By).Abs() < time.Minute })
		})
}

// notYetValid reports a fresh certificate or token that somebody refuses as one of the
// future: who issued it and who looks at it do not agree on the time.
func notYetValid(p *analyze.Pass, n *logs.Node) {
	if at, ok := n.LastEvent(signature.APIServer, reason.ClockWrong); ok && at.Kept() && episode.Lasts(p, at) {
		p.Report(analyze.Finding{Subject: "clock", Severity: report.High, Confidence: report.Probable, Evidence: []analyze.Evidence{at.See()}, ObservedAt: at.Time,
			Text:   "kube-apiserver rejects service account tokens as not yet valid. Either the clock of the API server that issued them was ahead, or this node's clock jumped back, for example at a boot without a time source.",
			Defect: defect.ClockWrong})
		return
	}
	for _, at := range slices.Backward(n.Events(0, event.OutsideValidity)) {
		text, ok := strings.CutPrefix(at.Value("when"), "current time ")
		now, from, before := strings.Cut(text, " is before ")
		a, err := time.Parse(time.RFC3339, now)
		b, berr := time.Parse(time.RFC3339, from)
		if !ok || !before || err != nil || berr != nil || !episode.Lasts(p, at) {
			continue
		}
		if by := b.Sub(a); by.Seconds() >= p.Param("step") {
			p.Report(analyze.Finding{Subject: "clock", Severity: report.High, Confidence: report.Probable, Evidence: []analyze.Evidence{at.See()}, ObservedAt: at.Time,
				Text:   msg.Sprintf("A certificate is rejected as not yet valid because two clocks differ by %s or more. It is valid from %s and was rejected at %s.", msg.Duration(by), bundle.FormatTime(b), bundle.FormatTime(a)),
				Defect: defect.ClockWrong})
			return
		}
	}
}
