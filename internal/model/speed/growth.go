package speed

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/sampled"
)

// A growth is how a program's metrics changed between the samples. It is empty if they were not read.
type growth struct {
	seconds  float64
	counters []counter
}

type counter struct {
	name, labels string
	total, grown float64
	ref          bundle.Ref
}

func (c counter) label(name string) string {
	_, rest, _ := strings.Cut(","+c.labels, ","+name+`="`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

func (m *Measurement) growthOf(program string) growth {
	series := func(c counter) [2]string { return [2]string{c.name, c.labels} }
	earlier, times := byKey(m.page(program, 0), series), m.Scraped[program]
	g := growth{times[1].Sub(times[0]).Seconds(), m.page(program, 1)}
	if len(earlier) == 0 || g.seconds < 1 {
		return growth{}
	}
	for i, c := range g.counters {
		g.counters[i].grown = grown(earlier[series(c)].total, c.total)
	}
	return g
}

// page reads what the collector has kept: samples without comments, timestamps or escapes.
func (m *Measurement) page(program string, sample int) (out []counter) {
	f, err := m.node.Stat(sampled.MetricsPath(program, sample))
	if err != nil {
		return nil
	}
	content, _ := f.Within(bundle.MaxFile)
	const most = 100000
	for i, line := range strings.SplitN(string(content), "\n", most) {
		series, text, _ := strings.Cut(line, " ")
		name, labels, _ := strings.Cut(series, "{")
		if value, err := strconv.ParseFloat(text, 64); err == nil && value >= 0 && !math.IsInf(value, 0) {
			out = append(out, counter{name: name, labels: labels, total: value, ref: f.Line(i + 1)})
		}
	}
	return out
}

// A timing is the operations of a histogram that ended between the samples.
type timing struct {
	family         string
	count, seconds float64
	ref            bundle.Ref // of the series that took longest
	most           float64    // its seconds
}

// timings sums the series of a histogram by a key.
func timings[K comparable](g growth, family string, key func(counter) K) map[K]timing {
	out := map[K]timing{}
	for _, c := range g.counters {
		suffix, _ := strings.CutPrefix(c.name, family)
		if suffix != "_count" && suffix != "_sum" {
			continue
		}
		t := out[key(c)]
		if t.family = family; suffix == "_count" {
			t.count += c.grown
		} else if t.seconds += c.grown; c.grown >= t.most {
			t.ref, t.most = c.ref, c.grown
		}
		out[key(c)] = t
	}
	return out
}

// timing sums the series of a histogram that keep selects.
func (g growth) timing(family string, keep func(counter) bool) timing {
	return timings(g, family, keep)[true]
}

func everySeries(counter) bool { return true }

func (t timing) mean() time.Duration { return duration(t.seconds / max(t.count, 1)) }

func (t timing) see() analyze.Evidence {
	return analyze.Evidence{Ref: t.ref, Excerpt: fmt.Sprintf("%s: %.0f between the samples, %.2f s in total", t.family, t.count, t.seconds)}
}
