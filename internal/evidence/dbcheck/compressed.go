package dbcheck

import (
	"bytes"
	"context"
	"io"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/bundle/decode/unpack"
)

// leaseHead begins every stored Lease. The length of the object follows.
var leaseHead = []byte("k8s\x00\n\x1f\n\x16coordination.k8s.io/v1\x12\x05Lease\x12")

// LastRenewal dates a compressed snapshot by its Leases, or returns zero. A stream has no pages to follow, so it
// searches the bytes. Renewals after the time of the file come from a wrong clock.
func LastRenewal(ctx context.Context, f io.ReaderAt, size int64, modified time.Time) (last time.Time) {
	const overlap = 8 << 10 // holds a Lease
	content, done, err := unpack.Single(f, size)
	if err != nil {
		return time.Time{}
	}
	defer done()
	buf := make([]byte, 1<<20)
	for held := 0; ctx.Err() == nil; held = copy(buf, buf[len(buf)-overlap:]) {
		n, err := io.ReadFull(content, buf[held:])
		for _, rest := range bytes.Split(buf[:held+n], leaseHead)[1:] {
			_, length := protowire.ConsumeBytes(rest)
			if t := kubevalue.RenewTime(slices.Concat(leaseHead, rest[:max(length, 0)])); t.After(last) && !t.After(modified) {
				last = t
			}
		}
		if err != nil {
			return last
		}
	}
	return time.Time{}
}
