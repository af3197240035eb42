package logs

import (
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
)

const (
	copyLag    = 2 * time.Second // between the times that two files give one line
	maxRecent  = 1 << 16
	maxRepeats = 256 // of one text within copyLag
)

// copies recognizes the entries that another file of the node has too: syslog beside the
// journal, the output of crictl logs beside the pod's log, a rotated log beside its compressed copy.
type copies struct {
	possible      map[*file]bool
	recent, older map[uint64][]sighting
	since         time.Time // of recent
}

type sighting struct {
	file   *file
	time   time.Time
	copies []*file // a second such entry in one of these is a repetition
}

func newCopies(files []*file) *copies {
	c := &copies{possible: map[*file]bool{}, recent: map[uint64][]sighting{}, older: map[uint64][]sighting{}}
	for _, f := range files {
		c.possible[f] = slices.ContainsFunc(files, f.mayShare)
	}
	return c
}

// mayShare reports whether two files can have a line in common. Two runs that print the same do not.
func (f *file) mayShare(g *file) bool {
	switch {
	case f == g || f.node != g.node || f.Program != 0 && g.Program != 0 && f.Program != g.Program:
		return false
	case f.Attempt >= 0 && g.Attempt >= 0 && f.Attempt != g.Attempt:
		return false
	case f.PodUID != "" && g.PodUID != "":
		return f.PodUID == g.PodUID && f.first.Equal(g.first)
	}
	return true
}

// has reports whether an entry is a copy of one that it was given before.
func (c *copies) has(e *entry) bool {
	if !c.possible[e.file] {
		return false
	}
	if e.time.Sub(c.since).Abs() > 5*copyLag || len(c.recent) == maxRecent {
		clear(c.older)
		c.recent, c.older, c.since = c.older, c.recent, e.time
	}
	key := xxhash.Sum64(e.body) ^ xxhash.Sum64String(e.file.node)
	if e.matched { // a copy that a filter has left out does not stand for it
		key++
	}
	seen, ok := c.recent[key]
	if !ok {
		seen = c.older[key]
	}
	for i, s := range seen {
		if s.file.mayShare(e.file) && e.time.Sub(s.time).Abs() <= copyLag && !slices.Contains(s.copies, e.file) {
			seen[i].copies = append(s.copies, e.file)
			return true
		}
	}
	for len(seen) == maxRepeats || len(seen) > 0 && e.time.Sub(seen[0].time) > copyLag {
		seen = seen[1:]
	}
	c.recent[key] = append(seen, sighting{file: e.file, time: e.time})
	return false
}
