package correlate

import (
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// opening states the headline, and how much it claims.
func opening(v *report.Verdict, best candidate) msg.Text {
	f, what := best.f, msg.Plain(best.f.Message)
	if f.Node != "" {
		what = msg.Sprintf("%s: %s", f.Node, what)
	}
	switch t := best.tier(); {
	case t == outage && f.Kind == report.Symptom:
		return msg.Sprintf("Cause not found. What is failing: %s", what)
	case t == outage && f.Confidence == report.Certain:
		return msg.Sprintf("Root cause: %s", what)
	case t == outage && f.Confidence == report.Probable:
		return msg.Sprintf("Probable root cause: %s", what)
	case t == outage:
		return msg.Sprintf("Possible root cause: %s", what)
	case v.Control == report.PlaneDown:
		return msg.Sprintf("The control plane is down, and the cause was not found. Top finding: %s", what)
	case t == episode:
		return msg.Sprintf("The incident is over: %s", what)
	case t == fault || t == symptom || v.Incident == report.IncidentOngoing:
		return msg.Sprintf("Top finding: %s", what)
	case v.Incident == report.IncidentUnknown:
		return msg.Sprintf("The evidence does not show whether the control plane runs. Top risk: %s", what)
	}
	return msg.Sprintf("No ongoing incident. Top risk: %s", what)
}

// summary is the verdict in a few sentences.
func summary(r *report.Report, best candidate, alike int) msg.Text {
	f := best.f
	parts := []msg.Text{opening(&r.Verdict, best)}
	count := func(n int, text msg.Text) {
		if n > 0 {
			parts = append(parts, text)
		}
	}
	count(alike, msg.Count(alike, "%d more finding is like it.", "%d more findings are like it."))
	if t := f.ObservedAt; t != nil && !t.Equal(f.Args.Expires) {
		parts = append(parts, msg.Sprintf("Seen since %s.", bundle.FormatTime(*t)))
	}
	explained := len(slices.DeleteFunc(slices.Clone(best.explained), func(x *report.Finding) bool { return !x.Severity.AtLeast(report.Medium) }))
	count(explained, msg.Count(explained, "It explains %d other finding.", "It explains %d other findings."))
	critical := graver(f, best.explained) // the headline's own severity would play them down
	count(critical, msg.Count(critical, "%d of them is critical.", "%d of them are critical."))
	contributing := len(r.Verdict.Contributing)
	count(contributing, msg.Count(contributing, "%d finding contributed to it.", "%d findings contributed to it."))
	if !f.Severity.AtLeast(report.High) {
		grave := 0 // what the exit code is about
		for i := range r.Findings {
			if x := &r.Findings[i]; x.Severity.AtLeast(report.High) && !slices.Contains(best.explained, x) {
				grave++
			}
		}
		count(grave, msg.Sprintf("Other findings at high or above: %d.", grave))
	}
	if !f.Severity.AtLeast(report.High) || r.ExpiryAsOf != nil {
		parts = append(parts, undated(r))
	}
	switch x := r.Recovery; {
	case x != nil && x.Finding == f.ID:
		parts = append(parts, msg.Sprintf("First: %s.", x.Title))
	case len(f.Fix) > 0:
		parts = append(parts, msg.Sprintf("First: %s", f.Fix[0].Text))
	}
	return msg.Sentences(parts...)
}

// candidatesVerdict says that two or more causes explain the same symptoms.
func candidatesVerdict(r *report.Report, cs []candidate) {
	v := &r.Verdict
	v.State = report.StateCandidates
	var names []msg.Text
	times := map[string]int{}
	for _, c := range cs {
		v.Candidates = append(v.Candidates, report.Candidate{Finding: c.f.ID, Score: float64(int(c.score*100)) / 100, Decides: render(r, msg.Text("Check which of them began first."))})
		name := strings.TrimSpace(c.f.Rule + " " + c.f.Node)
		if times[name]++; times[name] == 1 {
			names = append(names, msg.Plain(name))
		}
	}
	for i, name := range names {
		if n := times[name.String()]; n > 1 {
			names[i] = msg.Sprintf("%s (%d times)", name, n)
		}
	}
	v.Summary = render(r, msg.Sprintf("%d possible causes explain the same symptoms: %s. %s", len(cs), msg.Join(names, ", "), v.Candidates[0].Decides))
}

// quiet writes the verdict when no finding needs action.
func quiet(r *report.Report) {
	v := &r.Verdict
	if v.Control == report.PlaneDown {
		v.State, v.Summary = report.StateUndetermined, msg.Const("The control plane is down, and the cause was not found.")
		return
	}
	skipped := 0
	for _, x := range r.Results {
		if x.Outcome == report.Errored || x.Outcome == report.Unknown || x.Outcome != report.NotApplicable && x.Flawed() {
			skipped++
		}
	}
	v.State = report.StateUndetermined
	if r.SeenWorking() {
		v.State = report.StateHealthy
	}
	sentences := []msg.Text{strange(r), msg.Text("No problems found.")}
	if v.Control == report.PlaneUnknown {
		sentences = append(sentences, msg.Text("The input does not show whether the control plane is running."))
	}
	if skipped > 0 {
		sentences = append(sentences, msg.Count(skipped, "%d check was skipped for lack of data.", "%d checks were skipped for lack of data."))
	}
	v.Summary = render(r, msg.Sentences(sentences...))
}

// strange names a log that was given and is nobody's: that nothing was found in it
// says nothing.
func strange(r *report.Report) msg.Text {
	for _, g := range r.Gaps() {
		if g.Evidence == string(bundle.KindLogs) && g.Reason == string(bundle.Unsupported) {
			return msg.Sprintf("Not checked: %s. If it is a control plane log, name the file after the program that wrote it, as in etcd.log.", g.Detail)
		}
	}
	return ""
}

// undated says how certificates were checked in an input that has no time.
func undated(r *report.Report) msg.Text {
	if r.AsOf != nil {
		return ""
	}
	var first time.Time
	certs, _ := report.Fact[[]report.Certificate](r, report.FactCertificates)
	for _, c := range certs {
		if len(c.UsedBy) > 0 && !c.NotAfter.IsZero() && (first.IsZero() || c.NotAfter.Before(first)) {
			first = c.NotAfter
		}
	}
	if first.IsZero() {
		return ""
	}
	if today := r.ExpiryAsOf; today != nil {
		return msg.Sprintf("The input has no time, so certificates were checked against today's date, %s. Set another with --as-of.", today.Format(time.DateOnly))
	}
	return msg.Sprintf("The date of these files is unknown. If it is after %s, a certificate in use has expired. Set the date with --as-of.", first.UTC().Format(time.DateOnly))
}

// graver counts the critical findings behind a headline that is not critical itself.
func graver(f *report.Finding, explained []*report.Finding) (n int) {
	for _, x := range explained {
		if x.Severity == report.Critical && f.Severity != report.Critical {
			n++
		}
	}
	return n
}

// render returns the English of a message for a field of the report, and adds its ID to the report.
func render(r *report.Report, t msg.Text) string {
	for _, m := range t.Messages() {
		r.Messages = append(r.Messages, report.Message(m))
	}
	return t.String()
}
