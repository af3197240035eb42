// Package nested finds bundles in the tar archive that someone packed them into.
package nested

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"

	"filippo.io/age"

	"coldplane/bundle/archive"
)

const (
	maxEntries = 200_000  // of the outer archive, as for a bundle
	maxBytes   = 20 << 30 // of the outer archive, decompressed
	maxHeader  = 64 << 10 // before the content of a bundle's first entry
)

// Contents are the regular files of an archive.
type Contents struct {
	Bundles []string
	Others  int
	Locked  error // why an encrypted file, which may be a bundle, did not open
}

// List reads a decompressed tar stream as far as it is readable. It finds nothing in a
// stream that is a bundle itself.
func List(r io.Reader, ids []age.Identity) (c Contents) {
	files(r, func(name string, content io.Reader) bool {
		if name == archive.HeaderPath && c.Others+len(c.Bundles) == 0 {
			return false
		}
		inner, err := archive.Unwrap(content, ids)
		if errors.Is(err, archive.ErrNeedIdentity) || errors.As(err, new(*age.NoIdentityMatchError)) {
			c.Locked = err
		}
		if err == nil && isBundle(inner) {
			c.Bundles = append(c.Bundles, name)
		} else {
			c.Others++
		}
		return true
	})
	return c
}

// Open returns the decrypted and decompressed content of a file in a tar stream.
func Open(r io.Reader, name string, ids []age.Identity) (inner io.Reader, err error) {
	err = fs.ErrNotExist
	files(r, func(found string, content io.Reader) bool {
		if found == name {
			inner, err = archive.Unwrap(content, ids)
		}
		return found != name
	})
	return inner, err
}

func isBundle(r io.Reader) bool {
	h, err := tar.NewReader(io.LimitReader(r, maxHeader)).Next()
	return err == nil && h.Name == archive.HeaderPath
}

// files calls visit for each regular file, until it returns false.
func files(r io.Reader, visit func(name string, content io.Reader) bool) {
	tr := tar.NewReader(io.LimitReader(r, maxBytes))
	for range maxEntries {
		h, err := tr.Next()
		if err != nil && !errors.Is(err, tar.ErrInsecurePath) || h.Typeflag == tar.TypeReg && !visit(h.Name, tr) {
			return
		}
	}
}
