package verdict

import (
	"testing"
	"time"

	"coldplane/internal/advice/shell"
	"coldplane/internal/diagnosis/cause"
	"coldplane/report"
)

// An incident is described by the first sentence of the finding that began it.
func TestIncidentWhyIsShort(t *testing.T) {
	at := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	for message, want := range map[string]string{
		"Peer cp1 (27ab) has been unreachable since noon (failed to dial (refused). Retrying). Look there.": "Peer cp1 (27ab) has been unreachable since noon (failed to dial (refused). Retrying).",
		"No remark. More.": "No remark.",
		"left (open":       "left (open",
	} {
		r := &report.Report{Findings: []report.Finding{{Rule: "QRM107", Severity: report.High, ObservedAt: &at, Message: message}}}
		if in := incident(r); in == nil || in.Why != want {
			t.Errorf("%q: %+v, want %q", message, in, want)
		}
	}
}

// Nothing stands still because of a risk.
func TestRiskIsNoIncident(t *testing.T) {
	at := time.Date(2026, 5, 1, 10, 0, 0, 0, time.UTC)
	asOf := at.Add(5 * time.Minute)
	r := &report.Report{AsOf: &asOf,
		Findings: []report.Finding{{Rule: "PKI102", Kind: report.Risk, Severity: report.High}},
		Timeline: []report.Event{{Time: at, Kind: report.EventMark, Source: "etcd", Text: "last write", Benign: true}}}
	if in := incident(r); in != nil {
		t.Errorf("%+v", in)
	}
	r.Findings = append(r.Findings, report.Finding{Rule: "NOD106", Severity: report.High})
	if in := incident(r); in == nil || !in.From.Equal(at) {
		t.Errorf("%+v", in)
	}
}

// Two incidents minutes apart are two: the latest is shown and the other named. A
// cause that was there since the first makes one of them.
func TestEarlierIncident(t *testing.T) {
	at := func(minute int) time.Time { return time.Date(2026, 5, 1, 10, minute, 0, 0, time.UTC) }
	sign := func(minute int, kind string) report.Event {
		return report.Event{Time: at(minute), Kind: kind, Source: "etcd", Text: "sign"}
	}
	for _, c := range []struct {
		name     string
		observed int // minute of the finding that heads the report
		events   []report.Event
		from     int
		earlier  bool
	}{
		{"two", 9, []report.Event{sign(0, report.EventMark), sign(1, report.EventMark), sign(2, report.EventOver), sign(8, report.EventMark)}, 8, true},
		{"one cause since the first", 0, []report.Event{sign(0, report.EventMark), sign(2, report.EventOver), sign(8, report.EventMark)}, 0, false},
		{"a leader for a moment", 9, []report.Event{sign(0, report.EventMark), sign(2, report.EventOver), sign(3, report.EventMark), sign(8, report.EventMark)}, 0, false},
		{"silence is no recovery", 9, []report.Event{sign(0, report.EventMark), sign(8, report.EventMark)}, 0, false},
	} {
		asOf, seen := at(20), at(c.observed)
		r := &report.Report{AsOf: &asOf, Facts: map[string]any{}, Timeline: c.events,
			Findings: []report.Finding{{ID: "1", Rule: "CAP101", Severity: report.Critical, Confidence: report.Certain, ObservedAt: &seen, Message: "m"}}}
		Write(r, cause.Find(CaseOf(r, nil, nil)), nil, shell.Kubeadm)
		in, _ := report.Fact[report.Incident](r, report.FactIncident)
		if !in.From.Equal(at(c.from)) || !in.To.Equal(asOf) || (in.Earlier != nil) != c.earlier {
			t.Errorf("%s: %+v", c.name, in)
		}
		if c.earlier && (!in.Earlier.From.Equal(at(0)) || !in.Earlier.To.Equal(at(1))) {
			t.Errorf("%s: earlier %+v", c.name, in.Earlier)
		}
	}
}
