//go:build linux

package rehearse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/cmd/coldplane/internal/rehearse/programs"
	"coldplane/internal/model/rehearsed"
	"coldplane/internal/model/secrets"
	"coldplane/report"
)

// An Outcome is the answer for a step or a whole rehearsal.
type Outcome string

// The outcomes.
const (
	Passed     Outcome = "passed"
	Failed     Outcome = "failed"
	Incomplete Outcome = "incomplete"
)

// A Result is what a rehearsal has shown.
type Result struct {
	APIVersion string             `json:"apiVersion"`
	Kind       string             `json:"kind"`
	Outcome    Outcome            `json:"result"`
	Summary    string             `json:"summary"`
	Steps      []*Step            `json:"steps"`
	Warnings   []string           `json:"warnings,omitempty"` // grave risks in the files, which do not keep a program from starting
	NotTried   []string           `json:"notTried"`           // what was replaced or left out, beside the Doubts of the steps
	Gaps       []Gap              `json:"gaps,omitempty"`
	Backups    []*Backup          `json:"backups,omitempty"`
	Programs   []programs.Program `json:"programs"`
	Audit      *report.Report     `json:"audit,omitempty"` // with a target
}

// A Step is one question to the programs.
type Step struct {
	Subject string   `json:"subject"` // a node or a snapshot
	Name    string   `json:"name"`
	Outcome Outcome  `json:"result"`
	Message string   `json:"message"`
	Doubts  []string `json:"doubts,omitempty"` // what keeps it from passing, and is no fault of the input
	File    string   `json:"file,omitempty"`   // the user's own, at which it failed
	Line    int      `json:"line,omitempty"`
	Error   string   `json:"error,omitempty"` // in the program's words

	at bundle.Ref
}

// A Backup is a snapshot that was drilled.
type Backup struct {
	Path           string    `json:"path"`
	LastWrite      time.Time `json:"lastWrite,omitzero"`
	AgeSeconds     int64     `json:"ageSeconds,omitempty"`
	RestoreSeconds float64   `json:"restoreSeconds,omitempty"` // until the API server answered
	Types          []Count   `json:"types"`
	Unread         int64     `json:"unread,omitempty"` // objects that a gap has kept from being listed
}

// A Count compares coldplane's reader with the API server.
type Count struct {
	Resource    string `json:"resource"`
	Stored      int64  `json:"stored"`
	Listed      int64  `json:"listed"`
	Undecrypted int64  `json:"undecrypted,omitempty"` // stored objects that a gap covers
}

// pass leaves a step with doubts incomplete.
func (s *Step) pass(format string, args ...any) {
	if s.Message = fmt.Sprintf(format, args...); len(s.Doubts) == 0 {
		s.Outcome = Passed
	}
}

func (s *Step) fail(at bundle.Ref, format string, args ...any) {
	s.Outcome, s.Message, s.at = Failed, fmt.Sprintf(format, args...), at
	if s.File, s.Line = cmp.Or(at.Origin, at.Path), at.Line; at.Key != "" || s.File == "/kubeadm-config.yaml" {
		s.File = "the ConfigMap kubeadm-config"
	}
}

func (s *Step) doubt(format string, args ...any) {
	if s.Doubts = addOnce(s.Doubts, fmt.Sprintf(format, args...)); s.Outcome == Passed {
		s.Outcome = Incomplete
	}
}

// reason is the one sentence about a step.
func (s *Step) reason() string {
	if s.Outcome == Incomplete && len(s.Doubts) > 0 {
		return s.Doubts[len(s.Doubts)-1]
	}
	return s.Message
}

func addOnce(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// conclude takes the outcome from the first of the worst steps.
func (r *Result) conclude(passed string) {
	if r.Outcome, r.Summary = Passed, passed; len(r.Warnings) > 0 {
		r.Summary += " Read the warnings."
	}
	if names := r.namesOfGaps(true); names != nil {
		r.Summary += " Accepted gaps: " + strings.Join(names, ", ") + "."
	}
	if slices.ContainsFunc(r.Steps, func(s *Step) bool { return s.Outcome != Passed }) {
		r.Outcome, r.Summary = Incomplete, "A step did not finish."
	}
	for _, outcome := range []Outcome{Incomplete, Failed} {
		if i := slices.IndexFunc(r.Steps, func(s *Step) bool { return s.Outcome == outcome && (outcome == Failed || s.Doubts != nil) }); i >= 0 {
			r.Outcome, r.Summary = outcome, r.Steps[i].Subject+": "+strings.TrimSpace(strings.SplitAfter(r.Steps[i].reason(), ". ")[0])
		}
	}
}

// Gate is the outcome that decides the exit code. With a target, the audit counts too.
func (r *Result) Gate() Outcome {
	switch {
	case r.Audit == nil, r.Outcome == Failed:
	case r.Audit.Plan.State == report.PlanBlocked:
		return Failed
	case r.Audit.Plan.State == report.PlanUnknown:
		return Incomplete
	}
	return r.Outcome
}

func (r *Result) forAudit() (steps rehearsed.Steps) {
	for _, s := range r.Steps {
		step := rehearsed.Step{Node: s.Subject, Program: s.Name, At: s.at}
		switch s.Outcome {
		case Failed:
			step.Failure = s.reason()
		case Incomplete:
			step.Doubt = s.reason()
		}
		steps = append(steps, step)
	}
	return steps
}

// mask takes the secrets of the files that were read out of what the programs have said.
func (r *Result) mask(e *analyze.Engine) {
	var texts []*string
	for _, s := range r.Steps {
		texts = append(texts, &s.Message, &s.Error)
		for i := range s.Doubts {
			texts = append(texts, &s.Doubts[i])
		}
	}
	for i := range r.Warnings {
		texts = append(texts, &r.Warnings[i])
	}
	for i := range r.Gaps {
		texts = append(texts, &r.Gaps[i].Message)
	}
	carrier := &report.Report{}
	for _, text := range texts {
		carrier.Findings = append(carrier.Findings, report.Finding{Message: redact.String(*text)})
	}
	secrets.Mask(secrets.ReadBy(e), carrier, e.Messages())
	for i, text := range texts {
		*text = carrier.Findings[i].Message
	}
}
