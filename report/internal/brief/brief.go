// Package brief selects what the first screen of a report shows, for every format that has one.
// Its strings come from evidence, and the format must make them safe.
package brief

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/report"
	"coldplane/report/words"
)

const (
	maxEvidence = 4
	maxNext     = 180 // bytes of a step that is shown whole at the top
)

// A Brief is the short form of a report.
type Brief struct {
	Label    string          // OK, CRITICAL, BLOCKED
	Severity report.Severity // of the label; "" when all is well
	Title    string
	Tag      string   // the rule, and how sure the cause is; may be ""
	Status   []string // short statements about the cluster
	Lists    []string // those of them that are best read on a line of their own
	Next     string   // what to do first; may be ""

	// Root is the finding that the report is about, or nil. If Past is set, Detail and Evidence
	// are of an incident that has ended, and the title says that all is well.
	Root     *report.Finding
	Past     bool
	Detail   string // what the title leaves out of its message
	Evidence []report.Evidence
	Heading  string // of Detail and Evidence
	Steps    []report.Step
	Avoid    []string

	Sections []Section
	Caused   bool          // the first section has the effects of Root
	Hints    []report.Step // other commands that say more
	Warnings []string      // about the input
	Coverage string        // how many checks ran
	Hidden   int           // findings that are not shown
	Footer   string        // Coverage, and the flag that shows more

	repair string // the last sentence of Detail, if that tells the change before a recovery
}

// Of makes the brief of a report whose texts are already in the language of say.
func Of(r *report.Report, say *words.Words) *Brief {
	b := &Brief{Root: r.HeadlineFinding(), Heading: say.T("Evidence"), Warnings: warnings(r, say)}
	l := &lister{r: r, say: say, listed: map[string]bool{}}
	if nodes, _ := report.Fact[[]report.NodeInventory](r, report.FactInventory); len(nodes) == 1 {
		l.onlyNode = nodes[0].Node
	}
	calm := r.Verdict.Incident != report.IncidentOngoing && r.Verdict.Control != report.PlaneDown && r.Verdict.Control != report.PlaneDegraded
	minor := calm && r.Verdict.Control == report.PlaneUp && r.Recovery == nil && !r.Worst().AtLeast(report.High) // any fault is one of a working cluster
	quiet := false                                                                                               // no incident heads the report, although not all may be known
	switch banner, _ := report.Fact[report.Banner](r, report.FactBanner); {
	case banner.Unreliable != "":
		b.Root, b.Label, b.Severity, b.Title = nil, strings.ToUpper(say.T("unknown")), report.High, banner.Unreliable
	case r.Plan != nil && (calm || b.Root == nil || r.Plan.Incident == "" && r.Verdict.Control == report.PlaneDegraded): // not in the upgrade's way
		b.audit(r, say)
	case len(r.Verdict.Candidates) > 0:
		b.candidates(l)
	case calm && r.Verdict.Repaired != nil && r.Verdict.Incident == report.IncidentEnded && r.Complete() && !r.Worst().AtLeast(report.High):
		b.repaired(r.Verdict.Repaired, say)
		quiet = true
	case calm && (b.Root == nil || r.Recovery == nil && !r.Worst().AtLeast(report.High) && (b.Root.Kind == report.Risk || b.Root.EndedAt != nil)):
		b.ok(r, say)
		b.recovered(r, say)
		quiet = true
	case minor && hasRecovered(r) && r.SeenWorking():
		b.Label, b.Severity, b.Next, b.Root = strings.ToUpper(say.T("recovered")), b.Root.Severity, next(r, b.Root, say), nil
		b.recovered(r, say)
		b.Evidence = nil // as little as of the fault
	case b.Root == nil:
		b.unexplained(r, say)
	default:
		b.incident(r, say)
		b.withAlike(l)
		if minor {
			b.Evidence, b.Steps = b.Evidence[:min(len(b.Evidence), 1)], nil
		}
	}
	quiet = quiet || b.Severity == ""
	b.Status, b.Lists = status(r, say, quiet), impact(r, say)
	if o := LastIncident(r); unresolved(o) && !b.Past {
		b.Status = append(b.Status, say.T("Still failing: at %s, where its log ends", clock(r, say, *o.To, "15:04")))
	} else if o != nil && o.To != nil && !b.Past {
		b.Status = append(b.Status, say.T("Earlier incident: until %s", clock(r, say, *o.To, "15:04")))
	}
	if o := LastIncident(r); o != nil && o.To != nil && (b.Past || !unresolved(o)) { // analyze --until may have left out later ones
		b.Hints = append(b.Hints, Hint(r, say.T("The whole incident"), "timeline", "--summary", "--until", o.To.UTC().Format(time.RFC3339)))
	}
	if x := r.Verdict.Repaired; x != nil && !b.Past {
		b.Lists = append(b.Lists, say.T("Earlier, and over: %s", located(x.Node, report.Sentence(x.Message))))
		b.Status = append(b.Status, b.Lists[len(b.Lists)-1])
	}
	if r.HasHistory() {
		b.history(r, say)
	}
	if quiet {
		b.background(r, say)
	}
	if b.Root != nil {
		l.listed[b.Root.ID] = true
	}
	if b.Root != nil && !b.Past {
		var caused []string
		for _, link := range r.Verdict.Chain {
			if caused = append(caused, link.Finding); link.Rule == report.LinkSameFault {
				l.listed[link.Finding] = true
			}
		}
		l.section(say.T("This also caused"), bySeverity(r, caused), maxCaused)
		l.effects, b.Caused = caused, len(l.sections) > 0
		l.section(say.T("Contributing factors"), bySeverity(r, r.Verdict.Contributing), maxCaused)
	}
	for _, s := range r.Verdict.SuspectFindings {
		l.listed[s.Finding] = true
	}
	if r.Plan != nil {
		l.section(say.T("Blocks the upgrade"), r.Plan.Blockers, len(r.Plan.Blockers))
		l.section(say.T("Warnings"), bySeverity(r, r.Plan.Warnings), maxOthers)
	}
	for i, hint := range b.Hints {
		b.Hints[i] = inWords(hint, say)
	}
	l.rest(b.Root != nil, quiet)
	l.newerData()
	l.deletions()
	l.changes()
	b.Sections, b.Coverage, b.Hidden = l.sections, coverage(r, say), len(r.Findings)-len(l.listed)
	b.Footer = b.Coverage + " " + inWide(r, say, b.Hidden)
	if r.Verdict.Claim == report.ClaimNotFound {
		b.Footer += ". " + say.T("To ask others: -o digest")
	}
	return b
}

