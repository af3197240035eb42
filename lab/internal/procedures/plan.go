package procedures

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"coldplane/lab/internal/outcomes"
	"coldplane/lab/internal/series"
)

// A run is a procedure with a mistake, and the collection after it.
type run struct {
	*Procedure
	number  int
	mistake mistake
	delay   time.Duration
}

func (r run) Dir() string { return fmt.Sprintf("%02d-%s-%s", r.number, r.Name, r.mistake.Kind) }

// plan draws count runs, each on a cluster of its own. Procedures are dealt from a shuffled
// deck. Each kind of mistake that one allows has the same chance, and then each place for it.
func plan(procedures []*Procedure, seed uint64, count int, maxDelay time.Duration) (all []series.Series[run]) {
	random := rand.New(rand.NewPCG(seed, 0))
	next := series.Dealer(random, procedures)
	for number := 1; number <= count; number++ {
		p := next()
		kind := pick(random, p.Clusters)
		mistakes := p.mistakes(kind)
		m := pick(random, mistakes[pick(random, slices.Sorted(maps.Keys(mistakes)))])
		all = append(all, series.Series[run]{Kind: kind, Steps: []run{{p, number, m, series.Delay(random, outcomes.MinDelay, maxDelay)}}})
	}
	return all
}

// withAThirdHeldOut keeps, by lot, twice as many open procedures as are held out. If none is, it keeps all.
func withAThirdHeldOut(all []*Procedure, seed uint64) []*Procedure {
	first := slices.IndexFunc(all, func(p *Procedure) bool { return p.heldOut })
	if first < 0 {
		return all
	}
	open, held := slices.Clone(all[:first]), all[first:]
	rand.New(rand.NewPCG(seed, 2)).Shuffle(len(open), func(i, j int) { open[i], open[j] = open[j], open[i] })
	return slices.Concat(open[:min(len(open), 2*len(held))], held)
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// rehearsal has each procedure once without a mistake, on its smallest cluster. Neighbours that can share a cluster do.
func rehearsal(procedures []*Procedure) (all []series.Series[run]) {
	for i, p := range procedures {
		if i == 0 || !p.canFollow(procedures[i-1]) {
			all = append(all, series.Series[run]{Kind: p.Clusters[0]})
		}
		s := &all[len(all)-1]
		s.Steps = append(s.Steps, run{Procedure: p, number: i + 1, mistake: mistake{Kind: none}})
	}
	return all
}

func (p *Procedure) canFollow(other *Procedure) bool {
	return p.Clusters[0] == other.Clusters[0] && !p.PreviousMinor && !other.PreviousMinor && other.Retires == ""
}
