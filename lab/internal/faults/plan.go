package faults

import (
	"fmt"
	"math/rand/v2"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/series"
)

// MinDelay is the shortest time between a fault and the collection.
const MinDelay = 20 * time.Second

const (
	seriesLength = 5
	secondFault  = 8 // one step in so many has two faults
	reboots      = 3 // one durable fault in so many is followed by a reboot
)

var kinds = []cluster.Kind{cluster.One, cluster.One, cluster.Three, cluster.Service}

// A draw is a way, and what picks its node and its dependency once the cluster runs.
type draw struct {
	*Way
	node string
	pick int
}

// A step is a decoy, one or two faults, and the collection after them.
type step struct {
	number int
	decoy  draw
	faults []draw
	delay  time.Duration
	reboot bool // of the control plane, after the fault
}

func (s step) Dir() string { return fmt.Sprintf("%02d-%s", s.number, s.faults[0].Name) }

// plan draws count steps. Ways and kinds of cluster are dealt from shuffled decks, so that all come up equally often.
func plan(ways, decoys []*Way, seed uint64, count int, maxDelay time.Duration) []series.Series[step] {
	random := rand.New(rand.NewPCG(seed, 0))
	power := rand.New(rand.NewPCG(seed, 2)) // apart, because the incident campaign draws the same faults without reboots
	nextWay, nextKind := series.Dealer(random, ways), series.Dealer(random, kinds)
	var all []series.Series[step]
	for number := 1; number <= count; {
		s := series.Series[step]{Kind: nextKind()}
		on := func(w *Way) draw { return draw{w, s.Kind.Nodes()[random.IntN(len(s.Kind.Nodes()))], random.Int()} }
		for ; number <= count && len(s.Steps) < seriesLength; number++ {
			st := step{number: number, decoy: on(decoys[random.IntN(len(decoys))]), faults: []draw{on(nextWay())}}
			if other := ways[random.IntN(len(ways))]; random.IntN(secondFault) == 0 && other != st.faults[0].Way && other.Prepare == "" {
				st.faults = append(st.faults, on(other))
			}
			st.delay = series.Delay(random, MinDelay, maxDelay)
			st.reboot = power.IntN(reboots) == 0 && len(st.faults) == 1 && st.faults[0].Durable
			s.Steps = append(s.Steps, st)
		}
		all = append(all, s)
	}
	return all
}
