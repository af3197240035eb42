//go:build linux

package collect

import (
	"context"
	"io"
	"sync"
	"time"
)

// rated bounds how fast a node's large files are read, over all readers made of
// it. They end when its context does.
type rated struct {
	ctx   context.Context
	rate  int64 // bytes per second, 0 for no limit
	began time.Time
	mu    sync.Mutex
	n     int64
}

func newRated(ctx context.Context, rate int64) *rated {
	return &rated{ctx: ctx, rate: rate, began: time.Now()} //nolint:forbidigo // monotonic
}

// took counts bytes and waits until they may have been read.
func (r *rated) took(n int) error {
	r.mu.Lock()
	r.n += int64(n)
	all := r.n
	r.mu.Unlock()
	if r.rate > 0 {
		if d := time.Duration(float64(all)/float64(r.rate)*float64(time.Second)) - time.Since(r.began); d > 0 {
			select {
			case <-r.ctx.Done():
			case <-time.After(d):
			}
		}
	}
	return r.ctx.Err()
}

func (r *rated) read() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.n
}

func (r *rated) file(f io.ReaderAt) io.ReaderAt { return ratedFile{r, f} }
func (r *rated) stream(s io.Reader) io.Reader   { return ratedStream{r, s} }

type ratedFile struct {
	*rated
	f io.ReaderAt
}

func (r ratedFile) ReadAt(p []byte, off int64) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := r.f.ReadAt(p, off)
	if werr := r.took(n); werr != nil {
		return n, werr
	}
	return n, err
}

type ratedStream struct {
	*rated
	s io.Reader
}

func (r ratedStream) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := r.s.Read(p)
	if werr := r.took(n); werr != nil {
		return n, werr
	}
	return n, err
}

// A watched reader lets a timer run while it waits.
type watched struct {
	r        io.Reader
	idle     *time.Timer
	patience time.Duration
}

func (w watched) Read(p []byte) (int, error) {
	w.idle.Reset(w.patience)
	defer w.idle.Stop()
	return w.r.Read(p)
}
