package scan

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"time"

	"coldplane/analyze/logs/logline"
	"coldplane/internal/diagnosis/observe/mask"
	"coldplane/internal/diagnosis/observe/owner"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/syserr"
)

// Bounds of the error templates of one stream: at most 4 MiB while it is read.
const (
	maxTemplates  = 128  // the one not seen for longest makes room
	keepTemplates = 24   // in the result: the most recent
	maxShapes     = 2048 // lines whose template is remembered by a hash

	// streakGap is the pause after which an error that comes again starts a new streak.
	streakGap = 10 * time.Minute
)

// A Template is a group of error lines that differ only in numbers, IDs and addresses.
// It describes their latest streak.
type Template struct {
	Count       int
	First, Last Line
	Known       bool // a signature matches them
	Owner       owner.Owner

	history *[]streak.Streak
}

// Streaks returns when the error was logged in the whole stream, oldest first, split at each pause
// that breaks its rhythm. Of many, only the first and the latest are kept.
func (t Template) Streaks() []streak.Streak {
	if t.history == nil {
		return []streak.Streak{streak.Even(t.First.Time, t.Last.Time, t.Count)}
	}
	return *t.history
}

// A group is a Template while the stream is read.
type group struct {
	key         string
	owner       owner.Owner
	count       int
	known, gone bool
	first, last rawLine
	history     []streak.Streak
	spell       *Spell // the latest
}

type rawLine struct {
	raw    []byte
	ident  []byte // of a journal record, where it is not in raw
	number int
	offset int64
	at     time.Time
}

func (m *rawLine) set(raw, ident []byte, number int, offset int64, at time.Time) {
	m.raw, m.ident = append(m.raw[:0], raw[:min(len(raw), keepRaw)]...), append(m.ident[:0], ident...)
	m.number, m.offset, m.at = number, offset, at
}

func (m *rawLine) kept() Line {
	l := parseWith(m.raw, m.ident)
	k := keep(&l, m.raw, nil, m.number, m.offset, m.at, nil)
	k.Signer, k.Error, k.Pod = Signer(&l), errorOf(&l, nil), keepText(l.Field("pod"))
	return k
}

// templates groups the error lines of a stream.
type templates struct {
	byKey   map[string]*group
	byShape map[uint64]*group // nil for lines that do not count
	key     []byte
	spells  []*Spell
}

// errorLine counts a line that logline.Troubled picked. ident names the writer of a journal record.
func (s *state) errorLine(raw, ident []byte, number int, offset int64) {
	t := &s.templates
	h := shape(raw)
	if len(ident) > 0 {
		h ^= shape(ident)
	}
	g, seen := t.byShape[h]
	if !seen || g != nil && g.gone {
		if t.byShape == nil || len(t.byShape) == maxShapes {
			t.byShape = map[uint64]*group{}
		}
		g = s.groupOf(raw, ident)
		t.byShape[h] = g
	}
	if g == nil {
		return
	}
	at := s.times.lastTime()
	if g.count == 0 || at.Sub(g.last.at) > streakGap || g.last.number < s.started {
		g.count = 0
		g.first.set(raw, ident, number, offset, at)
	}
	if g.count == 0 || !g.history[len(g.history)-1].Extend(at) {
		g.history, g.spell = streak.Append(g.history, streak.At(at)), nil
	}
	if !g.spell.extend(at) {
		if g.owner != owner.Own {
			t = &s.foreign
		}
		t.begin(g, raw, ident, number, offset, at)
	}
	g.count++
	g.known = g.known || s.matched == number
	g.last.set(raw, ident, number, offset, at)
}

