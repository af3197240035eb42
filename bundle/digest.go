package bundle

import (
	"context"
	"crypto/sha256"
	"io"
)

// sums are the SHA-256 of a file, and of all but its last 32 bytes, which is what an
// etcd snapshot ends with. One pass gives both. They are nil when it failed.
type sums struct{ whole, body []byte }

// lazySums computes them once, for whoever asks first.
type lazySums struct{ get func() sums }

func sumsOf(ctx context.Context, open func() (Content, error)) (s sums) {
	f, err := open()
	if err != nil {
		return sums{}
	}
	defer f.Close()
	h, ahead := sha256.New(), newReadAhead(io.NewSectionReader(f, 0, f.Size()))
	defer ahead.stop()
	var off int64
	upTo := func(end int64) []byte {
		for off < end {
			part, err := ahead.next(int(min(aheadBytes, end-off)))
			if err != nil || ctx.Err() != nil {
				return nil
			}
			h.Write(part)
			off += int64(len(part))
		}
		return h.Sum(nil)
	}
	if s.body = upTo(f.Size() - sha256.Size); s.body != nil {
		s.whole = upTo(f.Size())
	}
	return s
}

// BodySHA256 is the SHA-256 of the file without its last 32 bytes. Only a file that
// is itself an input has one.
func (d diskFile) BodySHA256() ([]byte, bool) {
	if d.sums == nil {
		return nil, false
	}
	body := d.sums.get().body
	return body, body != nil
}
