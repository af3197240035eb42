package dbcheck

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"

	"coldplane/bundle/decode/boltpage"
)

// An Observer checks the records of a snapshot while another reader scans them, so that an intact one is read only once.
type Observer struct {
	r     io.ReaderAt
	size  int64
	whole *pass // has read the small buckets
	parts []*part
}

// A part is the range of the key bucket that one worker scans.
type part struct {
	pass
	head *boltpage.Elem // its first record, which must follow the last of the part before
}

// Observe returns nil for a file without a checksum, whose values and free pages need a pass of their own, and for one that does not open.
func Observe(ctx context.Context, r io.ReaderAt, size int64) *Observer {
	if !HasChecksum(size) {
		return nil
	}
	f, err := boltpage.Open(r, size-sha256.Size)
	if err != nil {
		return nil
	}
	p := newPass(f, false)
	if p.root, err = readRoot(ctx, p.walk, true); err != nil {
		return nil
	}
	return &Observer{r: r, size: size, whole: p}
}

// Worker returns what the next worker calls for each record of its range, in the order of their keys.
func (o *Observer) Worker() func(*boltpage.Elem) {
	p, follows := &part{pass: *o.whole}, len(o.parts) > 0
	o.parts = append(o.parts, p)
	return func(e *boltpage.Elem) {
		if p.addRecord(e); follows && p.head == nil {
			p.head, p.missing = new(*e), 0 // the part before has the revisions up to here
			p.head.Key, p.head.Val, p.head.Lo, p.head.Hi = bytes.Clone(e.Key), bytes.Clone(e.Val), bytes.Clone(e.Lo), bytes.Clone(e.Hi)
		}
	}
}

// Verdict is that of CheckSummed. undamaged says that the other reader found all pages valid. If anything is wrong, the file is read again.
func (o *Observer) Verdict(ctx context.Context, undamaged bool, matches func() bool) (Verdict, error) {
	if !undamaged || !o.flawless() {
		return CheckSummed(ctx, o.r, o.size, matches)
	}
	return Verdict{Original: Restorable}.withTrailer(o.r, o.size, o.whole.file, false, matches), ctx.Err()
}

func (o *Observer) flawless() bool {
	for i, p := range o.parts {
		if i+1 < len(o.parts) {
			next := o.parts[i+1].head
			if next == nil {
				return false
			}
			p.addRecord(next)
		}
		if r, _ := p.judge(); r != Restorable {
			return false
		}
	}
	return len(o.parts) > 0
}