// incident leads with the root cause, or with the worst failure or risk.
func (b *Brief) incident(r *report.Report, say *words.Words) {
	f := b.Root
	first := report.Sentence(f.Message)
	b.Label, b.Severity, b.Title, b.Tag = strings.ToUpper(say.T(string(f.Severity))), f.Severity, located(f.Node, first), f.Rule
	b.Detail, b.Evidence = strings.TrimSpace(f.Message[len(first):]), f.Evidence[:min(len(f.Evidence), maxEvidence)]
	switch {
	case r.Verdict.State == report.StateUndetermined && r.Verdict.Incident == report.IncidentOngoing:
		b.Tag += ", " + say.T("root cause not found")
	case onlyErrors(r):
		b.Label = strings.ToUpper(say.T("unknown"))
	case r.Verdict.Claim == report.ClaimWillFail:
		b.Tag += ", " + say.T("will fail")
		b.Detail = strings.TrimSpace(b.Detail + " " + say.T("The input shows nothing that has run with this file. What uses it will fail when it next starts or reloads it."))
	case f.Confidence != report.Certain:
		b.Tag += ", " + say.T(string(f.Confidence))
	}
	if b.Steps = r.Verdict.Do; len(b.Steps) == 0 {
		b.Steps = f.Fix
	}
	switch action := r.FirstAction(f); {
	case r.Recovery != nil:
		b.Next = say.T("Fix: %s", r.Recovery.Title+".")
	case len(b.Steps) == 1 && b.Steps[0].Command == "" && len(b.Steps[0].Text) <= maxNext && len(r.Verdict.DoNot) == 0:
		b.Next, b.Steps = say.T("Next: %s", b.Steps[0].Text), nil
	case action != "":
		b.Next = say.T("Next: %s", report.Sentence(action))
	}
	b.Avoid = Avoid(r, say)
	if r.Plan != nil {
		b.Label, b.Title = strings.ToUpper(say.T(r.Plan.Outcome())), report.Sentence(r.Plan.Summary)+" "+b.Title
	}
}

// Avoid returns the verdict's warnings as whole sentences.
func Avoid(r *report.Report, say *words.Words) (out []string) {
	for _, text := range r.Verdict.DoNot {
		if len(r.Messages) == 0 { // earlier versions saved them without their first words
			text = say.T("Do not: %s", text)
		}
		out = append(out, text)
	}
	return out
}

