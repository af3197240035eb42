package releases

import (
	"maps"
	"slices"
	"strings"
)

// Misspelled returns the one of some words that is fewest edits from a name, in any letter case:
// two at most, and fewer than half of the name. It is "" if there is none, or several.
func Misspelled(name string, words []string) string {
	var by [3][]string
	for _, w := range words {
		if d := editDistance(strings.ToLower(w), strings.ToLower(name)); d < len(by) && 2*d < len(name) {
			by[d] = append(by[d], w)
		}
	}
	if i := slices.IndexFunc(by[:], func(near []string) bool { return near != nil }); i >= 0 && len(by[i]) == 1 {
		return by[i][0]
	}
	return ""
}

// MeantPlugin returns the admission plugin of Kubernetes 1.minor of which a name is a misspelling, or "".
func MeantPlugin(name string, minor int) string {
	names := loadPlugins().names
	return Misspelled(name, slices.DeleteFunc(slices.Collect(maps.Keys(names)), func(plugin string) bool { return !names[plugin][minor] }))
}

// MeantGate returns the feature gate of Kubernetes 1.minor of which a name is a misspelling, or "". A locked one needs no setting.
func MeantGate(name string, minor int) string { return MeantGateOf("", name, minor) }

// MeantGateOf is MeantGate for a component, which may be etcd 3.minor.
func MeantGateOf(component, name string, minor int) string {
	gates := gatesOf(component).gates
	return Misspelled(name, slices.DeleteFunc(slices.Collect(maps.Keys(gates)), func(gate string) bool {
		g, ok := gates[gate][minor]
		return !ok || g.Locked
	}))
}
