package logs

import (
	"cmp"
	"container/heap"
	"context"
	"runtime"
	"sync"
)

// A producer reads a file and emits some of its entries. It runs beside those of other files.
type producer func(ctx context.Context, f *file, emit func(*entry))

// A batch is entries with the memory that they point to.
type batch struct {
	entries []entry
	data    []byte
}

const (
	batchBytes   = 64 << 10
	batchEntries = 256
)

var batches = sync.Pool{New: func() any { return new(batch) }}

func (b *batch) keep(p []byte) []byte {
	b.data = append(b.data, p...)
	return b.data[len(b.data)-len(p):]
}

// A cursor is a position in the entries of one file.
type cursor struct {
	order   int
	batches chan *batch
	batch   *batch
	next    int
}

func (c *cursor) fill(ctx context.Context, f *file, produce producer) {
	defer close(c.batches)
	var b *batch
	send := func() {
		select {
		case c.batches <- b:
		case <-ctx.Done():
		}
		b = nil
	}
	produce(ctx, f, func(e *entry) {
		if b == nil {
			b = batches.Get().(*batch)
			b.entries, b.data = b.entries[:0], b.data[:0]
		}
		kept := *e
		kept.body, kept.text = b.keep(e.body), b.keep(e.text)
		if b.entries = append(b.entries, kept); len(b.data) >= batchBytes || len(b.entries) == batchEntries {
			send()
		}
	})
	if b != nil {
		send()
	}
}

func (c *cursor) entry() *entry { return &c.batch.entries[c.next] }

// advance moves to the first or next entry, and reports whether there is one.
func (c *cursor) advance() bool {
	if c.batch != nil {
		if c.next++; c.next < len(c.batch.entries) {
			return true
		}
		batches.Put(c.batch)
	}
	c.batch, c.next = <-c.batches, 0
	return c.batch != nil
}

// cursors is a heap with the earliest entry on top.
type cursors []*cursor

func (h cursors) Len() int      { return len(h) }
func (h cursors) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *cursors) Push(c any)   { *h = append(*h, c.(*cursor)) }

func (h cursors) Less(i, j int) bool {
	return cmp.Or(h[i].entry().time.Compare(h[j].entry().time), h[i].order-h[j].order) < 0
}

func (h *cursors) Pop() any {
	c := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return c
}

// merge visits the entries of files by time, without copies. Those of one file stay in their order.
// A file is opened shortly before its first entry is due, so rotated logs take no memory meanwhile.
func merge(ctx context.Context, files []*file, produce producer, visit func(*entry) error) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ahead := min(2*runtime.GOMAXPROCS(0), 16)
	var started, active cursors
	seen := newCopies(files)
	for due := 0; ctx.Err() == nil; {
		for len(started) < min(due+ahead, len(files)) {
			c := &cursor{order: len(started), batches: make(chan *batch, 2)}
			started = append(started, c)
			running.Go(func() { c.fill(ctx, files[c.order], produce) })
		}
		if due < len(files) && (len(active) == 0 || files[due].first.Before(active[0].entry().time)) {
			if started[due].advance() {
				heap.Push(&active, started[due])
			}
			due++
			continue
		}
		if len(active) == 0 {
			break
		}
		if e := active[0].entry(); !seen.has(e) {
			if err := visit(e); err != nil {
				return err
			}
		}
		if active[0].advance() {
			heap.Fix(&active, 0)
		} else {
			heap.Pop(&active)
		}
	}
	return ctx.Err()
}
