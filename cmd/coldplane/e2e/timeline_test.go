package e2e

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/timeline"
	"coldplane/report"
)

func TestTimeline(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "report.json")
	if code, _, errs := command(t, "analyze", sampleDir, "--fail-on", "none", "-o", saved); code != exitOK {
		t.Fatalf("analyze: exit %d: %s", code, errs)
	}
	events := func(args ...string) []report.Event {
		t.Helper()
		code, out, errs := command(t, append([]string{"timeline", "-o", "JSON"}, args...)...)
		var tl timeline.Timeline
		if err := json.Unmarshal([]byte(out), &tl); code != exitOK || err != nil {
			t.Fatalf("%q: exit %d, %v: %s", args, code, err, errs)
		}
		return tl.Events
	}
	all := parseReport(t, readFile(t, saved)).Timeline
	if a, b := events(sampleDir), events(saved); len(all) == 0 || len(a) != len(all) || len(b) != len(all) {
		t.Fatalf("%d events from the files and %d from the report, which has %d", len(a), len(b), len(all))
	}
	some := events(saved, "--node", "cp1,cp2", "--node", "cp1", "--since", "520w", "--until", "now")
	if len(some) == 0 || len(some) >= len(all) {
		t.Errorf("%d of %d events are on cp1 and cp2", len(some), len(all))
	}
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{nil, exitOK, "TIME (UTC)"},
		{[]string{"-o", "md"}, exitOK, "| Time (UTC) |"},
		{[]string{"--until", "2001-01-01"}, exitOK, "No events match"},
		{[]string{"--until", "2001-01-01", "-o", "csv"}, exitOK, "coldplane: No events match"},
		{[]string{"--node", "cp9"}, exitUsage, "nodes in the timeline: cp1"},
		{[]string{"--component", "dns"}, exitUsage, "components in the timeline: "},
		{[]string{"--since", "soon"}, exitUsage, `invalid time or duration "soon" for --since`},
		{[]string{"--since", ""}, exitUsage, "--since is empty"},
		{[]string{"-o", saved}, exitUsage, "would be overwritten"},
	} {
		if code, out, errs := command(t, append([]string{"timeline", saved}, c.args...)...); code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("%q: exit %d: %s%s", c.args, code, out, errs)
		}
	}
}

func TestTimelineChanges(t *testing.T) {
	for name, want := range map[string]string{
		"wrong-etcd-port":            "Since its last good run: --etcd-servers changed from https://127.0.0.1:2379 to https://127.0.0.1:2397",
		"apiserver-manifest-missing": "manifest kube-apiserver.yaml deleted",
		"lease-quota":                "ResourceQuota kube-system/budget created by kubectl-create",
		"duplicate-manifest":         "kubelet.service started", // an old copy does not move the installation
	} {
		code, out, errs := command(t, "timeline", "--changes", "-o", "json", "../../../testdata/corpus/"+name+"/cp1.tar.zst")
		var tl timeline.Timeline
		if err := json.Unmarshal([]byte(out), &tl); code != exitOK || err != nil {
			t.Fatalf("%s: exit %d, %v: %s", name, code, err, errs)
		}
		// The node's installation, the cluster's and a boot come first.
		if n := len(tl.Events); n < 3 || n > 4 || !strings.Contains(tl.Events[n-1].Text, want) {
			t.Errorf("%s: %s", name, out)
		}
	}
}

// Without the rule that knows the cause, the change that made it is a suspect.
func TestSuspectsAreShown(t *testing.T) {
	for _, format := range []string{"json", "html", "text", "wide", "markdown"} {
		_, out, errs := command(t, "analyze", "../../../testdata/corpus/lease-quota/cp1.tar.zst", "--rules", "HAV303,STA302", "-o", format)
		_, after, _ := strings.Cut(strings.ToLower(out), "suspects")
		if !strings.Contains(after[:min(len(after), 400)], "kube-system/budget") {
			t.Errorf("%s does not suspect the quota: %.400s%s", format, after, errs)
		}
	}
}
