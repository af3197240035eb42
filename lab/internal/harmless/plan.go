package harmless

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/cluster"
)

const (
	seriesLength = 6
	minDelay     = 5 * time.Second
)

// A series is the events that follow each other on one cluster.
type series struct {
	kind  cluster.Kind
	steps []step
}

// A step is one event and the collection after it.
type step struct {
	*Event
	number   int
	it, node string
	delay    time.Duration // from the moment when the cluster works again
}

func (s step) name() string {
	name := fmt.Sprintf("%02d-%s", s.number, s.Name)
	if s.it != "" {
		name += "-" + strings.ReplaceAll(s.it, "/", "-")
	}
	return name
}

// plan draws count steps. Events are dealt from shuffled decks, so that all come up about equally
// often. Delays are uniform on a logarithmic scale, because the first minute is the hard one.
func plan(events []*Event, seed uint64, count int, maxDelay time.Duration) []series {
	random := rand.New(rand.NewPCG(seed, 0))
	var all []series
	var deck []*Event
	for number := 1; number <= count; {
		s := series{kind: []cluster.Kind{cluster.One, cluster.Three}[random.IntN(2)]}
		for number <= count && len(s.steps) < seriesLength {
			if s.next(deck) < 0 {
				for _, i := range random.Perm(len(events)) {
					deck = append(deck, events[i])
				}
			}
			i := s.next(deck)
			if i < 0 {
				break
			}
			nodes := s.kind.Nodes()
			st := step{Event: deck[i], number: number, node: nodes[random.IntN(len(nodes))]}
			if len(st.For) > 0 {
				st.it = st.For[random.IntN(len(st.For))]
			}
			stretch := math.Pow(float64(maxDelay)/float64(minDelay), random.Float64())
			st.delay = time.Duration(float64(minDelay) * stretch).Round(time.Second)
			s.steps, deck = append(s.steps, st), slices.Delete(deck, i, i+1)
			number++
		}
		if len(s.steps) > 0 {
			all = append(all, s)
		}
	}
	return all
}

// next returns the position in a deck of the event that continues the series, or -1.
func (s *series) next(deck []*Event) int {
	fits := func(e *Event) bool {
		return (e.Cluster == "" || e.Cluster == s.kind) && !slices.ContainsFunc(s.steps, func(st step) bool { return st.Event == e })
	}
	if i := slices.IndexFunc(deck, func(e *Event) bool { return e.First && fits(e) }); i >= 0 && len(s.steps) == 0 {
		return i
	}
	return slices.IndexFunc(deck, func(e *Event) bool { return !e.First && fits(e) })
}
