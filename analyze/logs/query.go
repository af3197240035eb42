package logs

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Found is one text in one stream.
type Found struct {
	Stream *Stream
	*scan.Stat
}

// An At is one occurrence of a text.
type At struct {
	Stream *Stream
	Stat   *scan.Stat
	scan.Hit
}

// Ref points at the occurrence.
func (a At) Ref() bundle.Ref { return a.Stream.Ref(a.Line, a.Offset) }

// Value returns a field of the occurrence, "" if it has none.
func (a At) Value(field string) string {
	return cmp.Or(a.Stat.Value(a.Hit, field), a.Stat.Sig.Args[field])
}

// See makes evidence of the occurrence.
func (a At) See() analyze.Evidence { return analyze.See(a.Ref(), a.Excerpt()) }

// Quiet is how long the log goes on after the line, 0 when the line has no time.
func (a At) Quiet() time.Duration {
	if a.Time.IsZero() {
		return 0
	}
	return a.Stream.Result.Last.Sub(a.Time)
}

// Kept reports whether the line itself was kept: the first and last ones of a text are.
func (a At) Kept() bool {
	return slices.ContainsFunc(a.Stat.Samples, func(l scan.Line) bool { return l.Number == a.Line })
}

// Excerpt is the line if it was kept, else what the text means.
func (a At) Excerpt() string {
	for _, l := range a.Stat.Samples {
		if l.Number == a.Line {
			return l.Excerpt
		}
	}
	text := a.Stat.Sig.Texts[0]
	for i, f := range a.Stat.Fields() {
		if i < len(a.Values) && a.Values[i] != "" {
			text += " " + f + "=" + a.Values[i]
		}
	}
	return text
}

// ofHost are the programs whose log is the journal: one of the whole machine
// has theirs, if only by their silence.
const ofHost = signature.Kubelet | signature.Containerd | signature.Kernel | signature.Systemd | signature.TimeSync | signature.VIP

// A Fatal is a line with which a program says that it ends.
type Fatal struct {
	Stream *Stream
	scan.Line
}

// Fatal returns the last lines with which a program said that it ends, of each stream.
func (n *Node) Fatal(by signature.Emitter) []Fatal {
	var out []Fatal
	for _, s := range n.Streams {
		if s.Result == nil || s.SameAs != nil {
			continue
		}
		for _, l := range s.Result.Fatal {
			if l.By == by {
				out = append(out, Fatal{s, l})
			}
		}
	}
	return out
}

// Has reports whether there is a readable log of the program. The journal of a
// machine counts for the services of the host, for others only if they write
// to it: containers do not.
func (n *Node) Has(by signature.Emitter) bool {
	for _, s := range n.Streams {
		if s.Result != nil && (s.Program&by != 0 || s.Program == 0 && (by&ofHost != 0 || s.Result.Programs&by != 0)) {
			return true
		}
	}
	return false
}

// Of returns the streams of a program, duplicates left out, in order of time.
func (n *Node) Of(by signature.Emitter) []*Stream {
	var out []*Stream
	for _, s := range n.Streams {
		if s.Result != nil && s.SameAs == nil && s.Program&by != 0 {
			out = append(out, s)
		}
	}
	slices.SortStableFunc(out, func(a, b *Stream) int { return a.Result.Last.Compare(b.Result.Last) })
	return out
}

// Find returns where a text occurs, duplicates left out. by narrows to texts
// printed by some programs; 0 takes all. An id is the name or ID of a signature, or
// the reason or event of built-in ones.
func (n *Node) Find(by signature.Emitter, ids ...string) []Found {
	return n.where(
		func(st *scan.Stat) bool { return printedBy(st, by) && slices.ContainsFunc(ids, st.Sig.Answers) },
		func(st *scan.Stat) bool { return printedBy(st, by) && slices.ContainsFunc(ids, st.Sig.Is) })
}

func printedBy(st *scan.Stat, by signature.Emitter) bool { return by == 0 || st.Program&by != 0 }

// Where returns the built-in texts for which keep holds, duplicates left out.
func (n *Node) Where(keep func(*scan.Stat) bool) []Found { return n.where(keep, nil) }

func (n *Node) where(keep, keepExtra func(*scan.Stat) bool) []Found {
	var out []Found
	for _, s := range n.Streams {
		if s.Result == nil || s.SameAs != nil {
			continue
		}
		for _, st := range s.Result.Stats {
			if keep(st) {
				out = append(out, Found{s, st})
			}
		}
		for _, st := range s.Result.Extra {
			if keepExtra != nil && keepExtra(st) {
				out = append(out, Found{s, st})
			}
		}
	}
	return out
}

// Count returns how often texts occur.
func (n *Node) Count(by signature.Emitter, ids ...string) int { return countOf(n.Find(by, ids...)) }

func countOf(found []Found) int {
	c := 0
	for _, f := range found {
		c += f.Count
	}
	return c
}

// Excerpt reports whether somebody cut a few lines out of the logs of programs:
// what they complain of then counts without a number an hour. A log with a start
// is none: it holds what comes with one.
func (n *Node) Excerpt(by signature.Emitter) bool {
	lines := 0
	for _, s := range n.Of(by) {
		lines += s.Result.Lines
		if slices.ContainsFunc(s.Result.Stats, func(st *scan.Stat) bool { return st.Sig.Effect == signature.Start }) {
			return false
		}
	}
	return lines > 0 && lines < 100
}

