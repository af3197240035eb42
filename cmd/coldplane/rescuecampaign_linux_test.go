package main

import (
	"strings"
	"testing"

	"coldplane/internal/tools/rescuecampaign"
)

// Each kind of damage to a single member, once.
func TestRescueCampaign(t *testing.T) {
	t.Parallel()
	rescueCampaign(t, rescuecampaign.Campaign{Seed: 1, Count: 14, Members: []int{1}})
}

func TestSlowRescueCampaign(t *testing.T) {
	rescueCampaign(t, rescuecampaign.Campaign{Seed: 2, Count: 14, Members: []int{1, 3}})
}

// rescueCampaign uses the release of etcd that internal/tools/peers pins. make rescue-campaign has the older ones.
func rescueCampaign(t *testing.T, c rescuecampaign.Campaign) {
	t.Helper()
	c.Coldplane, c.Dir, c.Jobs, c.Logf = program(t), t.TempDir(), 2, t.Logf
	c.Etcd = []rescuecampaign.Programs{{
		Server:  peerTool(t, "etcd", "go.etcd.io/etcd/server/v3"),
		Restore: peerTool(t, "etcdutl", "go.etcd.io/etcd/etcdutl/v3"),
	}}
	result, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var details strings.Builder
	result.WriteViolations(&details)
	for line := range strings.Lines(details.String()) {
		// One intact copy against one that is damaged without a trace is a tie. The campaign counts that, and no rescue can decide it.
		if tie := strings.HasPrefix(line, "  ! incomplete:") && strings.Contains(line, "copies-differ"); strings.HasPrefix(line, "  ! ") && !tie {
			t.Fatalf("violations in the trials %v:\n%s", result.Failed(), &details)
		}
	}
}
