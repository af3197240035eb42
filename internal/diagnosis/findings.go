package diagnosis

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/verdict"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/procedure"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// write makes a finding of each hypothesis that is left. Nothing else gives one its severity or its message.
func (d *Diagnosis) write() {
	r := d.Report
	r.Findings = r.Findings[:0] // each draft has a copy
	if r.Findings == nil {
		r.Findings = []report.Finding{}
	}
	for _, h := range d.found.Hypotheses {
		f := typed(h)
		d.addLinks(&f, h)
		f.Severity, f.Defect = d.severity(h), d.defect(h)
		if text := d.message(&f, h); d.Engine == nil {
			f.Message = verdict.Render(r, text)
		} else {
			f.Message, f.WithoutGuess = d.Engine.Render(text), ""
		}
		if h.Waived {
			r.Suppressed = append(r.Suppressed, f)
		} else {
			r.Findings = append(r.Findings, f)
		}
	}
}

var severities = map[cause.Impact]report.Severity{cause.None: report.Info, cause.Slight: report.Low, cause.Minor: report.Medium, cause.Breaking: report.High, cause.Total: report.Critical}

// typed is a draft with the fields that the search has refined.
func typed(h *cause.Hypothesis) report.Finding {
	f := draftOf(h).Finding
	f.Component, f.Kind, f.Reason, f.Confidence, f.Grounds, f.Severity = h.Component, h.Kind, h.Reason, h.Confidence, h.Grounds, severities[h.Impact]
	f.Args, f.Evidence, f.ObservedAt, f.Reported = h.Args, slices.Clip(h.Evidence), h.ObservedAt, h.Reported
	return f
}

func (d *Diagnosis) addLinks(f *report.Finding, h *cause.Hypothesis) {
	for _, l := range d.found.Links {
		if l.Cause == h {
			f.Explains = append(slices.Clip(f.Explains), l.Effect.ID)
		} else if l.Effect == h {
			f.ExplainedBy = append(slices.Clip(f.ExplainedBy), l.Cause.ID)
			f.Links = append(slices.Clip(f.Links), report.Link{Cause: l.Cause.ID, Rule: l.Rule, Grounds: l.Grounds})
		}
	}
}

func (d *Diagnosis) isHeadline(h *cause.Hypothesis) bool {
	return len(d.found.Roots) > 0 && d.found.Roots[0].Hypothesis == h && d.found.Rivals == nil
}

// severity is that of its impact. A root cause has that of the worst that it breaks.
func (d *Diagnosis) severity(h *cause.Hypothesis) report.Severity {
	worst := h.Impact
	if draftOf(h).recovered {
		worst = min(worst, cause.Slight)
	}
	if !d.isHeadline(h) || d.found.Claim != report.ClaimRootCause {
		return severities[worst]
	}
	for _, x := range append(d.found.Roots[0].Explained(), h) {
		// A certificate may be the administrator's, so it counts by what it explains.
		switch vital := x.Component != component.PKI && component.Upstream(x.Component, component.APIServer); {
		case x.Kind == report.Risk:
		case vital && d.now.Control.State == report.Dead:
			return report.Critical
		default:
			worst = max(worst, x.Impact)
		}
	}
	return severities[worst]
}

// defect is that of whichever knows best what to do.
func (d *Diagnosis) defect(h *cause.Hypothesis) any {
	x := draftOf(h)
	out := x.Defect
	if h.Setting != nil && h.Setting.Defect != nil {
		out = h.Setting.Defect
	}
	if x.ended != nil && !x.doubted && h.Impact == cause.Minor && x.Severity.AtLeast(report.High) {
		out = defect.Over{Rule: x.Rule}
	}
	knowsEdit := cmp.Or(h.Setting, &cause.Lead{Args: x.Args}).Args.Change != report.Change{}
	if h.Need != nil && draftOf(h.Need).Defect != nil && !knowsEdit && (h.NeedKnowsMore || !defect.OfNeed(out)) {
		out = draftOf(h.Need).Defect
	}
	if h.SameAs != nil && !knowsEdit && !defect.OfNeed(out) && d.defect(h.SameAs) != nil {
		out = d.defect(h.SameAs)
	}
	if h.Change != nil && h.Change.Defect != nil {
		out = h.Change.Defect
	}
	for _, l := range d.found.Links { // it only repeats a log, and the failure that it explains was traced to a setting
		if setting := l.Effect.Setting; out == nil && h.Reported && l.Cause == h && aboutOneError(l) && setting != nil {
			out = setting.Defect
		}
	}
	return out
}

// aboutOneError reports that an effect's error names its cause, or that the cause only quotes the log of the same program.
func aboutOneError(l cause.Link) bool {
	return l.Grounds == report.GroundsNamed || l.Cause.Reported && l.Cause.Component == l.Effect.Component && l.Effect.Setting != nil
}

