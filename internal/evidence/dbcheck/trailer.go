package dbcheck

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/text/msg"
)

const sectorBytes = 512

// HasChecksum tells a snapshot by its length, as etcdutl does.
func HasChecksum(size int64) bool { return size%sectorBytes == sha256.Size }

// trailerOf returns the bytes in the place of a snapshot's checksum, or "".
func trailerOf(r io.ReaderAt, size int64) string {
	if !HasChecksum(size) {
		return ""
	}
	var b [sha256.Size]byte
	n, _ := r.ReadAt(b[:], size-sha256.Size) // fewer bytes match nothing
	return string(b[:n])
}

// ChecksumMatches reports whether a file is a snapshot that ends in the SHA-256 of its pages.
func ChecksumMatches(ctx context.Context, r io.ReaderAt, size int64) (bool, error) {
	want := trailerOf(r, size)
	if want == "" {
		return false, nil
	}
	if summed, ok := r.(interface{ BodySHA256() ([]byte, bool) }); ok {
		if sum, ok := summed.BodySHA256(); ok {
			return string(sum) == want, nil
		}
	}
	h, buf := sha256.New(), make([]byte, 256<<10)
	for at, end := int64(0), size-sha256.Size; at < end && ctx.Err() == nil; at += int64(len(buf)) {
		buf = buf[:min(int64(len(buf)), end-at)]
		if n, err := r.ReadAt(buf, at); n < len(buf) {
			return false, err
		}
		h.Write(buf)
	}
	return string(h.Sum(nil)) == want, ctx.Err()
}

// Rest tells of bytes behind the last page that are no SHA-256; "" without any.
// It means something only of a file whose pages are all there.
func Rest(f *boltpage.File, size int64) msg.Text {
	switch n := size % sectorBytes; {
	case n == 0 && f != nil && padded(f):
		return msg.Text("zeros were appended after the SHA-256 checksum, so a restore cannot verify it")
	case n == 0 || n == sha256.Size:
		return ""
	case n < sha256.Size:
		return msg.Sprintf("the file is truncated inside its SHA-256 checksum (%d of %d bytes are present)", n, sha256.Size)
	default:
		return msg.Sprintf("the %d bytes after the last page are neither a page nor a SHA-256 checksum", n)
	}
}

// padded reports a snapshot that was filled up to a block, as by dd conv=sync: behind its
// last page stand 32 bytes that are no page, and zeros.
func padded(f *boltpage.File) bool {
	var b [sectorBytes]byte
	n, _ := f.ReadAt(b[:], f.DBSize())
	// The number at the head of a page has zeros in it; a sum hardly four in a row.
	return n == len(b) && len(bytes.TrimRight(b[:], "\x00")) <= sha256.Size && !bytes.Contains(b[:sha256.Size], make([]byte, 4))
}
