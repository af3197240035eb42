package harmless

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/lab/internal/runner"
)

// minOK is the share of reports that must begin with OK.
const minOK = 0.9

// A Result is what coldplane said after one event.
type Result struct {
	Name      string
	FirstWord string
	Incident  bool     // the report has one that goes on
	Alarms    []string // an ongoing incident, and findings that the untouched cluster lacks
}

// judge compares a report with that of the same cluster before any event. risks are the
// rules that may report a risk, because a setting was changed.
func judge(name string, r, untouched *runner.Report, risks []string) Result {
	word, _, _ := strings.Cut(r.Text, " ")
	result := Result{Name: name, FirstWord: word, Incident: r.Verdict.Incident == "ongoing"}
	if result.Incident {
		result.Alarms = append(result.Alarms, "an incident goes on: "+r.Verdict.Summary)
	}
	for _, f := range r.Findings {
		had := slices.ContainsFunc(untouched.Findings, func(u runner.Finding) bool {
			return u.Rule == f.Rule && u.Subject == f.Subject && u.Severity == f.Severity
		})
		trueRisk := f.Kind == "risk" && slices.Contains(risks, f.Rule)
		if slices.Contains([]string{"medium", "high", "critical"}, f.Severity) && !had && !trueRisk {
			result.Alarms = append(result.Alarms, f.String())
		}
	}
	return result
}

// Results are those of one seed.
type Results []Result

func (rs Results) count() (alarmed, ok int) {
	for _, r := range rs {
		if len(r.Alarms) > 0 {
			alarmed++
		}
		if r.FirstWord == "OK" {
			ok++
		}
	}
	return alarmed, ok
}

// Print lists the reports that are not quiet and OK, and the totals.
func (rs Results) Print(w io.Writer) {
	for _, r := range rs {
		if len(r.Alarms) > 0 || r.FirstWord != "OK" {
			fmt.Fprintln(w, strings.Join(append([]string{r.FirstWord + " " + r.Name}, r.Alarms...), "\n    "))
		}
	}
	alarmed, ok := rs.count()
	incidents := slices.DeleteFunc(slices.Clone(rs), func(r Result) bool { return !r.Incident })
	fmt.Fprintf(w, "%d collections: %d with a false alarm, %d of them with an incident; %d begin with OK\n", len(rs), alarmed, len(incidents), ok)
}

// Check returns an error unless the results meet the campaign's targets.
func (rs Results) Check() error {
	switch alarmed, ok := rs.count(); {
	case len(rs) == 0:
		return errors.New("there is no collection to judge")
	case alarmed > 0:
		return fmt.Errorf("%d of %d collections raise a false alarm", alarmed, len(rs))
	case float64(ok) < minOK*float64(len(rs)):
		return fmt.Errorf("only %d of %d reports begin with OK", ok, len(rs))
	}
	return nil
}
