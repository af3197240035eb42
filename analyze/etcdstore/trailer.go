package etcdstore

import (
	"context"
	"crypto/sha256"
	"io"

	"coldplane/bundle/redact"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/text/msg"
)

// A Trailer is the SHA-256 that `etcdctl snapshot save` appends to the file.
type Trailer uint8

const (
	TrailerNone      Trailer = iota // a raw copy of a data directory's db
	TrailerUnchecked                // there is one, nobody compared it
	TrailerOK
	TrailerMismatch
	TrailerUnreadable
)

func (t Trailer) String() string {
	return [...]string{"none", "unchecked", "ok", "mismatch", "unreadable"}[t]
}

const trailerLen = sha256.Size

// trailerOf recognises a trailer by the file's length, as etcdutl does: pages
// are a multiple of 512 bytes, the trailer adds 32.
func trailerOf(size int64) Trailer {
	if dbcheck.HasChecksum(size) {
		return TrailerUnchecked
	}
	return TrailerNone
}

// Rest tells of bytes behind the last page that are no SHA-256; "" without any.
// It means something only of a file whose pages are all there.
func (s *Store) Rest() string { return s.RestMessage().String() }

// RestMessage is Rest as a translatable message.
func (s *Store) RestMessage() msg.Text { return dbcheck.Rest(s.file, s.Size) }

func (t Trailer) len() int64 {
	if t == TrailerNone {
		return 0
	}
	return trailerLen
}

// Scrubbed reports a copy whose values were overwritten: its structure is the
// original's, its hashes are not.
func (s *Store) Scrubbed() bool {
	var b [trailerLen]byte
	if n, _ := s.file.ReadAt(b[:], s.file.Size()); s.Trailer == TrailerNone || n < trailerLen {
		return false
	}
	return string(b[:]) == redact.TrailerWasGood || string(b[:]) == redact.TrailerWasWrong
}

// CheckTrailer compares the SHA-256 of a snapshot's pages with the one behind them.
func CheckTrailer(ctx context.Context, r io.ReaderAt, size int64) Trailer {
	if !dbcheck.HasChecksum(size) {
		return TrailerNone
	}
	var want [trailerLen]byte
	if got, _ := r.ReadAt(want[:], size-trailerLen); got < trailerLen {
		return TrailerUnreadable
	}
	switch string(want[:]) { // a scrubbed copy says what the original's was
	case redact.TrailerWasGood:
		return TrailerOK
	case redact.TrailerWasWrong:
		return TrailerMismatch
	}
	switch ok, err := dbcheck.ChecksumMatches(ctx, r, size); {
	case ctx.Err() != nil:
		return TrailerUnchecked
	case err != nil:
		return TrailerUnreadable
	case !ok:
		return TrailerMismatch
	}
	return TrailerOK
}
