package rules

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/clocks"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/diagnosis"
	"coldplane/internal/diagnosis/casefile"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/model/change"
	"coldplane/internal/model/secrets"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/plan"
)

// Options of Evaluate.
type Options struct {
	analyze.Options
	Version string          // of coldplane, for the report
	Rules   []*analyze.Rule // nil: all
	Waivers []Waiver
	// CaseFile adds what a digest needs, if the set is Redacted.
	CaseFile bool
	// NoContext leaves out the lines around the evidence, whose redaction is a good part of an analysis.
	NoContext bool
}

// Evaluate asks the rules over a set and settles the whole report. Only a
// cancelled context is an error.
func Evaluate(ctx context.Context, set *bundle.Set, o Options) (*report.Report, error) {
	r, _, err := Evaluated(ctx, set, o)
	return r, err
}

// Evaluated is Evaluate for callers that go on asking: the engine holds every
// fact that was computed.
func Evaluated(ctx context.Context, set *bundle.Set, o Options) (*report.Report, *analyze.Engine, error) {
	if o.Assume != nil {
		return evaluated(ctx, set, o)
	}
	var assumed assumptions
	o.Assume = assumed.add
	r, e, err := evaluated(ctx, set, o)
	if assumed.confirm() || err != nil {
		return r, e, err
	}
	return evaluated(ctx, set, o) // now each check is waited for
}

func evaluated(ctx context.Context, set *bundle.Set, o Options) (*report.Report, *analyze.Engine, error) {
	a, err := newAnalysis(ctx, set, o)
	if err != nil {
		return nil, nil, err
	}
	if err := a.analyzeEarlier(ctx, set); err != nil {
		return nil, nil, err
	}
	if err := a.runRules(); err != nil {
		return nil, nil, err
	}
	if err := a.analyzeHistory(); err != nil {
		return nil, nil, err
	}
	a.explainGaps()
	a.describeState()
	a.decide(cause.Explain)
	a.finish()
	return a.report, a.engine, nil
}

// An analysis is a report in the making. Its stages are the methods below, in order.
type analysis struct {
	options  Options
	engine   *analyze.Engine
	report   *report.Report
	platform shell.Platform
	parts    []facts.Part   // the clusters of an input that has several
	past     []*analysis    // of the set's history, the oldest first
	earlier  *report.Report // of its pasted texts before a repair; may be nil
}

func newAnalysis(ctx context.Context, set *bundle.Set, o Options) (*analysis, error) {
	if o.Rules == nil {
		o.Rules = All()
	}
	if o.Witnesses == nil {
		o.Witnesses = facts.Witnesses()
	}
	if o.Kubeadm == nil {
		o.Kubeadm = facts.Kubeadm
	}
	if o.Clock == nil {
		o.Clock = clocks.Correct
	}
	if o.Mixed == nil {
		o.Mixed = facts.Mixed
	}
	if err := analyze.Validate(o.Rules); err != nil {
		return nil, err
	}
	for _, r := range o.Rules {
		o.Signatures = append(slices.Clip(o.Signatures), r.Signatures...)
	}
	r := &report.Report{
		APIVersion: report.APIVersion, Kind: report.Kind,
		Tool:   report.Tool{Name: "coldplane", Version: o.Version, Rules: len(o.Rules)},
		Target: o.Target, Timeline: []report.Event{}, Facts: map[string]any{},
	}
	if custom := slices.DeleteFunc(slices.Clone(o.Rules), func(r *analyze.Rule) bool { return r.File == "" }); len(custom) > 0 {
		r.CustomRules = Docs(custom)
	}
	o.LatestPatch = o.LatestPatch || o.Target == report.NextMinor
	e := withPrinted(analyze.New(ctx, set, o.Options), o.Options)
	r.Inputs = inputs(e)
	if o.Target == report.NextMinor {
		o.Target = plan.NextMinor(e)
		e.SetTarget(o.Target)
		r.Target = cmp.Or(o.Target, r.Target)
	}
	return &analysis{options: o, engine: e, report: r}, nil
}

// runRules gets the findings and results, and the time that they hold for.
func (a *analysis) runRules() (err error) {
	e, r := a.engine, a.report
	if r.Findings, r.Results, err = e.Evaluate(a.options.Rules); err != nil {
		return err
	}
	if a.parts, err = apart(e, a.options, a.options.Rules, &r.Findings, &r.Results); err != nil {
		return err
	}
	now := e.ReferenceTime(nil)
	if seen := e.AsOf(nil).Time; !seen.Equal(now.Time) {
		r.StateAsOf = &seen
	}
	if r.AsOfSource, r.AsOfDetail = now.Source, now.Detail; !now.Time.IsZero() {
		r.AsOf = &now.Time
	} else if today := e.ExpiryTime(nil); !today.IsZero() {
		r.ExpiryAsOf = &today
	}
	a.platform = platformOf(e)
	return nil
}

