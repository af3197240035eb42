package rescue

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"runtime/debug"

	"golang.org/x/sync/errgroup"

	"coldplane/analyze/etcdstore/opinion/judge"
	"coldplane/cmd/coldplane/internal/rescue/history"
)

// Write writes a snapshot to an empty file as etcdctl does, with a checksum, and returns its size.
// It fails unless etcd's own store starts on it and finds the records that were written.
func Write(ctx context.Context, s *history.Snapshot, f *os.File, progress history.Progress) (int64, error) {
	rev := s.Revision
	size, hash, err := s.Write(ctx, f.Name(), progress)
	if err != nil {
		return 0, err
	}
	if err := f.Truncate(size); err != nil {
		return 0, err
	}
	debug.FreeOSMemory() // of the history, before etcd builds its index
	sum := sha256.New()
	var g errgroup.Group
	g.Go(func() error {
		const step = 16 << 20
		buf := make([]byte, 256<<10)
		for at := int64(0); at < size; at += step {
			progress("verifying", at, size)
			if _, err := io.CopyBuffer(sum, io.NewSectionReader(f, at, min(step, size-at)), buf); err != nil {
				return err
			}
		}
		return ctx.Err()
	})
	g.Go(f.Sync)
	g.Go(func() error {
		if o := judge.Judge(f.Name(), 0); o.Etcd != "starts" || o.Rev != rev || o.Hash != hash {
			return fmt.Errorf("etcd's store does not confirm it (bbolt: %q, etcd: %q, revision %d of %d, hash %x of %x)", o.Bolt, o.Etcd, o.Rev, rev, o.Hash, hash)
		}
		return nil
	})
	if err := g.Wait(); err != nil {
		return 0, err
	}
	_, err = f.WriteAt(sum.Sum(nil), size)
	return size + sha256.Size, err
}
