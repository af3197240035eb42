package scan

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/signature"
)

const (
	keepSamples  = 3   // at each end
	keepHits     = 128 // at each end
	keepValues   = 24  // distinct values of a field
	keepEpisodes = 64
	keepSlots    = 3000 // quarter hours: a month
	slotLen      = 15 * time.Minute
	episodeGap   = 15 * time.Second
	maxValue     = 1024 // bytes of a field's value
)

func fieldsOf(s *signature.Signature) []string {
	fields := slices.Clone(s.Keys)
	for g := range groupNames(s.Pattern) {
		if !slices.Contains(fields, g) {
			fields = append(fields, g)
		}
	}
	return fields
}

// groupNames yields the names of a pattern's named groups in order, as fields:
// a name of a group cannot hold a hyphen, so an underscore stands for it.
func groupNames(pattern string) func(func(string) bool) {
	return func(yield func(string) bool) {
		for i := 0; i+4 < len(pattern); i++ {
			if pattern[i:i+4] != "(?P<" {
				continue
			}
			end := i + 4
			for end < len(pattern) && pattern[end] != '>' {
				end++
			}
			if !yield(fieldName(pattern[i+4 : min(end, len(pattern))])) {
				return
			}
		}
	}
}

func fieldName(group string) string { return strings.ReplaceAll(group, "_", "-") }

// counter builds one Stat.
type counter struct {
	redacted map[string]string // the values that are kept

	stat      *Stat
	fields    []string
	measure   int // index in fields, -1
	tallies   []tally
	tail      []late // ring of the last hits
	tailAt    int
	samples   []sample // ring of the last ones
	sampAt    int
	ep        episode
	minute    Slot
	minuteAt  int64         // its start
	slot      int           // of the minute in stat.Slots, -1
	vals      [][]byte      // of the current occurrence; they alias its line
	foreign   bool          // of the current occurrence
	matched   []matchedText // a ring
	matchedAt int
}

// late is a hit that later ones may push out.
type late struct {
	at      time.Time
	number  int
	offset  int64
	vals    [][]byte // its own
	foreign bool
}

type sample struct {
	raw     []byte
	number  int
	offset  int64
	at      time.Time
	context []byte
}

// tally counts the first distinct values of a field.
type tally struct {
	counts map[string]*value
	last   *value // counted last: a program in a loop repeats itself
}

type value struct {
	text  string
	count int
}

// add reports whether the value is new and has found room.
func (t *tally) add(text []byte) bool {
	if t.last == nil || t.last.text != string(text) {
		v := t.counts[string(text)]
		if v == nil {
			if len(t.counts) == keepValues {
				return false
			}
			if t.counts == nil {
				t.counts = map[string]*value{}
			}
			v = &value{text: string(text)}
			t.counts[v.text] = v
		}
		t.last = v
	}
	t.last.count++
	return t.last.count == 1
}

func newCounter(s *signature.Signature, by signature.Emitter) *counter {
	c := &counter{stat: &Stat{Sig: s, Program: by}, fields: fieldsOf(s), measure: -1, redacted: map[string]string{}}
	if s.Measure != "" {
		c.measure = slices.Index(c.fields, s.Measure)
	}
	c.vals, c.tallies = make([][]byte, len(c.fields)), make([]tally, len(c.fields))
	return c
}

// set gives the current occurrence the value of a field. The first one wins.
func (c *counter) set(field int, v []byte) {
	if len(c.vals[field]) == 0 {
		c.vals[field] = v[:min(len(v), maxValue)]
	}
}

// add counts the current occurrence, whose values were set before.
func (c *counter) add(at time.Time, number int, offset int64, line *logline.Line, raw, context []byte) {
	st := c.stat
	st.Count++
	for i, v := range c.vals {
		if len(v) == 0 {
			continue
		}
		if i != c.measure {
			if c.tallies[i].add(v) {
				c.redactValue(v, raw)
			}
		} else if d, ok := duration(string(v)); ok {
			if st.Measured.Add(d); !at.IsZero() {
				st.addPeak(Peak{at, 1, d})
			}
		}
	}
	if len(st.Hits) < keepHits {
		c.hit(late{at, number, offset, c.vals, c.foreign})
	} else {
		if len(c.tail) < keepHits {
			c.tail = append(c.tail, late{vals: make([][]byte, len(c.fields))})
		} else {
			st.Dropped++
		}
		h := &c.tail[c.tailAt]
		h.at, h.number, h.offset, h.foreign = at, number, offset, c.foreign
		for i, v := range c.vals {
			h.vals[i] = append(h.vals[i][:0], v...)
		}
		c.tailAt = (c.tailAt + 1) % keepHits
	}
	clear(c.vals)
	if len(st.Samples) < keepSamples {
		st.Samples = append(st.Samples, keep(line, raw, context, number, offset, at, st.Sig))
	} else {
		if len(c.samples) < keepSamples {
			c.samples = append(c.samples, sample{})
		}
		s := &c.samples[c.sampAt]
		s.raw = append(s.raw[:0], raw[:min(len(raw), keepRaw)]...)
		s.context = append(s.context[:0], context...)
		s.number, s.offset, s.at = number, offset, at
		c.sampAt = (c.sampAt + 1) % keepSamples
	}
	if !at.IsZero() {
		c.time(at)
	}
}

