package said

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Condition is a question about other evidence that a signature's report may name.
type Condition struct {
	Name string
	Over Over               // for Report.Unless
	Sure func(logs.At) bool // for Report.Sure
}

// Reports makes a rule's Fallback of the reports that signatures hold for it. It is asked
// whatever the files have shown, unless the rule has found a fault in them.
func Reports(conditions ...Condition) *analyze.Fallback { return Set("", conditions...) }

// Set is Reports for those of a named set.
func Set(name string, conditions ...Condition) *analyze.Fallback {
	return fallback(name, false, conditions)
}

// Doubted is Reports for a rule whose files are good evidence against the fault. Where they show
// none, an error counts only if a process ended with it, or if it is repeated and goes on.
func Doubted(conditions ...Condition) *analyze.Fallback { return fallback("", true, conditions) }

func fallback(name string, doubted bool, conditions []Condition) *analyze.Fallback {
	return &analyze.Fallback{Needs: []analyze.Need{logs.OnNode}, Always: true, Run: func(p *analyze.Pass) error {
		if !hasLogs(p) {
			return nil
		}
		lines, err := Lines(p.Rule().ID, name, conditions...)
		if err != nil {
			return err
		}
		for i := range lines {
			lines[i].doubted = doubted && !p.Open()
		}
		return In(lines...).Run(p)
	}}
}

// hasLogs spares an input without logs the parsing of the signatures.
func hasLogs(p *analyze.Pass) bool {
	return slices.ContainsFunc(p.All(), func(n *bundle.Node) bool {
		if p.Node() != nil && n != p.Node() {
			return false
		}
		_, err := logs.OnNode.Try(p, n)
		return err == nil
	})
}

// Lines returns the reports of a set of a rule, for a rule that adjusts them to other evidence.
func Lines(rule, set string, conditions ...Condition) ([]Line, error) {
	var lines []Line
	for _, r := range reports()[rule] {
		if r.Set == set {
			l, err := r.line(conditions)
			if err != nil {
				return nil, err
			}
			lines = append(lines, l)
		}
	}
	return lines, nil
}

// A signed report knows the signature whose record holds it.
type signed struct {
	signature.Report
	signature string
}

// reports are those of all signatures, by rule.
var reports = sync.OnceValue(func() map[string][]signed {
	all := map[string][]signed{}
	for _, s := range signature.Table() {
		for _, r := range s.Reports {
			all[r.Rule] = append(all[r.Rule], signed{r, s.Name})
		}
	}
	for _, rs := range all {
		slices.SortStableFunc(rs, func(a, b signed) int { return cmp.Compare(a.Rank, b.Rank) })
	}
	return all
})

func (r signed) line(conditions []Condition) (Line, error) {
	l := Line{IDs: append([]string{r.signature}, r.Also...), With: r.With, Without: r.Without, Until: r.Until, Past: r.Past, Lasting: r.Lasting, Run: r.Run,
		Open: r.Open, Named: r.Named, Why: r.Why, Subject: r.Subject, Kind: r.Kind, Reason: r.Reason, Component: r.Component, Severity: r.Severity, Says: r.Says}
	for _, program := range r.By {
		l.By |= signature.Named(program)
	}
	for _, a := range r.Fix {
		step := report.Step{Text: a.Text}
		if a.Look != "" {
			step = look.At(msg.Plain(a.Text), report.Query{Verb: a.Look, Arg: a.At})
		}
		if step.Hazard = hazards[a.Hazard]; step.Hazard == 0 && a.Hazard != "" {
			return l, fmt.Errorf("signature %s names the unknown hazard %q", r.signature, a.Hazard)
		}
		l.Fix = append(l.Fix, step)
	}
	if name := r.Unless + r.Sure; name != "" {
		i := slices.IndexFunc(conditions, func(c Condition) bool { return c.Name == name })
		if i < 0 {
			return l, fmt.Errorf("signature %s names the condition %q, which the rule does not have", r.signature, name)
		}
		l.Over, l.Sure = conditions[i].Over, conditions[i].Sure
	}
	return l, nil
}

// Of returns the report that a set of a rule holds for a signature, for a rule that has found the line itself.
func Of(rule, set string, s *signature.Signature) (l Line, ok bool) {
	return first(rule, set, s, func(*Line) bool { return true })
}

// OfExit returns the report that a rule holds for the words with which a program exited.
func OfExit(rule string, w *logs.LastWords) (l Line, ok bool) {
	return first(rule, "exit", w.Signature, func(l *Line) bool { return l.fits(w.Text + " " + w.Line.Excerpt) })
}

// NamedBefore returns what the lines of Why name in the last seconds before an exit. n may be nil.
func (l *Line) NamedBefore(n *logs.Node, exit *logs.LastWords) (names []string, evidence []analyze.Evidence) {
	if n == nil || l.Why == nil {
		return nil, nil
	}
	for _, h := range n.Hits(0, l.Why...) {
		if name := h.Value("output"); h.Kept() && name != "" && exit.Line.Time.Sub(h.Time).Abs() <= 2*time.Second && !slices.Contains(names, name) {
			names, evidence = append(names, name), append(evidence, analyze.Context(h.Ref(), h.Excerpt()))
		}
	}
	return names, evidence
}

func first(rule, set string, s *signature.Signature, wanted func(*Line) bool) (l Line, ok bool) {
	for _, r := range reports()[rule] {
		if r.Set == set && s != nil && slices.ContainsFunc(append([]string{r.signature}, r.Also...), s.Answers) {
			if l, err := r.line(nil); err == nil && wanted(&l) {
				return l, true
			}
		}
	}
	return l, false
}

// hazards are the values of signature.Advice.Hazard.
var hazards = map[string]report.Hazard{"remove-member": report.RemovesMember, "replace-member": report.ReplacesMember, "reset": report.ResetsCluster,
	"restore": report.RestoresBackup, "replace-or-restore": report.ReplacesMember | report.RestoresBackup}
