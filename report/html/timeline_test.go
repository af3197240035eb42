package html

import (
	"strings"
	"testing"
	"time"

	"coldplane/report"
)

func TestNoEmptyLane(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	r := &report.Report{
		Facts:    map[string]any{report.FactIncident: report.Incident{From: now, To: now.Add(time.Hour)}},
		Timeline: []report.Event{{Time: now.AddDate(-1, 0, 0), Source: "files"}, {Time: now, Source: "etcd"}},
	}
	var page strings.Builder
	if err := Write(&page, r, report.Options{}); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(page.String(), `class="lane"`); n != 1 {
		t.Errorf("%d lanes, but only etcd has an event near the incident", n)
	}
}
