package space

import (
	"context"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
)

// An inflow is steady if it lasts through each of the last three beats.
const (
	beat  = 15 * time.Second
	beats = 3
	// Window is the time before the last write in which an inflow is measured.
	Window = beats * beat
)

// Inflow returns the bytes per second with which the largest type of a database was steadily filling a quota
// up to the last write, or 0. Updates count only if they outrun the compaction.
var Inflow = &analyze.Fact[func(set *objects.Set, quota int64) float64]{
	Name: "space.inflow", Scope: analyze.PerCluster, Ambient: true,
	Compute: func(c *analyze.Ctx) (func(*objects.Set, int64) float64, error) {
		return func(set *objects.Set, quota int64) float64 { return inflow(c.Context(), set, quota) }, nil
	},
}

func inflow(ctx context.Context, set *objects.Set, quota int64) float64 {
	s, types := set.Store, Types(set.Store)
	if len(types) == 0 || alarmed(s) || 10*types[0].RecBytes < quota {
		return 0
	}
	last, dated := set.LastWrite()
	if !dated {
		return 0
	}
	t, clock := types[0], set.Clock()
	beatOf := func(rev int64) int {
		if at, ok := clock.At(rev); ok {
			return int(min(max(0, last.Time.Sub(at)/beat), beats))
		}
		return beats
	}
	var created, written [beats + 1]int64 // the last is for all that is older
	if 4*t.History() >= quota {
		err := s.EachRevision(ctx, s.MatchType(t.Type, ""), func(v etcdstore.Version) { written[beatOf(v.Rev.Main)] += int64(v.Len) })
		if rate := steady(written[:beats]); err == nil && rate*(2*DefaultInterval).Seconds() > float64(quota-s.LiveRec) {
			return rate
		}
	}
	recent := s.TypeInFile(t.Type, "", func(v etcdstore.Version) bool { return beatOf(v.Rev.Main) < beats })
	s.LoadEach(recent, objects.MaxObject.Get(), func(v etcdstore.Version, r etcdstore.Record, err error) bool {
		if err == nil {
			created[beatOf(r.CreateRev)] += int64(v.Len)
		}
		return true
	})
	return steady(created[:beats])
}

// steady is the mean rate of the bytes in each beat, or 0 if they came in a burst.
func steady(bytes []int64) float64 {
	if 4*slices.Min(bytes) < slices.Max(bytes) {
		return 0
	}
	var sum int64
	for _, n := range bytes {
		sum += n
	}
	return float64(sum) / Window.Seconds()
}
