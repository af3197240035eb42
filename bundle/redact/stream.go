package redact

import (
	"bytes"
	"io"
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

	w            io.Writer
	piece, reach int
	raw          []byte // what is not written yet
	held         []byte // the beginning of raw, as the piece before masked it
	work         []byte
}

// NewTextWriter returns a writer that masks what it passes on to w. Flush ends a text.
func NewTextWriter(w io.Writer) *TextWriter {
	return &TextWriter{Counts: map[string]int{}, w: w, piece: 16 * Reach, reach: Reach}
}

// Write takes p; its error is that of the writer below.
func (t *TextWriter) Write(p []byte) (int, error) {
	t.raw = append(t.raw, p...)
	if len(t.raw) < t.piece {
		return len(p), nil
	}
	end := t.cut(len(t.raw))
	return len(p), t.emit(t.cut(end-t.reach), end)
}

// Flush writes what is held back. What is written next is another text.
func (t *TextWriter) Flush() error { return t.emit(len(t.raw), len(t.raw)) }

// cut returns the beginning of the line that at lies in; in a very long line, at.
func (t *TextWriter) cut(at int) int {
	from := at - t.reach
	if i := bytes.LastIndexByte(t.raw[from:at], '\n'); i >= 0 {
		return from + i + 1
	}
	return at
}

// emit masks raw up to end and writes it up to done.
func (t *TextWriter) emit(done, end int) error {
	t.work = append(t.work[:0], t.raw[:end]...)
	if counts := Text(t.work); len(counts) > 0 {
		counted := Text(bytes.Clone(t.raw[:len(t.held)]))
		for shape, n := range counts {
			if n > counted[shape] {
				t.Counts[shape] += n - counted[shape]
			}
		}
	}
	t.Redactor.Conceal(t.work)
	for i, c := range t.held {
		if c != t.raw[i] {
			t.work[i] = c
		}
	}
	t.held = append(t.held[:0], t.work[done:]...)
	t.raw = append(t.raw[:0], t.raw[done:]...)
	_, err := t.w.Write(t.work[:done])
	return err
}
