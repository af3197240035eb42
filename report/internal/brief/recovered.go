package brief

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/report"
	"coldplane/report/words"
)

// recent is how long after its end an incident still heads the report of a working cluster.
const recent = 24 * time.Hour

// LastIncident returns the latest incident of a report, or nil.
func LastIncident(r *report.Report) *report.Outage {
	if all := r.Incidents(); len(all) > 0 {
		return &all[len(all)-1]
	}
	return nil
}

// hasRecovered reports that the latest incident ended a short time ago.
func hasRecovered(r *report.Report) bool {
	o, at := LastIncident(r), r.StateTime()
	return o != nil && o.To != nil && at != nil && at.Sub(*o.To) <= recent && !unresolved(o)
}

// unresolved reports an incident that ends only because the log of a failing component does.
func unresolved(o *report.Outage) bool {
	return o != nil && o.To != nil && slices.ContainsFunc(o.Impact, func(x report.Impact) bool { return x.To == nil })
}

// recovered puts an incident that is over before all else that a working cluster's report says.
func (b *Brief) recovered(r *report.Report, say *words.Words) {
	o := LastIncident(r)
	if o == nil || o.To == nil {
		return
	}
	when := say.T("That lasted %s, from %s to %s.", say.Duration(report.Lasted(o.From, *o.To)), dated(r, say, o.From, time.TimeOnly), say.Local(*o.To).Format(time.TimeOnly)+" "+say.Zone(*o.To))
	told := []string{o.Summary, when}
	if back := o.APIReturned(); back != nil {
		told = append(told, say.T("The API itself was back at %s.", say.Local(*back).Format(time.TimeOnly)))
	}
	if o.EndedLater {
		told = append(told, say.T("It may have ended later."))
	}
	var cause string
	if b.Heading = say.T("Earlier incident"); o.Cause != nil {
		cause = say.T("Cause: %s", o.Cause.Text)
	}
	if unresolved(o) {
		b.Label, b.Severity = strings.ToUpper(say.T("unknown")), report.Low
		told = []string{o.Summary, when, say.T("Nothing shows a recovery.")}
		if r.AsOfSource == "now" {
			told = append(told, say.T("After a repair, run this again in a minute."))
		}
	}
	if unresolved(o) || b.Label != strings.ToUpper(say.T("unknown")) && hasRecovered(r) {
		if b.Label == "OK" {
			told = append([]string{say.T("The control plane has recovered.")}, told...)
			b.Next = "" // the step for some risk would read as the remedy
		}
		b.Title, b.Heading, told = strings.Join(told, " "), say.T("Cause"), nil
		cause = cmp.Or(o.Cause, &report.Cause{}).Text
	}
	switch {
	case o.Cause != nil:
		told, b.Root, b.Evidence = append(told, cause), nil, o.Cause.Evidence[:min(len(o.Cause.Evidence), 2)]
	case b.Past && o.Overlaps(b.Root.EndedAt.Add(-time.Minute), *b.Root.EndedAt):
		told = append(told, say.T("The cause was not found."), b.Detail)
	default:
		told, b.Root, b.Evidence = append(told, say.T("The cause was not found.")), nil, nil
	}
	if m := o.Repair(); m != nil && !tells(o.Cause, m) {
		b.repair = say.T("The last change before the recovery (%s): %s.", cmp.Or(m.Node, say.T("cluster")), strings.TrimSuffix(report.Sentence(m.Text), "."))
		told = append(told, b.repair)
	}
	b.Past, b.Detail = true, strings.Join(told, " ")
}

// tells reports a cause whose text has the repair.
func tells(c *report.Cause, repair *report.Moment) bool {
	switch {
	case c == nil:
		return false
	case c.WithRepair || repair.Evidence == nil:
		return c.WithRepair
	}
	onlyEvidence := len(c.Evidence) == 1 && c.Evidence[0].Line > 0 && c.Evidence[0] == *repair.Evidence // as the boot after a power cut
	return onlyEvidence || strings.HasSuffix(c.Text, repair.Evidence.Path+".")
}

// repaired heads the report of a terminal that ends well. That shows nothing of the rest of the cluster, so it is never OK.
func (b *Brief) repaired(x *report.Repaired, say *words.Words) {
	b.Label, b.Title = strings.ToUpper(say.T("recovered")), say.T("The failure is over. Later output shows that what failed works again.")
	if x.Unconfirmed != "" {
		b.Label, b.Severity, b.Title, b.Next = strings.ToUpper(say.T("unknown")), report.Low, say.T("The failure is over as far as the text shows."), say.T("Next: %s", x.Unconfirmed)
	}
	b.Root, b.Past, b.Heading, b.Evidence = nil, true, say.T("Earlier incident"), []report.Evidence{x.Evidence, x.Proof}
	if b.Detail = strings.TrimSuffix(located(x.Node, report.Sentence(x.Message))+" ["+x.Rule+"]", " []"); !x.CauseFound {
		b.Detail += " " + say.T("The cause was not found.")
	}
}
