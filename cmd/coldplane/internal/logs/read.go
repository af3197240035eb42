package logs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"sync"

	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/scan"
	"coldplane/bundle/decode/unpack"
)

// blockSize is how much of a log is read at once. A longer line becomes several entries.
const blockSize = 128 << 10

var blocks = sync.Pool{New: func() any { return new([blockSize]byte) }}

// probe reads a file up to its first time.
func (f *file) probe(ctx context.Context) {
	left := 1000
	f.read(ctx, nil, func(*entry) bool {
		left--
		return f.stamp.IsZero() && left > 0
	})
	f.mixed = f.Component == "" || len(f.components) > 0
	f.err = nil // it counts only if the file is chosen
}

// read yields the entries of the file until yield returns false. With a seeker it may skip
// those in which that finds no line. It sets f.err if the file cannot be read to its end.
func (f *file) read(ctx context.Context, seek seeker, yield func(*entry) bool) {
	a := &assembler{file: f, yield: yield, now: f.first}
	f.lines = 0
	if f.err = a.read(ctx, seek); errors.Is(f.err, io.EOF) {
		f.err = nil
	}
	if f.err == nil && f.File.Cut != "" {
		f.err = errors.New("the archive is truncated inside it")
	}
	a.flush()
}

func (a *assembler) read(ctx context.Context, seek seeker) error {
	c, err := a.file.File.OpenPart()
	if err != nil {
		return err
	}
	defer c.Close()
	if scan.IsJournal(c) {
		return a.journal(ctx, c)
	}
	part, done := a.file.File.Part.Select(a.file.Text.Reader(c))
	defer done()
	text, done, err := unpack.Text(part)
	if err != nil {
		return err
	}
	defer done()
	r := &io.LimitedReader{R: text, N: int64(scan.MaxBytes.Get())}
	switch head, _ := text.Peek(512); {
	case scan.IsExport(head):
		err = a.records(ctx, logline.NewExportReader(r).Next)
	case prettyJournal.Match(head):
		err = a.records(ctx, prettyRecords(r))
	case jsonJournal.Match(head): // a message may be an array of numbers
		err = a.text(ctx, r, nil)
	default:
		err = a.text(ctx, r, seek)
	}
	if r.N == 0 {
		return errors.New(scan.MaxBytes.String())
	}
	return err
}

// text reads blocks that end where an entry does, if one does.
func (a *assembler) text(ctx context.Context, r io.Reader, seek seeker) (err error) {
	buf := blocks.Get().(*[blockSize]byte)
	defer blocks.Put(buf)
	for n := 0; err == nil && !a.stopped; err = cmp.Or(err, ctx.Err()) {
		for n < blockSize && err == nil {
			var k int
			k, err = r.Read(buf[n:])
			n += k
		}
		b := buf[:n]
		if err == nil {
			whole := lineStart(b, n)
			b = b[:cmp.Or(entryStart(b, lineStart(b, max(whole-1, 0))), whole, n)]
			a.block(b, seek)
		} else { // the last entry tells when the log ends
			last := entryStart(b, lineStart(b, max(n-1, 0)))
			a.block(b[:last], seek)
			if a.block(b[last:], nil); n > 0 && b[n-1] != '\n' {
				a.file.lines++
			}
		}
		a.entry.head = nil
		n = copy(buf[:], buf[len(b):n])
	}
	return err
}

func (a *assembler) block(b []byte, seek seeker) {
	f := a.file
	wanted := -1 // the start of the line that the seeker found
	for pos := 0; pos < len(b) && !a.stopped; {
		raw, next := lineAt(b, pos)
		if seek != nil && pos > wanted && !a.partial && startsEntry(raw) {
			a.flush()
			rest := b[pos:]
			skip := seek(rest)
			if wanted = pos + skip; skip < len(rest) {
				skip = entryStart(rest, skip)
			}
			f.lines += bytes.Count(rest[:skip], newline)
			pos += skip
			continue
		}
		raw = bytes.Trim(raw, "\r\x00")
		l := logline.Parse(raw)
		a.add(&l, pidOf(raw, &l), f.lines+1)
		if pos = next; b[next-1] == '\n' {
			f.lines++
		}
	}
}

// startsEntry reports whether a line has a time and does not continue another, so that reading can start at it.
func startsEntry(raw []byte) bool {
	if _, ok := quickLevel(raw); ok {
		return true
	}
	l := logline.Parse(raw)
	return !l.When().IsZero() && !continues(&l)
}

// entryStart goes back from the line at pos to the nearest that starts an entry, or to 0.
func entryStart(b []byte, pos int) int {
	for pos > 0 {
		line, _ := lineAt(b, pos)
		if _, ok := quickLevel(line); ok {
			break
		}
		before := lineStart(b, pos-1)
		if startsEntry(line) && !logline.Parse(b[before:pos-1]).Partial {
			break
		}
		pos = before
	}
	return pos
}