// hit keeps an occurrence for good.
func (c *counter) hit(l late) {
	st := c.stat
	h := Hit{l.at, l.number, l.offset, make([]string, len(l.vals)), l.foreign}
	for i, v := range l.vals {
		h.Values[i] = c.redactValue(v, nil)
	}
	st.Hits = append(st.Hits, h)
}

// time puts an occurrence into slots, minutes and episodes.
func (c *counter) time(at time.Time) {
	st := c.stat
	ns := at.UnixNano()
	if c.minute.Count == 0 || ns < c.minuteAt || ns >= c.minuteAt+int64(time.Minute) {
		c.minute = Slot{Start: at.Truncate(time.Minute)}
		c.minuteAt = c.minute.Start.UnixNano()
		c.slot = c.slotOf(at.Truncate(slotLen))
	}
	c.minute.Count++
	if c.minute.Count > st.Minute.Count {
		st.Minute = c.minute
	}
	if c.slot >= 0 {
		st.Slots[c.slot].Count++
	}
	if c.ep.count > 0 && ns >= c.ep.from && ns <= c.ep.to+int64(episodeGap) {
		c.ep.to = max(c.ep.to, ns)
		c.ep.count++
		return
	}
	c.endEpisode()
	c.ep = episode{ns, ns, 1}
}

// slotOf returns the place of a quarter hour in the Stat, -1 if there are too many.
func (c *counter) slotOf(start time.Time) int {
	st := c.stat
	i, found := slices.BinarySearchFunc(st.Slots, start, func(s Slot, t time.Time) int { return s.Start.Compare(t) })
	switch {
	case found:
	case len(st.Slots) < keepSlots:
		st.Slots = slices.Insert(st.Slots, i, Slot{Start: start})
	default:
		return -1
	}
	return i
}

// episode is an Episode that may go on, with times in nanoseconds since 1970.
type episode struct {
	from, to int64
	count    int
}

// endEpisode keeps the running episode. When there are too many, the shortest
// of the older half gives way.
func (c *counter) endEpisode() {
	if c.ep.count == 0 {
		return
	}
	st := c.stat
	if len(st.Episodes) == keepEpisodes {
		short := 0
		for i, e := range st.Episodes[:keepEpisodes/2] {
			if e.To.Sub(e.From) < st.Episodes[short].To.Sub(st.Episodes[short].From) {
				short = i
			}
		}
		st.Episodes = slices.Delete(st.Episodes, short, short+1)
	}
	st.Episodes = append(st.Episodes, Episode{nanos(c.ep.from), nanos(c.ep.to), c.ep.count})
	c.ep = episode{}
}

// finish returns the Stat with its rings put in order.
func (c *counter) finish() *Stat {
	c.endEpisode()
	st := c.stat
	for i := range c.tail {
		c.hit(c.tail[(c.tailAt+i)%len(c.tail)])
	}
	for i, t := range c.tallies {
		if t.counts == nil {
			continue
		}
		if st.Values == nil {
			st.Values = map[string]map[string]int{}
		}
		m := make(map[string]int, len(t.counts))
		for text, v := range t.counts {
			m[c.redacted[text]] += v.count
		}
		st.Values[c.fields[i]] = m
	}
	for i := range c.samples {
		s := &c.samples[(c.sampAt+i)%len(c.samples)]
		l := logline.Parse(s.raw)
		st.Samples = append(st.Samples, keep(&l, s.raw, s.context, s.number, s.offset, s.at, st.Sig))
	}
	return st
}

// duration reads a Go duration, or seconds as a bare number.
func duration(v string) (time.Duration, bool) {
	if d, err := time.ParseDuration(v); err == nil {
		return d, true
	}
	return 0, false
}
