package undelete

import "coldplane/analyze/etcdstore"

// Samples chooses the keys that Cluster.View needs to know every type: a few of each.
func Samples(h History, prefix string) (keep func(key string) bool) {
	const perType = 8 // some may be unreadable
	chosen, counts := map[string]bool{}, map[string]int{}
	for key := range h.Keys() {
		if typ := etcdstore.Classify(prefix, []byte(key)).Type; counts[typ] < perType {
			chosen[key] = true
			counts[typ]++
		}
	}
	return func(key string) bool { return chosen[key] }
}
