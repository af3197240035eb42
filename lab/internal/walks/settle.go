package walks

import (
	"context"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/series"
)

const (
	probePause  = 2 * time.Second
	settleLimit = 3 * time.Minute

	// restartTime outlasts the kubelet's longest back-off, and takeoverTime a leader's lease.
	restartTime  = 15 * time.Second
	takeoverTime = 50 * time.Second
)

// rising reports a node where something is missing that has all it needs to come up by itself.
func (p probes) rising() bool {
	return p.any(func(n nodeProbe) bool { return n.Quorum && !n.Alarm && n.APIManifest && !n.Leases })
}

// patience returns how long probes must stay the same to count as settled.
func (p probes) patience() time.Duration {
	switch {
	case !p.any(func(n nodeProbe) bool { return n.failure() != "" }):
		return probePause
	case p.any(func(n nodeProbe) bool { return n.API && !n.Alarm && !n.Leases }):
		return takeoverTime
	case p.rising():
		return 2 * restartTime
	}
	return restartTime
}

// settle probes until the answers stay the same. If they are those of known, which has settled before, it returns at once.
// A thorough wait is twice as patient: after an outage, a scheduler may back off for a minute before it asks for its lease.
func settle(ctx context.Context, c *cluster.Cluster, since time.Time, known probes, thorough bool) (probes, error) {
	var last probes
	for began, changed := time.Now(), time.Now(); ; {
		now, err := probe(ctx, c, since)
		if err != nil || now.same(known) {
			return now, err
		}
		if !now.same(last) {
			last, changed = now, time.Now()
		}
		patience := now.patience()
		if thorough {
			patience *= 2
		}
		if time.Since(changed) >= patience || time.Since(began) > settleLimit {
			return now, nil
		}
		if err := series.Sleep(ctx, probePause); err != nil {
			return nil, err
		}
	}
}
