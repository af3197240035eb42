package cli

import (
	"context"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// whileRead returns a context that ends when nobody reads w any more. A stream
// would notice it with its next piece only, which of a large database comes minutes
// later: the node would work for a connection that is gone.
func whileRead(ctx context.Context, w io.Writer) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	f, ok := w.(*os.File)
	if !ok {
		return ctx, cancel
	}
	fd := int32(f.Fd())
	go func() {
		for ctx.Err() == nil {
			p := []unix.PollFd{{Fd: fd}} // errors and hang-ups are always told
			if _, err := unix.Poll(p, 500); err != nil && err != unix.EINTR {
				return
			}
			if p[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0 {
				cancel()
			}
		}
	}()
	return ctx, cancel
}
