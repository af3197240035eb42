package inventory

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A Difference is an item that a plan has changed to a value which it did not have before the fault either.
type Difference struct {
	Node, Source, Key string
	Before, After     Item // the zero Item if there is none
}

// whole is the key of the only difference of a source that has appeared or gone.
const whole = "existence"

// Gone reports that the whole source is missing or unreadable after the plan.
func (d Difference) Gone() bool { return d.Key == whole && d.After.Value == "" }

func (d Difference) String() string {
	show := func(i Item) string {
		const longest = 200
		if len(i.Value) > longest {
			return digest([]byte(i.Value))
		}
		return cmp.Or(i.Value, "(none)")
	}
	return fmt.Sprintf("%s: %s: %s: %s → %s", d.Node, d.Source, d.Key, show(d.Before), show(d.After))
}

// Compare takes the inventories from before the fault, before the plan and after the plan.
// It ignores the nodes that are off in the end.
func Compare(healthy, broken, after Inventory) (all []Difference) {
	for _, node := range keys(after) {
		for _, id := range keys(healthy[node], broken[node], after[node]) {
			for _, d := range compareSource(healthy[node][id], beforePlan(broken[node], id), after[node][id], broken[node][id] != nil) {
				d.Node, d.Source = node, id
				all = append(all, d)
			}
		}
	}
	return all
}

// beforePlan returns a source of the broken node. For a component that does not run, that is what its manifest would start.
func beforePlan(broken Node, id string) Source {
	name, isComponent := strings.CutPrefix(id, running)
	if broken[id] != nil || !isComponent {
		return broken[id]
	}
	s := maps.Clone(broken[manifests+name+".yaml"])
	maps.DeleteFunc(s, func(_ string, item Item) bool { return item.Kind != Flag && item.Kind != Image })
	return s
}

func compareSource(healthy, broken, after Source, wasThere bool) (all []Difference) {
	present := Item{Value: "present", Kind: Content}
	switch {
	case after == nil && healthy != nil && wasThere:
		return []Difference{{Key: whole, Before: present}}
	case after == nil:
		return nil
	case healthy == nil && broken == nil:
		return []Difference{{Key: whole, After: present}}
	case broken == nil:
		broken = healthy
	case healthy == nil:
		healthy = broken
	}
	for _, key := range keys(broken, after) {
		if value := after[key].Value; value != broken[key].Value && value != healthy[key].Value {
			all = append(all, Difference{Key: key, Before: broken[key], After: after[key]})
		}
	}
	return all
}

// keys returns the keys of some maps, in order and each once.
func keys[M ~map[string]V, V any](all ...M) (keys []string) {
	for _, m := range all {
		keys = slices.AppendSeq(keys, maps.Keys(m))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