// ok says that nothing is failing, and begins with OK only if the control plane was seen working.
// An incident that has ended is still explained.
func (b *Brief) ok(r *report.Report, say *words.Words) {
	where := cmp.Or(scope(r, say), say.T("the input"))
	strangeLog := slices.ContainsFunc(r.Gaps(), func(g report.GapSummary) bool { return g.Unusable() && g.Evidence == string(bundle.KindLogs) })
	unread := slices.ContainsFunc(r.Inputs, func(in report.Input) bool { return len(in.NotRead) > 0 })
	risks := r.Worst().AtLeast(report.Medium)
	b.Label, b.Severity = strings.ToUpper(say.T("unknown")), report.Low
	switch {
	case r.Outcomes()[report.Pass] == 0, !r.Complete(), strangeLog && !r.SeenWorking():
		b.Title = say.T("No incident found in the part of %s that could be checked", where)
	case r.Verdict.UserPlane == report.PlaneDown, r.Verdict.UserPlane == report.PlaneDegraded:
		b.Title = say.T("Workloads are not ready, but no control plane incident was found on %s", where)
	case r.Verdict.Starting:
		b.Title = say.T("The control plane is still starting on %s. Collect again in a few minutes", where)
	case !r.SeenWorking() && len(r.Inputs) == 1 && r.Inputs[0].Format == string(bundle.FormatLog):
		b.Title = say.T("No incident in %s. It does not show the state of the whole control plane", path.Base(r.Inputs[0].Path))
	case !r.SeenWorking() && (risks || unread):
		b.Title = say.T("No incident in the files of %s. They do not show whether the control plane is running", where)
	case !r.SeenWorking():
		b.Title = say.T("No problems in the files of %s. They do not show whether the control plane is running", where)
	case risks, unread:
		b.Label, b.Severity, b.Title = "OK", "", say.T("No ongoing incident found on %s", where)
	default:
		b.Label, b.Severity, b.Title = "OK", "", say.T("No problems found on %s", where)
	}
	if b.Past = b.Root != nil && b.Root.EndedAt != nil; b.Past {
		b.Heading, b.Detail = say.T("Earlier incident"), located(b.Root.Node, b.Root.Message)+" ["+b.Root.Rule+"]"
		b.Evidence = b.Root.Evidence[:min(len(b.Root.Evidence), 1)]
		return
	}
	if b.Root != nil && r.Verdict.UserPlane != report.PlaneDown && r.Verdict.UserPlane != report.PlaneDegraded { // no advice on a risk while something fails
		b.Next = next(r, b.Root, say)
	}
	b.Root = nil
}

// unexplained is for an incident that no finding explains.
func (b *Brief) unexplained(r *report.Report, say *words.Words) {
	b.Label, b.Severity, b.Title = strings.ToUpper(say.T("unknown")), report.High, say.T("The control plane is not healthy, and the cause was not found")
	if len(r.Verdict.Collect) > 0 {
		c := r.Verdict.Collect[0]
		b.Next, b.Steps = say.T("Next: Collect more evidence."), []report.Step{{Text: say.T("Collect %s.", c.What), Command: c.Command}}
	}
}

func (b *Brief) candidates(l *lister) {
	var ids []string
	for _, c := range l.r.Verdict.Candidates {
		ids = append(ids, c.Finding)
	}
	b.Severity = cmp.Or(l.r.Worst(), report.High)
	b.Label, b.Title = strings.ToUpper(l.say.T(string(b.Severity))), l.say.T("More than one possible cause")
	b.Next = l.say.T("Next: %s", l.r.Verdict.Candidates[0].Decides)
	l.section(l.say.T("Possible causes"), ids, len(ids))
}

// audit leads with whether the upgrade can go ahead.
func (b *Brief) audit(r *report.Report, say *words.Words) {
	p := r.Plan
	b.Root, b.Label, b.Title = nil, strings.ToUpper(say.T(p.Outcome())), p.Summary
	b.Severity = map[string]report.Severity{report.PlanBlocked: report.Critical, report.PlanUnknown: report.Medium}[p.State]
	if len(p.Uncollected) > 0 && p.State == report.PlanUnknown {
		b.Next = say.T("Next: Run sudo coldplane collect on each of these nodes, and audit all bundles together.")
		return
	}
	for _, x := range r.Results {
		if p.State == report.PlanUnknown && slices.Contains(p.Open, x.Rule) && len(x.Gaps) > 0 && x.Gaps[0].Reason == string(bundle.Undecided) {
			b.Next = say.T("%s was skipped: %s.", x.Rule, x.Gaps[0].Detail)
			return
		}
	}
	if p.State == report.PlanUnknown && len(r.Verdict.Collect) > 0 {
		b.Next = say.T("Next: %s", say.T("Collect %s.", r.Verdict.Collect[0].What))
		return
	}
	for _, id := range slices.Concat(p.Blockers, bySeverity(r, p.Warnings)) {
		if f := r.Find(id); f != nil {
			if b.Next = next(r, f, say); len(p.Blockers) > 0 { // the title has it
				b.Tag, b.Next = f.Rule, say.T("Next: %s", report.Sentence(r.FirstAction(f)))
			}
			return
		}
	}
}

// next is the first step for a finding that is not the headline.
func next(r *report.Report, f *report.Finding, say *words.Words) string {
	return say.T("Next, for %s: %s", f.Rule, report.Sentence(r.FirstAction(f)))
}

func located(nodes, text string) string {
	if nodes == "" || strings.HasPrefix(text, nodes+" is ") {
		return text
	}
	return nodes + ": " + text
}
