package releases

import (
	"strings"
	"sync"
)

// loadTypes has the types by "COMPONENT FLAG" and minor.
var loadTypes = sync.OnceValue(func() map[string]map[int]string {
	out := map[string]map[int]string{}
	for _, r := range rows("types.txt") {
		key := r[0] + " " + r[1]
		if out[key] == nil {
			out[key] = map[int]string{}
		}
		for minor := range parseMinors(r[3]) {
			out[key][minor] = r[2]
		}
	}
	return out
})

// NumberType returns the type of a flag that takes a number in a minor: duration, int32, uint, float32 and so on.
// Types without a size have 64 bits. It is "" for any other flag, and for a release without a table.
func NumberType(component, name string, minor int) string {
	return loadTypes()[component+" "+strings.ReplaceAll(name, "_", "-")][minor]
}
