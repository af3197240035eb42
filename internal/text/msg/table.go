package msg

import (
	"maps"
	"sync"
)

// A Message is how a text was made.
type Message struct {
	ID   string
	Args []string // as they stand in the English text
}

// A Table holds the IDs of the texts that one analysis has written into the string fields of
// its report. The zero value is ready for concurrent use.
type Table struct {
	mu   sync.Mutex
	made map[string]Message // by English text, as a stored report has them
}

// Render returns the English of a text and keeps its messages.
func (t *Table) Render(text Text) string {
	for english, m := range text.Messages() {
		t.Add(english, m)
	}
	return text.String()
}

// Add keeps how a text was made.
func (t *Table) Add(english string, m Message) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.made == nil {
		t.made = map[string]Message{}
	}
	// Rules run in parallel, so the first of two formats with the same text must not win.
	if old, ok := t.made[english]; !ok || m.ID < old.ID {
		t.made[english] = m
	}
}

// Merge adds the messages of another table.
func (t *Table) Merge(other *Table) {
	other.mu.Lock()
	made := maps.Clone(other.made)
	other.mu.Unlock()
	for english, m := range made {
		t.Add(english, m)
	}
}

// Of returns how a text was made.
func (t *Table) Of(english string) (Message, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m, ok := t.made[english]
	return m, ok
}
