package rules

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/clocks"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/recovery"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/correlate"
	"coldplane/rules/plan"
)

// Options of Evaluate.
type Options struct {
	analyze.Options
	Version string          // of coldplane, for the report
	Rules   []*analyze.Rule // nil: all
	Waivers []Waiver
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
	rules := o.Rules
	if rules == nil {
		rules = All()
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
	if err := analyze.Validate(rules); err != nil {
		return nil, nil, err
	}
	custom := slices.DeleteFunc(slices.Clone(rules), func(r *analyze.Rule) bool { return r.File == "" })
	for _, r := range rules {
		o.Signatures = append(slices.Clip(o.Signatures), r.Signatures...)
	}
	e := analyze.New(ctx, set, o.Options)
	findings, results, err := e.Evaluate(rules)
	if err != nil {
		return nil, nil, err
	}
	parts, err := apart(e, o, rules, &findings, &results)
	if err != nil {
		return nil, nil, err
	}
	r := &report.Report{
		APIVersion: report.APIVersion, Kind: report.Kind,
		Tool:   report.Tool{Name: "coldplane", Version: o.Version, Rules: len(rules)},
		Target: o.Target, Inputs: inputs(set), Results: results, Timeline: []report.Event{},
	}
	if len(custom) > 0 {
		r.CustomRules = Docs(custom)
	}
	a := e.AsOf(nil)
	if r.AsOfSource, r.AsOfDetail = a.Source, a.Detail; !a.Time.IsZero() {
		r.AsOf = &a.Time
	} else if today := e.ExpiryTime(nil); !today.IsZero() {
		r.ExpiryAsOf = &today
	}
	platform := platformOf(e)
	dropKubeadmGaps(platform, results)
	dropEtcdGaps(e, results)
	openQuestions(e.Messages(), findings, results, rules, o.Target)
	passed(e, findings)
	repaired(e, findings)
	bygones(e, findings)
	calmEnded(findings)
	rightTimes(e, findings)
	findings = withoutExplainedFunctions(findings)
	r.Findings, r.Suppressed, r.Results = waive(e.Messages(), findings, results, o.Waivers, e.AsOf(nil).Time)
	traits := correlate.TraitsOf(rules)
	r.Findings = mergeSame(e.Messages(), r.Findings, traits)
	for _, fs := range [][]report.Finding{r.Findings, r.Suppressed} {
		attribute(e, parts, fs)
		for i := range fs {
			fs[i].Fix = look.For(platform, fs[i].Fix)
		}
	}
	r.Facts = facts.Inventory(e, parts)
	if len(parts) == 0 {
		addFunctions(e, r)
	}
	r.Timeline = facts.Timeline(e)
	clusters := clustersOf(parts)
	correlate.JudgeAndPlan(r, traits, clusters, func() {
		// A plan needs the state of one cluster, and a cause that a built-in rule has checked.
		if root := r.HeadlineFinding(); len(clusters) == 0 && root != nil && Find(root.Rule) != nil {
			recovery.Plan(e, platform, r)
		}
	})
	r.Verdict.Collect = collectInstead(platform, r.Verdict.Collect)
	r.Sort()
	if r.Plan = plan.Make(e, r); r.Plan != nil {
		r.Verdict.Upgrade = r.Plan.Summary
	}
	listNotRead(set, r)
	addContext(e, r)
	r.Messages = messagesOf(r, e, parts)
	return r, e, nil
}

// openQuestions completes BUN101, which cannot know what other rules answered:
// it names the grave ones that stay open on its node, and before an upgrade
// such a question makes the gap itself a finding of weight.
func openQuestions(messages *msg.Table, fs []report.Finding, results []report.Result, rules []*analyze.Rule, target string) {
	grave := map[string]bool{}
	for _, r := range rules {
		grave[r.ID] = !r.Evidence && slices.Contains(r.Severities, report.Critical)
	}
	for i := range fs {
		if fs[i].Rule != "BUN101" {
			continue
		}
		var open []string
		for _, r := range results {
			if r.Outcome == report.Unknown && r.Subject == fs[i].Node && grave[r.Rule] {
				open = append(open, r.Rule)
			}
		}
		if len(open) == 0 {
			continue
		}
		slices.Sort(open)
		fs[i].Message = messages.Render(msg.Sentences(msg.Plain(fs[i].Message), msg.Sprintf("Skipped because of it: %s.", msg.List(slices.Compact(open), 8))))
		if target != "" {
			fs[i].Severity = report.Medium
		}
	}
}

func inputs(set *bundle.Set) []report.Input {
	var out []report.Input
	for _, in := range set.Inputs {
		x := report.Input{ID: in.ID, Path: in.Path, Format: string(in.Format), Node: in.Node, State: in.State, Detail: in.Detail}
		if !in.CollectedAt.IsZero() {
			t := in.CollectedAt.UTC()
			x.CollectedAt = &t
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

// mergeSame joins findings whose evidence points at the very same places:
// the graver one stays, says what the other said and what to do about it (guard
// G9). A cause and what follows from it are two findings, whatever they point
// at: an expired certificate, and a static pod that lives on it.
func mergeSame(messages *msg.Table, fs []report.Finding, traits map[string]correlate.Traits) []report.Finding {
	key := func(f report.Finding) string {
		var parts []string
		for _, e := range f.Evidence {
			parts = append(parts, fmt.Sprintf("%s|%s|%d|%s|%s|%d|%d", e.Input, e.Path, e.Line, e.Pointer, e.Key, e.Revision, e.Offset))
		}
		slices.Sort(parts)
		return strings.Join(slices.Compact(parts), "\n")
	}
	at := map[string]int{}
	out := []report.Finding{}
	for _, f := range fs {
		k := key(f)
		i, ok := at[k]
		if !ok || !related(&f, &out[i], traits) {
			at[k] = len(out)
			out = append(out, f)
			continue
		}
		keep, drop := out[i], f
		if f.Severity.Rank() > keep.Severity.Rank() {
			keep, drop = f, keep
		}
		keep.Message = messages.Render(msg.Sprintf("%s Also (%s): %s", keep.Message, drop.Rule, drop.Message))
		for _, s := range drop.Fix {
			if !slices.Contains(keep.Fix, s) {
				keep.Fix = append(slices.Clip(keep.Fix), s)
			}
		}
		for _, l := range drop.References {
			if !slices.Contains(keep.References, l) {
				keep.References = append(slices.Clip(keep.References), l)
			}
		}
		out[i] = keep
	}
	return out
}

// related reports whether two findings are of one family, node, kind and component and neither
// follows from the other: only those say the same thing twice. Custom rules are never merged.
func related(a, b *report.Finding, traits map[string]correlate.Traits) bool {
	return a.Rule != b.Rule && a.Rule[:3] == b.Rule[:3] && a.Node == b.Node && a.Kind == b.Kind && a.Component == b.Component && Find(a.Rule) != nil &&
		!correlate.Explains(a, b, traits) && !correlate.Explains(b, a, traits)
}

// A Waiver accepts a finding, with a reason and a last day.
type Waiver struct {
	Rule    string    `json:"rule"`    // id
	Node    string    `json:"node"`    // "" for any
	Subject string    `json:"subject"` // "" for any
	Reason  string    `json:"reason"`
	Expires time.Time `json:"expires"` // zero: never
}

// expired says in words that a finding was waived and is not any more; "" when
// it never was.
func expired(f report.Finding, ws []Waiver, asOf time.Time) msg.Text {
	for _, w := range ws {
		if w.Rule == f.Rule && (w.Node == "" || w.Node == f.Node) && (w.Subject == "" || w.Subject == f.Subject) &&
			!w.Expires.IsZero() && !asOf.IsZero() && !asOf.Before(w.Expires) {
			return msg.Sprintf("Its waiver expired on %s (%s).", w.Expires.UTC().Format(time.DateOnly), w.Reason)
		}
	}
	return ""
}

// waive takes waived findings out. An expired waiver does not count; the
// finding says so.
func waive(messages *msg.Table, fs []report.Finding, rs []report.Result, ws []Waiver, asOf time.Time) (open, waived []report.Finding, results []report.Result) {
	open = []report.Finding{}
	left := map[string]bool{}
	gone := map[string]bool{}
	for _, f := range fs {
		i := slices.IndexFunc(ws, func(w Waiver) bool {
			return w.Rule == f.Rule && (w.Node == "" || w.Node == f.Node) && (w.Subject == "" || w.Subject == f.Subject) &&
				(w.Expires.IsZero() || asOf.IsZero() || asOf.Before(w.Expires))
		})
		key := f.Rule + "\x00" + f.Node
		if i < 0 {
			f.Message = messages.Render(msg.Sentences(msg.Plain(f.Message), expired(f, ws, asOf)))
			open = append(open, f)
			left[key], left[f.Rule] = true, true
			continue
		}
		f.Waiver = &report.Waiver{Reason: ws[i].Reason}
		if !ws[i].Expires.IsZero() {
			f.Waiver.Expires = ws[i].Expires.UTC().Format(time.DateOnly)
		}
		waived = append(waived, f)
		gone[key], gone[f.Rule] = true, true
	}
	results = slices.Clone(rs)
	for i, r := range results {
		key := r.Rule + "\x00" + r.Subject
		if r.Subject == "cluster" {
			key = r.Rule // its findings may be about one node
		}
		if r.Outcome == report.Fail && gone[key] && !left[key] {
			results[i].Outcome = report.Suppressed
		}
	}
	return open, waived, results
}
