//go:build linux

package collect

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"math"

	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/auditlog"
)

// A textWriter masks a text on its way into the spool.
type textWriter struct {
	auditlog.Blanker // writes to masker
	masker           *redact.TextWriter
	s                *sink
	off              int64
	out              *excerpt
}

func (s *sink) textWriter() *textWriter {
	out := &excerpt{w: s.spool, room: math.MaxInt64}
	masker := redact.NewTextWriter(out)
	return &textWriter{Blanker: auditlog.Blanker{W: masker, Expected: s.run.paths.audit.Stdout}, masker: masker, s: s, off: s.spool.size, out: out}
}

// Flush writes what is held back.
func (t *textWriter) Flush() error { return cmp.Or(t.Blanker.Flush(), t.masker.Flush()) }

// part takes n bytes of f, masked together with what stands around them: a cut must not
// part a secret from its name. It returns how many of the n there were.
func (t *textWriter) part(ctx context.Context, f io.ReaderAt, from, n int64) (int64, error) {
	if err := t.Flush(); err != nil {
		return 0, err
	}
	before := min(from, redact.Reach)
	t.out.skip, t.out.room = before, n
	all := before + n + redact.Reach
	_, err := copyRange(ctx, t, io.NewSectionReader(f, from-before, all), all, t.s.run.o.Rate)
	err = cmp.Or(err, t.Flush())
	n -= t.out.room
	t.out.skip, t.out.room = 0, math.MaxInt64
	return n, err
}

// blank ends the text and reports that it is white space at most.
func (t *textWriter) blank() bool { return t.Flush() == nil && !t.out.worded }

// done stages what was written.
func (t *textWriter) done(e archive.Entry) error {
	if err := t.Flush(); err != nil {
		return err
	}
	if e.Counts = t.masker.Counts; t.Lines > 0 {
		e.Counts[auditlog.BlankedLines] = t.Lines
	}
	t.s.stage(staged{entry: e, off: t.off, size: t.s.spool.size - t.off})
	return nil
}

// An excerpt drops skip bytes, passes room bytes on and drops the rest. Its first error
// stays.
type excerpt struct {
	w          io.Writer
	skip, room int64
	n          int64 // bytes passed on
	worded     bool  // more than white space was
	err        error
}

func (e *excerpt) Write(p []byte) (int, error) {
	skipped := min(e.skip, int64(len(p)))
	e.skip -= skipped
	if kept := p[skipped:][:min(e.room, int64(len(p))-skipped)]; e.err == nil && len(kept) > 0 {
		e.worded = e.worded || len(bytes.TrimSpace(kept)) > 0
		var n int
		n, e.err = e.w.Write(kept)
		e.n, e.room = e.n+int64(n), e.room-int64(n)
	}
	return len(p), e.err
}
