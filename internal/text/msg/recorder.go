package msg

import (
	"slices"
	"sync"
)

// A Message is how a text was made.
type Message struct {
	ID   string
	Args []string // as they stand in the English text
}

// A Recorder notes the messages that any goroutine builds while it is open.
type Recorder struct{ made map[string]Message }

var open struct {
	sync.Mutex
	recorders []*Recorder
}

// Record opens a Recorder. The caller must close it.
func Record() *Recorder {
	r := &Recorder{made: map[string]Message{}}
	open.Lock()
	defer open.Unlock()
	open.recorders = append(open.recorders, r)
	return r
}

// Close stops recording.
func (r *Recorder) Close() {
	open.Lock()
	defer open.Unlock()
	open.recorders = slices.DeleteFunc(open.recorders, func(x *Recorder) bool { return x == r })
}

// Of returns how a text was made.
func (r *Recorder) Of(text string) (Message, bool) {
	open.Lock()
	defer open.Unlock()
	m, ok := r.made[text]
	return m, ok
}

func note(text, format string, args []any) {
	open.Lock()
	recording := len(open.recorders) > 0
	open.Unlock()
	if !recording || len(args) == 0 {
		return
	}
	m := Message{format, formatted(format, args)} // not under the lock: a String method may build a message
	if slices.Contains(m.Args, text) {
		return // the format adds nothing
	}
	open.Lock()
	defer open.Unlock()
	for _, r := range open.recorders {
		// Rules run in parallel, so the first of two formats with the same text must not win.
		if old, ok := r.made[text]; !ok || format < old.ID {
			r.made[text] = m
		}
	}
}
