package survey

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/lab/internal/help"
)

var numeric = regexp.MustCompile(`^(?:u?int|float|duration)\d*$`)

// huge is above every limit that is searched for. Durations count in milliseconds, and fractions in thousandths.
const huge = 2_000_000_000

// written is a number as a flag takes it.
func written(f help.Flag, n int) string {
	switch {
	case f.Type == "duration":
		return (time.Duration(n) * time.Millisecond).String()
	case strings.HasPrefix(f.Type, "float"):
		return strconv.FormatFloat(float64(n)/1000, 'f', -1, 64)
	}
	return strconv.Itoa(n)
}

// usual is the inverse of written for a flag's default, or 0.
func usual(f help.Flag) int {
	d, _ := time.ParseDuration(f.Default)
	n, _ := strconv.ParseFloat(f.Default, 64)
	if strings.HasPrefix(f.Type, "float") {
		n *= 1000
	}
	return int(min(huge, float64(d.Milliseconds())+n))
}

// limits returns min, max and zero for the flags that have a limit. zero says that 0 is accepted below the minimum.
func (p program) limits(flags []help.Flag) map[string][]string {
	refused := map[int][]help.Flag{}
	for _, n := range []int{-1, 0, 1, huge} {
		refused[n] = p.refusing(flags, func(f help.Flag) string { return "--" + f.Name + "=" + written(f, n) })
	}
	found := map[string][]string{}
	for _, f := range flags {
		refuses := func(n int) bool { return slices.Contains(refused[n], f) }
		takes := func(n int) bool { return p.accepts("--" + f.Name + "=" + written(f, n)) }
		add := func(limit string) { found[f.Name] = append(found[f.Name], limit) }
		good := cmp.Or(usual(f), huge)
		if !refuses(1) {
			good = max(1, usual(f))
		}
		switch {
		case (refuses(1) || refuses(huge)) && !takes(good):
			continue // its range depends on another flag
		case refuses(1):
			if add("min=" + written(f, edge(good, 1, takes))); !refuses(0) {
				add("zero")
			}
		case refuses(0) && refuses(-1):
			add("min=" + written(f, 1))
		case refuses(-1) && !strings.HasPrefix(f.Type, "uint"):
			add("min=" + written(f, 0))
		}
		if refuses(huge) {
			add("max=" + written(f, edge(good, huge, takes)))
		}
	}
	return found
}

// edge returns the last accepted number on the way from an accepted one to a refused one.
func edge(good, bad int, takes func(int) bool) int {
	for good-bad > 1 || bad-good > 1 {
		if middle := min((good+bad)/2, 10*good); takes(middle) {
			good = middle
		} else {
			bad = middle
		}
	}
	return good
}
