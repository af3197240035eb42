package words

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"coldplane/bundle"
	"coldplane/internal/lazyregexp"
	"coldplane/report"
)

// A saying is a sentence of reports whose gaps (in the catalogue %s, and %d for
// digits) hold what the evidence names. It is recognised in a finished report, so that a report
// rendered elsewhere from its JSON is translated as well.
type saying struct {
	english string
	parts   []string // the English text between the gaps
	digits  []bool   // per gap: it holds digits only
	said    string   // the translation, with the same gaps in the same order
}

var gap = lazyregexp.New(`%[sd]`)

// sayings splits the catalogue's keys; those that say most come first.
func sayings(said map[string]string) []saying {
	var out []saying
	for k, v := range said {
		s := saying{english: k, parts: gap.Split(k, -1), said: v}
		for _, verb := range gap.FindAllString(k, -1) {
			s.digits = append(s.digits, verb == "%d")
		}
		out = append(out, s)
	}
	slices.SortFunc(out, func(a, b saying) int {
		return cmp.Or(len(b.english)-len(a.english), strings.Compare(a.english, b.english))
	})
	return out
}

// match returns what stands in the gaps of a text; no gap is empty or more than
// a clause.
func (s saying) match(text string) (gaps []string, ok bool) {
	text, ok = strings.CutPrefix(text, s.parts[0])
	if !ok || len(s.parts) == 1 {
		return nil, ok && text == ""
	}
	text, ok = strings.CutSuffix(text, s.parts[len(s.parts)-1])
	if !ok {
		return nil, false
	}
	for _, p := range s.parts[1 : len(s.parts)-1] {
		before, after, found := strings.Cut(text, p)
		if !found {
			return nil, false
		}
		gaps, text = append(gaps, before), after
	}
	gaps = append(gaps, text)
	for i, g := range gaps {
		if g == "" || clauseEnd.MatchString(g) || s.digits[i] && strings.Trim(g, "0123456789") != "" {
			return nil, false
		}
	}
	return gaps, true
}

// Say translates a finished sentence of a report, with what it names kept as
// it is. Several sentences, and the clauses of one between semicolons, are
// translated one by one where the catalogue does not know them together; an
// unknown one stays unchanged.
func (w *Words) Say(text string) string {
	if said, ok := w.say(text); ok || len(w.says) == 0 {
		return said
	}
	if !sentenceEnd.MatchString(text) {
		clauses := strings.Split(text, "; ")
		for i, c := range clauses {
			clauses[i], _ = w.say(c)
		}
		return strings.Join(clauses, "; ")
	}
	var out []string
	for rest := text; rest != ""; {
		one := rest
		if m := sentenceEnd.FindStringIndex(rest); m != nil {
			one = rest[:m[0]+1]
		}
		rest = strings.TrimPrefix(rest[len(one):], " ")
		out = append(out, w.Say(one))
	}
	return strings.Join(out, " ")
}

var (
	sentenceEnd = lazyregexp.New(`\. [A-Z0-9]`)
	clauseEnd   = lazyregexp.New(`; |\. [A-Z0-9]`)
	ruleName    = lazyregexp.New(`^[A-Z]{3}\d{3}: `) // before what its finding says
)

func (w *Words) say(text string) (said string, ok bool) {
	for _, s := range w.says {
		if gaps, ok := s.match(text); ok {
			pieces := gap.Split(s.said, -1)
			var b strings.Builder
			for i, p := range pieces {
				b.WriteString(p)
				if i < len(gaps) {
					gap, _ := w.say(gaps[i]) // a sentence may hold another, or a duration
					b.WriteString(gap)
				}
			}
			return b.String(), true
		}
	}
	return text, false
}

// Report returns the report with its sentences in the language, as far as they
// are translated. Evidence stays as it is. The report given is not changed.
func (w *Words) Report(r *report.Report, o report.Options) *report.Report {
	if len(w.says) == 0 {
		return r
	}
	out := *r
	out.Findings = slices.Clone(r.Findings)
	advice := map[string]string{} // the rules' own advice, English to translated
	for _, d := range o.Rules {
		t, _ := w.Rule(d.ID, d.Title, d.Why, d.Fix)
		advice[d.Fix] = t.Fix
	}
	steps := func(in []report.Step) []report.Step {
		in = slices.Clone(in)
		for i, s := range in {
			if t, ok := advice[s.Text]; ok {
				in[i].Text = t
				continue
			}
			in[i].Text = w.Say(s.Text)
		}
		return in
	}
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Message, f.Fix = w.Say(f.Message), steps(f.Fix)
	}
	out.Facts = w.facts(r)
	out.AsOfDetail = w.Say(out.AsOfDetail)
	v := &out.Verdict
	v.Summary, v.Do = w.summary(r, steps), steps(v.Do)
	v.Chain, v.DoNot, v.Collect, v.Candidates = slices.Clone(v.Chain), slices.Clone(v.DoNot), slices.Clone(v.Collect), slices.Clone(v.Candidates)
	for i := range v.Chain {
		v.Chain[i].Because = w.because(v.Chain[i].Because)
	}
	for i := range v.Candidates {
		v.Candidates[i].Decides = w.Say(v.Candidates[i].Decides)
	}
	for i := range v.DoNot {
		v.DoNot[i] = w.Say(v.DoNot[i])
	}
	for i := range v.Collect {
		v.Collect[i].What = w.Say(v.Collect[i].What)
	}
	v.Upgrade = w.Say(v.Upgrade)
	if x := r.Recovery; x != nil {
		out.Recovery = &report.Recovery{Plan: x.Plan, Finding: x.Finding, Title: strings.TrimSuffix(w.Say(x.Title+"."), "."), Loses: w.Say(x.Loses), Steps: v.Do}
	}
	if id, name, ok := strings.Cut(v.ChainName, " "); ok {
		v.ChainName = id + " " + w.Say(name)
	}
	if r.Plan != nil {
		pl := *r.Plan
		pl.Summary, pl.First, pl.Stages = w.Say(pl.Summary), steps(pl.First), slices.Clone(pl.Stages)
		for i := range pl.Stages {
			ss := slices.Clone(pl.Stages[i].Steps)
			for j := range ss {
				ss[j].Text = w.Say(ss[j].Text)
			}
			pl.Stages[i].Steps = ss
		}
		out.Plan = &pl
	}
	return &out
}

