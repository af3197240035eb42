package etcdstore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"

	"coldplane/bundle/redact"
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
	if size%512 == trailerLen {
		return TrailerUnchecked
	}
	return TrailerNone
}

// Rest tells of bytes behind the last page that are no SHA-256; "" without any.
// It means something only of a file whose pages are all there.
func (s *Store) Rest() string { return s.RestMessage().String() }

// RestMessage is Rest as a translatable message.
func (s *Store) RestMessage() msg.Text {
	switch n := s.Size % 512; {
	case n == 0 && s.padded():
		return msg.Text("zeros were appended after the SHA-256 checksum, so a restore cannot verify it")
	case n == 0 || n == trailerLen:
		return ""
	case n < trailerLen:
		return msg.Sprintf("the file is truncated inside its SHA-256 checksum (%d of %d bytes are present)", n, trailerLen)
	default:
		return msg.Sprintf("the %d bytes after the last page are neither a page nor a SHA-256 checksum", n)
	}
}

// padded reports a snapshot that was filled up to a block, as by dd conv=sync: behind its
// last page stand 32 bytes that are no page, and zeros.
func (s *Store) padded() bool {
	var b [512]byte
	if s.file == nil {
		return false
	}
	n, _ := s.file.ReadAt(b[:], int64(s.Pages.HWM)*int64(s.Pages.PageSize))
	// The number at the head of a page has zeros in it; a sum hardly four in a row.
	return n == len(b) && len(bytes.TrimRight(b[:], "\x00")) <= trailerLen && !bytes.Contains(b[:trailerLen], make([]byte, 4))
}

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

// checkTrailer hashes the first n bytes and compares with the 32 behind them.
func checkTrailer(ctx context.Context, r io.ReaderAt, n int64) Trailer {
	var want [trailerLen]byte
	if got, _ := r.ReadAt(want[:], n); got < trailerLen {
		return TrailerUnreadable
	}
	switch string(want[:]) { // a scrubbed copy says what the original's was
	case redact.TrailerWasGood:
		return TrailerOK
	case redact.TrailerWasWrong:
		return TrailerMismatch
	}
	if summed, ok := r.(interface{ BodySHA256() ([]byte, bool) }); ok {
		if sum, ok := summed.BodySHA256(); ok {
			return compareTrailer(sum, want[:])
		}
	}
	h := sha256.New()
	buf := make([]byte, 256<<10)
	for off := int64(0); off < n; {
		if ctx.Err() != nil {
			return TrailerUnchecked
		}
		m := min(int64(len(buf)), n-off)
		got, err := r.ReadAt(buf[:m], off)
		if int64(got) < m && err != nil {
			return TrailerUnreadable
		}
		h.Write(buf[:m])
		off += m
	}
	return compareTrailer(h.Sum(nil), want[:])
}

func compareTrailer(sum, want []byte) Trailer {
	if !bytes.Equal(sum, want) {
		return TrailerMismatch
	}
	return TrailerOK
}
