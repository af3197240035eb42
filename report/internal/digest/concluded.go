package digest

import (
	"slices"
	"strconv"
	"strings"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// verdict has each doubt on the line of what it is about, so that no cut parts them.
func (d writer) verdict() *section {
	s, b, v := list(d.say.T("Verdict"), 12), brief.Of(d.Report, d.say), d.Verdict
	root := b.Root
	switch {
	case root == nil || b.Past:
		s.add(prose(join(b.Label+":", b.Title, b.Detail)))
	case v.Claim == report.ClaimRootCause:
		s.add(d.say.T("Root cause:"), d.finding(root))
	case v.Claim == report.ClaimNotFound:
		s.add(d.say.T("Root cause not found. The worst failure:"), d.finding(root))
	case v.Claim == report.ClaimWillFail:
		s.add(d.say.T("Not seen to fail yet:"), d.finding(root))
	default:
		s.add(d.finding(root))
	}
	s.add(prose(strings.Join(b.Status, "; ")))
	s.add(prose(v.Upgrade))
	for _, e := range b.Evidence {
		s.add(d.say.T("Evidence")+":", cite(e))
	}
	for _, c := range v.Candidates {
		s.add(d.say.T("Only a suspect:"), d.finding(d.Find(c.Finding)))
	}
	for _, c := range v.SuspectFindings {
		s.add(d.say.T("Only a suspect:"), d.finding(d.Find(c.Finding)))
	}
	if o := brief.LastIncident(d.Report); o != nil && o.To != nil {
		s.add(d.clock(o.From)+"–"+d.clock(*o.To), prose(o.Summary))
		if o.Cause != nil {
			s.add(prose(o.Cause.Text), d.say.Grounds(o.Cause.Grounds)+from(o.Cause.Evidence...))
		}
	}
	for _, text := range b.Avoid {
		s.add(prose(text))
	}
	if d.Recovery != nil && d.Recovery.Loses != "" {
		s.add(prose(b.Next), prose(d.say.T("Warning: %s", d.Recovery.Loses)))
	} else {
		s.add(prose(b.Next))
	}
	for i, x := range d.Alternatives() {
		s.add(d.say.OptionHeading(d.Report, i)+":", prose(x.Title+"."), prose(x.Loses))
	}
	return s
}

// finding is the whole message, with how sure it is. f may be nil.
func (d writer) finding(f *report.Finding) string {
	if f == nil {
		return ""
	}
	doubt := ""
	if f.Confidence == report.Possible {
		doubt = d.say.T("This is a guess.")
	} else if f.Grounds == report.GroundsOnset {
		doubt = d.say.T("Only their times link the change to the failure.")
	}
	label := f.Rule + ", " + d.say.T(string(f.Severity)) + ", " + d.say.T(string(f.Confidence))
	return join(prose(f.Message), doubt, d.say.Grounds(f.Grounds), "("+prose(label)+")") + from(f.Evidence...)
}

// otherFindings has the gravest first, and what several nodes have in common once.
func (d writer) otherFindings() *section {
	s, root := list(d.say.T("Other findings"), 3), brief.Of(d.Report, d.say).Root
	var distinct []report.Finding
	also := map[string][]string{}
	for _, f := range d.Findings {
		matters := f.Severity.AtLeast(report.Medium) || f.Kind != report.Risk && f.Severity.AtLeast(report.Low)
		suspect := slices.ContainsFunc(d.Verdict.SuspectFindings, func(s report.SuspectFinding) bool { return s.Finding == f.ID })
		switch {
		case !matters, suspect, root != nil && f.ID == root.ID:
		case also[f.Message] != nil:
			also[f.Message] = append(also[f.Message], from(f.Evidence...))
		default:
			distinct, also[f.Message] = append(distinct, f), []string{}
		}
	}
	slices.SortStableFunc(distinct, func(a, b report.Finding) int { return b.Severity.Rank() - a.Severity.Rank() })
	for _, f := range distinct {
		const mostPlaces = 4
		places := also[f.Message]
		if len(places) > mostPlaces {
			places = append(places[:mostPlaces], " (+"+strconv.Itoa(len(places)-mostPlaces)+")")
		}
		s.add(d.finding(&f) + strings.Join(places, ""))
	}
	return s
}
