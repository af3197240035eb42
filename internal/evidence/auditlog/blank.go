package auditlog

import (
	"bytes"
	"io"
)

const (
	// minPart is less than the size at which runtimes (16 KiB) and journald (48 KiB) split a line.
	minPart = 8 << 10
	// maxHeld is how much of a line decides about all of it.
	maxHeld = 64 << 10
)

// marks show a line to be an event: its start, plain and inside Docker's JSON, its last part,
// and the legacy format.
var marks = [][]byte{[]byte(`"Event","apiVersion":"audit.k8s.io/`), []byte(`\"Event\",\"apiVersion\":\"audit.k8s.io/`), []byte(`"stageTimestamp`), []byte(` AUDIT: id="`)}

// capitals are the places of a rare byte in each mark, from which a search is quicker.
var capitals = []int{1, 2, 6, 1}

// A Blanker passes on a program's log with the audit events in it overwritten by spaces, so
// that lines and offsets stay. --audit-log-path=- puts them there, bodies included.
type Blanker struct {
	W io.Writer
	// Expected says that the log has events. Its standard output and its long lines are then
	// taken for parts of events. The first event sets it.
	Expected bool
	Lines    int // overwritten so far

	held, out      []byte
	decided, blank bool // about the rest of a line that is longer than maxHeld
}

func (b *Blanker) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		b.held = append(b.held, part...)
		if ends := part[len(part)-1] == '\n'; ends || len(b.held) >= maxHeld {
			b.release()
			b.decided = !ends
		}
	}
	return len(p), b.emit()
}

// Flush writes what is held back. What is written next begins a line.
func (b *Blanker) Flush() error {
	b.release()
	b.decided = false
	return b.emit()
}

func (b *Blanker) emit() error {
	_, err := b.W.Write(b.out)
	b.out = b.out[:0]
	return err
}

func (b *Blanker) release() {
	text := b.held
	if !b.decided {
		var stderr bool
		text, stderr, _ = cutCRI(b.held)
		stdout := !stderr && len(text) < len(b.held) || b.Expected && bytes.Contains(text, []byte(`"stream":"stdout"`))
		b.blank = b.Expected && !stderr && (stdout || len(text) >= minPart)
		for i, mark := range marks {
			if !b.blank && bytes.Contains(text, mark[capitals[i]:]) && bytes.Contains(text, mark) {
				b.blank, b.Expected = true, b.Expected || i < 2
			}
		}
		if b.blank {
			b.Lines++
		}
	}
	if b.blank {
		for i := range bytes.TrimSuffix(text, []byte("\n")) {
			text[i] = ' '
		}
	}
	b.out, b.held = append(b.out, b.held...), b.held[:0]
}
