package rescuecampaign

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
)

// An incident is an event in a life. The cluster runs before and after it.
type incident struct {
	name string
	run  func(*lifeRecorder, context.Context) error
}

func incidentsFor(members int) []incident {
	all := []incident{
		{"defragmentation", (*lifeRecorder).defragment},
		{"purged log", (*lifeRecorder).purgeLog},
		{"upgrade", (*lifeRecorder).upgrade},
		{"restore", func(r *lifeRecorder, ctx context.Context) error { return r.restore(ctx, false, 0) }},
		{"restore as another cluster", func(r *lifeRecorder, ctx context.Context) error { return r.restore(ctx, true, 0) }},
		{"restore with a bump", func(r *lifeRecorder, ctx context.Context) error {
			return r.restore(ctx, r.rng.IntN(2) == 0, pick(r.rng, []int64{100, 1e9, 3e9}))
		}},
		{"forced cluster", (*lifeRecorder).forceCurrent},
	}
	if members == 1 {
		return append(all, incident{"removed log", (*lifeRecorder).removeLog})
	}
	return append(all,
		incident{"forced stale member", (*lifeRecorder).forceStale},
		incident{"replaced member", (*lifeRecorder).replaceMember},
		incident{"sent snapshot", (*lifeRecorder).sendSnapshot})
}

// A lifePlan says how a life begins, and what happens in it in some order.
type lifePlan struct {
	members, release int
	incidents        []incident
	undated          bool // it has no Kubernetes Leases
}

// shuffled puts a removed log before an upgrade, which may lead to a release that cannot start without one.
func (p lifePlan) shuffled(rng *rand.Rand) []incident {
	order := sample(rng, p.incidents, len(p.incidents))
	find := func(name string) int { return slices.IndexFunc(order, func(x incident) bool { return x.name == name }) }
	if i, j := find("upgrade"), find("removed log"); 0 <= i && i < j {
		order[i], order[j] = order[j], order[i]
	}
	return order
}

// planLife deals the incidents in turn to the lives of one size. Six lives get each at least
// three times, and so on more than one release: a few are impossible on one.
func (c Campaign) planLife(i int) lifePlan {
	const perLife = 5
	round := i / len(c.Members)
	p := lifePlan{members: c.Members[i%len(c.Members)], release: round % len(c.Etcd), undated: i%5 == 4}
	all := incidentsFor(p.members)
	order := seeded(c.Seed, fmt.Sprint("incidents-", p.members)).Perm(len(all))
	for j := range perLife {
		p.incidents = append(p.incidents, all[order[(round*perLife+j)%len(all)]])
	}
	return p
}
