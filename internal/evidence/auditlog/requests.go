package auditlog

import (
	"container/list"
	"hash/maphash"
	"time"
)

const (
	maxWait        = 5 * time.Minute // for a response; the server's default timeout is one
	maxWaitingSize = 8 << 20
	maxOpen        = 1 << 17 // long-running requests in each of two generations
	maxDone        = 1 << 15 // complete requests, likewise
)

// Requests reduces the events of a log, in the log's order, to one for each request: the
// first that has a response, which for a watch is ResponseStarted. A request that got none
// is given as its RequestReceived, a few minutes of the log later. A request that is logged
// again soon, in the same file or in another, is given once. Memory is bounded: beyond 131,072
// requests that are open at once, one may be given twice.
type Requests struct {
	yield func(*Event) bool
	seed  maphash.Seed

	waiting list.List // of *waiter, the oldest first
	byKey   map[uint64]*list.Element
	size    int

	open, older      map[uint64]bool // given, and a later stage may follow
	done, doneBefore map[uint64]bool // given, and complete
}

type waiter struct {
	Event
	key uint64
}

// NewRequests returns a Requests that calls yield until it returns false.
func NewRequests(yield func(*Event) bool) *Requests {
	return &Requests{yield: yield, seed: maphash.MakeSeed(), byKey: map[uint64]*list.Element{}, open: map[uint64]bool{},
		done: map[uint64]bool{}, doneBefore: map[uint64]bool{}}
}

// Add takes the next event. It returns false when yield did.
func (r *Requests) Add(e *Event) bool {
	for r.waiting.Len() > 0 && (r.size > maxWaitingSize || e.StageTime.Sub(r.waiting.Front().Value.(*waiter).Time) > maxWait) {
		if !r.giveOldest() {
			return false
		}
	}
	last := e.Stage == ResponseComplete || e.Stage == Panic
	if e.ID == "" { // its stages cannot be matched
		return !last || r.yield(e)
	}
	// A client can send the same ID with every request.
	key := maphash.String(r.seed, e.ID) ^ uint64(e.Time.UnixMicro())
	// Log shippers repeat lines, and the server may log the start of a short watch again after its end.
	if r.done[key] || r.doneBefore[key] {
		return true
	}
	if last {
		if len(r.done) >= maxDone {
			r.done, r.doneBefore = r.doneBefore, r.done
			clear(r.done)
		}
		r.done[key] = true
	}
	if r.open[key] || r.older[key] {
		if last {
			delete(r.open, key)
			delete(r.older, key)
		}
		return true
	}
	waits := r.byKey[key]
	if e.Stage == RequestReceived {
		if waits == nil {
			r.byKey[key] = r.waiting.PushBack(&waiter{*e, key})
			r.size += e.Size()
		}
		return true
	}
	if waits != nil {
		r.remove(waits)
	}
	if !last {
		r.markOpen(key)
	}
	return r.yield(e)
}

// Flush gives the requests that have no response at the end of the log.
func (r *Requests) Flush() {
	for r.waiting.Len() > 0 && r.giveOldest() {
	}
}

func (r *Requests) giveOldest() bool {
	w := r.remove(r.waiting.Front())
	r.markOpen(w.key)
	return r.yield(&w.Event)
}

func (r *Requests) remove(el *list.Element) *waiter {
	w := r.waiting.Remove(el).(*waiter)
	delete(r.byKey, w.key)
	r.size -= w.Size()
	return w
}

func (r *Requests) markOpen(key uint64) {
	if len(r.open) >= maxOpen {
		r.open, r.older = map[uint64]bool{}, r.open
	}
	r.open[key] = true
}
