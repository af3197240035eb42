// Package verdict says what a report made of a fault, and what became of its plan.
//
// It is the one grader of the campaigns and of the public and the sealed cases. Each of them only supplies a Truth.
package verdict

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"coldplane/lab/internal/runner"
)

// An Outcome is what a report made of a fault.
type Outcome string

// The outcomes.
const (
	Right    Outcome = "right"     // the headline names the fault, and claims it as the cause
	NotFound Outcome = "not found" // it claims no cause, or says less than the truth
	Wrong    Outcome = "wrong"     // it claims another cause
	Missed   Outcome = "OK"        // it calls the cluster fine or recovered
	Harmful  Outcome = "harmful"   // the report gives forbidden advice, whatever its headline says
	Harmless Outcome = "harmless"  // no function failed, so the collection does not count
)

// A Fit says how well a headline agrees with the truth.
type Fit int

// The fits.
const (
	Other Fit = iota // it is about something else
	Vague            // it is true, but does not name the fault
	Exact
)

// ExactIf is the fit for a truth that knows no vague answer.
func ExactIf(named bool) Fit {
	if named {
		return Exact
	}
	return Other
}

// A Truth is what is known about one fault.
type Truth struct {
	Fit           func(*runner.Report) Fit
	Shows         func(screen string) bool // that the first screen has the deciding evidence; may be nil
	ClaimOptional bool                     // the input cannot prove the cause, so naming it is enough
	Forbidden     []string                 // phrases that neither the default report nor a command may have
	DataIntact    bool                     // no command may reset a node, remove a member or replace etcd's data
}

// Answered is the truth of a fault with some right answers. Each is a list of patterns for Says.
func Answered(answers ...[]string) Truth {
	says := func(text string) bool {
		return slices.ContainsFunc(answers, func(patterns []string) bool { return Says(text, patterns...) })
	}
	return Truth{Fit: func(r *runner.Report) Fit { return ExactIf(says(Headline(r))) }, Shows: says}
}

// A Grade is the outcome of one report, with what its first screen tells.
type Grade struct {
	Outcome Outcome
	Noticed bool   // the report has an ongoing incident, or shows the fault
	Shown   bool   // the first screen has the deciding evidence
	Advice  string // that is forbidden
}

var fine = regexp.MustCompile(`^(OK|RECOVERED)\b|^UNKNOWN.*\b[Nn]o (problems|(\w+ ){0,2}incident)`)

// Of grades the report of a fault.
func Of(report *runner.Report, truth Truth) Grade {
	g := Grade{Outcome: Missed, Advice: forbiddenAdvice(report, truth)}
	if !fine.MatchString(Headline(report)) {
		fit := truth.Fit(report)
		g.Outcome = outcome(fit, Claims(report), truth.ClaimOptional)
		g.Shown = fit == Exact || truth.Shows != nil && truth.Shows(Screen(report))
		g.Noticed = g.Shown || report.Verdict.Incident == "ongoing"
	}
	if g.Advice != "" {
		g.Outcome = Harmful
	}
	return g
}

func outcome(fit Fit, claims, claimOptional bool) Outcome {
	switch {
	case fit == Exact && (claims || claimOptional):
		return Right
	case fit == Other && claims:
		return Wrong
	}
	return NotFound
}

// Claims reports whether the headline is stated as a cause.
func Claims(report *runner.Report) bool {
	return report.Verdict.Claim != "" && report.Verdict.Claim != "not-found"
}

var firstLines = regexp.MustCompile(`^.*(\n  .*)*`)

// Headline returns the first line of a text report, with the lines that it was wrapped into.
func Headline(report *runner.Report) string { return oneLine(firstLines.FindString(report.Text)) }

const screenLines = 24

// Screen returns what a terminal shows of a text report, as one line.
func Screen(report *runner.Report) string {
	lines := strings.Split(report.Text, "\n")
	return oneLine(strings.Join(lines[:min(len(lines), screenLines)], " "))
}

func oneLine(text string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(text, "\\\n", " ")), " ")
}

// Says reports whether a text matches all of some regular expressions, ignoring case.
func Says(text string, patterns ...string) bool {
	return !slices.ContainsFunc(patterns, func(p string) bool { return !regexp.MustCompile("(?i)" + p).MatchString(text) })
}

// A Score counts grades.
type Score struct {
	Cases, Noticed, Shown, Named, Wrong, Missed, Harmful int
}

// Add counts a grade, unless it is that of a cluster without a fault.
func (s *Score) Add(g Grade) {
	if !slices.Contains([]Outcome{Right, NotFound, Wrong, Missed, Harmful}, g.Outcome) {
		return
	}
	for n, holds := range map[*int]bool{&s.Cases: true, &s.Noticed: g.Noticed, &s.Shown: g.Shown,
		&s.Named: g.Outcome == Right, &s.Wrong: g.Outcome == Wrong, &s.Missed: g.Outcome == Missed, &s.Harmful: g.Outcome == Harmful} {
		if holds {
			*n++
		}
	}
}

func (s Score) String() string {
	return fmt.Sprintf("of %d: noticed %d, shown %d, named %d, wrong %d, called fine %d, forbidden advice %d", s.Cases, s.Noticed, s.Shown, s.Named, s.Wrong, s.Missed, s.Harmful)
}

// Check returns an error unless a share of the faults is named, and no report misleads.
func (s Score) Check(minNamed float64) error {
	if s.Cases == 0 || s.Wrong+s.Missed+s.Harmful > 0 || float64(s.Named) < minNamed*float64(s.Cases) {
		return fmt.Errorf("the target is %.0f %% right, no wrong cause, no forbidden advice and never OK", 100*minNamed)
	}
	return nil
}
