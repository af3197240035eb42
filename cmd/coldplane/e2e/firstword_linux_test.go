package e2e

import (
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// Files alone never give OK. Without a time in them, certificates are checked against today.
func TestFilesAlone(t *testing.T) {
	for _, c := range fakeDistributions {
		t.Run(c.name, func(t *testing.T) {
			n := newFakeNode(t, c.db, "", c.build)
			delete(n.files, "/var/log/syslog")                     // it has a time
			delete(n.files, "/etc/kubernetes/kubeadm-config.yaml") // it is only a part of one
			root := n.write("")

			code, out, _ := command(t, "analyze", root) // today is before any expiry
			text := strings.Join(strings.Fields(out), " ")
			if code != exitOK || !strings.HasPrefix(text, "UNKNOWN") || !strings.Contains(text, "They do not show whether the control plane is running") ||
				!strings.Contains(text, "as of today") {
				t.Errorf("exit %d:\n%s", code, out)
			}
			_, out, _ = command(t, "analyze", root, "-o", "json")
			if r := parseReport(t, []byte(out)); r.Verdict.State == report.StateHealthy || r.AsOf != nil || r.ExpiryAsOf == nil {
				t.Errorf("state %s, as of %v, expiry as of %v", r.Verdict.State, r.AsOf, r.ExpiryAsOf)
			}

			code, out, _ = coldplane(t, "analyze", root) // today is years later
			if code != exitFindings || !strings.Contains(out, "[PKI101]") || !strings.Contains(out, "as of today") {
				t.Errorf("exit %d:\n%s", code, out)
			}
		})
	}
}

func expectFirstWord(t *testing.T, code int, begins, has string, args ...string) {
	t.Helper()
	got, out, _ := coldplane(t, append([]string{"analyze"}, args...)...)
	headline, _, _ := strings.Cut(strings.Join(strings.Fields(out), " "), "Control plane:")
	if got != code || !strings.HasPrefix(headline, begins) || !strings.Contains(headline, has) {
		t.Errorf("%s: exit %d: %s", args[0], got, headline)
	}
}

func TestStoppedK3sIsCritical(t *testing.T) {
	expectFirstWord(t, exitFindings, "CRITICAL", "k3s.service is enabled but stopped", rancherCluster(t, "k3s-stopped").dir, "--as-of", "2026-12-26T09:35:00Z")
}

// Real inputs on which a release had the first word wrong, in either direction.
func TestSlowFirstWord(t *testing.T) {
	shared := func(name string) string { return testenv.Shared(t, name+".tar.zst") }
	expectFirstWord(t, exitOK, "OK", "", shared("faults/harmless-authorization-config"))
	expectFirstWord(t, exitOK, "OK", "", shared("faults/harmless-three-rolling-restart"))
	expectFirstWord(t, exitFindings, "HIGH", "waiting for time sync", shared("threads/e21-talos-ntp-blocked"))
	expectFirstWord(t, exitFindings, "CRITICAL", "[DIR105", shared("threads/e23-k0s-wal-cut-by-full-disk"))
}
