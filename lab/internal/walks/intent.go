package walks

import (
	"cmp"
	"slices"

	"coldplane/lab/internal/runner"
)

// An intent is what the operator wants after some stages.
type intent struct {
	wanted   []string // markers
	givenUp  []string // markers that a deliberate restore was to remove
	conceded []string // wanted markers that were missing after a plan that had announced a loss
	dir      string
	gone     []string // nodes that will not come back

	// reverted says that etcd had given-up markers when it last answered, so there is no restore in effect to undo.
	reverted bool
}

func intentAfter(stages []stage) intent {
	in := intent{wanted: slices.Clone(firstMarkers), dir: defaultDir}
	var restored []string // the markers of the last restore
	for _, s := range stages {
		if a := s.Action; a != nil && a.Restores {
			if restored = nil; s.Error == "" {
				restored = markersAt(s.Stores, runner.Keeps{Node: firstNode, Path: snapshotFile})
			}
		}
		if s.Action != nil && s.Error == "" {
			in.apply(*s.Action, restored)
		}
		if s.Round != nil && s.Round.Loses != "" {
			in.conceded = without(in.wanted, s.Later.served())
		}
		if s.Later.readable() {
			in.reverted = among(in.givenUp, s.Later.served()) != nil
		}
	}
	return in
}

func (in *intent) apply(a action, restored []string) {
	in.dir = cmp.Or(a.Means, in.dir)
	if a.Marker != "" {
		in.wanted = append(in.wanted, a.Marker)
	}
	if a.ForGood {
		in.gone = append(in.gone, a.Off...)
	}
	if a.TakesUp && restored != nil {
		in.wanted, in.givenUp, in.reverted = slices.Clone(restored), without(slices.Concat(in.givenUp, in.wanted), restored), false
	}
}

func markersAt(stores []store, place runner.Keeps) []string {
	for _, s := range stores {
		if s.Node == place.Node && s.Path == place.Path {
			return s.Markers
		}
	}
	return nil
}

// choose returns the option with data of this cluster, with the fewest markers that were given up, with the most
// that are wanted, in the directory that was meant, and on the operator's node, in this order of importance.
func (in intent) choose(options []runner.Plan, stores []store) runner.Plan {
	oneIf := map[bool]int{true: 1}
	merits := func(p runner.Plan) []int {
		markers := markersAt(stores, p.Keeps)
		return []int{oneIf[slices.Contains(markers, firstMarkers[0])], -len(among(markers, in.givenUp)), len(among(markers, in.wanted)),
			oneIf[p.Keeps.Path == in.dir], oneIf[p.Keeps.Node == firstNode]}
	}
	return slices.MaxFunc(options, func(a, b runner.Plan) int { return slices.Compare(merits(a), merits(b)) })
}
