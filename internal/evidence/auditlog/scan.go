package auditlog

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"time"

	"coldplane/bundle/decode/unpack"
)

// maxLine bounds a line without its bodies, which may have any size.
const maxLine = 256 << 10

// Stats count the lines of a log.
type Stats struct {
	Events  int
	Skipped int // cut or damaged lines
}

// Scan calls yield for each event of a log until it returns false. The Event is reused, so
// copy it to keep it. The log may be compressed, be a container's log in the CRI format, or be an export.
// A cut or damaged line is counted and skipped. The error is the context's or the reader's:
// the events before it were given.
func Scan(ctx context.Context, r io.Reader, yield func(*Event) bool) (Stats, error) {
	text, done, err := unpack.Text(r)
	if err != nil {
		return Stats{}, err
	}
	defer done()
	var (
		stats Stats
		p     parser
		e     Event
	)
	lines := lineReader{ctx: ctx, r: bufio.NewReaderSize(unpack.Sticky(text), maxLine)}
	if head, _ := lines.r.Peek(HeadSize); isExport(head) { // an error comes again
		x := export{yield: yield}
		err := x.scan(ctx, lines.r)
		return x.Stats, err
	}
	for {
		line, err := lines.next()
		// A power cut leaves zeros in place of what was being written.
		if n := len(line); n > 0 && line[0] == 0 {
			line = bytes.TrimLeft(line, "\x00")
			stats.Skipped++
		}
		if line = bytes.TrimSpace(line); len(line) > 0 {
			ok := p.parse(line, &e)
			if !ok {
				stats.Skipped++
				// After a crash the server appends to the line that was cut.
				i := bytes.LastIndex(line, []byte(eventStart))
				ok = i > 0 && p.parse(line[i:], &e)
			}
			if ok {
				stats.Events++
				if e.Line = lines.first; !yield(&e) {
					return stats, nil
				}
			}
		}
		if err == io.EOF {
			return stats, nil
		} else if err != nil {
			return stats, err
		}
	}
}

// First returns when the first event in the head of a log was logged, or the zero time.
func First(head []byte) (t time.Time) {
	_, _ = Scan(context.Background(), bytes.NewReader(head), func(e *Event) bool { // an error leaves t zero
		t = e.StageTime
		return false
	})
	return t
}

// Last returns when the last event of a log was logged, or the zero time.
func Last(ctx context.Context, r io.ReaderAt, size int64) (t time.Time) {
	from := max(size-4<<20, 0)
	if unpack.Encoded(r) || isExport(unpack.Head(r, size, HeadSize)) {
		from = 0
	}
	_, _ = Scan(ctx, io.NewSectionReader(r, from, size-from), func(e *Event) bool { // an error ends the log
		if e.StageTime.After(t) { // an export may begin with the newest
			t = e.StageTime
		}
		return true
	})
	return t
}

// A lineReader gives the lines of a log in bounded memory.
type lineReader struct {
	ctx   context.Context
	r     *bufio.Reader
	read  int // lines so far
	first int // where the line that next returned begins
	long  bodiless
}

// next returns a line, valid until the next call. It may return both a line and an error.
// Of a container's log it joins the parts of a line, and leaves out standard error.
func (l *lineReader) next() ([]byte, error) {
	l.long.reset()
	for joined := false; ; {
		if l.read++; l.read%1024 == 0 && l.ctx.Err() != nil {
			return nil, l.ctx.Err()
		}
		if !joined {
			l.first = l.read
		}
		b, err := l.r.ReadSlice('\n')
		b, stderr, partial := cutCRI(b)
		if !joined && !stderr && !partial && err != bufio.ErrBufferFull {
			return b, err
		}
		for {
			if !stderr {
				l.long.write(bytes.TrimSuffix(b, []byte("\n")))
				joined = true
			}
			if err != bufio.ErrBufferFull {
				break
			}
			if err = l.ctx.Err(); err != nil {
				return nil, err
			}
			b, err = l.r.ReadSlice('\n')
		}
		if err != nil || !stderr && !partial {
			return l.long.line(), err
		}
	}
}

// cutCRI removes the "TIME stdout F " with which a container runtime begins a line.
func cutCRI(line []byte) (text []byte, stderr, partial bool) {
	if len(line) == 0 || line[0] < '0' || line[0] > '9' {
		return line, false, false
	}
	_, rest, _ := bytes.Cut(line, []byte(" "))
	const n = len("stdout F ")
	switch string(rest[:min(len(rest), n)]) {
	case "stdout F ", "stdout P ", "stderr F ", "stderr P ":
		return rest[n:], rest[3] == 'e', rest[7] == 'P'
	}
	return line, false, false
}

// A bodiless gathers a line that comes in pieces, with its requestObject and
// responseObject emptied.
type bodiless struct {
	out                     []byte
	depth                   int
	quoted, escaped, inBody bool
}

func (s *bodiless) reset() { *s = bodiless{out: s.out[:0]} }

func (s *bodiless) write(piece []byte) {
	for _, b := range piece {
		keep := !s.inBody
		switch {
		case s.escaped:
			s.escaped = false
		case s.quoted:
			s.escaped, s.quoted = b == '\\', b != '"'
		case b == '"':
			s.quoted = true
		case b == '{' || b == '[':
			if s.depth++; s.depth == 2 {
				s.inBody = bytes.Contains(s.out[max(len(s.out)-12, 0):], []byte(`Object":`))
			}
		case b == '}' || b == ']':
			if s.depth--; s.depth == 1 {
				s.inBody, keep = false, true
			}
		case b == 0:
			keep = keep && len(s.out) == 0 // one is enough to count the damage
		}
		if keep && len(s.out) < maxLine {
			s.out = append(s.out, b)
		}
	}
}

// line returns what was gathered. One that reached maxLine lacks its end and does not parse.
func (s *bodiless) line() []byte { return s.out }
