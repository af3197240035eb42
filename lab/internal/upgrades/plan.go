// Package upgrades is a campaign that customizes a lived-in cluster, collects it, and then upgrades it by the
// printed checklist. The audit of the bundle must have foretold what happened.
package upgrades

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/programs"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/survey"
)

// MinDelay is the shortest time between the last change and the collection.
const MinDelay = 10 * time.Second

// oldestTarget follows the first minor version whose kubeadm-config can keep an upgrade from replacing the lab's add-ons.
const oldestTarget = 32

// A release has its programs, and what they answered in the survey.
type release struct {
	*programs.Release
	has survey.Answers
}

// A pair is the two ends of an upgrade.
type pair struct{ from, to release }

// gone returns the names of a topic that the target has lost.
func (p pair) gone(topic string) []string { return survey.Without(p.from.has[topic], p.to.has[topic]) }

// pairsUpTo returns an upgrade to each minor version from oldestTarget to that of r.
func pairsUpTo(ctx context.Context, r *programs.Release) (pairs []pair, err error) {
	if r.Minor < oldestTarget {
		return nil, fmt.Errorf("the campaign needs Kubernetes 1.%d or later", oldestTarget)
	}
	to, err := surveyed(r)
	for err == nil && to.Minor >= oldestTarget {
		if r, err = to.Previous(ctx); err != nil {
			return nil, err
		}
		var from release
		from, err = surveyed(r)
		pairs, to = append(pairs, pair{from, to}), from
	}
	return pairs, err
}

func surveyed(r *programs.Release) (release, error) {
	has, err := survey.Read(r.Version)
	if err != nil {
		return release{}, err
	}
	etcd, err := survey.Read(r.EtcdVersion())
	maps.Copy(has, etcd)
	return release{r, has}, err
}

// A step is one cluster and its upgrade.
type step struct {
	*draft
	number int
	delay  time.Duration
}

func (s step) Dir() string {
	return fmt.Sprintf("%02d-1.%d-%s", s.number, s.to.Minor, append(slices.Clip(s.ways), "untouched")[0])
}

// plan leaves one cluster of each pair untouched. Every other one gets two ordinary
// customizations and one that concerns drains, and every second also a risky one. The ways are dealt like cards.
func plan(ctx context.Context, c series.Settings, pairs []pair) (all []series.Series[step]) {
	random := rand.New(rand.NewPCG(c.Seed, 0))
	dealRisky, dealOrdinary, dealDrain := deck(random, risky), deck(random, ordinary), deck(random, drains)
	for i := range c.Count {
		d := &draft{pair: pairs[i%len(pairs)], random: random, valueFor: func(program, flag string) string { return survey.ValueFor(ctx, program, flag) }}
		if i >= len(pairs) {
			if i/len(pairs)%2 == 0 {
				dealRisky(d)
			}
			dealOrdinary(d)
			dealOrdinary(d)
			dealDrain(d)
		}
		if st := (step{d, i + 1, series.Delay(random, MinDelay, c.MaxDelay)}); c.Only.MatchString(st.Dir()) {
			all = append(all, series.Series[step]{Kind: cluster.Three, Steps: []step{st}})
		}
	}
	// The ways name cp1, and the checklist says that it needs crictl.
	return series.DrawTraits(c.Seed, all, cluster.HostDomain, cluster.IPv6First, cluster.NoCrictl)
}

// deck returns a function that adds to a draft the first of the shuffled ways that its versions allow.
func deck(random *rand.Rand, ways map[string]way) func(*draft) {
	var left []string
	return func(d *draft) {
		for i := 0; ; i++ {
			if i == len(left) {
				names := slices.Sorted(maps.Keys(ways))
				random.Shuffle(len(names), func(a, b int) { names[a], names[b] = names[b], names[a] })
				left = append(left, names...)
			}
			if slices.Contains(d.ways, left[i]) {
				continue
			}
			before := len(d.edits)
			if ways[left[i]](d); len(d.edits) > before {
				d.ways, left = append(d.ways, left[i]), slices.Delete(left, i, i+1)
				return
			}
		}
	}
}
