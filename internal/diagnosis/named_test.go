package diagnosis

import (
	"testing"
	"time"

	"coldplane/internal/model/change"
	"coldplane/report"
)

func TestNamedChanges(t *testing.T) {
	onset := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	flag := func(name, from, to, baseline string) report.Changed {
		return report.Changed{Type: change.Manifest, Names: []string{"/m/a.yaml"}, Fields: []report.ChangedField{{Name: name, From: from, To: to, Baseline: baseline}}}
	}
	deleted := report.Changed{Type: change.Object, Action: "deleted", Kind: "ConfigMap", Names: []string{"kube-system/kube-proxy"}}
	written := report.Changed{Type: change.Object, Action: "written", Kind: "ConfigMap", Names: []string{"kube-system/coredns"}}
	file := report.Changed{Type: change.File, Names: []string{"/etc/policy.yaml"}}
	for name, c := range map[string]struct {
		changed report.Changed
		before  time.Duration
		text    string
		named   bool
	}{
		"a flag by its name":         {flag("--limit", "1", "2", "run"), time.Minute, "over --limit: no", true},
		"a flag by its value":        {flag("--range", "10.0.0.0/16", "10.9.0.0/16", "run"), time.Minute, `not in "10.9.0.0/16".`, true},
		"an item that stayed":        {flag("--plugins", "NodeRestriction", "NodeRestriction,AlwaysDeny", "run"), time.Minute, "NodeRestriction says no", false},
		"a common word":              {flag("--mode", "strict", "report", "run"), time.Minute, "cannot report", false},
		"a flag of unknown age":      {flag("--limit", "1", "2", "kubeadm"), time.Minute, "over --limit: no", false},
		"an attempt at repair":       {flag("--limit", "1", "2", "run"), -30 * time.Second, "over --limit: no", false},
		"a change long ago":          {flag("--limit", "1", "2", "run"), 30 * 24 * time.Hour, "over --limit: no", false},
		"a deleted object":           {deleted, time.Minute, `volume "x" : configmap "kube-proxy" not found`, true},
		"a namesake of another kind": {deleted, time.Minute, `serviceaccount "kube-proxy" not found`, false},
		"a mounted ConfigMap":        {written, time.Minute, "/etc/coredns/Corefile:3 - Error during parsing", true},
		"a file":                     {file, time.Minute, "loading /etc/policy.yaml: no rules", true},
		"a file with a longer name":  {file, time.Minute, "loading /etc/policy.yaml.d: no rules", false},
	} {
		timeline := []report.Event{{Time: onset.Add(-c.before), Node: "cp1", Change: &c.changed, Ref: &report.Evidence{}}}
		if got := namedEdits(editsBefore(timeline, onset), []newError{{node: "cp1", text: c.text, first: onset}}); (len(got) == 1) != c.named {
			t.Errorf("%s: %d changes are named", name, len(got))
		}
		if got := namedEdits(editsBefore(timeline, onset), []newError{{node: "cp1", text: c.text, first: onset.Add(-c.before - time.Minute)}}); got != nil {
			t.Errorf("%s: an error from before the change names it", name)
		}
	}
}

func TestNamesField(t *testing.T) {
	for _, c := range []struct {
		word, field string
		want        bool
	}{
		{"maxpods", "maxPods", true},
		{"logging.options.text.infoBufferSize", "logging.options.text.infoBufferSize", true},
		{"KubeProxyConfiguration.KubeProxyIPTablesConfiguration.MinSyncPeriod", "iptables.minSyncPeriod", true},
		{"KubeProxyConfiguration.Mode", "mode", true},
		{"logging.format", "logging.format", true},
		{"mode", "mode", false},
		{"api.example.address", "address", false},
	} {
		if got := namesField(c.word, c.field); got != c.want {
			t.Errorf("%q and the field %s: got %v", c.word, c.field, got)
		}
	}
}
