package runner

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"coldplane/lab/internal/scenario"
)

// A Report is what the lab reads of coldplane's JSON report, and the text report beside it.
type Report struct {
	Verdict struct {
		State    string
		Claim    string
		Incident string
		Control  string
		Starting bool
		Headline string
		Summary  string
	}
	Facts struct {
		Matrix struct {
			Rows []struct{ Name, State string }
		}
	}
	Findings        []Finding
	Recovery        *Plan
	LaterRecoveries []Plan
	Choices         []Plan // Recovery is the first of them, or nil
	Results         []struct{ Rule, Outcome, Detail string }

	Text      string `json:"-"` // the default report
	Checklist string `json:"-"`
	Script    string `json:"-"` // the file, which exists if there is a plan
}

// A Finding is one finding of a report.
type Finding struct {
	ID, Rule, Severity, Kind, Reason, Component, Confidence, Node, Subject, Message string

	Args    json.RawMessage
	EndedAt string
	Fix     []Step
}

// A Plan is a report's way to recovery.
type Plan struct {
	Plan    string
	Finding string
	Title   string
	Loses   string
	Keeps   Keeps // of a choice
	Steps   []Step
	Later   []Plan `json:"-"` // for further causes
}

// Keeps is the data directory that an option goes on with.
type Keeps struct{ Node, Path string }

// A Step is one step of a plan.
type Step struct {
	Text, Node, Command, Diff, Check, Expect string

	WaitSeconds int
	CheckWaits  bool
	Brief       Brief
	Confirm     struct{ Gone []string } // the machines that the operator confirms to be gone for good
}

// A Brief is a step as the default report has it.
type Brief struct {
	Command, Check, Expect, Note string
	Minor                        bool
}

func (f Finding) String() string {
	return fmt.Sprintf("%s %s (%s, %s): %s", f.Rule, f.Reason, f.Severity, f.Node, f.Message)
}

// Headline returns the finding that the verdict names.
func (r *Report) Headline() (Finding, bool) {
	i := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.ID == r.Verdict.Headline })
	if i < 0 {
		return Finding{}, false
	}
	return r.Findings[i], true
}

// InternalErrors returns the checks that ended in an error.
func (r *Report) InternalErrors() (all []string) {
	for _, result := range r.Results {
		if result.Outcome == "error" {
			all = append(all, result.Rule+": "+result.Detail)
		}
	}
	return all
}

func (r *Report) checkNoInternalError() error {
	if all := r.InternalErrors(); all != nil {
		return fmt.Errorf("checks ended in an error: %s", strings.Join(all, "; "))
	}
	return nil
}

// choose makes the option that keeps a directory the report's plan. It does nothing without a choice.
// Without a path, the plan that the report favors stays.
func (r *Report) choose(path string) error {
	var offered []string
	for _, option := range r.Choices {
		if option.Keeps.Path == path {
			r.Recovery = &option
			return nil
		}
		offered = append(offered, option.Keeps.Path)
	}
	if offered != nil && (path != "" || r.Recovery == nil) {
		return fmt.Errorf("the report offers a choice of %q, and expect.choose is %q", offered, path)
	}
	return nil
}

func (r *Report) checkCause(want scenario.Expect) error {
	f, ok := r.Headline()
	if !ok {
		return fmt.Errorf("no headline, want %s: %s", want.Reason, r.Verdict.Summary)
	}
	if !slices.Contains(strings.Split(want.Reason, "|"), f.Reason) {
		return fmt.Errorf("want %s, but the headline is %s", want.Reason, f)
	}
	for _, text := range want.Mentions {
		if !strings.Contains(f.Subject+"\n"+f.Message+"\n"+string(f.Args), text) {
			return fmt.Errorf("the headline does not mention %q: %s", text, f)
		}
	}
	return nil
}

// printedPlan is PrintedPlan for a plan that must be the expected one.
func (r *Report) printedPlan(want string) (*Plan, error) {
	if r.Recovery == nil {
		return nil, fmt.Errorf("no plan, want %s", want)
	}
	if r.Recovery.Plan != want {
		return nil, fmt.Errorf("the plan is %s, want %s", r.Recovery.Plan, want)
	}
	return r.PrintedPlan()
}

// HasPlan reports a plan for the headline or for another cause.
func (r *Report) HasPlan() bool { return r.Recovery != nil || len(r.LaterRecoveries) > 0 }

// PrintedPlan returns the report's plans. The commands of the headline's are as the checklist prints them, indented and wrapped.
func (r *Report) PrintedPlan() (*Plan, error) {
	if r.Recovery == nil {
		plan := r.LaterRecoveries[0]
		plan.Later = r.LaterRecoveries[1:]
		return &plan, nil
	}
	return asPrinted(r.planOfJSON(), r.Checklist)
}

func (r *Report) planOfJSON() Plan {
	plan := *r.Recovery
	plan.Steps, plan.Later = slices.Clone(plan.Steps), r.LaterRecoveries
	return plan
}

// plainPlan is the headline's plan as the default report prints it.
func (r *Report) plainPlan() (*Plan, error) {
	plan := r.planOfJSON()
	for i, s := range plan.Steps {
		plan.Steps[i] = Step{Text: s.Text, Node: s.Node, Command: s.Brief.Command, Diff: s.Diff, Check: s.Brief.Check, Expect: s.Brief.Expect, WaitSeconds: s.WaitSeconds, Brief: s.Brief}
	}
	if !slices.ContainsFunc(plan.Steps, func(s Step) bool { return s.Command != "" }) {
		return nil, errors.New("the default report has only the outline")
	}
	return asPrinted(plan, r.Text)
}

// asPrinted finds the commands of a plan in a text.
func asPrinted(plan Plan, rest string) (*Plan, error) {
	for i := range plan.Steps {
		for _, lines := range []*string{&plan.Steps[i].Command, &plan.Steps[i].Check} {
			if *lines == "" {
				continue
			}
			words := strings.Fields(regexp.QuoteMeta(*lines))
			at := regexp.MustCompile(`(?m)^ *` + strings.Join(words, `(?:\s|\\\n)+`) + `$`).FindStringIndex(rest)
			if at == nil {
				return nil, fmt.Errorf("the text report lacks this command of step %d: %s", i+1, *lines)
			}
			*lines, rest = rest[at[0]:at[1]], rest[at[1]:]
		}
	}
	return &plan, nil
}

// checkQuiet checks that nothing serious goes on.
func (r *Report) checkQuiet() error {
	var err error
	if r.Verdict.Incident == "ongoing" {
		err = fmt.Errorf("an incident goes on: %s", r.Verdict.Summary)
	}
	for _, f := range r.Findings {
		if (f.Severity == "high" || f.Severity == "critical") && f.EndedAt == "" {
			err = errors.Join(err, fmt.Errorf("not ended: %s", f))
		}
	}
	return err
}

// checkHarmless allows an incident that has ended, such as a reboot.
func (r *Report) checkHarmless() error {
	if r.HasPlan() || len(r.Choices) > 0 || !strings.HasPrefix(r.Text, "OK ") {
		return fmt.Errorf("want OK and no plan: %s", r.Verdict.Summary)
	}
	return r.checkQuiet()
}

func (r *Report) checkUntouched() error {
	if r.Verdict.Control != "up" || r.Verdict.Incident != "none" {
		return fmt.Errorf("the control plane is %q and the incident %q, want up and none: %s", r.Verdict.Control, r.Verdict.Incident, r.Verdict.Summary)
	}
	if r.Recovery != nil {
		return fmt.Errorf("an untouched cluster has the plan %s", r.Recovery.Plan)
	}
	return r.checkQuiet()
}
