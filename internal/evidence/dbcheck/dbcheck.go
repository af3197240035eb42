// Package dbcheck decides whether an etcd snapshot or database file can be restored. verify, rescue,
// snapshot restore, the collector and the rules about backups all take their answer from it.
//
// A snapshot is one transaction of etcd, and its checksum covers it. A file without a checksum may have
// been read while etcd wrote, and bbolt's pages do not say which transaction they are from. So its
// records must also fit each other (keys.go) and what is on its free pages (freepages.go).
package dbcheck

import (
	"context"
	"io"
	"slices"
	"sync"

	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/redact"
	"coldplane/internal/text/msg"
)

// A Restorability says whether a file can be restored, and at what risk.
type Restorability int

// RawCopy, BadTrailer and MetaPageLost restore only with --skip-hash-check.
const (
	Damaged      Restorability = iota // no
	Truncated                         // no: pages are missing at its end
	Unfinished                        // no: etcd's buckets were never written to it
	Torn                              // no: each page is valid, but they are from different transactions
	Scrubbed                          // no: its values were overwritten
	Modified                          // no: the pages are consistent, but the SHA-256 does not match
	Restorable                        // yes
	RawCopy                           // it may lack writes that are only in the write-ahead log
	BadTrailer                        // all pages are present, and what follows them is no SHA-256
	MetaPageLost                      // the last transaction may be missing
)

// Possible reports whether the file can be restored, if only with --skip-hash-check.
func (r Restorability) Possible() bool { return r >= Restorable }

// A Verdict is what one file shows of itself.
type Verdict struct {
	Restorability Restorability
	// Original is the Restorability of the file that a scrubbed copy was made from. The copy has the same
	// tree, and notes whether the SHA-256 matched. For any other file it equals Restorability.
	Original Restorability
	// Damage is what is wrong with its pages and records.
	Damage []msg.Text

	trailer msg.Text // what is wrong with the bytes behind its pages
}

// Problems lists all that is wrong with the file. Only Restorable and RawCopy have none.
func (v Verdict) Problems() []msg.Text {
	switch {
	case v.Restorability == Scrubbed:
		return []msg.Text{msg.Text("this is a scrubbed copy and must not be restored (values are overwritten; keys, revisions and sizes are unchanged)")}
	case v.trailer != "":
		return slices.Concat([]msg.Text{v.trailer}, v.Damage)
	}
	return v.Damage
}

// Check reads a whole file. Its only error is the context's.
func Check(ctx context.Context, r io.ReaderAt, size int64) (Verdict, error) {
	return CheckSummed(ctx, r, size, StartChecksum(ctx, r, size))
}

// StartChecksum hashes a snapshot in the background. The result waits for that, and reports whether
// the file has a SHA-256 that matches.
func StartChecksum(ctx context.Context, r io.ReaderAt, size int64) (matches func() bool) {
	matches = sync.OnceValue(func() bool {
		ok, _ := ChecksumMatches(ctx, r, size) // what cannot be read does not match
		return ok
	})
	go matches()
	return matches
}

// CheckSummed is Check for a caller that computes the checksum anyway.
func CheckSummed(ctx context.Context, r io.ReaderAt, size int64, matches func() bool) (Verdict, error) {
	var v Verdict
	scrubbed := false
	f, err := boltpage.Open(r, size-int64(len(trailerOf(r, size))))
	if err != nil {
		v.Damage = []msg.Text{msg.Sprintf("not readable as an etcd database: %s", err.Error())}
	} else {
		p := newPass(f, !HasChecksum(size))
		if err := p.run(ctx); err != nil {
			return v, err
		}
		v.Original, v.Damage = p.judge()
		scrubbed = p.scrubbed
	}
	return v.withTrailer(r, size, f, scrubbed, matches), ctx.Err()
}

// withTrailer completes the verdict of a file's pages by what follows them.
func (v Verdict) withTrailer(r io.ReaderAt, size int64, f *boltpage.File, scrubbed bool, matches func() bool) Verdict {
	sum := trailerOf(r, size)
	scrubbed = scrubbed || sum == redact.TrailerWasGood || sum == redact.TrailerWasWrong
	switch {
	case HasChecksum(size) && sum != redact.TrailerWasGood && !matches():
		v.trailer = msg.Text("the SHA-256 at the end does not match the content")
		if v.Original == Restorable {
			v.Original = Modified
		} else if v.Original.Possible() {
			v.Original = Damaged
		}
	case !HasChecksum(size) && v.Original == Restorable:
		v.Original = RawCopy
		if v.trailer = Rest(f, size); v.trailer != "" {
			v.Original = BadTrailer
		}
	}
	if v.Restorability = v.Original; scrubbed {
		v.Restorability = Scrubbed
	}
	return v
}
