package auditlog

import (
	"bufio"
	"bytes"
	"context"
	"encoding/csv"
	"io"
)

const (
	maxWrapped = 4 << 20 // bytes of an event; its response counts only within a string
	maxNesting = 3       // strings within strings
	maxFrames  = 100     // open objects
)

// The keys that make an object an event, of Kubernetes, of Azure Monitor and of Cloud Audit Logs.
const (
	eventKey = "auditID"
	aksKey   = "AuditId"
	gkeKey   = "protoPayload"
)

func mentionsEvent(b []byte) bool {
	return bytes.Contains(b, []byte(eventKey)) || bytes.Contains(b, []byte(gkeKey)) || bytes.Contains(b, []byte(aksKey+`"`))
}

// An export is a log that a cloud or a tool has wrapped. No wrapper is known by name: an event
// may stand behind a prefix, over several lines, in any JSON document, in a JSON string or in a
// field of a CSV file.
type export struct {
	Stats
	yield   func(*Event) bool
	parser  parser
	event   Event
	line    int
	size    int // of the events so far, as in digger.text
	stopped bool
}

func (x *export) scan(ctx context.Context, r *bufio.Reader) (err error) {
	d := &digger{export: x}
	defer d.abandon()
	x.line = 1
	if head, _ := r.Peek(HeadSize); bytes.Contains(head, []byte(`""`+eventKey+`""`)) {
		return x.scanCSV(ctx, r, separator(head), d)
	}
	for err == nil && !x.stopped {
		var piece []byte
		piece, err = r.ReadSlice('\n')
		if d.write(piece); err == nil {
			x.line++
		}
		if err == nil || err == bufio.ErrBufferFull {
			err = ctx.Err()
		}
	}
	return unlessEOF(err)
}

func (x *export) scanCSV(ctx context.Context, r io.Reader, comma rune, d *digger) error {
	limited := &io.LimitedReader{R: r}
	rows := csv.NewReader(limited)
	rows.Comma, rows.LazyQuotes, rows.FieldsPerRecord = comma, true, -1
	for !x.stopped && ctx.Err() == nil {
		limited.N = maxWrapped
		row, err := rows.Read()
		if err != nil {
			return unlessEOF(err)
		}
		x.line, _ = rows.FieldPos(0)
		for _, field := range row {
			d.write([]byte(field))
			d.abandon()
		}
	}
	return ctx.Err()
}

// separator returns what stands beside the fields that hold JSON.
func separator(head []byte) rune {
	for _, c := range ";\t" {
		if bytes.Contains(head, []byte(string(c)+`"{""`)) || bytes.Contains(head, []byte(`}"`+string(c))) {
			return c
		}
	}
	return ','
}

func unlessEOF(err error) error {
	if err == io.EOF {
		return nil
	}
	return err
}

// A digger finds the events in text that need not be valid JSON as a whole. It looks for none
// inside an event, where a client could have put one.
type digger struct {
	*export
	nesting int
	inner   *digger // for the text of strings

	text    []byte  // since the last event, without white space and the body of a response
	frames  []frame // the open objects in text
	eventAt int     // the number of frames up to the one that is an event, or 0
	kind    string  // the key that made it one
	body    int     // objects that are open within a body
	breaks  int     // line ends so far

	quoted, escaped bool
	quote           int    // where the last string begins in text
	key             []byte // of the value that is being read
}

type frame struct{ start, line, breaks int }

func (d *digger) write(piece []byte) {
	for _, b := range piece {
		if d.stopped {
			return
		}
		if d.body == 0 && (d.quoted || b > ' ') {
			d.text = append(d.text, b)
		}
		switch {
		case b == '\n':
			d.endLine()
		case len(d.text) > maxWrapped:
			quoted, escaped := d.quoted != (b == '"' && !d.escaped), d.quoted && !d.escaped && b == '\\'
			d.abandon()
			d.quoted, d.escaped = quoted, escaped
		case d.escaped:
			d.escaped = false
		case d.quoted && b == '"':
			d.endString()
		case d.quoted:
			d.escaped = b == '\\'
		case b == '"':
			d.quoted, d.quote = true, len(d.text)
		case b == '{':
			d.open()
		case b == '}':
			d.close()
		case b == ':' && d.body == 0:
			d.endKey()
		}
	}
}

// endLine gives up on a string, which has no line ends, and on an event that is not indented.
func (d *digger) endLine() {
	if d.quoted || d.eventAt > 0 && d.frames[d.eventAt-1].breaks == d.breaks {
		d.abandon()
	} else if len(d.frames) == 0 {
		d.reset()
	}
	d.breaks++
}

// abandon counts an event that has begun as damaged.
func (d *digger) abandon() {
	if d.eventAt > 0 || d.quoted && mentionsEvent(d.text[d.quote:]) {
		d.Skipped++
	}
	if d.reset(); d.inner != nil {
		d.inner.abandon()
	}
}

func (d *digger) reset() {
	d.text, d.frames, d.key = d.text[:0], d.frames[:0], nil
	d.eventAt, d.body, d.quote, d.quoted, d.escaped = 0, 0, 0, false, false
}

func (d *digger) endKey() {
	d.key = bytes.TrimSuffix(d.text[d.quote:], []byte(`":`))
	for _, kind := range [...]string{eventKey, gkeKey, aksKey} {
		if d.eventAt == 0 && string(d.key) == kind {
			d.eventAt, d.kind = len(d.frames), kind
		}
	}
}

func (d *digger) endString() {
	if d.quoted = false; d.eventAt > 0 || d.nesting == maxNesting {
		return
	}
	raw := d.text[d.quote : len(d.text)-1]
	begins := bytes.IndexByte(raw, '{') >= 0 && mentionsEvent(raw)
	// Docker cuts a line into entries of 16 KiB.
	continues := d.inner != nil && d.inner.eventAt > 0 && bytes.HasSuffix(d.text[:d.quote], []byte(`"log":"`))
	if !begins && !continues {
		return
	}
	if d.inner == nil {
		d.inner = &digger{export: d.export, nesting: d.nesting + 1}
	}
	if !continues {
		d.inner.abandon()
	}
	d.inner.write(new(cursor).unescape(raw))
	d.reset() // all that is open around an event is its wrapping
}

func (d *digger) open() {
	switch key := d.key; {
	case d.body > 0, d.eventAt > 0 && (string(key) == "responseObject" || string(key) == "response" || string(key) == "ResponseObject" || len(d.frames) == maxFrames):
		d.body++
	case len(d.frames) == maxFrames:
		d.reset()
	default:
		d.frames = append(d.frames, frame{len(d.text) - 1, d.line, d.breaks})
	}
}

func (d *digger) close() {
	switch last := len(d.frames) - 1; {
	case d.body > 0:
		if d.body--; d.body == 0 {
			d.text = append(d.text, '}')
		}
	case last < 0:
	case last+1 == d.eventAt:
		d.give(d.text[d.frames[last].start:], d.frames[last].line)
		d.reset()
	default:
		d.frames = d.frames[:last]
	}
}

func (d *digger) give(text []byte, line int) {
	d.size += len(text)
	if d.kind == aksKey {
		text = fromAKS(text)
	} else if d.kind == gkeKey {
		if text = fromGKE(text); text == nil {
			return
		}
	}
	if !d.parser.parse(text, &d.event) {
		d.Skipped++
		return
	}
	d.Events++
	d.event.Line = line
	d.stopped = !d.yield(&d.event)
}