// because translates a link of the chain: what was found, and in brackets what
// it follows from.
func (w *Words) because(s string) string {
	i := strings.LastIndex(s, " (follows from ")
	if i < 0 {
		return w.Say(s)
	}
	said, _ := w.say("x" + s[i:])
	return w.Say(s[:i]) + strings.TrimPrefix(said, "x")
}

// facts returns the report's facts with their sentences in the language.
func (w *Words) facts(r *report.Report) map[string]any {
	out := maps.Clone(r.Facts)
	if q, ok := report.Fact[report.Quorum](r, report.FactQuorum); ok {
		q.Text, q.Losses, q.Recovery, q.Nodes = w.Say(q.Text), slices.Clone(q.Losses), slices.Clone(q.Recovery), slices.Clone(q.Nodes)
		for i := range q.Nodes {
			q.Nodes[i].VIP = w.Say(q.Nodes[i].VIP)
		}
		for i := range q.Losses {
			q.Losses[i].Text = w.Say(q.Losses[i].Text)
		}
		for i := range q.Recovery {
			q.Recovery[i].Text = w.Say(q.Recovery[i].Text)
		}
		out[report.FactQuorum] = q
	}
	if b, ok := report.Fact[report.Banner](r, report.FactBanner); ok {
		b.Text = w.Say(b.Text)
		out[report.FactBanner] = b
	}
	if in, ok := report.Fact[report.Incident](r, report.FactIncident); ok {
		rule := ruleName.FindString(in.Why)
		in.Why = rule + w.Say(in.Why[len(rule):])
		out[report.FactIncident] = in
	}
	if m, ok := report.Fact[report.Matrix](r, report.FactMatrix); ok {
		m.Rows = slices.Clone(m.Rows)
		for i := range m.Rows {
			m.Rows[i].Text = w.Say(m.Rows[i].Text)
		}
		out[report.FactMatrix] = m
	}
	return out
}

// summary translates the frame of the verdict's sentence and its first step;
// what was found between them stays.
func (w *Words) summary(r *report.Report, steps func([]report.Step) []report.Step) string {
	s := r.Verdict.Summary
	f := r.HeadlineFinding()
	if f == nil {
		return w.Say(s)
	}
	found := strings.TrimSuffix(f.Message, ".")
	s = strings.Replace(s, found, strings.TrimSuffix(w.Say(found), "."), 1)
	action := r.FirstAction(f)
	if action == "" {
		return w.Say(s)
	}
	first := strings.TrimSuffix(report.Sentence(action), ".")
	rest, ok := strings.CutSuffix(s, " First: "+first+".")
	if !ok {
		return w.Say(s)
	}
	return w.Say(rest) + " " + w.T("First:") + " " + report.Sentence(steps([]report.Step{{Text: action}})[0].Text)
}

// First splits a verdict's sentence before the act it ends with.
func (say *Words) First(summary string) (why, act string) {
	i := strings.LastIndex(summary, " "+say.T("First:")+" ")
	if i < 0 {
		return summary, ""
	}
	return summary[:i], summary[i+1:]
}

// Earlier says when an incident was that ended before the one at hand.
func (say *Words) Earlier(in report.Incident) string {
	return say.T("an earlier incident was over by then, from %s to %s", bundle.FormatTime(in.From), bundle.FormatTime(in.To))
}

// Incident says when an incident was.
func (say *Words) Incident(in report.Incident) string {
	from, to := bundle.FormatTime(in.From), bundle.FormatTime(in.To)
	if from == to {
		return say.T("incident at %s", from)
	}
	return say.T("incident from %s to %s", from, to)
}

// Speaks reports whether all of a finding's steps are in the language, so that
// the rule's advice need not be given beside them. It looks for Hangul.
func (w *Words) Speaks(steps []report.Step) bool {
	for _, s := range steps {
		if !strings.ContainsFunc(s.Text, func(r rune) bool { return unicode.Is(unicode.Hangul, r) }) {
			return false
		}
	}
	return true
}
