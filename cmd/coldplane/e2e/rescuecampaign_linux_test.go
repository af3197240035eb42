package e2e

import (
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/rescuecampaign"
)

// Each kind of damage to a single member, once.
func TestSlowRescueCampaignOnOneMember(t *testing.T) {
	t.Parallel()
	rescueCampaign(t, rescuecampaign.Campaign{Seed: 1, Count: 14, Members: []int{1}})
}

func TestSlowRescueCampaign(t *testing.T) {
	rescueCampaign(t, rescuecampaign.Campaign{Seed: 2, Count: 14, Members: []int{1, 3}})
}

// The trials are too few to judge the share that is COMPLETE.
func TestSlowRescueHistories(t *testing.T) {
	result, err := withPinnedEtcd(t, rescuecampaign.Campaign{Seed: 1, Count: 24, Lives: 2, Members: []int{1, 3}}).RunHistories(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if failed := result.Failed(); len(failed) > 0 {
		result.WriteViolations(t.Output())
		t.Fatalf("violations in the trials %v", failed)
	}
}

func rescueCampaign(t *testing.T, c rescuecampaign.Campaign) {
	t.Helper()
	c.NoTornCopies = true // TestTornCopiesOfAStoredRecording has them
	result, err := withPinnedEtcd(t, c).Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if failed := result.Failed(); len(failed) > 0 {
		result.WriteViolations(t.Output())
		t.Fatalf("violations in the trials %v", failed)
	}
}

// withPinnedEtcd uses the release of etcd that internal/tools/peers pins. The Makefile's targets have the older ones.
func withPinnedEtcd(t *testing.T, c rescuecampaign.Campaign) rescuecampaign.Campaign {
	t.Helper()
	c.Coldplane, c.Dir, c.Jobs, c.Logf = clitest.Program(t), t.TempDir(), 2, t.Logf
	c.Etcd = []rescuecampaign.Programs{{
		Server:  clitest.PeerTool(t, "etcd", "go.etcd.io/etcd/server/v3"),
		Restore: clitest.PeerTool(t, "etcdutl", "go.etcd.io/etcd/etcdutl/v3"),
	}}
	return c
}
