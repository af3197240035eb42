// Package bundletest writes evidence for tests, opens it, and unpacks what was
// recorded from real clusters.
package bundletest

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"

	"coldplane/bundle"
)

// Write makes files below dir, by their slash-separated path.
func Write[T ~string | ~[]byte](t testing.TB, dir string, files map[string]T) {
	t.Helper()
	for p, content := range files {
		p = filepath.Join(dir, filepath.FromSlash(p))
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// Open writes files and opens them as one input, until the test ends.
func Open[T ~string | ~[]byte](t testing.TB, files map[string]T) *bundle.Set {
	t.Helper()
	dir := t.TempDir()
	Write(t, dir, files)
	set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	return set
}

// Unpack returns what a .zst file holds.
func Unpack(t testing.TB, path string) []byte {
	t.Helper()
	var b []byte
	unzstd(t, path, func(r io.Reader) (err error) {
		b, err = io.ReadAll(r)
		return err
	})
	return b
}

// Members returns the regular files of a .tar.zst whose name is accepted.
func Members(t testing.TB, path string, accept func(name string) bool) map[string][]byte {
	t.Helper()
	out := map[string][]byte{}
	unzstd(t, path, func(r io.Reader) error {
		for tr := tar.NewReader(r); ; {
			h, err := tr.Next()
			if errors.Is(err, io.EOF) {
				return nil
			}
			if err != nil {
				return err
			}
			if name := filepath.ToSlash(filepath.Clean(h.Name)); h.FileInfo().Mode().IsRegular() && h.Typeflag != tar.TypeLink && accept(name) {
				if out[name], err = io.ReadAll(tr); err != nil {
					return err
				}
			}
		}
	})
	return out
}

func unzstd(t testing.TB, path string, read func(io.Reader) error) {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := zstd.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	if err := read(z); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
}