// groupOf finds or makes the group of a line; nil if it reports no error of our programs.
func (s *state) groupOf(raw, ident []byte) *group {
	t := &s.templates
	l := parseWith(raw, ident)
	by := s.program(&l)
	text := l.AppendText(nil, l.AppendPairs(nil))
	if by == 0 || l.Level != 'E' && l.Level != 'F' && (l.Level != 'W' || !carriesError(&l, text)) {
		return nil
	}
	if s.canceled(text) {
		return nil
	}
	whose := s.owner(by, &l)
	if whose != owner.Own {
		t = &s.foreign
	}
	t.key = mask.Template(binary.LittleEndian.AppendUint32(t.key[:0], uint32(by)), text)
	if g := t.byKey[string(t.key)]; g != nil {
		return g
	}
	if t.byKey == nil {
		t.byKey = map[string]*group{}
	}
	if len(t.byKey) == maxTemplates {
		var oldest *group
		for _, g := range t.byKey {
			if oldest == nil || g.last.number < oldest.last.number {
				oldest = g
			}
		}
		delete(t.byKey, oldest.key)
		*oldest = group{gone: true}
	}
	g := &group{key: string(t.key), owner: whose}
	t.byKey[g.key] = g
	return g
}

// carriesError reports a warning that has fields, or that quotes an error which waiting cannot end.
func carriesError(l *logline.Line, text []byte) bool {
	if len(bytes.TrimSpace(text)) > len(bytes.TrimSpace(l.Message)) || bytes.Contains(l.Message, []byte("Err: ")) {
		return true
	}
	mayBe := bytes.Contains(text, []byte("lookup ")) || bytes.Contains(text, []byte("x509: ")) // spares most lines the table
	return mayBe && syserr.Classify(string(text)).Step.Lasting()
}

// canceled reports an operation that its own program gave up, which is no error. A healthy API server logs many.
func (s *state) canceled(text []byte) bool {
	if !bytes.Contains(text, []byte("canceled")) {
		return false
	}
	key := shape(text)
	is, seen := s.cancellations[key]
	if !seen {
		if s.cancellations == nil || len(s.cancellations) == maxShapes {
			s.cancellations = map[uint64]bool{}
		}
		is = syserr.Canceled(string(text))
		s.cancellations[key] = is
	}
	return is
}

func parseWith(raw, ident []byte) logline.Line {
	l := logline.Parse(raw)
	if len(l.Ident) == 0 {
		l.Ident = ident
	}
	return l
}

// shape hashes a line with its digits masked, eight bytes at a time. A program in a loop
// writes few shapes, so that most of its lines need not be parsed.
func shape(b []byte) uint64 {
	const mul = 0x9E3779B97F4A7C15
	h, g := uint64(len(b)), uint64(0) // two chains run side by side
	const head, tail = 128, 64        // of a long line: the place in the source, and the end of the error
	for n := 0; len(b) >= 16; b, n = b[16:], n+16 {
		if n == head && len(b) > tail {
			b = b[len(b)-tail:]
		}
		h = bits.RotateLeft64(h^withoutDigits(binary.LittleEndian.Uint64(b)), 29) * mul
		g = bits.RotateLeft64(g^withoutDigits(binary.LittleEndian.Uint64(b[8:])), 29) * mul
	}
	h += bits.RotateLeft64(g, 32)
	for _, c := range b {
		if c < '0' || c > '9' {
			h = h*31 + uint64(c)
		}
	}
	return h
}

// withoutDigits makes the bytes from '0' to '?' equal.
func withoutDigits(w uint64) uint64 {
	const ones = 0x0101010101010101
	t := (w ^ 0x30*ones) & (0x70 * ones) // zero in those bytes
	return w &^ ((^(t + 0x70*ones) & (0x80 * ones) >> 7) * 0x0f)
}

// latest returns the templates that were seen last, the most recent first.
func (ts *templates) latest() (out []Template) {
	var all []*group
	for _, g := range ts.byKey {
		all = append(all, g)
	}
	slices.SortFunc(all, func(a, b *group) int { return cmp.Compare(b.last.number, a.last.number) })
	for _, g := range all[:min(len(all), keepTemplates)] {
		t := Template{Count: g.count, Known: g.known, Owner: g.owner, Last: g.last.kept(), history: new(g.history)}
		if t.First = t.Last; g.count > 1 {
			t.First = g.first.kept()
		}
		out = append(out, t)
	}
	return out
}