// message puts the sentences of a finding together, and adds the evidence that they cite.
func (d *Diagnosis) message(f *report.Finding, h *cause.Hypothesis) msg.Text {
	x, text := draftOf(h), d.statement(f, h)
	if !h.NeedKnowsMore {
		text = msg.Sentences(text, x.note)
	}
	text = msg.Sentences(text, x.expiredWaiver, d.actor(f))
	for _, same := range h.Repeats {
		other := draftOf(same)
		text = msg.Sprintf("%s Also (%s): %s", text, other.Rule, other.Message)
		f.References = slices.Concat(f.References, slices.DeleteFunc(slices.Clone(other.References), func(l string) bool { return slices.Contains(f.References, l) }))
	}
	if l := h.Condition; l != nil {
		text = msg.Sentences(l.Text, text, l.Detail)
	}
	if l := h.Change; l != nil {
		if l.Text != "" && d.Engine != nil && d.isHeadline(h) && draftOf(h).Kind == report.Fault && !h.Reported {
			d.faultBehindChange = msg.Plain(report.Sentence(d.Engine.Render(text)))
		}
		if text = msg.Sentences(l.Text, text, l.Detail); l.Basis == cause.Guessed {
			f.Evidence = append(f.Evidence, l.Evidence...)
		}
	}
	if !h.Fixed && !h.Waived && d.oneCluster() && len(f.ExplainedBy) == 0 && h.Impact >= cause.Minor && f.Kind == report.Fault && f.EndedAt == nil {
		started, _ := procedure.Started.Get(d.Engine.Ctx(nil)) // always there
		if begun, ok := started.LeftUndone(f); ok {
			text, f.Evidence = msg.Sprintf("%s: %s", begun.Text, text), append(f.Evidence, analyze.ToEvidence(begun.Evidence.Ref, begun.Evidence.Excerpt, report.RoleContext))
		}
	}
	return msg.Sentences(text, d.flagOfEffect(f, h))
}

// statement says what is wrong. A guess is left out once the cause is known.
func (d *Diagnosis) statement(f *report.Finding, h *cause.Hypothesis) msg.Text {
	x, l := draftOf(h), h.Setting
	known := slices.IndexFunc(d.found.Links, func(l cause.Link) bool {
		return l.Effect == h && l.Cause.Kind == report.Fault && l.Cause.Confidence != report.Possible
	})
	guesses := l != nil && l.Basis == cause.Guessed || x.WithoutGuess != ""
	switch {
	case h.NeedKnowsMore:
		return msg.Plain(draftOf(h.Need).Message)
	case guesses && (known >= 0 || h.Change != nil && h.Change.Basis == cause.Inferred):
		if f.Confidence = report.Probable; known >= 0 {
			if by := d.found.Links[known].Cause.Args; by.Flag != f.Args.Flag && by.Path != f.Args.Path {
				f.Args.Flag = "" // that was the guess
			}
		}
		return cmp.Or(msg.Plain(x.WithoutGuess), msg.Sentences(msg.Sprintf("%s.", x.blamed.Fails), x.blamed.Details))
	case l == nil:
		return msg.Plain(x.Message)
	}
	what := l.Text
	if l.Partner != nil {
		what, f.Evidence = msg.List([]msg.Text{what, l.Partner.Text}, 0), append(f.Evidence, l.Partner.Evidence...)
	}
	if guesses {
		return msg.Sentences(msg.Sprintf("%s, possibly because of %s.", x.blamed.Fails, what), l.Detail, x.blamed.Details)
	}
	return msg.Sentences(msg.Sprintf("%s because of %s.", x.blamed.Fails, what), l.Detail, x.blamed.Details)
}

// flagOfEffect gives a headline that names no flag the one that a failure which it explains is about.
func (d *Diagnosis) flagOfEffect(f *report.Finding, h *cause.Hypothesis) msg.Text {
	stem := func(file string) string { return strings.TrimSuffix(file, path.Ext(file)) } // of a certificate and its key
	for _, l := range d.found.Links {
		e := l.Effect
		otherFile := f.Args.Path != "" && e.Args.Path != "" && stem(f.Args.Path) != stem(e.Args.Path)
		guessed := e.Confidence == report.Possible && e.Args.Path != f.Args.Path
		namesFlag := e.Args.Flag != "" && e.Kind == report.Fault && !e.Reported && len(e.Evidence) > 0 && !otherFile && !guessed
		if l.Cause == h && d.isHeadline(h) && f.Args.Flag == "" && aboutOneError(l) && namesFlag {
			at := e.Evidence[0]
			at.Role = report.RoleContext
			f.Args.Flag, f.Evidence = e.Args.Flag, append(f.Evidence, at)
			return msg.Sprintf("See --%s.", e.Args.Flag)
		}
	}
	return ""
}

// settleResults marks the checks whose drafts have all become part of other findings.
func (d *Diagnosis) settleResults(proposed []cause.Hypothesis) {
	for i, x := range d.Report.Results {
		own := func(h *cause.Hypothesis) bool {
			return h.Proposer == x.Rule && (h.Node == x.Subject || h.Origin != cause.OpenFailure)
		}
		left := func(h *cause.Hypothesis) bool { return own(h) || slices.ContainsFunc(h.Repeats, own) }
		if x.Outcome == report.Fail && origins[x.Rule] != cause.FailingFunction && !slices.ContainsFunc(d.found.Hypotheses, left) &&
			slices.ContainsFunc(proposed, func(h cause.Hypothesis) bool { return own(&h) }) {
			d.Report.Results[i].Outcome, d.Report.Results[i].Detail = report.NotApplicable, "what it found is accounted for by other findings, or explains no failure"
		}
	}
}
