package probe

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"time"
)

// A Record is the transitions of all nodes.
type Record []Transition

// Read reads what Run has written so far.
func Read(files ...string) (out Record, err error) {
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for line := range bytes.Lines(data[:bytes.LastIndexByte(data, '\n')+1]) {
			var t Transition
			if err := json.Unmarshal(line, &t); err != nil {
				return nil, err
			}
			out = append(out, t)
		}
	}
	return out, nil
}

// A Span is a stretch of time.
type Span struct{ From, To time.Time }

// Length is how long it lasts.
func (s Span) Length() time.Duration { return s.To.Sub(s.From) }

// Near reports that two spans overlap, or are at most some time apart.
func (s Span) Near(other Span, apart time.Duration) bool {
	return s.From.Sub(other.To) <= apart && other.From.Sub(s.To) <= apart
}

// Pause is how long all checks must succeed to end an outage. A program that keeps crashing works for a while each time.
const Pause = 45 * time.Second

// Outages returns when one of some checks failed on any node, oldest first. Without checks it takes all.
// One that has not ended lasts until now.
func (r Record) Outages(now time.Time, checks ...Check) (out []Span) {
	var all []Span
	for i, t := range r {
		if t.Error == "" || checks != nil && !slices.Contains(checks, t.Check) {
			continue
		}
		s := Span{t.Time, now}
		if next := slices.IndexFunc(r[i+1:], func(o Transition) bool { return o.Node == t.Node && o.Check == t.Check }); next >= 0 {
			s.To = r[i+1+next].Time
		}
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b Span) int { return a.From.Compare(b.From) })
	for _, s := range all {
		if last := len(out) - 1; last < 0 || !out[last].Near(s, Pause) {
			out = append(out, s)
		} else if s.To.After(out[last].To) {
			out[last].To = s.To
		}
	}
	return out
}
