package hostile

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
)

// Report changes some values of a saved report into others, of any type.
func Report(r *rand.Rand, good []byte) []byte {
	var v any
	must(json.Unmarshal(good, &v))
	for range 1 + r.IntN(8) {
		v = changed(r, v)
	}
	b, err := json.Marshal(v)
	must(err)
	return b
}

// changed goes down a random way and puts something else at its end.
func changed(r *rand.Rand, v any) any {
	switch x := v.(type) {
	case map[string]any:
		if keys := slices.Sorted(maps.Keys(x)); len(keys) > 0 && r.IntN(12) > 0 {
			k := keys[r.IntN(len(keys))]
			if x[k] = changed(r, x[k]); r.IntN(12) == 0 {
				delete(x, k)
			}
			return x
		}
	case []any:
		if len(x) > 0 && r.IntN(12) > 0 {
			i := r.IntN(len(x))
			if x[i] = changed(r, x[i]); r.IntN(12) == 0 {
				return slices.Insert(x, i, x[i])
			}
			return x
		}
	case string:
		return anyString(r)
	case float64:
		return []float64{-1, 0, 1e300, 1 << 62, x + 1}[r.IntN(5)]
	}
	if r.IntN(4) > 0 {
		return nil // of every type
	}
	return []any{"", "0001-01-01T00:00:00Z", []any{}, map[string]any{}, true, anyString(r)}[r.IntN(6)]
}
