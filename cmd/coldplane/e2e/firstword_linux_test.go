package e2e

import (
	"path/filepath"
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

// Real inputs on which a release had the first word wrong, in either direction.
func TestSlowFirstWord(t *testing.T) {
	plans := t.TempDir()
	unpack(t, testenv.Shared(t, "plans/roots.tar.zst"), plans)
	shared := func(name string) string { return testenv.Shared(t, name+".tar.zst") }
	for _, c := range []struct {
		args        []string
		begins, has string
		code        int
	}{
		{[]string{shared("faults/harmless-authorization-config")}, "OK", "", exitOK},
		{[]string{shared("faults/harmless-three-rolling-restart")}, "OK", "", exitOK},
		{[]string{shared("threads/e21-talos-ntp-blocked")}, "HIGH", "waiting for time sync", 1},
		{[]string{shared("threads/e23-k0s-wal-cut-by-full-disk")}, "CRITICAL", "[DIR105", 1},
		{[]string{filepath.Join(plans, "k3s-stopped"), "--as-of", "2026-12-26T09:35:00Z"}, "CRITICAL", "k3s.service is enabled but stopped", 1},
	} {
		code, out, _ := coldplane(t, append([]string{"analyze"}, c.args...)...)
		headline, _, _ := strings.Cut(strings.Join(strings.Fields(out), " "), "Control plane:")
		if code != c.code || !strings.HasPrefix(headline, c.begins) || !strings.Contains(headline, c.has) {
			t.Errorf("%s: exit %d: %s", c.args[0], code, headline)
		}
	}
}
