// Package bloat fills a real etcd through a real API server until it raises the NOSPACE alarm. It
// checks that coldplane names what filled it, and that the printed plan leaves room.
package bloat

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/series"
)

// A Load is all that a seed has drawn for one trial.
type Load struct {
	Number    int          `json:"number"`
	Kind      string       `json:"kind"`
	Cluster   cluster.Kind `json:"cluster"`
	Quota     int64        `json:"quota"`
	Size      int          `json:"size"` // of an object as it is sent
	Namespace string       `json:"namespace"`
	Writer    string       `json:"writer"`
	Other     string       `json:"other"` // a client that is not at fault
}

// Dir names the trial's directory.
func (l Load) Dir() string { return fmt.Sprintf("%02d-%s", l.Number, l.Kind) }

func (l Load) kind() (kind, error) {
	if i := slices.IndexFunc(kinds, func(k kind) bool { return k.name == l.Kind }); i >= 0 {
		return kinds[i], nil
	}
	return kind{}, fmt.Errorf("there is no kind of bloat named %q", l.Kind)
}

// plan draws the trials. Each has a cluster of its own, and one in six has three members.
func plan(c series.Settings) (all []series.Series[Load], err error) {
	chosen := slices.DeleteFunc(slices.Clone(kinds), func(k kind) bool { return !c.Only.MatchString(k.name) })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no kind of bloat matches %q", c.Only)
	}
	random := rand.New(rand.NewPCG(c.Seed, 0))
	nextKind := series.Dealer(random, chosen)
	nextCluster := series.Dealer(random, append(slices.Repeat([]cluster.Kind{cluster.One}, 5), cluster.Three))
	nextClient := series.Dealer(random, []string{"archiver", "builder", "installer", "launcher", "mirror", "scanner", "syncer", "watcher"})
	for i := range c.Count {
		k := nextKind()
		l := Load{Number: i + 1, Kind: k.name, Cluster: nextCluster(), Quota: 32 * mib, Namespace: fmt.Sprint("team-", 100+random.IntN(900)), Writer: nextClient(), Other: nextClient(),
			Size: int(float64(k.smallest) * math.Pow(float64(k.largest)/float64(k.smallest), random.Float64()))}
		if l.Size < 32*kib { // the time goes with the number of requests
			l.Quota = 6 * mib
		}
		all = append(all, series.Series[Load]{Kind: l.Cluster, Steps: []Load{l}})
	}
	return all, nil
}
