package logs

import (
	"slices"
	"time"

	"coldplane/analyze/logs/scan"
)

// countLines says how many lines some kept occurrences stand for. A line that several signatures
// match counts once. Unless exact is set, n is a lower bound.
func countLines(hits []At) (n int, exact bool) {
	type line struct {
		stream *Stream
		number int
	}
	var texts []Found
	lines := map[*scan.Stat][]line{}
	for _, h := range hits {
		if lines[h.Stat] == nil {
			texts = append(texts, Found{h.Stream, h.Stat})
		}
		lines[h.Stat] = append(lines[h.Stat], line{h.Stream, h.Line})
	}
	slices.SortStableFunc(texts, func(a, b Found) int { return b.Count - a.Count })
	seen, capped := map[line]bool{}, map[*Stream]bool{}
	exact = true
	for _, t := range texts {
		own := lines[t.Stat]
		fresh := slices.DeleteFunc(slices.Clone(own), func(l line) bool { return seen[l] })
		if len(fresh) < len(own) && capped[t.Stream] { // its other lines may have been counted too
			exact = exact && len(fresh) == 0
			continue
		}
		for _, l := range fresh {
			seen[l] = true
		}
		if t.Dropped == 0 {
			continue
		}
		if capped[t.Stream] = true; len(own) >= len(t.Hits) && uniform(t.Stat) {
			n += t.Dropped
		} else {
			exact = false
		}
	}
	return n + len(seen), exact
}

// uniform reports that the lines which were only counted are like the kept ones: a field that has
// one value in those has no other. A caller may have chosen the lines by that value.
func uniform(st *scan.Stat) bool {
	for field, values := range st.Values {
		first := st.Value(st.Hits[0], field)
		if len(values) > 1 && !slices.ContainsFunc(st.Hits, func(h scan.Hit) bool { return st.Value(h, field) != first }) {
			return false
		}
	}
	return true
}

// firstEpisode is when texts began in a quarter hour, or its start if that is not known.
func firstEpisode(found []Found, quarter time.Time) time.Time {
	for _, f := range found {
		for _, e := range f.Episodes {
			if d := e.From.Sub(quarter); d >= 0 && d < 15*time.Minute {
				return e.From
			}
		}
	}
	return quarter
}
