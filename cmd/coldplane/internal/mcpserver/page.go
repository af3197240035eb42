package mcpserver

import (
	"bytes"
	"errors"
	"slices"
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

// A pager keeps some pages of the lines that are written to it, with control characters escaped.
type pager struct {
	first, last int // the pages that it keeps
	counted     int // the last page that it counts
	size        int
	full        func() // is called when nothing more is needed

	done, used int // pages before the current one, and bytes of it
	line       []byte
	kept       map[int][]byte
	more       bool // follows the last page that it counts
}

func newPager(first, last, counted, size int, full func()) *pager {
	return &pager{first: first, last: last, counted: counted, size: size, full: full, kept: map[int][]byte{}}
}

func (p *pager) Write(b []byte) (int, error) {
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

func (p *pager) endLine() {
	line := report.VisibleCommand(strings.TrimSuffix(string(p.line), "\r")) + "\n"
	size := len(quoteMark) + len(line)
	if p.line, p.used = p.line[:0], p.used+size; p.used > p.size {
		p.done, p.used = p.done+1, size
	}
	if number := p.done + 1; number > p.counted {
		p.more = true
		p.full()
	} else if number >= p.first && number <= p.last {
		p.kept[number] = append(p.kept[number], line...)
	}
}

// page ends the text, and returns one of the pages that were kept.
func (p *pager) page(number int) []byte {
	if len(p.line) > 0 {
		p.endLine()
	}
	return slices.Clip(p.kept[number])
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