// Hits returns the kept occurrences of texts in order of time; those without a
// time come first.
func (n *Node) Hits(by signature.Emitter, ids ...string) []At { return hitsOf(n.Find(by, ids...)) }

// Reporting is Hits for all texts with a reason, except those that healthy clusters log too.
func (n *Node) Reporting(by signature.Emitter, r report.Reason) []At {
	return hitsOf(n.Where(func(st *scan.Stat) bool {
		return st.Sig.Reason == r && st.Sig.Effect != signature.Routine && printedBy(st, by)
	}))
}

func hitsOf(found []Found) []At {
	total := 0
	for _, f := range found {
		total += len(f.Stat.Hits)
	}
	out := slices.Grow([]At(nil), total)
	for _, f := range found {
		for _, h := range f.Stat.Hits {
			out = append(out, At{f.Stream, f.Stat, h})
		}
	}
	SortHits(out)
	return out
}

// SortHits orders occurrences by time, then place.
func SortHits(hits []At) {
	slices.SortStableFunc(hits, func(a, b At) int {
		return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Stream.File.Path, b.Stream.File.Path), cmp.Compare(a.Line, b.Line))
	})
}

// First and Last return the outer occurrences of texts; ok is false if there
// are none.
func (n *Node) First(by signature.Emitter, ids ...string) (At, bool) {
	return firstHit(n.Hits(by, ids...))
}

func firstHit(hits []At) (At, bool) {
	if len(hits) == 0 {
		return At{}, false
	}
	return hits[0], true
}

// Last is the newest occurrence of texts.
func (n *Node) Last(by signature.Emitter, ids ...string) (At, bool) {
	return lastHit(n.Hits(by, ids...))
}

func lastHit(hits []At) (At, bool) {
	if len(hits) == 0 {
		return At{}, false
	}
	return hits[len(hits)-1], true
}

// Since returns when the trouble an occurrence belongs to began: the first
// occurrence of its text after which no quarter of an hour passed without one.
func (n *Node) Since(at At) time.Time {
	if at.Time.IsZero() {
		return at.Time
	}
	found := n.Find(at.Stat.Program, at.Stat.Sig.Name)
	slots := Window(found)
	i, _ := slices.BinarySearchFunc(slots, at.Time, func(s scan.Slot, t time.Time) int { return s.Start.Compare(t) })
	start := at.Time
	for i--; i >= 0 && start.Sub(slots[i].Start) < 30*time.Minute; i-- {
		start = slots[i].Start
	}
	for _, h := range n.Hits(at.Stat.Program, at.Stat.Sig.Name) {
		if h.Time.Sub(start) >= 15*time.Minute { // the lines of that quarter hour were only counted
			return firstEpisode(found, start)
		}
		if !h.Time.Before(start) {
			return h.Time
		}
	}
	return at.Time
}

// Times says how often something stands in a log.
func Times(n int) string { return msg.Times(n).String() }

// Seen says how often a text stands in the logs, by the occurrences that were
// kept of it.
func Seen(hits []At) string { return SeenMessage(hits).String() }

// SeenMessage is Seen as a translatable message.
func SeenMessage(hits []At) msg.Text {
	n, exact := countLines(hits)
	if !exact {
		return msg.Sprintf("at least %s", msg.Times(n))
	}
	return msg.Times(n)
}

// End returns the newest time at which the node wrote any line, and the stream
// that holds it; nil without times.
func (n *Node) End() (time.Time, *Stream) {
	var last time.Time
	var at *Stream
	for _, s := range n.Streams {
		if s.Result != nil && !s.Result.ZoneAssumed && s.Result.Last.After(last) {
			last, at = s.Result.Last, s
		}
	}
	return last, at
}

// EndLike is the newest line of the node's logs whose times are as sure, or as
// unsure, as those of one stream.
func (n *Node) EndLike(like *Stream) time.Time {
	var end time.Time
	for _, s := range n.Streams {
		if s.Result != nil && s.Result.ZoneAssumed == like.Result.ZoneAssumed && s.Result.Last.After(end) {
			end = s.Result.Last
		}
	}
	return end
}

// Age is for how long the node's logs went on after an occurrence; 0 when its time
// is not known.
func (n *Node) Age(at At) time.Duration {
	if at.Time.IsZero() {
		return 0
	}
	return max(0, n.EndLike(at.Stream).Sub(at.Time))
}

// Window returns the hours of a text as the number in each quarter hour, over
// all streams.
func Window(found []Found) []scan.Slot {
	sum := map[int64]int{}
	for _, f := range found {
		for _, s := range f.Slots {
			sum[s.Start.Unix()] += s.Count
		}
	}
	var out []scan.Slot
	for t, c := range sum {
		out = append(out, scan.Slot{Start: time.Unix(t, 0).UTC(), Count: c})
	}
	slices.SortFunc(out, func(a, b scan.Slot) int { return a.Start.Compare(b.Start) })
	return out
}

// Busiest returns the largest number of occurrences within one hour (four
// neighbouring quarter hours) and its start.
func Busiest(found []Found) scan.Slot {
	var best scan.Slot
	slots := Window(found)
	for i, s := range slots {
		sum := 0
		for _, t := range slots[i:] {
			if t.Start.Sub(s.Start) >= time.Hour {
				break
			}
			sum += t.Count
		}
		if sum > best.Count {
			best = scan.Slot{Start: s.Start, Count: sum}
		}
	}
	return best
}
