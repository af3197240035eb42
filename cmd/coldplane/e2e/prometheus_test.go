package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/internal/tools/testenv"
)

const demoBundles = "../../../testdata/demo"

// scraped runs a command with -o prometheus, and returns the value of each series.
func scraped(t *testing.T, args ...string) map[string]float64 {
	t.Helper()
	code, out, errs := command(t, append(args, "-o", "prometheus")...)
	if code != exitOK {
		t.Fatalf("%q: exit %d: %s", args, code, errs)
	}
	if promtool := testenv.OptionalTool(t, "promtool"); promtool != "" {
		c := exec.Command(promtool, "check", "metrics")
		c.Stdin = strings.NewReader(out)
		if said, err := c.CombinedOutput(); err != nil {
			t.Errorf("%q: promtool: %v: %s", args, err, said)
		}
	}
	values := map[string]float64{}
	sample := regexp.MustCompile(`^(\w+(?:\{.*\})?) (\S+)\n$`)
	for line := range strings.Lines(out) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		m := sample.FindStringSubmatch(line)
		if m == nil {
			t.Fatalf("not a sample without a timestamp: %s", line)
		}
		value, err := strconv.ParseFloat(m[2], 64)
		if _, twice := values[m[1]]; twice || err != nil {
			t.Errorf("a duplicate, or no number: %s", line)
		}
		values[m[1]] = value
	}
	return values
}

func wantSeries(t *testing.T, got, want map[string]float64) {
	t.Helper()
	for series, value := range want {
		if v, ok := got[series]; !ok || v != value {
			t.Errorf("%s is %v (present: %v), want %v", series, v, ok, value)
		}
	}
}

func wantNoSeries(t *testing.T, got map[string]float64, prefixes ...string) {
	t.Helper()
	for series := range got {
		for _, prefix := range prefixes {
			if strings.HasPrefix(series, prefix) {
				t.Errorf("%s is written", series)
			}
		}
	}
}

func TestPrometheus(t *testing.T) {
	dest := t.TempDir()
	saved := filepath.Join(dest, "prod.json")
	collected := float64(time.Date(2026, 12, 26, 4, 24, 26, 0, time.UTC).Unix())
	got := scraped(t, "analyze", demoBundles, "--target", "v1.35", "--as-of", "2027-01-05", "--fail-on", "none", "--report", "json="+saved)
	r := parseReport(t, readFile(t, saved))
	wantSeries(t, got, map[string]float64{
		`coldplane_evidence_timestamp_seconds`:                                    collected,
		`coldplane_control_plane_state{state="degraded"}`:                         1,
		`coldplane_control_plane_state{state="up"}`:                               0,
		`coldplane_incident_state{state="ongoing"}`:                               1,
		`coldplane_upgrade_state{target="` + r.Plan.Target + `",state="blocked"}`: 1,
		`coldplane_headline_info{rule="RST101",severity="critical"}`:              1,
		`coldplane_findings{severity="critical"}`:                                 float64(r.Count("critical")),
		`coldplane_etcd_database_size_bytes{node="cp1",path="etcd/snapshot.db"}`:  1556480,
		`coldplane_etcd_database_quota_bytes{node="cp1",path="etcd/snapshot.db"}`: 2 << 30,
	})

	const apiserver = `coldplane_certificate_expiration_timestamp_seconds{node="cp1",path="/etc/kubernetes/pki/apiserver.crt",role="apiserver",used="true"}`
	if days := (got[apiserver] - collected) / 86400; days < 364 || days > 365 {
		t.Errorf("a new certificate of kubeadm expires in %v days", days)
	}
	certs := scraped(t, "certs", demoBundles, "--as-of", "2027-01-05")
	wantSeries(t, certs, map[string]float64{apiserver: got[apiserver], `coldplane_evidence_timestamp_seconds`: collected, `coldplane_certificate_findings{severity="critical"}`: 0})
	wantNoSeries(t, certs, "coldplane_findings", "coldplane_control_plane_state")

	if err := os.WriteFile(filepath.Join(dest, "cut.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	fleet := scraped(t, "fleet", "report", dest, "--exit-zero")
	want := map[string]float64{`coldplane_fleet_status{cluster="prod",status="incident"}`: 1, `coldplane_fleet_status{cluster="cut",status="error"}`: 1}
	for series, value := range got {
		if name, labels, ok := strings.Cut(series, "{"); ok {
			want[name+`{cluster="prod",`+labels] = value
		} else {
			want[name+`{cluster="prod"}`] = value
		}
	}
	wantSeries(t, fleet, want)
	for series := range fleet {
		if !strings.Contains(series, `{cluster="prod"`) && !strings.HasPrefix(series, `coldplane_fleet_status{cluster="cut"`) {
			t.Errorf("%s is written", series)
		}
	}
}

func TestPrometheusBackup(t *testing.T) {
	snapshot := filepath.Join(t.TempDir(), "snapshot.db")
	if err := storetest.Write(snapshot, beforeDeletionSpec+"trailer\n"); err != nil {
		t.Fatal(err)
	}
	got := scraped(t, "analyze", snapshot, "--fail-on", "none")
	wantSeries(t, got, map[string]float64{"coldplane_etcd_backup_timestamp_seconds": float64(time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC).Unix())})
	wantNoSeries(t, got, "coldplane_control_plane_state", "coldplane_upgrade_state", "coldplane_etcd_database_quota_bytes")

	data := readFile(t, snapshot)
	data[len(data)-1]++ // its checksum
	if err := os.WriteFile(snapshot, data, 0o600); err != nil {
		t.Fatal(err)
	}
	wantNoSeries(t, scraped(t, "analyze", snapshot, "--fail-on", "none"), "coldplane_etcd_backup_timestamp_seconds")
}

func TestPrometheusAlerts(t *testing.T) {
	promtool := testenv.Tool(t, "promtool")
	for _, args := range [][]string{{"check", "rules", "coldplane-alerts.yaml"}, {"test", "rules", "coldplane-alerts.test.yaml"}} {
		c := exec.Command(promtool, args...)
		c.Dir = examplesDir
		if out, err := c.CombinedOutput(); err != nil {
			t.Errorf("promtool %q: %v: %s", args, err, out)
		}
	}
}

// The alerts and the documentation name only metrics that exist, and the documentation names all.
func TestPrometheusNames(t *testing.T) {
	name := regexp.MustCompile(`coldplane_[a-z_]+`)
	defined, docs := string(readFile(t, "../../../internal/metrics/gauges.go")), string(readFile(t, "../../../docs/reference/reports.md"))
	for _, n := range name.FindAllString(docs+string(readFile(t, examplesDir+"/coldplane-alerts.yaml")), -1) {
		if !strings.Contains(defined, `"`+n+`"`) {
			t.Errorf("there is no metric %s", n)
		}
	}
	for _, n := range name.FindAllString(defined, -1) {
		if !strings.Contains(docs, "`"+n+"`") {
			t.Errorf("docs/reference/reports.md lacks %s", n)
		}
	}
}
