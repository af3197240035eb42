package correlate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/report"
)

// opening says how much the headline claims.
func opening(v *report.Verdict, best candidate) string {
	f := best.f
	switch t := best.tier(); {
	case t == outage && f.Kind == report.Symptom:
		return "Cause not found. What is failing: "
	case t == outage && f.Confidence == report.Certain:
		return "Root cause: "
	case t == outage && f.Confidence == report.Probable:
		return "Probable root cause: "
	case t == outage:
		return "Possible root cause: "
	case v.Control == report.PlaneDown:
		return "The control plane is down, and nothing found says why; most worth a look: "
	case t == episode:
		return "The incident is over: "
	case t == fault || t == symptom || v.Incident == report.IncidentOngoing:
		return "Worth a look: "
	case v.Incident == report.IncidentUnknown:
		return "The evidence does not show whether the control plane runs. Top risk: "
	}
	return "No ongoing incident. Top risk: "
}

// summary is the sentence for a reader who has twenty seconds.
func summary(r *report.Report, best candidate, alike int) string {
	f := best.f
	var b strings.Builder
	b.WriteString(opening(&r.Verdict, best))
	if f.Node != "" {
		b.WriteString(f.Node + ": ")
	}
	b.WriteString(strings.TrimSuffix(f.Message, "."))
	if alike > 0 {
		fmt.Fprintf(&b, ", and %d more like it", alike)
	}
	b.WriteString(".")
	if t := f.ObservedAt; t != nil && !t.Equal(f.Args.Expires) {
		fmt.Fprintf(&b, " Seen since %s.", bundle.FormatTime(*t))
	}
	total, n := 0, 0 // of what the page shows as findings, without the headline
	for _, x := range r.Findings {
		if x.Severity.AtLeast(report.Medium) && x.ID != f.ID {
			total++
		}
	}
	for _, x := range best.explained {
		if x.Severity.AtLeast(report.Medium) {
			n++
		}
	}
	if n > 0 {
		fmt.Fprintf(&b, " It explains %d further finding%s of %d", n, plural(n), total)
		if n := graver(f, best.explained); n > 0 { // the headline's own severity would play them down
			fmt.Fprintf(&b, ", %d of them critical", n)
		}
		b.WriteString(".")
	}
	if n := len(r.Verdict.Contributing); n > 0 {
		fmt.Fprintf(&b, " %d finding%s contributed to it.", n, plural(n))
	}
	if !f.Severity.AtLeast(report.High) {
		grave := 0 // what the exit code is about
		for i := range r.Findings {
			if x := &r.Findings[i]; x.Severity.AtLeast(report.High) && !slices.Contains(best.explained, x) {
				grave++
			}
		}
		if grave > 0 {
			fmt.Fprintf(&b, " Other findings at high or above: %d.", grave)
		}
		b.WriteString(undated(r))
	}
	if first := r.FirstAction(f); first != "" {
		b.WriteString(" First: " + strings.TrimSuffix(report.Sentence(first), ".") + ".")
	}
	return b.String()
}

// maxLink is how many bytes of a finding's message a link of the chain repeats.
const maxLink = 280

// clauses cuts a long message behind the last clause that fits a link.
func clauses(s string) string {
	if len(s) <= maxLink {
		return s
	}
	if i := strings.LastIndex(s[:maxLink], "; "); i > 0 {
		return s[:i]
	}
	return strings.ToValidUTF8(s[:maxLink], "") + "…"
}

func plural(n int) string {
	if n == 1 {
		return ""
	}
	return "s"
}

// candidatesVerdict says that two or more causes explain the same symptoms.
func candidatesVerdict(r *report.Report, cs []candidate) {
	v := &r.Verdict
	v.State = report.StateCandidates
	var names []string
	times := map[string]int{}
	for _, c := range cs {
		decides := "the time each began"
		if ch := chainOf(c); ch != nil {
			decides = ch.decides
		}
		v.Candidates = append(v.Candidates, report.Candidate{Finding: c.f.ID, Score: float64(int(c.score*100)) / 100, Decides: decides})
		name := strings.TrimSpace(c.f.Rule + " " + c.f.Node)
		if times[name]++; times[name] == 1 {
			names = append(names, name)
		}
	}
	for i, name := range names {
		if n := times[name]; n > 1 {
			names[i] = fmt.Sprintf("%s (%d times)", name, n)
		}
	}
	v.Summary = fmt.Sprintf("%d causes explain the same symptoms: %s. What decides: %s.", len(cs), strings.Join(names, "; "), v.Candidates[0].Decides)
}

// quiet writes the verdict when no finding needs an act.
func quiet(r *report.Report) {
	v := &r.Verdict
	if v.Control == report.PlaneDown {
		v.State, v.Summary = report.StateUndetermined, "The control plane is down, and nothing found says why."
		return
	}
	unknown := 0
	for _, x := range r.Results {
		if x.Outcome == report.Unknown || x.Outcome == report.Errored || x.Outcome != report.NotApplicable && x.Flawed() {
			unknown++
		}
	}
	if unknown > 0 {
		v.State = report.StateUndetermined
		v.Summary = strange(r) + fmt.Sprintf("Nothing that needs an act was found in what was given; %d questions could not be answered from it.", unknown)
		return
	}
	v.State = report.StateHealthy
	v.Summary = "Nothing that needs an act was found, and every question could be answered."
}

// strange names a log that was given and is nobody's: that nothing was found in it
// says nothing.
func strange(r *report.Report) string {
	for _, g := range r.Gaps() {
		if g.Evidence == string(bundle.KindLogs) && g.Reason == string(bundle.Unsupported) {
			return "Not judged: " + g.Detail + ". If it is one, name the file after the program that wrote it, as in etcd.log. "
		}
	}
	return ""
}

// undated says what may be wrong and was not judged for want of a date.
func undated(r *report.Report) string {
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
	return fmt.Sprintf(" Nothing tells when these files were taken: if after %s, a certificate in use has expired; give the day with --as-of.", first.UTC().Format(time.DateOnly))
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
