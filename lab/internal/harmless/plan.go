package harmless

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/series"
)

const seriesLength = 6

// MinDelay is the shortest time between a cluster's recovery and the collection.
const MinDelay = 5 * time.Second

// A step is one event and the collection after it.
type step struct {
	*Event
	number   int
	it, node string
	delay    time.Duration // from the moment when the cluster works again
}

func (s step) Dir() string {
	name := fmt.Sprintf("%02d-%s", s.number, s.Name)
	if s.it != "" {
		name += "-" + strings.ReplaceAll(s.it, "/", "-")
	}
	return name
}

// plan draws count steps. Events are dealt from shuffled decks, so that all come up about equally
// often.
func plan(events []*Event, seed uint64, count int, maxDelay time.Duration) []series.Series[step] {
	random := rand.New(rand.NewPCG(seed, 0))
	var all []series.Series[step]
	var deck []*Event
	for number := 1; number <= count; {
		s := series.Series[step]{Kind: []cluster.Kind{cluster.One, cluster.Three}[random.IntN(2)]}
		for number <= count && len(s.Steps) < seriesLength {
			if next(s, deck) < 0 {
				for _, i := range random.Perm(len(events)) {
					deck = append(deck, events[i])
				}
			}
			i := next(s, deck)
			if i < 0 {
				break
			}
			nodes := s.Kind.Nodes()
			st := step{Event: deck[i], number: number, node: nodes[random.IntN(len(nodes))]}
			if len(st.For) > 0 {
				st.it = st.For[random.IntN(len(st.For))]
			}
			st.delay = series.Delay(random, MinDelay, maxDelay)
			s.Steps, deck = append(s.Steps, st), slices.Delete(deck, i, i+1)
			number++
		}
		if len(s.Steps) > 0 {
			all = append(all, s)
		}
	}
	return all
}

// next returns the position in a deck of the event that continues the series, or -1.
func next(s series.Series[step], deck []*Event) int {
	fits := func(e *Event) bool {
		return (e.Cluster == "" || e.Cluster == s.Kind) && !slices.ContainsFunc(s.Steps, func(st step) bool { return st.Event == e })
	}
	if i := slices.IndexFunc(deck, func(e *Event) bool { return e.First && fits(e) }); i >= 0 && len(s.Steps) == 0 {
		return i
	}
	return slices.IndexFunc(deck, func(e *Event) bool { return !e.First && fits(e) })
}
