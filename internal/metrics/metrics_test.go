package metrics_test

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"
	"time"

	"coldplane/internal/metrics"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
	"coldplane/report/reporttest"
)

func written(t *testing.T, r *report.Report) string {
	t.Helper()
	var b bytes.Buffer
	if err := metrics.Write(&b, r, report.Options{}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestPromtoolAccepts(t *testing.T) {
	promtool := testenv.Tool(t, "promtool")
	for name, r := range map[string]*report.Report{"sample": reporttest.Sample(), "hostile": reporttest.Hostile(), "audit": reporttest.Audit(),
		"anonymized": {Anonymized: "HELP\nx"}, "zero": {}} {
		c := exec.Command(promtool, "check", "metrics")
		c.Stdin = strings.NewReader(written(t, r))
		if out, err := c.CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %s", name, err, out)
		}
	}
}

func TestUnknownIsLeftOut(t *testing.T) {
	r := &report.Report{
		AsOf: new(time.Unix(100, 0)), AsOfSource: "given",
		Verdict: report.Verdict{Control: report.PlaneUnknown, Incident: report.IncidentUnknown},
		Results: []report.Result{{Rule: "PKI101", Outcome: report.Unknown}},
		Facts: map[string]any{
			report.FactCertificates: []report.Certificate{{Path: "ca.crt", Missing: true}},
			report.FactStore:        []report.Store{{Path: "unreadable"}, {Path: "off", Quota: new(int64(-1))}},
		},
	}
	out := written(t, r)
	for line := range strings.Lines(out) {
		if !strings.Contains(line, "coldplane_checks") {
			t.Errorf("written of nothing: %s", line)
		}
	}
	if !strings.Contains(out, "coldplane_checks{outcome=\"unknown\"} 1\n") {
		t.Errorf("the skipped check is not counted:\n%s", out)
	}
}

func TestOfEqualSeriesTheWorstIsWritten(t *testing.T) {
	long := strings.Repeat("x", 400)
	out := written(t, &report.Report{Facts: map[string]any{
		report.FactCertificates: []report.Certificate{{Path: "ca.crt"}, {Path: "ca.crt", NotAfter: time.Unix(200, 0)}, {Path: "ca.crt", NotAfter: time.Unix(100, 0)}},
		report.FactStore:        []report.Store{{Path: long + "a", Size: 1}, {Path: long + "b", Size: 2}},
	}})
	for series, value := range map[string]string{"coldplane_certificate_expiration_timestamp_seconds{": `used="false"} 100`, "coldplane_etcd_database_size_bytes{": `…"} 2`} {
		if strings.Count(out, series) != 1 || !strings.Contains(out, value+"\n") {
			t.Errorf("want one %s…%s:\n%s", series, value, out)
		}
	}
}

func TestEvidenceTime(t *testing.T) {
	at := func(s int64) *time.Time { return new(time.Unix(s, 0)) }
	for want, r := range map[int64]*report.Report{
		20: {AsOf: at(30), Inputs: []report.Input{{Node: "a", CollectedAt: at(10)}, {Node: "a", CollectedAt: at(30)}, {Node: "b", CollectedAt: at(20)}, {Node: "c"}}},
		40: {AsOf: at(99), AsOfSource: "given", StateAsOf: at(40)},
		50: {AsOf: at(50), AsOfSource: "inferred"},
	} {
		if got := metrics.EvidenceTime(r).Unix(); got != want {
			t.Errorf("got %d, want %d", got, want)
		}
	}
}
