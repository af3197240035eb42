package story_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/story"
	"coldplane/report"
)

// failingUntil is the report on a bundle of a time, at which a fault goes on. Its logs show failures since the start.
func failingUntil(second float64, fault string) *report.Report {
	return &report.Report{Facts: map[string]any{
		report.FactStates: []report.Lane{{Spans: []report.Span{{From: at(0), To: at(second), State: report.SpanFailing}}}},
		report.FactIncidents: []report.Outage{{From: at(0), Cause: &report.Cause{Text: fault, Finding: fault},
			Story: []report.Moment{{Time: at(0), Part: report.PartFailure}, {Time: at(second - 100), Part: report.PartChange}}}},
	}}
}

func TestOneFaultDoesNotHideAnother(t *testing.T) {
	for earlier, want := range map[string]string{"key": "key at 00:00, port at 08:20", "port": "port at 00:00"} {
		r := failingUntil(600, "port")
		story.Prepend(analyze.New(t.Context(), &bundle.Set{Shared: &bundle.Node{}}, analyze.Options{}), r, []*report.Report{failingUntil(200, earlier)})
		var told []string
		for _, o := range r.Incidents() {
			told = append(told, fmt.Sprint(o.Cause.Text, " at ", o.From.Format(time.TimeOnly)[3:]))
		}
		if got := strings.Join(told, ", "); got != want {
			t.Errorf("after a fault of the %s: %s", earlier, got)
		}
	}
}
