package unpack

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"strings"
)

// Endings are those of the files that Single unpacks.
var Endings = []string{".zip", ".gz", ".zst", ".xz", ".bz2"}

// maxSnapshot bounds what a compression bomb costs. It is twice the largest quota that etcd advises.
const maxSnapshot = 16 << 30

// zipEnd is the size of the record that ends a zip file without a comment.
const zipEnd = 22

// Single returns the content of a compressed file, or of a zip file that holds one file, as those of
// k3s and RKE2 do (k3s-io/k3s pkg/etcd, compressSnapshot). Any other file is returned as it is.
// The caller calls done at the end.
func Single(r io.ReaderAt, size int64) (content io.Reader, done func(), err error) {
	head, end := make([]byte, 4), make([]byte, zipEnd)
	if _, err := r.ReadAt(head, 0); err != nil || string(head) != "PK\x03\x04" {
		return Text(io.NewSectionReader(r, 0, size))
	}
	// The count of entries comes first, so that a large archive's directory is never loaded.
	if _, err := r.ReadAt(end, max(0, size-zipEnd)); err != nil && !errors.Is(err, io.EOF) || string(end[:4]) != "PK\x05\x06" || string(end[10:12]) != "\x01\x00" {
		return nil, nil, errNotOne
	}
	z, err := zip.NewReader(r, size)
	if err != nil {
		return nil, nil, err
	}
	if len(z.File) != 1 || strings.Contains(z.File[0].Name, "/") {
		return nil, nil, errNotOne
	}
	f, err := z.File[0].Open()
	if err != nil {
		return nil, nil, err
	}
	return f, func() { f.Close() }, nil
}

var errNotOne = errors.New("the zip file does not hold exactly one file")

// ChecksumMatches reports whether a file's content ends in the SHA-256 of what comes before,
// as an etcd snapshot does.
func ChecksumMatches(ctx context.Context, f io.ReaderAt, size int64) (bool, error) {
	content, done, err := Single(f, size)
	if err != nil {
		return false, err
	}
	defer done()
	content = io.LimitReader(content, maxSnapshot)
	h, buf, held := sha256.New(), make([]byte, 1<<20), 0
	for ctx.Err() == nil {
		n, err := content.Read(buf[held:])
		held += n
		if body := held - sha256.Size; body > 0 {
			h.Write(buf[:body])
			held = copy(buf, buf[body:held])
		}
		if errors.Is(err, io.EOF) {
			return bytes.Equal(h.Sum(nil), buf[:held]), nil
		} else if err != nil {
			return false, err
		}
	}
	return false, ctx.Err()
}
