package redact

import (
	"bytes"
	"cmp"
	"io"
	"slices"
	"sync"
)

// Reach is how many bytes may lie between a secret and what tells that it is one: the
// line that begins a private key, a name before a value. Whoever keeps a part of a text
// masks that much more on both sides.
const Reach = 64 << 10

// A TextWriter is Text for a stream. It works in pieces that overlap by Reach or more,
// so that every secret lies whole in one of them.
type TextWriter struct {
	// Counts are the places overwritten so far, by shape.
	Counts map[string]int
	// Redactor, if set, also overwrites the secrets that it has learned.
	Redactor *Redactor

	w              io.Writer
	piece, reach   int
	raw            []byte // what no piece will write
	held           []byte // the beginning of the pending piece, as the one before masked it
	overlap        int    // how much of raw the last piece has too
	pending, spare *piece
}

// NewTextWriter returns a writer that masks what it passes on to w. Flush ends a text.
func NewTextWriter(w io.Writer) *TextWriter {
	return &TextWriter{Counts: map[string]int{}, w: w, piece: 16 * Reach, reach: Reach}
}

// Write takes p; its error is that of the writer below.
func (t *TextWriter) Write(p []byte) (int, error) {
	if len(t.raw) > t.reach && cap(t.raw) < t.piece {
		t.raw = slices.Grow(t.raw, t.piece+len(p))
	}
	t.raw = append(t.raw, p...)
	if len(t.raw) < t.piece {
		return len(p), nil
	}
	end := t.cut(len(t.raw))
	return len(p), t.emit(t.cut(end-t.reach), end)
}

// Flush writes what is held back. What is written next is another text.
func (t *TextWriter) Flush() error { return cmp.Or(t.emit(len(t.raw), len(t.raw)), t.finish(nil)) }

// cut returns the beginning of the line that at lies in; in a very long line, at.
func (t *TextWriter) cut(at int) int {
	from := at - t.reach
	if i := bytes.LastIndexByte(t.raw[from:at], '\n'); i >= 0 {
		return from + i + 1
	}
	return at
}

// A piece is masked while the next one is read and masked.
type piece struct {
	work    []byte
	head    []byte // what it shares with the piece before, unmasked
	done    int    // how much of it is written
	counts  map[string]int
	masking sync.WaitGroup
	failure any // a panic, which is the caller's
}

func (p *piece) mask(r *Redactor) {
	defer func() { p.failure = recover() }()
	if p.counts = Text(p.work); len(p.counts) > 0 {
		for shape, n := range Text(bytes.Clone(p.head)) {
			p.counts[shape] -= n
		}
	}
	r.Conceal(p.work)
}

// emit has raw masked up to end and written up to done.
func (t *TextWriter) emit(done, end int) error {
	p, r := cmp.Or(t.spare, &piece{}), t.Redactor
	p.work, p.head, p.done = append(p.work[:0], t.raw[:end]...), append(p.head[:0], t.raw[:t.overlap]...), done
	t.raw, t.overlap = append(t.raw[:0], t.raw[done:]...), end-done
	p.masking.Go(func() { p.mask(r) })
	return t.finish(p)
}

// finish writes the pending piece, and puts the next in its place.
func (t *TextWriter) finish(next *piece) error {
	p := t.pending
	if t.pending, t.spare = next, p; p == nil {
		return nil
	}
	if p.masking.Wait(); p.failure != nil {
		panic(p.failure)
	}
	for shape, n := range p.counts {
		if n > 0 {
			t.Counts[shape] += n
		}
	}
	for i, c := range t.held {
		if c != p.head[i] {
			p.work[i] = c
		}
	}
	t.held = append(t.held[:0], p.work[p.done:]...)
	_, err := t.w.Write(p.work[:p.done])
	return err
}
