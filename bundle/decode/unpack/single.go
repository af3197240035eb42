package unpack

import (
	"archive/zip"
	"errors"
	"io"
	"strings"
)

// Endings are those of the files that Single unpacks.
var Endings = []string{".zip", ".gz", ".zst", ".xz", ".bz2"}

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
