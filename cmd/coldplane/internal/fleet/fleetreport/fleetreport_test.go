package fleetreport

import (
	"bytes"
	"encoding/csv"
	"html"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"coldplane/cmd/coldplane/internal/fleet"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
	"coldplane/report/reporttest"
)

var asOf = time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)

// record is a working cluster, changed by edit.
func record(name string, edit func(*report.Report)) fleet.Record {
	r := &report.Report{AsOf: &asOf, Facts: map[string]any{}, Results: []report.Result{{Outcome: report.Pass}},
		Verdict: report.Verdict{Incident: report.IncidentNone, Control: report.PlaneUp}}
	edit(r)
	return fleet.Record{Status: fleet.Status{Cluster: name}, Report: r}
}

func audited(name, target, state string) fleet.Record {
	return record(name, func(r *report.Report) { r.Plan = &report.Plan{Target: target, State: state} })
}

func summarize(t *testing.T, target string, records ...fleet.Record) *Summary {
	t.Helper()
	s, err := Summarize(func(yield func(fleet.Record, error) bool) {
		for _, r := range records {
			yield(r, nil)
		}
	}, target, func(fleet.Record) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func written(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var b bytes.Buffer
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func text(t *testing.T, s *Summary, top int) string {
	return written(t, func(w io.Writer) error { return s.Text(w, 0, top) })
}

func TestOnlyWhatWasSeenWorkingIsUp(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*report.Report)
		want Status
	}{
		"working":        {func(*report.Report) {}, Up},
		"ended":          {func(r *report.Report) { r.Verdict.Incident = report.IncidentEnded }, Up},
		"ongoing":        {func(r *report.Report) { r.Verdict.Incident = report.IncidentOngoing }, Incident},
		"old and down":   {func(r *report.Report) { r.Verdict = report.Verdict{Control: report.PlaneDown} }, Incident},
		"old and up":     {func(r *report.Report) { r.Verdict.Incident = "" }, Unknown},
		"ended, unseen":  {func(r *report.Report) { r.Verdict = report.Verdict{Incident: report.IncidentEnded} }, Unknown},
		"workloads down": {func(r *report.Report) { r.Verdict.UserPlane = report.PlaneDown }, Unknown},
		"a check broke":  {func(r *report.Report) { r.Results = append(r.Results, report.Result{Outcome: report.Errored}) }, Unknown},
		"damaged input":  {func(r *report.Report) { r.Inputs = []report.Input{{State: "intact"}, {State: "damaged"}} }, Unknown},
		"no checks":      {func(r *report.Report) { r.Results = nil }, Unknown},
	} {
		s := summarize(t, "", record(name, c.edit))
		if label, _, _ := s.title(); s.Clusters[0].Status != c.want || (label == "OK") != (c.want == Up) || s.Incomplete(true) != (c.want == Unknown) {
			t.Errorf("%s: %s, %+v; want %s", name, label, s.Clusters[0], c.want)
		}
	}
}

func mixedFleet() []fleet.Record {
	return []fleet.Record{
		record("a", func(r *report.Report) {
			r.Findings = []report.Finding{
				{ID: "1", Rule: "UPG402", Title: "Stale member", Severity: report.Medium, Node: "cp1", Message: "A member is stale. More."},
				{ID: "2", Rule: "UPG402", Title: "Stale member", Severity: report.High},
				{ID: "3", Rule: "INF101", Severity: report.Info},
			}
			r.Plan = &report.Plan{Target: "v1.35.0", State: report.PlanBlocked, Blockers: []string{"1", "2"}}
			r.Facts[report.FactCertificates] = []report.Certificate{
				{Role: "unused", NotAfter: asOf.AddDate(-1, 0, 0)},
				{Role: "unreadable", UsedBy: []string{"etcd"}},
				{Role: "ca", UsedBy: []string{"etcd"}, NotAfter: asOf.AddDate(9, 0, 0)},
				{Role: "apiserver", Node: "cp1", UsedBy: []string{"kube-apiserver"}, NotAfter: asOf.AddDate(0, 0, -2), DaysLeft: new(-2)},
			}
			r.Facts[report.FactStore] = []report.Store{
				{Node: "cp1", Size: 3 << 20, Quota: new(int64(8 << 20)), Alarms: []report.Alarm{{Type: "NOSPACE"}}},
				{Node: "cp2", Size: 1 << 20, Quota: new(int64(2 << 20))},
				{Size: 9 << 20},
			}
			r.Facts[report.FactVersions] = []report.Version{
				{Component: "kube-apiserver", Version: "v1.34.10"}, {Component: "kube-apiserver", Version: "v1.34.9"},
				{Component: "kubelet", Version: "v1.31.0"}, {Component: "etcd cluster", Version: "3.5.0"},
			}
		}),
		record("b", func(r *report.Report) {
			r.Findings = []report.Finding{{ID: "1", Rule: "STA201", Title: "Wrong port", Severity: report.Critical, Message: "The port is wrong."}}
			r.Verdict = report.Verdict{Incident: report.IncidentOngoing, Control: report.PlaneDown, Headline: new("1")}
			r.Plan = &report.Plan{Target: "v1.35.0", State: report.PlanBlocked, Incident: "x"}
		}),
		record("c", func(r *report.Report) {
			r.Findings = []report.Finding{{Rule: "UPG402", Title: "Stale member", Severity: report.Low}}
			r.Plan = &report.Plan{Target: "v1.35.0", State: report.PlanUnknown, Open: []string{"UPG103"}}
			r.Verdict.Collect = []report.Collect{{What: "the etcd database"}}
			r.Facts[report.FactCertificates] = []report.Certificate{{Role: "ca", CA: true, UsedBy: []string{"etcd"}, NotAfter: asOf}}
		}),
		{Status: fleet.Status{Cluster: "d", Error: "not a bundle"}},
	}
}

func TestText(t *testing.T) {
	const want = `CRITICAL  4 clusters: 1 with an ongoing incident, 1 not analyzed, 2 up
Upgrade to v1.35.0: 2 blocked, 1 incomplete, 0 ready, 1 not checked
Reference times: 2026-06-01, unknown for 1 cluster

Clusters (1 shown, 3 more)
  b  incident  1 critical, upgrade blocked

Ongoing incidents
  b  control plane down  The port is wrong [STA201]

Not analyzed
  d  not a bundle

Upgrade blocked (1 shown, 1 more)
  a  2 findings, the first: cp1: A member is stale [UPG402]

Upgrade audit incomplete
  c  1 check lacked data. Collect the etcd database.

Next certificate expiries: unknown for 3 clusters
  a  2026-05-30  expired  apiserver on cp1, as of 2026-06-01

etcd databases nearest their quota: unknown for 3 clusters
  a  50.0%  1 MiB of 2 MiB on cp2, NOSPACE alarm

Commonest findings (1 shown, 1 more)
  HIGH  1 cluster  Stale member [UPG402], and low in 1 more

Versions in use (clusters)
  Kubernetes  v1.34.9 (1), v1.34.10 (1), unknown (3)
  etcd        v3.5 (1), unknown (3)

All rows: --top 0
`
	if got := text(t, summarize(t, "", mixedFleet()...), 1); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestCSV(t *testing.T) {
	lines := strings.Split(written(t, summarize(t, "", mixedFleet()...).CSV), "\r\n")
	for i, want := range map[int]string{
		1: "a,up,,,2026-06-01T00:00:00Z,up,,high,0,1,1,0,1,0,v1.35.0,blocked,\"2 findings, the first: cp1: A member is stale [UPG402]\",2,0," +
			"2026-05-30T00:00:00Z,-2,apiserver,cp1,1048576,2097152,50.00,true,cp2,v1.34.9 v1.34.10,v3.5",
		4: "d,error,not a bundle,,,,,,,,,,,,,not-checked,,,,,,,,,,,,,,",
	} {
		if lines[i] != want {
			t.Errorf("row %d:\n%s\nwant:\n%s", i, lines[i], want)
		}
	}
}

func TestTargets(t *testing.T) {
	plain := record("plain", func(*report.Report) {})
	mixed := []fleet.Record{audited("a", "v1.35.0", report.PlanReady), audited("b", "v1.36.0", report.PlanBlocked), plain}
	for _, c := range []struct {
		target     string
		records    []fleet.Record
		incomplete bool
		want       []string
	}{
		{"", []fleet.Record{plain}, false, []string{"Upgrade: not checked."}},
		{"", mixed, false, []string{"different targets (v1.35.0, v1.36.0): 1 blocked, 0 incomplete, 1 ready, 1 not checked", "b  v1.36.0", "plain  Analyzed without --target."}},
		{"v1.35.0", mixed, true, []string{"Upgrade to v1.35.0: 0 blocked, 0 incomplete, 1 ready, 2 not checked", "Analyzed for v1.36.0."}},
	} {
		s := summarize(t, c.target, c.records...)
		for _, want := range c.want {
			if got := text(t, s, 0); !strings.Contains(got, want) || s.Incomplete(false) != c.incomplete {
				t.Errorf("target %q: want %q and incomplete %v in:\n%s", c.target, want, c.incomplete, got)
			}
		}
	}
}

func TestHostileNamesAreEscapedAndLinked(t *testing.T) {
	dir := t.TempDir()
	pages := PagesDir(filepath.Join(dir, "a #1:?%.html"))
	names := append(reporttest.HostileStrings(), "prod", "Prod", "../up", `a\b`, strings.Repeat("n", 1000))
	var records []fleet.Record
	for i, name := range names {
		rec := record(name, func(*report.Report) {})
		if err := WritePage(t.Context(), pages, rec, report.Options{}); err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			rec.Report = reporttest.Hostile()
		}
		records = append(records, rec, fleet.Record{Status: fleet.Status{Cluster: name + "!", Error: name}})
	}
	s := summarize(t, "", records...)
	page := written(t, func(w io.Writer) error { return s.HTML(w, pages) })
	table := written(t, s.CSV)
	for format, out := range map[string]string{"text": text(t, s, 0), "csv": table, "html": page} {
		if err := reporttest.Harm(format, out); err != nil {
			t.Errorf("%s: %v", format, err)
		}
	}
	if rows, err := csv.NewReader(strings.NewReader(table)).ReadAll(); err != nil || len(rows) != len(records)+1 {
		t.Errorf("%d rows for %d clusters: %v", len(rows), len(records), err)
	}
	linked := map[string]bool{}
	for _, m := range regexp.MustCompile(`href="([^#"][^"]*)"`).FindAllStringSubmatch(page, -1) {
		u, err := url.Parse(html.UnescapeString(m[1]))
		if err == nil {
			_, err = os.Stat(filepath.Join(dir, u.Path))
		}
		if err != nil || u.Scheme != "" {
			t.Fatalf("link %s: %v", m[1], err)
		}
		linked[strings.ToLower(u.Path)] = true
	}
	if len(linked) != len(names) {
		t.Errorf("%d pages are linked for %d clusters", len(linked), len(names))
	}
}

func TestReportThatCannotBeOpenedIsListed(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink("gone", filepath.Join(dir, "a.json")); err != nil {
		testenv.Missing(t, "this system cannot make symbolic links: %v", err)
	}
	dest, err := fleet.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Summarize(Records(t.Context(), dest), "", nil)
	if err != nil || len(s.Clusters) != 1 || s.Clusters[0].Status != NoReport || !strings.HasPrefix(s.Clusters[0].Detail, "cannot open") {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestFlawsComeBeforeOtherReasons(t *testing.T) {
	c := newCluster(record("a", func(r *report.Report) {
		r.Verdict.Control = report.PlaneUnknown
		r.Results = []report.Result{{Rule: "BAD001", Outcome: report.Errored, Detail: "a.yaml:8: no such key"}}
	}), "")
	if c.Status != Unknown || c.Detail != "rule BAD001 could not run: a.yaml:8: no such key" {
		t.Errorf("got %+v", c)
	}
}

func TestShort(t *testing.T) {
	for runes, want := range map[int]string{7: "one…", 8: "one, two…", 12: "one, two…", 14: "one, two three"} {
		if got := clip("one, two three", runes); got != want {
			t.Errorf("%d runes: got %q, want %q", runes, got, want)
		}
	}
	if got := short(strings.Repeat("é", 2*maxText)); got != strings.Repeat("é", maxText)+"…" {
		t.Errorf("got %q", got)
	}
}
