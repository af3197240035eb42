package apiserver

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/scan"
	"coldplane/bundle"
	"coldplane/bundle/decode/unpack"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/layout"
)

// A record is a line of a container's output, or a part of one.
type record struct {
	time time.Time // zero if the log does not tell
	text []byte    // with the line break, if the line ends here; valid during the call
}

// errEnough stops the reading of a log.
var errEnough = errors.New("enough of the log was read")

// maxRecord is longer than any line that a runtime writes. Longer ones are read in parts.
const maxRecord = 256 << 10

// records calls f with what the container wrote, not redacted.
func (r run) records(ctx context.Context, f func(record) error) error {
	for _, file := range r.files {
		if err := readRecords(ctx, file, f); err != nil {
			return fmt.Errorf("%s: %w", file.Origin, err)
		}
	}
	return nil
}

func readRecords(ctx context.Context, file *bundle.File, f func(record) error) error {
	content, err := file.OpenPart()
	if err != nil {
		return err
	}
	defer content.Close()
	part, done := file.Part.Select(bundle.Reader(content))
	defer done()
	text, done, err := unpack.Text(part)
	if err != nil {
		return err
	}
	defer done()
	lines := bufio.NewReaderSize(io.LimitReader(text, int64(scan.MaxBytes.Get())), maxRecord)
	var rec record
	for continued := false; ctx.Err() == nil; {
		line, long, err := lines.ReadLine()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if len(line) == 0 && !continued && file.Part != (unpack.Part{}) {
			continue // stands for a line of another log
		}
		partial := long
		if continued {
			rec.text = append(rec.text[:0], line...)
		} else if rec.unframe(line) {
			partial = true
		}
		if continued = long; !partial {
			rec.text = append(rec.text, '\n')
		}
		if len(rec.text) == 0 {
			continue
		}
		if err := f(rec); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// unframe takes a line out of the framing of CRI, Docker or "logs --timestamps". A line
// without a time keeps that of the one before.
func (rec *record) unframe(line []byte) (partial bool) {
	l := logline.Parse(line)
	when := l.When()
	switch l.Wrap {
	case logline.DockerJSON:
		var docker struct{ Log string }
		partial = json.Unmarshal(line, &docker) == nil && docker.Log != "" && docker.Log[len(docker.Log)-1] != '\n'
		line, when = l.Body, l.Outer
	case logline.CRI, logline.Stamped:
		if l.Outer.Zoned {
			line, when, partial = l.Body, l.Outer, l.Partial
		}
	}
	if when.Zoned {
		rec.time = when.Time
	}
	rec.text = append(rec.text[:0], line...)
	return partial
}

// redacted is records with secrets overwritten as the collector does it. The text is
// searched without its framing, so that a secret is found across the parts of a line.
func (r run) redacted(ctx context.Context, f func(record) error) error {
	out := &recordWriter{f: f}
	masker := redact.NewTextWriter(out)
	if len(r.files) > 0 {
		masker.Redactor = layout.Redactor(r.files[0].Node)
	}
	var failed error
	err := r.records(ctx, func(rec record) error {
		out.waiting = append(out.waiting, span{rec.time, len(rec.text)})
		_, failed = masker.Write(rec.text)
		return failed
	})
	if failed != nil {
		return failed
	}
	return errors.Join(masker.Flush(), err)
}

// A recordWriter cuts redacted text into its records again. Redaction keeps lengths.
type recordWriter struct {
	f       func(record) error
	waiting []span
	text    []byte
}

type span struct {
	time   time.Time
	length int
}

func (w *recordWriter) Write(p []byte) (int, error) {
	w.text = append(w.text, p...)
	for len(w.waiting) > 0 && w.waiting[0].length <= len(w.text) {
		s := w.waiting[0]
		if err := w.f(record{s.time, w.text[:s.length]}); err != nil {
			return 0, err
		}
		w.waiting, w.text = w.waiting[1:], w.text[s.length:]
	}
	return len(p), nil
}
