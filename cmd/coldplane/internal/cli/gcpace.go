package cli

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

const (
	// minHeadroom is how much a small heap may always grow between two collections.
	minHeadroom = 16 << 20
	// ampleHeadroom keeps the objects of a large cluster from taking twice their size.
	ampleHeadroom = 48 << 20
)

// gcPercent is the GOGC for a live heap of which some bytes hold pointers. A collection
// costs time only for those, and most of a large heap is the key table of a database,
// which has none. So the heap may grow by those bytes, not by a multiple of its size.
// Beyond ampleHeadroom it grows by a third of them, so the total cost stays linear.
func gcPercent(live, scannable uint64) int {
	headroom := max(min(scannable, ampleHeadroom), scannable/3)
	if live < ampleHeadroom {
		headroom = max(headroom, minHeadroom)
	}
	return int(min(max(100*headroom/max(live, 1), 10), 400))
}

// paceGC applies gcPercent from now on.
func (e *env) paceGC() {
	if e.alone {
		startPacing()
	}
}

var startPacing = sync.OnceFunc(func() { repaceGC(struct{}{}) })

// repaceGC sets GOGC, and has itself called after the next collection.
func repaceGC(struct{}) {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	metrics.Read(heap)
	debug.SetGCPercent(gcPercent(heap[0].Value.Uint64(), heap[1].Value.Uint64()))
	runtime.AddCleanup(new(*byte), repaceGC, struct{}{})
}
