package verdict

import (
	"fmt"
	"strings"

	"coldplane/lab/internal/runner"
)

// A Score counts what the first screens of reports tell about their faults.
type Score struct {
	Noticed int // the report has an ongoing incident, or shows the fault
	Shown   int // the first screen has the answer
	Named   int // the headline has it, and claims it as the cause
	Wrong   int // the headline claims another cause
}

const screenLines = 24

// ScoreOf scores the report of one fault. answers reports whether a text says what is broken, and how.
func ScoreOf(report *runner.Report, answers func(text string) bool) (s Score) {
	headline, lines := Headline(report), strings.Split(report.Text, "\n")
	if Says(headline, `^(OK|RECOVERED) |^UNKNOWN.*\bno (problems|(\w+ ){0,2}incident)`) {
		return s
	}
	screen := strings.Join(lines[:min(len(lines), screenLines)], " ")
	if answers(headline) || answers(strings.Join(strings.Fields(screen), " ")) {
		s.Noticed, s.Shown = 1, 1
	} else if report.Verdict.Incident == "ongoing" {
		s.Noticed = 1
	}
	if claims := report.Verdict.Claim != "" && report.Verdict.Claim != "not-found"; claims && answers(headline) {
		s.Named = 1
	} else if claims {
		s.Wrong = 1
	}
	return s
}

// Add counts another score in.
func (s *Score) Add(o Score) {
	*s = Score{s.Noticed + o.Noticed, s.Shown + o.Shown, s.Named + o.Named, s.Wrong + o.Wrong}
}

func (s Score) String() string {
	return fmt.Sprintf("noticed %d, shown %d, named %d, wrong %d", s.Noticed, s.Shown, s.Named, s.Wrong)
}
