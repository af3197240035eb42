package logs

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"coldplane/analyze/logs/scan"
)

const (
	// maxCompared is how many bytes of a node's logs are read again to find the lines that they share.
	maxCompared = 64 << 20
	// copyLag is how far apart the times are that two files give one line.
	copyLag = 2 * time.Second
)

// overlaps counts once the lines that two logs share, where neither is a copy of the other.
// They stay in the log that ends last, so that the latest run is whole.
func (n *Node) overlaps(ctx context.Context, sc *scan.Scanner) error {
	streams := slices.DeleteFunc(slices.Clone(n.Streams), func(s *Stream) bool { return s.Result == nil || s.SameAs != nil || s.Result.Last.IsZero() })
	slices.SortStableFunc(streams, func(a, b *Stream) int {
		x, y := a.Result, b.Result
		return cmp.Or(x.Last.Truncate(time.Second).Compare(y.Last.Truncate(time.Second)), y.First.Compare(x.First), x.Lines-y.Lines)
	})
	left := int64(maxCompared)
	for i, s := range streams {
		shared := &sharedLines{left: map[lineKey]int{}, dropped: map[int]bool{}}
		var other *Stream
		for _, o := range streams[i+1:] {
			size := s.Result.Bytes + o.Result.Bytes
			if size > left || !s.mayShare(o) {
				continue
			}
			left, other = left-size, o
			seen := &lineCounts{from: s.Result.First.Add(-copyLag), to: s.Result.Last.Add(copyLag), counts: map[lineKey]int{}}
			if _, err := o.filtered(ctx, sc, seen); err != nil {
				return err
			}
			for key, count := range seen.counts {
				shared.left[key] = max(shared.left[key], count)
			}
		}
		if other == nil {
			continue
		}
		switch r, err := s.filtered(ctx, sc, shared); {
		case err != nil:
			return err
		case r == nil, len(shared.dropped) == 0:
		case shared.kept == 0:
			s.SameAs = other
		default:
			r.Tail = slices.DeleteFunc(r.Tail, func(l scan.Line) bool { return shared.dropped[l.Number] })
			s.Result = r
		}
	}
	return nil
}

// mayShare reports whether two logs have counted the same message at the same time.
func (s *Stream) mayShare(o *Stream) bool {
	if s.Program != 0 && o.Program != 0 && s.Program&o.Program == 0 || s.Attempt >= 0 && o.Attempt >= 0 {
		return false
	}
	meet := func(from, to, otherFrom, otherTo time.Time) bool {
		return from.Sub(otherTo) < time.Second && otherFrom.Sub(to) < time.Second
	}
	for _, a := range slices.Concat(s.Result.Stats, s.Result.Extra) {
		same := func(b *scan.Stat) bool { return a.Sig == b.Sig && meet(a.First(), a.Last(), b.First(), b.Last()) }
		if slices.ContainsFunc(o.Result.Stats, same) || slices.ContainsFunc(o.Result.Extra, same) {
			return true
		}
	}
	return slices.ContainsFunc(s.Result.Errors, func(a scan.Template) bool {
		return slices.ContainsFunc(o.Result.Errors, func(b scan.Template) bool {
			return a.Last.Caller == b.Last.Caller && meet(a.First.Time, a.Last.Time, b.First.Time, b.Last.Time)
		})
	})
}

// filtered scans the stream again, and leaves it as it is.
func (s *Stream) filtered(ctx context.Context, sc *scan.Scanner, f scan.Filter) (*scan.Result, error) {
	again, o := *s, s.options
	o.Filter = f
	err := again.once(ctx, sc, o)
	return again.Result, err
}

type lineKey struct {
	text   uint64
	second int64
}

func keyOf(at time.Time, body []byte) lineKey {
	return lineKey{xxhash.Sum64(bytes.TrimSpace(body)), at.Unix()}
}

// lineCounts notes how often a log has each line of a period.
type lineCounts struct {
	from, to time.Time
	counts   map[lineKey]int
}

func (c *lineCounts) Keep(_ int, at time.Time, body []byte) bool {
	if !at.Before(c.from) && !at.After(c.to) {
		c.counts[keyOf(at, body)]++
	}
	return false
}

// sharedLines drops each line as often as another log has it.
type sharedLines struct {
	left    map[lineKey]int
	dropped map[int]bool // by number
	kept    int
}

func (s *sharedLines) Keep(number int, at time.Time, body []byte) bool {
	key := keyOf(at, body)
	for _, lag := range []int64{0, -1, 1} {
		if k := (lineKey{key.text, key.second + lag}); s.left[k] > 0 {
			s.left[k]--
			s.dropped[number] = true
			return false
		}
	}
	s.kept++
	return true
}
