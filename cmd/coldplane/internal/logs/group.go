package logs

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Bounds of what is remembered: about 30 MiB.
const (
	maxGroups  = 4000 // the rarest make room
	maxSample  = 4 << 10
	maxStreaks = 16 // of a group on a node: the first and the latest
	maxRuns    = 64 // of a program: the latest
)

// A group is the errors with one template.
type group struct {
	order   int // of its first entry
	total   int
	level   level
	history []*history

	// Of the entries that match the query.
	count       int
	first, last time.Time
	sample      entry // the last
}

// A history is a group on one node.
type history struct {
	program *program
	streaks []streak
	count   int // of the entries that match the query
}

// A streak is an error that one run repeats without a long pause.
type streak struct {
	run         *run
	first, last time.Time
	pause       time.Duration // the longest
	beats       int           // seconds in which it came again
}

// patience is how long a streak may pause. It allows for a back-off that doubles.
func (s *streak) patience() time.Duration { return max(settling+startup, 3*s.pause) }

func (s *streak) length() time.Duration { return s.last.Sub(s.first) }

// A tally groups errors, which it is given by time.
type tally struct {
	groups   map[string]*group
	programs map[programKey]*program
	entries  int
	dropped  int // matching entries whose groups made room
}

func (t *tally) add(e *entry) {
	if t.entries++; e.component == "systemd" {
		t.noteFailure(e)
	}
	g := t.groups[string(e.text)]
	if g == nil {
		if len(t.groups) == maxGroups {
			t.evict()
		}
		g = &group{order: t.entries}
		t.groups[string(e.text)] = g
	}
	g.total, g.level = g.total+1, max(g.level, e.level)
	i := slices.IndexFunc(g.history, func(h *history) bool { return h.program.node == e.file.node })
	if i < 0 {
		i, g.history = len(g.history), append(g.history, &history{program: t.program(e.file.node, e.component)})
	}
	h := g.history[i]
	h.add(e)
	if !e.matched {
		return
	}
	h.count++
	if g.count++; g.first.IsZero() || e.time.Before(g.first) {
		g.first = e.time
	}
	body := append(g.sample.body[:0], e.body[:min(len(e.body), maxSample/2)]...)
	if rest := e.body[len(body):]; len(rest) > maxSample/2 {
		body = append(append(body, " … "...), rest[len(rest)-maxSample/2:]...)
	} else {
		body = append(body, rest...)
	}
	g.last, g.sample = later(g.last, e.time), entry{file: e.file, line: e.line, component: e.component, body: body}
}

func (h *history) add(e *entry) {
	r := h.program.runOf(e.file, e.pid, e.time)
	if e.level >= r.words.level || e.time.Sub(r.words.time) > exitDelay {
		r.words = words{h, e.level, e.time, e.lastLine}
	}
	if n := len(h.streaks); n > 0 {
		s := &h.streaks[n-1]
		if pause := e.time.Sub(s.last); s.run == r && pause <= s.patience() {
			if e.time.Unix() != s.last.Unix() {
				s.beats++
			}
			s.last, s.pause = e.time, max(s.pause, pause)
			return
		}
	}
	if len(h.streaks) == maxStreaks {
		h.streaks = slices.Delete(h.streaks, maxStreaks/2, maxStreaks/2+1)
	}
	h.streaks = append(h.streaks, streak{run: r, first: e.time, last: e.time})
}

// evict forgets a quarter of the groups: the rarest, and of those the oldest.
func (t *tally) evict() {
	keys := slices.SortedFunc(maps.Keys(t.groups), func(a, b string) int {
		g, h := t.groups[a], t.groups[b]
		return cmp.Or(min(g.count, 1)-min(h.count, 1), g.total-h.total, g.order-h.order)
	})
	for _, k := range keys[:len(keys)/4] {
		t.dropped += t.groups[k].count
		delete(t.groups, k)
	}
}
