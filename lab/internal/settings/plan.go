package settings

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/outcomes"
	"coldplane/lab/internal/series"
)

const (
	seriesLength = 10
	sampled      = 2 // one harmless change in so many is collected
)

// deck has each kind as often as it is drawn. A value that something else must agree with comes
// up three times as often as one that only tunes a program.
var deck = []kind{path, path, path, address, address, address, object, object, object, name, name, choice, choice, toggle, number}

// A step is a change, and the collection after it. What it changes is known once the cluster runs.
type step struct {
	number  int
	kind    kind
	picks   [3]int // of the source, the setting and the value
	delay   time.Duration
	collect bool // even if nothing breaks
	inOrder bool // its number says what it changes
}

func (s step) Dir() string { return fmt.Sprintf("%03d", s.number) }

// plan draws count steps. The clusters have one control plane node, so that no other stands in for the changed one.
func plan(seed uint64, count int, maxDelay time.Duration, inOrder bool) (all []series.Series[step]) {
	random := rand.New(rand.NewPCG(seed, 0))
	nextKind := series.Dealer(random, deck)
	var steps []step
	for n := 1; n <= count; n++ {
		st := step{n, nextKind(), [3]int{random.Int(), random.Int(), random.Int()}, series.Delay(random, outcomes.MinDelay, maxDelay), n%sampled == 0, inOrder}
		steps = append(steps, st)
	}
	for chunk := range slices.Chunk(steps, seriesLength) {
		all = append(all, series.Series[step]{Kind: cluster.One, Steps: chunk})
	}
	return all
}

// pick returns a change of the step's kind, or of any if there is none. Each source has the
// same chance, then each of its settings, and then each value.
func (s step) pick(all []change) change {
	if s.inOrder {
		return all[(s.number-1)%len(all)]
	}
	if fit := slices.DeleteFunc(slices.Clone(all), func(c change) bool { return c.Kind != s.kind }); len(fit) > 0 {
		all = fit
	}
	all = narrow(all, s.picks[0], func(c change) string { return c.Source })
	all = narrow(all, s.picks[1], func(c change) string { return c.Setting })
	return all[s.picks[2]%len(all)]
}

// narrow returns the changes that have one of their distinct keys.
func narrow(all []change, pick int, key func(change) string) []change {
	var keys []string
	for _, c := range all {
		keys = append(keys, key(c))
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	return slices.DeleteFunc(slices.Clone(all), func(c change) bool { return key(c) != keys[pick%len(keys)] })
}
