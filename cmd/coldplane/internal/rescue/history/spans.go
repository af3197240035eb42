package history

import (
	"fmt"
	"slices"
	"sort"
)

// A Span is a range of revisions, both ends included.
type Span struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

func (s Span) String() string {
	if s.From == s.To {
		return fmt.Sprint(s.From)
	}
	return fmt.Sprintf("%d to %d", s.From, s.To)
}

// spans are sorted, and neither overlap nor touch.
type spans []Span

// at is the index of the first span that ends at or after a revision.
func (s spans) at(rev int64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].To >= rev })
}

func (s *spans) add(from, to int64) {
	if from > to {
		return
	}
	i := s.at(from - 1)
	j := i
	for ; j < len(*s) && (*s)[j].From-1 <= to; j++ {
		from, to = min(from, (*s)[j].From), max(to, (*s)[j].To)
	}
	*s = slices.Replace(*s, i, j, Span{from, to})
}

func (s *spans) addAll(other spans) {
	for _, o := range other {
		s.add(o.From, o.To)
	}
}

// around returns the span that holds a revision.
func (s spans) around(rev int64) (Span, bool) {
	if i := s.at(rev); i < len(s) && s[i].From <= rev {
		return s[i], true
	}
	return Span{}, false
}

// covers reports whether all revisions of a range are in s. An empty range is.
func (s spans) covers(from, to int64) bool {
	a, ok := s.around(from)
	return from > to || ok && a.To >= to
}

// outside returns the parts of a range that are not in s.
func (s spans) outside(from, to int64) (out spans) {
	for _, a := range s[s.at(from):] {
		out.add(from, min(a.From-1, to))
		if a.To >= to {
			return out
		}
		from = a.To + 1
	}
	out.add(from, to)
	return out
}

// last is the highest revision, or 0.
func (s spans) last() int64 {
	if len(s) == 0 {
		return 0
	}
	return s[len(s)-1].To
}
