package bundle

import (
	"io"
	"sync"
)

const (
	aheadChunks = 8
	aheadBytes  = 256 << 10 // of a chunk
)

var chunks = sync.Pool{New: func() any { return new([aheadBytes]byte) }}

// A readAhead reads a stream in a goroutine of its own, a few chunks before they are asked for.
type readAhead struct {
	filled, free chan []byte
	err          error // of the stream; valid once filled is closed
	chunk, rest  []byte
}

func newReadAhead(r io.Reader) *readAhead {
	a := &readAhead{filled: make(chan []byte, aheadChunks), free: make(chan []byte, aheadChunks)}
	for range aheadChunks - 1 { // the first Read frees one more
		a.free <- nil
	}
	go a.fill(r)
	return a
}

func (a *readAhead) fill(r io.Reader) {
	defer close(a.filled)
	for b := range a.free {
		if b = b[:0]; b == nil {
			b = chunks.Get().(*[aheadBytes]byte)[:0]
		}
		for len(b) < cap(b) && a.err == nil { // io.ReadFull would report every end as a truncation
			var n int
			n, a.err = r.Read(b[len(b):cap(b)])
			b = b[:len(b)+n]
		}
		if len(b) > 0 {
			a.filled <- b
		}
		if a.err != nil {
			return
		}
	}
}

func (a *readAhead) Read(p []byte) (int, error) {
	b, err := a.next(len(p))
	return copy(p, b), err
}

// next returns up to n bytes without copying them. They are valid until the next call.
func (a *readAhead) next(n int) ([]byte, error) {
	if len(a.rest) == 0 {
		next, ok := <-a.filled
		if !ok {
			return nil, a.err
		}
		a.free <- a.chunk
		a.chunk, a.rest = next, next
	}
	b := a.rest[:min(n, len(a.rest))]
	a.rest = a.rest[len(b):]
	return b, nil
}

// nextBlock reads as many bytes as buf has room for, or fewer. Those of a readAhead are not copied into it.
func nextBlock(r io.Reader, buf []byte) ([]byte, error) {
	if a, ok := r.(*readAhead); ok {
		return a.next(len(buf))
	}
	n, err := io.ReadFull(r, buf)
	return buf[:n], err
}

// stop returns when the stream is no longer read.
func (a *readAhead) stop() {
	close(a.free)
	for range a.filled {
	}
	for b := range a.free {
		if b != nil {
			chunks.Put((*[aheadBytes]byte)(b[:aheadBytes]))
		}
	}
}
