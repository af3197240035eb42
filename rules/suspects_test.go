package rules

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/analyzetest"
	"coldplane/analyze/pki/pkitest"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// What changed just before a failure that nothing explains is named, and nothing that was there before.
func TestSuspects(t *testing.T) {
	const manifest, dropIn = "etc/kubernetes/manifests/kube-scheduler.yaml", "etc/systemd/system/kubelet.service.d/30-local.conf"
	const crash = "F0531 23:59:30.000000       1 main.go:10] something odd happened\n"
	onset := time.Date(2026, 5, 31, 23, 59, 30, 0, time.UTC)
	for title, c := range map[string]struct {
		file, old, new, log string
		age                 time.Duration
		want                string
	}{
		"environment": {manifest, "    image:", "    env: [{name: GOMEMLIMIT, value: 1KiB}]\n    image:", "kube-scheduler", time.Minute, "kubeadm writes: env GOMEMLIMIT"},
		"user":        {manifest, "    image:", "    securityContext: {runAsUser: 7}\n    image:", "kube-scheduler", time.Minute, "kubeadm writes: securityContext"},
		"probe":       {manifest, "failureThreshold: 8", "failureThreshold: 7", "kube-scheduler", time.Minute, "kubeadm writes: livenessProbe"},
		"image":       {manifest, "kube-scheduler:v1.", "kube-scheduler:v01.", "kube-scheduler", time.Minute, "image tag"},
		"drop-in":     {dropIn, "", "[Service]\nProtectSystem=strict\nEnvironment=GOGC=1\n", "kubelet", time.Minute, "ProtectSystem=strict"},
		"long ago":    {manifest, "failureThreshold: 8", "failureThreshold: 7", "kube-scheduler", 48 * time.Hour, ""},
	} {
		files, err := analyzetest.Base("single")
		if err != nil {
			t.Fatal(err)
		}
		if err := pkitest.Make(files); err != nil {
			t.Fatal(err)
		}
		files[c.file] = bytes.Replace(files[c.file], []byte(c.old), []byte(c.new), 1)
		files["var/log/"+c.log+".log"] = []byte(crash)
		dir := analyzetest.Write(t, files)
		for name := range files {
			at := onset.AddDate(0, 0, -len(name))
			if name == c.file {
				at = onset.Add(-c.age)
			} else if strings.HasSuffix(name, ".log") {
				at = onset
			}
			if err := os.Chtimes(filepath.Join(dir, name), at, at); err != nil {
				t.Fatal(err)
			}
		}
		findings := evaluateInput(t, dir).Findings
		i := slices.IndexFunc(findings, func(f report.Finding) bool { return f.Component == component.Named(c.log) && f.Kind != report.Risk })
		if i < 0 {
			t.Fatalf("%s: no finding about %s", title, c.log)
		}
		f := findings[i]
		if named := strings.Contains(f.Message, "A suspect is") && strings.Contains(f.Message, filepath.Base(c.file)); named != (c.want != "") || !strings.Contains(f.Message, c.want) {
			t.Errorf("%s: %s", title, f.Message)
		}
	}
}

func TestOnsetsAreInTheTimeline(t *testing.T) {
	onset := time.Date(2026, 5, 31, 12, 0, 0, 0, time.UTC)
	r := &report.Report{
		Verdict:  report.Verdict{State: report.StateUndetermined, Incident: report.IncidentOngoing, Headline: new("f")},
		Findings: []report.Finding{{ID: "f", Rule: "STA302", Kind: report.Symptom, ObservedAt: &onset, Message: "It crashes. Often."}},
	}
	addOnsets(r, &msg.Table{})
	if e := r.Timeline[len(r.Timeline)-1]; e.Finding != "f" || !e.Time.Equal(onset) || e.Text != "STA302 began: It crashes." {
		t.Errorf("the onset is %+v", e)
	}
}
