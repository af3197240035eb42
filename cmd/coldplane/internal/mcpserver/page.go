package mcpserver

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"

	"coldplane/report"
)

// The most that an answer has of a tool's text and of its notes, as they are quoted. A digest fits on one page.
const (
	PageBytes = 20000
	noteBytes = 3000
)

const (
	maxLine   = 2000 // bytes, after which a line is wrapped
	quoteMark = "> "
)

var errFull = errors.New("the page is full")

// A page keeps one page of the lines that are written to it, with control characters escaped.
type page struct {
	wanted, size int
	full         func() // is called when nothing more is needed

	done, used int // pages before the current one, and bytes of it
	line, kept []byte
	more       bool
}

func (p *page) Write(b []byte) (int, error) {
	for _, c := range b {
		if p.more {
			return 0, errFull
		}
		long := len(p.line) >= maxLine && utf8.RuneStart(c) || len(p.line) >= maxLine+utf8.UTFMax
		if c == '\n' || long {
			p.endLine()
		}
		if c != '\n' {
			p.line = append(p.line, c)
		}
	}
	return len(b), nil
}

func (p *page) endLine() {
	line := report.VisibleCommand(strings.TrimSuffix(string(p.line), "\r")) + "\n"
	size := len(quoteMark) + len(line)
	if p.line, p.used = p.line[:0], p.used+size; p.used > p.size {
		p.done, p.used = p.done+1, size
	}
	if p.done+1 == p.wanted {
		p.kept = append(p.kept, line...)
	} else if p.done >= p.wanted {
		p.more = true
		p.full()
	}
}

// end returns the page.
func (p *page) end() []byte {
	if len(p.line) > 0 {
		p.endLine()
	}
	return p.kept
}

// quoted marks each line, so that none can pass for the server's own.
func quoted(text []byte) string {
	var out strings.Builder
	for line := range bytes.Lines(text) {
		out.WriteString(quoteMark)
		out.Write(line)
	}
	return out.String()
}
