package rescuecampaign

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cespare/xxhash/v2"
)

// writeFile makes a new file, so that other links to the old one keep their content.
// The zeros that etcd preallocates become a hole.
func writeFile(path string, content []byte) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.WriteFile(path, trimZeros(content), 0o600); err != nil {
		return err
	}
	return os.Truncate(path, int64(len(content)))
}

func trimZeros(b []byte) []byte {
	for zeros := make([]byte, 4096); bytes.HasSuffix(b, zeros); {
		b = b[:len(b)-len(zeros)]
	}
	return bytes.TrimRight(b, "\x00")
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return writeFile(to, content)
}

func eachFile(root string, f func(path string) error) error {
	return filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		return f(path)
	})
}

// copyTree copies a directory or a single file, with copyFile or os.Link.
func copyTree(from, to string, transfer func(from, to string) error) error {
	return eachFile(from, func(path string) error {
		rel, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		target := filepath.Join(to, rel)
		if err := os.MkdirAll(filepath.Dir(target), 0o700); err != nil {
			return err
		}
		return transfer(path, target)
	})
}

// fingerprint changes with the name or the content of any file below root.
func fingerprint(root string) (uint64, error) {
	h := xxhash.New()
	err := eachFile(root, func(path string) error {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		n, err := io.Copy(h, f)
		fmt.Fprintln(h, path, n)
		return err
	})
	return h.Sum64(), err
}

// search returns a place below root that holds the bytes which needle gives for its file, or "".
func search(root string, needle func(path string) []byte) (place string, err error) {
	err = eachFile(root, func(path string) error {
		want := needle(path)
		if len(want) == 0 {
			return nil
		}
		content, err := os.ReadFile(path)
		if i := bytes.Index(content, want); i >= 0 {
			place = fmt.Sprintf("%s at byte %d", path, i)
			return fs.SkipAll
		}
		return err
	})
	return place, err
}
