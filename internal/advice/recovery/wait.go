package recovery

import (
	"fmt"
	"strings"

	"coldplane/internal/advice/shell"
	"coldplane/report"
)

// within is the shell function that repeats the function check for some seconds, until it succeeds and prints a text.
// It shows only the last try.
const (
	within       = "within"
	defineWithin = within + `() { local o t=$((SECONDS+$1)); until o=$(check 2>&1) && [[ $o == *"$2"* ]]; do ((SECONDS<t)) || fail "timed out. $o" || return; sleep 2; done; echo "$o"; }`
)

// waitFor makes the check of a step try again for some seconds, or changes how long it does.
func waitFor(s *report.Step, seconds int) {
	limit := func(program string, seconds int) string { return fmt.Sprintf("%s %d ", program, seconds) }
	switch {
	case seconds == 0 || s.Check == "":
		return
	case s.CheckWaits:
		s.Check = strings.NewReplacer(limit(within, s.WaitSeconds), limit(within, seconds), limit("timeout", s.WaitSeconds), limit("timeout", seconds)).Replace(s.Check)
	default:
		s.Check = "check() { " + s.Check + "; }; " + limit(within, seconds) + shell.Quote(s.Expect)
	}
	s.WaitSeconds, s.CheckWaits = seconds, true
}

// waiting is a check that waits for some conditions without a function of the plan's.
func waiting(conditions []string, seconds int) check {
	loop := "until " + strings.Join(conditions, " && ") + "; do sleep 2; done"
	return holds([]string{fmt.Sprintf("timeout %d sh -c %s", seconds, shell.Quote(loop))}, works, seconds)
}
