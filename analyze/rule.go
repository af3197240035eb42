package analyze

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze/logs/signature"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// A Rule is one documented question over facts. It describes itself: explain,
// the catalogue page, SARIF and the reports print this value and nothing else.
type Rule struct {
	ID    string // "DIR102"; never reused
	Name  string // "etcd-data-dir-not-in-kubeadm-config"; kebab case, fixed when first merged
	Scope Scope  // PerNode: asked once per node; PerCluster: once

	Severities []report.Severity // those the rule may give, gravest first
	Doc        Doc
	Params     []Param
	Needs      []Need // facts without which Run is not called
	Wants      []Need // used when present, listed as gaps when not
	Uses       []Need // used when present, never listed as gaps
	Run        func(*Pass) error

	// File is the file that a custom rule was read from; "" for a built-in one.
	File string
	// Signatures are log texts that only this rule reads; see Options.Signatures.
	Signatures []signature.Signature

	// Fallback answers where the needs are missing or Run left the question
	// open; nil when there is no second way to tell.
	Fallback *Fallback

	// Component is what the rule's findings are about. Empty: the program that each
	// finding's subject names.
	Component report.ComponentName
	// Reason is what they say is wrong. Empty: the rule's name in CamelCase.
	Reason report.Reason

	// Findings are faults, unless the rule is one of these two or a finding gives its own Kind.
	// Symptom rules report failures that something else may have caused.
	Symptom bool
	// Latent rules report risks (expiring soon, drift, hygiene).
	Latent bool
	// Kubeadm rules are about paths and files kubeadm lays out; they do not
	// apply to other distributions.
	Kubeadm bool
	// Evidence rules are about the input itself: they are asked whatever it is.
	Evidence bool
	// Audit rules are asked only in a pre-upgrade audit (--target).
	Audit bool
}

// A Fallback is a second way to answer a rule's question, from weaker evidence.
// What it does not find changes nothing: the question stays open. An audit rule
// with one is asked without a target too, by its Fallback alone.
type Fallback struct {
	Needs []Need // used when present, never listed as gaps
	// Always: asked too when Run found the files in order. They are those of one
	// node and one moment; the fault may lie in what nobody gave.
	Always bool
	Run    func(*Pass) error
	// Attempted, of an audit rule, reports that an upgrade failed in a way that the rule
	// checks for, and the version it was to reach. The rule then runs without --target too,
	// its high and critical findings are faults, and the Fallback is always asked.
	Attempted func(*Pass) (target string, ok bool)
}

// A Doc is a rule's documentation.
type Doc struct {
	Title string // one line: what is wrong
	Why   string // why it matters, in sentences
	Fix   string // what to do, in order; what must not be done first
	Links []string
	Since string // version that introduced the rule

	Hazard report.Hazard // how Fix can destroy data
}

// A Param is a named threshold, settable with --set RULE.NAME=VALUE.
type Param struct {
	Name    string
	Default float64
	Unit    string // "days", "bytes", "ratio", "per hour", ...
	Source  string // where the default comes from
}

// Max is the largest value that can be set: a hundred years of a time, which a Duration
// holds, else what a float holds exactly.
func (p Param) Max() float64 {
	const days = 36500
	unit, _, _ := strings.Cut(strings.ReplaceAll(p.Unit, ",", " "), " ")
	perDay := map[string]float64{"days": 1, "hours": 24, "minutes": 24 * 60, "seconds": 24 * 3600, "milliseconds": 24 * 3600e3}
	return cmp.Or(days*perDay[unit], 1e15)
}

// Family is the three letters of the rule's id.
func (r *Rule) Family() string { return report.Family(r.ID) }

// Kind is the kind of the rule's findings, unless they give their own.
func (r *Rule) Kind() report.FindingKind {
	switch {
	case r.Symptom:
		return report.Symptom
	case r.Latent:
		return report.Risk
	}
	return report.Fault
}

// reason is the reason of the rule's findings, unless they give their own.
func (r *Rule) reason() report.Reason {
	if r.Reason != "" {
		return r.Reason
	}
	var b strings.Builder
	for word := range strings.FieldsFuncSeq(r.Name, func(c rune) bool { return c == '-' }) {
		b.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return report.Reason(b.String())
}

// A Catalogue collects the rules of one family.
type Catalogue struct{ rules []*Rule }

// Add registers a rule and returns it, for use in a variable declaration.
func (c *Catalogue) Add(r *Rule) *Rule {
	c.rules = append(c.rules, r)
	return r
}

// List returns the rules sorted by id.
func (c *Catalogue) List() []*Rule {
	out := slices.Clone(c.rules)
	slices.SortFunc(out, func(a, b *Rule) int { return strings.Compare(a.ID, b.ID) })
	return out
}

var (
	ruleID   = lazyregexp.New(`^[A-Z]{3}[0-9]{3}$`)
	ruleName = lazyregexp.New(`^[a-z0-9]+(-[a-z0-9]+)+$`)
)

// Validate checks a catalogue: undocumented rules, duplicate ids or names,
// cyclic or unnamed needs are errors.
func Validate(rules []*Rule) error {
	var errs []string
	bad := func(format string, args ...any) { errs = append(errs, fmt.Sprintf(format, args...)) }
	ids, names := map[string]bool{}, map[string]bool{}
	facts := map[string]Need{}
	for _, r := range rules {
		switch {
		case !ruleID.MatchString(r.ID):
			bad("%q is no rule id", r.ID)
		case ids[r.ID]:
			bad("%s: duplicate id", r.ID)
		case names[r.Name] || !ruleName.MatchString(r.Name):
			bad("%s: name %q is not unique kebab case", r.ID, r.Name)
		case r.Doc.Title == "" || r.Doc.Why == "" || r.Doc.Fix == "" || r.Doc.Since+r.File == "":
			bad("%s: title, why, fix and since must be documented", r.ID)
		case len(r.Severities) == 0:
			bad("%s: no severities", r.ID)
		case r.Run == nil:
			bad("%s: no Run", r.ID)
		}
		ids[r.ID], names[r.Name] = true, true
		seen := map[string]bool{}
		for _, p := range r.Params {
			if p.Name == "" || p.Unit == "" || seen[p.Name] {
				bad("%s: parameter %q needs a unique name and a unit", r.ID, p.Name)
			}
			seen[p.Name] = true
		}
		needs := slices.Concat(r.Needs, r.Wants, r.Uses)
		if r.Fallback != nil {
			needs = append(needs, r.Fallback.Needs...)
		}
		for _, n := range needs {
			if err := checkNeed(n, facts, nil); err != nil {
				bad("%s: %v", r.ID, err)
			}
			if r.Scope == PerCluster {
				continue
			}
		}
	}
	if len(errs) > 0 {
		return fmt.Errorf("rule catalogue: %s", strings.Join(errs, "; "))
	}
	return nil
}

func checkNeed(n Need, facts map[string]Need, path []string) error {
	in := n.info()
	if in.name == "" {
		return fmt.Errorf("a fact without a name")
	}
	if slices.Contains(path, in.name) {
		return fmt.Errorf("cyclic need %s", strings.Join(append(path, in.name), " → "))
	}
	if old, ok := facts[in.name]; ok {
		if old != n {
			return fmt.Errorf("two facts are named %s", in.name)
		}
		return nil
	}
	for _, m := range in.needs {
		if err := checkNeed(m, facts, append(path, in.name)); err != nil {
			return err
		}
	}
	facts[in.name] = n
	return nil
}
