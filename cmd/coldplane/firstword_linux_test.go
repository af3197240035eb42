package main

import (
	"strings"
	"testing"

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
