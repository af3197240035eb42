package words

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// A saying is a sentence of reports whose gaps (in the catalogue %s, and %d for
// digits) hold what the evidence names. Reports saved without message IDs are translated by
// recognising these sentences. Their catalogue, ko/saved, holds only what release 000f777 wrote.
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

// saved translates a finished sentence of a report, with what it names kept as
// it is. Several sentences, and the clauses of one between semicolons, are
// translated one by one where the catalogue does not know them together; an
// unknown one stays unchanged.
func (w *Words) saved(text string) string {
	if said, ok := w.say(text); ok {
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
		out = append(out, w.saved(one))
	}
	return strings.Join(out, " ")
}

var (
	sentenceEnd = lazyregexp.New(`\. [A-Z0-9]`)
	clauseEnd   = lazyregexp.New(`; |\. [A-Z0-9]`)
	ruleName    = lazyregexp.New(`^[A-Z]{3}\d{3}: `) // before what its finding says
)

func (w *Words) say(text string) (said string, ok bool) {
	for _, s := range w.says() {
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
			return withParticles(b.String()), true
		}
	}
	return text, false
}

// savedReport translates a report that has no message IDs.
func (w *Words) savedReport(r *report.Report) *report.Report {
	out := r.MapTexts(func(text string) string {
		rule := ruleName.FindString(text)
		return rule + w.because(text[len(rule):])
	})
	out.Verdict.Summary = w.summary(r)
	if x := r.Recovery; x != nil {
		out.Recovery.Title = strings.TrimSuffix(w.saved(x.Title+"."), ".")
	}
	if id, name, ok := strings.Cut(r.Verdict.ChainName, " "); ok {
		out.Verdict.ChainName = id + " " + w.saved(name)
	}
	return out
}

// because translates a link of the chain: what was found, and in brackets what
// it follows from.
func (w *Words) because(s string) string {
	i := strings.LastIndex(s, " (follows from ")
	if i < 0 {
		return w.saved(s)
	}
	said, _ := w.say("x" + s[i:])
	return w.saved(s[:i]) + strings.TrimPrefix(said, "x")
}

// summary translates the frame of the verdict's sentence and its first step;
// what was found between them stays.
func (w *Words) summary(r *report.Report) string {
	s := r.Verdict.Summary
	f := r.HeadlineFinding()
	if f == nil {
		return w.saved(s)
	}
	found := strings.TrimSuffix(f.Message, ".")
	s = strings.Replace(s, found, strings.TrimSuffix(w.saved(found), "."), 1)
	action := r.FirstAction(f)
	if action == "" {
		return w.saved(s)
	}
	first := strings.TrimSuffix(report.Sentence(action), ".")
	rest, ok := strings.CutSuffix(s, " First: "+first+".")
	if !ok {
		return w.saved(s)
	}
	return w.saved(rest) + " " + w.T("First:") + " " + report.Sentence(w.saved(action))
}
