package auditlog

import (
	"bufio"
	"bytes"
	"context"

	"coldplane/internal/text/lazyregexp"
)

// HeadSize is how much of a file's text the functions need that take its head.
const HeadSize = 64 << 10

// eventStart is how the API server begins each line.
const eventStart = `{"kind":"Event","apiVersion":"audit.k8s.io/`

var (
	criLine     = lazyregexp.New(`(?m)^\d\S+ std(?:out|err) [FP] `)
	nextEvent   = lazyregexp.New(`\}\s*\{"kind":"Event",`)
	klogLine    = lazyregexp.New(`[IWEF]\d{4} \d\d:\d\d:\d\d\.\d{6} `)
	otherFormat = lazyregexp.New(`(?i)\bauditID\b|methodName\W+io\.k8s\.`)
)

// isPlain reports whether a text has an event on each line, as the API server writes them. The
// first line may be cut, as by tail -c.
func isPlain(head []byte) bool {
	for range 3 {
		var line []byte
		line, head, _ = bytes.Cut(head, []byte("\n"))
		if line = bytes.Trim(line, "\x00\ufeff \t\r"); bytes.HasSuffix(line, []byte("[")) || bytes.HasSuffix(line, []byte("}},")) || nextEvent.Match(line) || klogLine.Match(line[:min(len(line), 32)]) {
			return false // a JSON array, several events in a line, or the API server's own log
		}
		if bytes.HasPrefix(line, []byte(eventStart)) || bytes.HasPrefix(line, []byte("{")) && new(parser).parse(line, new(Event)) {
			return true
		}
	}
	return false
}

func isExport(head []byte) bool { return mentionsEvent(head) && !isPlain(head) && !criLine.Match(head) }

// Is reports whether a text is an audit log, and no program's log as well.
func Is(head []byte) bool {
	if !isExport(head) {
		return isPlain(head)
	}
	x := export{yield: func(*Event) bool { return true }}
	_ = x.scan(context.Background(), bufio.NewReaderSize(bytes.NewReader(head), HeadSize)) // what was found until then counts
	return x.Events > 0 && 4*x.size > len(head) && !klogLine.Match(head)
}

// Holds reports whether a text has audit events, among whatever else.
func Holds(head []byte) bool { return isPlain(head) || mentionsEvent(head) && !First(head).IsZero() }

// Resembles reports whether a text has the field names of audit events. If it Holds none, they
// are in a form that Scan does not read, such as YAML or the columns of a table.
func Resembles(head []byte) bool { return otherFormat.Match(head) && !klogLine.Match(head) }
