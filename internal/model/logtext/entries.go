package logtext

import (
	"bytes"

	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/scan"
)

// A format is how a log divides into entries.
type format int

const (
	byLine format = iota // further lines of an entry are indented
	export               // journalctl -o export
	pretty               // journalctl -o json-pretty
)

func formatOf(head []byte) format {
	switch {
	case scan.IsExport(head):
		return export
	case bytes.HasPrefix(head, []byte("{\n")):
		return pretty
	}
	return byLine
}

// starts reports whether a line is the first of an entry.
func (f format) starts(line []byte, afterBlank bool) bool {
	switch f {
	case export:
		return afterBlank && scan.IsExport(line)
	case pretty:
		return line[0] == '{'
	}
	return line[0] != ' ' && line[0] != '\t' || len(logline.Without(line)) < len(line)
}

func (f format) split(b []byte) (entries [][]byte) {
	start, pos, blank := 0, 0, false
	for line := range bytes.Lines(b) {
		if pos > 0 && f.starts(line, blank) {
			entries, start = append(entries, b[start:pos]), pos
		}
		pos, blank = pos+len(line), len(line) == 1
	}
	return append(entries, b[start:])
}

// parse returns the first line of each entry.
func (f format) parse(b []byte) (out []logline.Line) {
	if f == export {
		for r := logline.NewExportReader(bytes.NewReader(b)); ; {
			rec, err := r.Next()
			if err != nil {
				return out
			}
			l := logline.Parse(bytes.Clone(rec.Message))
			l.Wrap, l.Outer, l.Ident = logline.JournalExport, rec.Stamp, bytes.Clone(rec.Ident)
			out = append(out, l)
		}
	}
	const most = 500
	entries := f.split(b)
	for _, entry := range entries[:min(len(entries), most)] {
		var line []byte
		if f == pretty {
			for part := range bytes.Lines(entry) {
				line = append(line, bytes.TrimSpace(part)...)
			}
		} else {
			line, _, _ = bytes.Cut(entry, newline)
		}
		out = append(out, logline.Parse(line))
	}
	return out
}

var newline = []byte("\n")
