package diagnosis

import (
	"testing"
	"time"

	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestGoverning(t *testing.T) {
	onset := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	edited := func(before time.Duration, program, baseline string, flags ...string) report.Event {
		c := &report.Changed{Type: change.Manifest, Names: []string{"/m/" + program + ".yaml"}}
		for _, name := range flags {
			c.Fields = append(c.Fields, report.ChangedField{Name: name, From: "a", To: "b", Baseline: baseline})
		}
		return report.Event{Time: onset.Add(-before), Node: "cp1", Change: c, Ref: &report.Evidence{}}
	}
	fails := func(node string, of report.ComponentName, why report.Reason) report.Finding {
		return report.Finding{Node: node, Component: of, Kind: report.Symptom, Reason: why}
	}
	crash := fails("cp1", component.Etcd, reason.FatalError)
	for name, c := range map[string]struct {
		edit    report.Event
		failure report.Finding
		blamed  bool
	}{
		"the edited component":                 {edited(time.Minute, "etcd", "run", "--limit"), crash, true},
		"the same on another node":             {edited(time.Minute, "etcd", "run", "--limit"), fails("cp2", component.Etcd, reason.FatalError), false},
		"another component":                    {edited(time.Minute, "kube-scheduler", "run", "--limit"), crash, false},
		"slowness":                             {edited(time.Minute, "etcd", "run", "--limit"), fails("cp1", component.Etcd, reason.SlowRequests), false},
		"two flags":                            {edited(time.Minute, "etcd", "run", "--limit", "--mode"), crash, false},
		"more logging":                         {edited(time.Minute, "etcd", "run", "--log-level"), crash, false},
		"no good run":                          {edited(time.Minute, "etcd", "backup", "--limit"), crash, false},
		"it worked with it":                    {edited(20*time.Minute, "etcd", "run", "--limit"), crash, false},
		"an attempt at repair":                 {edited(-30*time.Second, "etcd", "run", "--limit"), crash, false},
		"what the restart only revealed":       {edited(time.Minute, "etcd", "run", "--limit"), fails("cp1", component.Etcd, reason.DiskFull), false},
		"a port that the load balancer lacks":  {edited(time.Minute, "kube-apiserver", "run", "--secure-port"), report.Finding{Component: component.Endpoint, Kind: report.Fault, Reason: reason.NoBackend}, true},
		"what the flag decides":                {edited(time.Minute, "kube-apiserver", "run", "--api-audiences"), fails("", component.Credentials, reason.TokensRefused), true},
		"what the flag has nothing to do with": {edited(time.Minute, "kube-apiserver", "run", "--event-ttl"), fails("", component.Credentials, reason.TokensRefused), false},
	} {
		edits := editsBefore([]report.Event{c.edit}, onset)
		if got := governing(&c.failure, edits, onset, true); (len(got) == 1) != c.blamed {
			t.Errorf("%s: %d edits are blamed", name, len(got))
		}
		if got := governing(&c.failure, edits, onset, false); got != nil {
			t.Errorf("%s: blamed for a failure that may have begun earlier", name)
		}
	}
}

func TestEditConfirmsAGuess(t *testing.T) {
	guess := &report.Finding{Node: "cp1", Component: component.Scheduler, Kind: report.Fault, Confidence: report.Possible, Args: report.Args{Flag: "kubeconfig"}}
	for field, confirms := range map[report.ChangedField]bool{
		{Name: "--kubeconfig", Baseline: "run"}: true, {Name: "--kubeconfig", Baseline: "backup"}: false, {Name: "--profiling", Baseline: "run"}: false,
	} {
		x := edit{event: report.Event{Node: "cp1", Change: &report.Changed{Type: change.Manifest}}, name: "/m/kube-scheduler.yaml", field: &field, alone: true}
		if got := confirming(guess, []edit{x}); (got != nil) != confirms {
			t.Errorf("%+v: %d edits are blamed", field, len(got))
		}
	}
}

func TestLowersQuota(t *testing.T) {
	for _, c := range []struct {
		from, to string
		want     bool
	}{{"", "1048576", true}, {"8589934592", "", true}, {"8589934592", "0", true}, {"", "8589934592", false}, {"1048576", "", false}, {"1048576", "-1", false},
		{"8589934592", "<redacted>", false}, {"<redacted>", "1048576", false}} {
		x := edit{event: report.Event{Change: &report.Changed{Type: change.Manifest}}, field: &report.ChangedField{Name: "--quota-backend-bytes", From: c.from, To: c.to}}
		if got := x.lowersQuota(); got != c.want {
			t.Errorf("from %q to %q: got %v", c.from, c.to, got)
		}
	}
}
