package fleet

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/report"
)

// Flaws says why a report cannot vouch for its cluster: it names the first input
// that is damaged, incomplete or unusable, and the first rule that could not run.
// It is empty if there is neither. The text is not escaped.
func Flaws(r *report.Report) string {
	var inputs, rules []string
	for _, in := range r.Inputs {
		inputs = append(inputs, damage(r, in)...)
	}
	seen := map[string]bool{}
	for _, x := range r.Results {
		if x.Outcome == report.Errored && !seen[x.Rule] {
			seen[x.Rule] = true
			rules = append(rules, because("rule "+x.Rule+" could not run", x.Detail))
		}
	}
	input, rule := firstOf(inputs), firstOf(rules)
	if input != "" && rule != "" {
		return input + "; " + rule
	}
	return cmp.Or(input, rule)
}

// damage lists what is wrong with an input. What a collection left out, as at a
// size cap, is not damage.
func damage(r *report.Report, in report.Input) (out []string) {
	if in.State != "read" && in.State != string(archive.Intact) {
		return []string{because(in.Path+" is "+in.State, in.Detail)}
	}
	switch bundle.Format(in.Format) {
	case bundle.FormatBundle: // verified against its manifest
		return nil
	case bundle.FormatSnapshot, bundle.FormatDB, bundle.FormatDataDir, bundle.FormatSQLite:
		for _, g := range r.Gaps() {
			if g.Node == in.Node && bundle.Reason(g.Reason) == bundle.Damaged {
				return []string{because(in.Path+" is damaged", g.Detail)}
			}
		}
	}
	for _, f := range in.NotRead {
		reason := bundle.Reason(f.Reason)
		// Beside other inputs, a stray note is harmless, and a file named like a bundle is not.
		badBundle := reason == bundle.Unsupported && bundle.Format(in.Format) == bundle.FormatFiles && extensions.MatchString(f.Path)
		if badBundle || reason == bundle.Unreadable || reason == bundle.Damaged {
			out = append(out, because(path.Join(in.Path, f.Path)+" is unusable", f.Why))
		}
	}
	return out
}

func because(what, why string) string {
	if why == "" {
		return what
	}
	return what + ": " + why
}

func firstOf(texts []string) string {
	switch len(texts) {
	case 0:
		return ""
	case 1:
		return texts[0]
	}
	return fmt.Sprintf("%s (and %d more)", texts[0], len(texts)-1)
}

// nothingRecognized reports whether no check could be answered and nothing of a
// cluster was seen. The first alone may be due to the choice of rules.
func nothingRecognized(r *report.Report) bool {
	outcomes := r.Outcomes()
	if len(r.Inputs) == 0 || len(r.Findings)+len(r.Timeline)+outcomes[report.Pass]+outcomes[report.Fail]+outcomes[report.Suppressed] > 0 {
		return false
	}
	nodes, _ := report.Fact[[]report.NodeInventory](r, report.FactInventory)
	return r.Facts[report.FactStore] == nil && r.Facts[report.FactCertificates] == nil &&
		!slices.ContainsFunc(nodes, func(n report.NodeInventory) bool { return len(n.Components) > 0 })
}