// explainGaps keeps the gaps that this kind of cluster can have.
func (a *analysis) explainGaps() {
	e, r := a.engine, a.report
	dropKubeadmGaps(a.platform, r.Results)
	dropEtcdGaps(e, r.Results)
}

// describeState adds the inventory and the timeline.
func (a *analysis) describeState() {
	e, r := a.engine, a.report
	maps.Copy(r.Facts, facts.Inventory(e, a.parts))
	r.Timeline, r.ChangeGaps = facts.Timeline(e), change.Gaps(e.Ctx(nil))
}

// decide writes the verdict, the recovery plan and the upgrade plan.
func (a *analysis) decide(explain cause.Explainer) {
	e, r := a.engine, a.report
	builtIn := map[string]bool{}
	for _, rule := range All() {
		builtIn[rule.ID] = true
	}
	d := diagnosis.Diagnosis{Engine: e, Report: r, Platform: a.platform, Rules: a.options.Rules, AllRules: All(), Clusters: clustersOf(a.parts), Parts: a.parts,
		BuiltIn: func(rule string) bool { return builtIn[rule] }, Explain: explain}
	waivers, now := withCurrentNames(a.options.Waivers, r.Inputs), e.ReferenceTime(nil).Time
	d.Waiver = func(f report.Finding) (*report.Waiver, msg.Text) { return waiverFor(f, waivers, now) }
	r.Findings = slices.Concat(r.Findings, a.openFaults(), a.lostData())
	d.WriteFindings()
	suppressResults(r)
	listNotUnderstood(e, r)
	d.Decide()
	a.addHistory()
	a.addRepaired()
	addOnsets(r, e.Messages())
	r.Sort()
	if r.Plan = plan.Make(e, r); r.Plan != nil {
		r.Verdict.Upgrade = r.Plan.Summary
	}
}

// finish adds what is known only after all else: the files that nothing read, the lines around
// the evidence, and the messages that were rendered. Last, it masks the secrets that the report quotes.
func (a *analysis) finish() {
	listNotRead(a.engine.Set(), a.report)
	if !a.options.NoContext {
		addContext(a.engine, a.report)
	}
	if a.options.CaseFile && a.engine.Set().Redacted() {
		a.report.Facts[report.FactCaseFile] = casefile.Of(a.engine, a.report)
	}
	a.report.Messages = messagesOf(a.report, a.engine, a.parts)
	engines := []*analyze.Engine{a.engine}
	for _, p := range a.parts {
		engines = append(engines, p.Engine)
	}
	if secrets.Mask(secrets.ReadBy(engines...), a.report, a.engine.Messages()) {
		a.report.Messages = messagesOf(a.report, a.engine, nil)
	}
}

func inputs(e *analyze.Engine) []report.Input {
	set := e.Set()
	var out []report.Input
	for _, in := range set.Inputs {
		x := report.Input{ID: in.ID, Path: in.Path, Format: string(in.Format), Node: in.Node, State: in.State, Detail: in.Detail}
		if !in.CollectedAt.IsZero() {
			t := in.CollectedAt.UTC()
			x.CollectedAt = &t
		}
		if v := in.Verification; v != nil && v.Header != nil {
			x.CaseID, x.Fingerprint = v.Header.CaseID, v.Fingerprint
		}
		for _, note := range in.Notes {
			x.Notes = append(x.Notes, e.Render(note))
		}
		for _, r := range in.Refusals {
			x.Refused = append(x.Refused, report.Refusal{Name: r.Name, Why: r.Why})
		}
		if in.RefusalsDropped > 0 {
			x.Refused = append(x.Refused, report.Refusal{Name: "…", Why: fmt.Sprintf("and %d more", in.RefusalsDropped)})
		}
		out = append(out, x)
	}
	for _, p := range set.Problems {
		out = append(out, report.Input{ID: "", Path: p.Evidence, State: "unusable", Detail: p.Detail})
	}
	return out
}

// FillDigests waits for the inputs' digests and writes them into the report.
func FillDigests(set *bundle.Set, r *report.Report) {
	set.WaitDigests()
	for i, in := range set.Inputs {
		r.Inputs[i].SHA256 = in.SHA256
	}
}
