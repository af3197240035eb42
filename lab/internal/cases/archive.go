package cases

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path"

	"github.com/klauspost/compress/zstd"
)

// unpackArchive writes the files and links of a .tar.zst below a directory. It keeps their times, by which logs are dated.
func unpackArchive(archive, dir string) error {
	f, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer f.Close()
	z, err := zstd.NewReader(f)
	if err != nil {
		return err
	}
	defer z.Close()
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for entries := tar.NewReader(z); ; {
		h, err := entries.Next()
		if err == nil {
			err = unpackEntry(root, h, entries)
		}
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

func unpackEntry(root *os.Root, h *tar.Header, content io.Reader) error {
	if err := root.MkdirAll(path.Dir(h.Name), 0o755); err != nil {
		return err
	}
	switch h.Typeflag {
	case tar.TypeSymlink:
		return root.Symlink(h.Linkname, h.Name)
	case tar.TypeLink:
		return root.Link(h.Linkname, h.Name)
	case tar.TypeReg:
		data, err := io.ReadAll(content)
		return errors.Join(err, root.WriteFile(h.Name, data, h.FileInfo().Mode().Perm()), root.Chtimes(h.Name, h.ModTime, h.ModTime))
	}
	return nil
}
