package logs

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"coldplane/analyze/logs/logline"
	"coldplane/bundle"
	"coldplane/bundle/decode/journal"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/internal/text/lazyregexp"
)

// The beginnings of journalctl's -o json and -o json-pretty.
var (
	jsonJournal   = lazyregexp.New(`^\{ ?"[A-Z_0-9]+"`)
	prettyJournal = lazyregexp.New(`^\{\r?\n\s*"[A-Z_0-9]+"`)
)

// records reads a journal that is not one line per record.
func (a *assembler) records(ctx context.Context, next func() (logline.Record, error)) error {
	for !a.stopped {
		r, err := next()
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		l := logline.Parse(r.Message)
		if l.Wrap, l.Outer, l.Body = logline.JournalExport, r.Stamp, r.Message; len(l.Ident) == 0 {
			l.Ident = r.Ident
		}
		if r.Cut > 0 {
			l.Body = fmt.Appendf(bytes.Clone(l.Body), "… (%d more bytes)", r.Cut)
		}
		a.file.lines = r.Line
		a.add(&l, 0, r.Line)
		a.entry.head = nil
	}
	return nil
}

// journal reads one of journald's own files. Its records count as lines.
func (a *assembler) journal(ctx context.Context, c bundle.Content) error {
	writers := []string{"SYSLOG_IDENTIFIER", "_SYSTEMD_UNIT", "UNIT", "_TRANSPORT"}
	j, err := journal.NewReader(c, c.Size(), append(writers, "MESSAGE")...)
	if err != nil {
		return err
	}
	err = a.records(ctx, func() (r logline.Record, err error) {
		x, err := j.Next()
		if err != nil {
			return r, err
		}
		r = logline.Record{Stamp: logline.Micros(int64(x.Realtime)), Message: x.Fields["MESSAGE"], Cut: x.Cut, Line: x.Number}
		for _, field := range writers {
			if len(r.Ident) == 0 {
				r.Ident = x.Fields[field]
			}
		}
		return r, nil
	})
	if n := int(j.Skipped()); n > 0 {
		return errors.New("skipped " + plaintext.Count(n, "damaged entry"))
	}
	return err
}

// prettyRecords reads objects that have a line for each field.
func prettyRecords(r io.Reader) func() (logline.Record, error) {
	lines, number := bufio.NewScanner(r), 0
	lines.Buffer(nil, 8*maxEntry)
	return func() (logline.Record, error) {
		var object []byte
		first := number + 1
		for lines.Scan() {
			if number++; len(object) < maxEntry {
				object = append(object, bytes.TrimSpace(lines.Bytes())...)
			}
			if lines.Text() == "}" {
				break
			}
		}
		if number < first {
			return logline.Record{}, cmp.Or(lines.Err(), io.EOF)
		}
		l := logline.Parse(object)
		return logline.Record{Stamp: l.Outer, Ident: l.Ident, Message: l.Body, Line: first}, nil
	}
}
