package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"coldplane/report"
)

// conclusions are the findings and outcomes of a report, without those about the bundle itself.
func conclusions(t *testing.T, in string) (lines []string) {
	t.Helper()
	_, out, errs := coldplane(t, "analyze", in, "-o", "json", "--as-of", fakeNow.Format(time.RFC3339))
	var r report.Report
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatalf("%v: %s", err, errs)
	}
	for _, f := range r.Findings {
		lines = append(lines, f.Rule+" "+string(f.Severity)+" "+f.Message)
	}
	for _, res := range r.Results {
		lines = append(lines, res.Rule+" "+string(res.Outcome))
	}
	var typed struct {
		Facts struct{ Certificates []report.Certificate }
	}
	if err := json.Unmarshal([]byte(out), &typed); err != nil {
		t.Fatal(err)
	}
	for _, c := range typed.Facts.Certificates {
		lines = append(lines, fmt.Sprint(c.Origin, " missing=", c.Missing, " notCollected=", c.NotCollected))
	}
	slices.Sort(lines)
	lines = slices.Compact(lines)
	return slices.DeleteFunc(lines, func(l string) bool {
		return strings.HasPrefix(l, "BUN") || l == "ADM302 pass" || l == "ADM302 unknown" // no bundle has server/cred
	})
}

// A missing file or directory is absent from a bundle exactly when it is absent from its root.
func TestSlowAbsenceSurvivesCollection(t *testing.T) {
	for _, c := range fakeDistributions {
		for _, disk := range []string{"part", "whole"} {
			t.Run(c.name+"/"+disk, func(t *testing.T) {
				n := newFakeNode(t, c.db, "", c.build)
				delete(n.files, "/var/log/syslog") // it quotes secrets, and a log that was changed proves no silence
				if strings.HasPrefix(c.name, "kube") {
					n.files["/etc/kubernetes/scheduler.conf"] = n.files["/etc/kubernetes/admin.conf"]
					n.pod("/etc/kubernetes/manifests", "kube-scheduler", "--kubeconfig=/etc/kubernetes/scheduler.conf", "--config=/opt/scheduler/config.yaml")
				}
				if disk == "whole" {
					n.files["/usr/lib/os-release"] = "ID=debian\n"
				}
				root := n.write("version 3.5")
				gone := map[string]bool{"": true} // nothing, then each directory and some files in turn
				for p := range n.files {
					if gone[path.Dir(p)] = true; p == c.expired || slices.Contains([]string{"scheduler.conf", "controller.kubeconfig", "client-kubelet.crt", "sa.key"}, path.Base(p)) {
						gone[p] = true
					}
				}
				for _, p := range slices.Sorted(maps.Keys(gone)) {
					if p == "/etc" || p == "/usr/lib" {
						continue
					}
					aside := t.TempDir() + "/aside"
					if p != "" {
						if err := os.Rename(root+p, aside); err != nil {
							t.Fatal(err)
						}
					}
					bundle, _ := collectRoot(t, root)
					a, b := conclusions(t, root), conclusions(t, bundle)
					only := func(a, b []string) []string {
						return slices.DeleteFunc(slices.Clone(a), func(l string) bool { return slices.Contains(b, l) })
					}
					if !cmp.Equal(a, b) {
						t.Errorf("without %q\nroot:   %q\nbundle: %q", p, only(a, b), only(b, a))
					}
					if p != "" {
						if err := os.Rename(aside, root+p); err != nil {
							t.Fatal(err)
						}
					}
				}
			})
		}
	}
}
