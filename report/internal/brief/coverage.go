package brief

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/text/inputname"
	"coldplane/report"
	"coldplane/report/words"
)

// maxWarnings bounds each kind of warning.
const maxWarnings = 4

// PseudonymNotice belongs with every command of an anonymized report.
func PseudonymNotice(say *words.Words) string {
	return say.T("Names, addresses and IDs are pseudonyms. Put the real ones back before you run a command.")
}

// warnings name the checks that could not run, what each input was taken for, and the input that was given and not read, or not read in full.
func warnings(r *report.Report, say *words.Words) (out []string) {
	if r.Anonymized != "" {
		out = append(out, PseudonymNotice(say))
	}
	if b, ok := report.Fact[report.Banner](r, report.FactBanner); ok && b.Warning != "" {
		out = append(out, b.Warning)
	}
	for _, in := range r.Inputs {
		out = append(out, in.Notes...)
	}
	var broken []string
	for _, x := range r.Results {
		if x.Outcome == report.Errored && !slices.Contains(broken, x.Rule) {
			broken = append(broken, x.Rule)
		}
	}
	if len(broken) > 0 {
		out = append(out, say.T("Not checked because of an error: %s", names(broken, say)))
	}
	var unread, unusable []string
	more := 0
	for _, in := range r.Inputs {
		prefix := ""
		if isFile := in.Format == string(bundle.FormatLog) || in.Format == string(bundle.FormatFile); len(r.Inputs) > 1 && !isFile {
			prefix = path.Base(in.Path) + "/"
		}
		if in.ID == "" || in.State != "read" && in.State != "intact" && in.Detail != "" {
			unusable = append(unusable, in.Path+": "+cmp.Or(in.Detail, in.State))
		}
		for _, x := range in.Refused {
			unread = append(unread, inputname.InSentence(prefix+x.Name)+" ("+x.Why+")")
		}
		for _, f := range in.NotRead {
			unread = append(unread, inputname.InSentence(prefix+shortPath(f.Path))+" ("+say.T(f.Why)+")")
		}
		more += in.MoreNotRead
	}
	for _, g := range distinctGaps(r) {
		unusable = append(unusable, Gap(&g, say))
	}
	for _, text := range unusable[:min(len(unusable), maxWarnings)] {
		out = append(out, say.T("Not fully read: %s", text))
	}
	if n := len(unusable) - maxWarnings; n > 0 {
		out[len(out)-1] += " " + say.T("… and %d more (-o wide)", n)
	}
	if len(unread) > 0 {
		shown := unread[:min(len(unread), maxWarnings)]
		text := strings.Join(shown, ", ")
		if more += len(unread) - len(shown); more > 0 {
			text += " " + say.T("and %d more", more)
		}
		out = append(out, say.T("Not read: %s", text))
	}
	return out
}

// distinctGaps returns what was unusable, each once: every check of a damaged database has its own words for that,
// and a check of the cluster repeats those of a node.
func distinctGaps(r *report.Report) (out []report.GapGroup) {
	all := r.GapGroups()
	slices.SortStableFunc(all, func(a, b report.GapGroup) int { return min(len(b.Nodes), 1) - min(len(a.Nodes), 1) })
	for _, g := range all {
		repeats := func(told report.GapGroup) bool {
			sameFile := told.Detail == g.Detail || g.Evidence == "etcd-db"
			return told.Evidence == g.Evidence && told.Reason == g.Reason && sameFile && (len(g.Nodes) == 0 || slices.Equal(g.Nodes, told.Nodes))
		}
		if g.Unusable() && !slices.ContainsFunc(out, repeats) {
			out = append(out, g)
		}
	}
	return out
}

// Gap says what evidence checks lacked, on which nodes, and why.
func Gap(g *report.GapGroup, say *words.Words) string {
	what := g.Evidence
	if name, ok := evidenceNames[what]; ok {
		what = say.T(name)
	}
	gap := g.Gap
	if file, why, ok := strings.Cut(gap.Detail, ": "); ok { // the engine puts the file before what is wrong with it
		gap.Detail = file + ": " + say.Say(why)
	}
	return located(names(g.Nodes, say), what+": "+gap.Because(Token(g.Reason, say)))
}

var evidenceNames = map[string]string{"cri": "container list", "etcd-db": "etcd database", "host": "host details", "pki": "certificates"}

// Token says a value of the JSON report, such as not-collected, in words.
func Token(token string, say *words.Words) string {
	plain := map[string]string{"undecided": "inconclusive", "not-regular": "not a regular file", "spool-full": "out of temporary space", "limit": "limit reached",
		report.Alive: "up", report.Dead: "down"}
	return say.T(cmp.Or(plain[token], strings.ReplaceAll(token, "-", " ")))
}

// Name says the name of a row of the matrix.
func Name(row string, say *words.Words) string {
	if row == report.RowUserTraffic {
		return say.T("workloads")
	}
	return say.T(row)
}

// Outcome says the outcome of a check.
func Outcome(o report.Outcome, say *words.Words) string {
	return Token(cmp.Or(map[report.Outcome]string{report.Unknown: "skipped", report.Suppressed: "waived"}[o], string(o)), say)
}

// Checks counts the checks by their outcome.
func Checks(r *report.Report, say *words.Words) string {
	outcomes := r.Outcomes()
	parts := []string{Plural(say, outcomes[report.Pass], "%d check passed", "%d checks passed")}
	if n := outcomes[report.Unknown]; n > 0 {
		parts = append(parts, say.T("%d skipped for lack of data", n))
	}
	if n := outcomes[report.Errored]; n > 0 {
		parts = append(parts, say.T("%d could not run", n))
	}
	return strings.Join(parts, ", ") + "."
}

// coverage counts the checks, and says how more of them can run.
func coverage(r *report.Report, say *words.Words) string {
	parts := []string{Checks(r, say)}
	if n := len(r.Suppressed); n > 0 {
		parts = append(parts, Plural(say, n, "%d finding waived.", "%d findings waived."))
	}
	if r.AsOf == nil && r.ExpiryAsOf == nil {
		parts = append(parts, say.T("Expiry checks need --as-of."))
	}
	if r.Verdict.Control == report.PlaneUnknown && !r.Verdict.Starting && r.Plan == nil && !r.Worst().AtLeast(report.High) {
		rest := say.T("For the rest, run sudo coldplane collect on the node.")
		if slices.ContainsFunc(r.Verdict.Collect, func(c report.Collect) bool { return strings.HasPrefix(c.Command, "oc ") }) {
			rest = say.T("For the rest, add a must-gather, an etcd backup or a sosreport.")
		}
		parts = append(parts, rest)
	}
	return strings.Join(parts, " ")
}

// inWide tells whoever ran the command what -o wide adds.
func inWide(r *report.Report, say *words.Words, hidden int) string {
	switch {
	case r.Plan != nil:
		return say.T("Upgrade steps: -o checklist. Details: -o wide")
	case hidden > 0:
		return Plural(say, hidden, "%d more finding and details: -o wide", "%d more findings and details: -o wide")
	}
	return say.T("Details: -o wide")
}
