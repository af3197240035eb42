// Package hostile makes archives that attack their reader: names that lead
// elsewhere, bombs, lies, damage, and evidence that is nonsense. The same seed makes
// the same archive. Only tests import it.
package hostile

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/bundle/archive"
)

// A File is one file of a node, its path without the leading slash.
type File struct {
	Path string
	Body []byte
}

// A Base is good evidence, which attacks begin with.
type Base struct {
	Header archive.Header // nil values when it is a node's files
	Files  []File         // sorted by path
	absent []string
	dirs   []string
}

// FromBundle reads a coldplane bundle.
func FromBundle(path string) (*Base, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r, err := archive.Unwrap(f, nil)
	if err != nil {
		return nil, err
	}
	b := &Base{}
	for tr := tar.NewReader(r); ; {
		h, err := tr.Next()
		if errors.Is(err, io.EOF) {
			return b, nil
		}
		if err != nil {
			return nil, err
		}
		body, err := io.ReadAll(tr)
		if err != nil {
			return nil, err
		}
		switch h.Name {
		case archive.HeaderPath:
			err = json.Unmarshal(body, &b.Header)
		case archive.ManifestPath:
			var m archive.Manifest
			err = json.Unmarshal(body, &m)
			b.absent, b.dirs = m.Absent, m.Dirs
		case archive.CollectPath: // the writer makes a new one
		default:
			b.Files = append(b.Files, File{h.Name, body})
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", h.Name, err)
		}
	}
}

// FromRoot reads a directory laid out like a node's root.
func FromRoot(dir string) (*Base, error) {
	b := &Base{}
	return b, filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		body, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(dir, p)
		b.Files = append(b.Files, File{filepath.ToSlash(rel), body})
		return err
	})
}

// with returns a copy of the base in which f has changed some files.
func (b *Base) with(f func(files []File) []File) *Base {
	c := *b
	c.Files = f(slices.Clone(b.Files))
	return &c
}

// tar packs the base: as a bundle with a right manifest, as whoever forges one would
// do, or as the plain archive of a node's files.
func (b *Base) tar(c archive.Compression) []byte {
	var out bytes.Buffer
	if b.Header.BundleID == "" {
		return packed(plain(b.Files), c)
	}
	w, err := archive.NewWriter(&out, b.Header, archive.Options{Compression: c})
	must(err)
	for _, f := range b.Files {
		must(w.AddBytes(archive.Entry{Path: f.Path, Treatment: archive.Kept}, f.Body))
	}
	for _, p := range b.absent {
		w.Absent(p)
	}
	for _, p := range b.dirs {
		w.Dir(p)
	}
	_, err = w.Close(archive.Complete, b.Header.Clock)
	must(err)
	return out.Bytes()
}

func plain(files []File) []byte {
	var out bytes.Buffer
	for _, f := range files {
		out.Write(member(header{name: f.Path, size: int64(len(f.Body))}, f.Body))
	}
	out.Write(make([]byte, 2*block))
	return out.Bytes()
}

var compressions = []archive.Compression{archive.None, archive.Gzip, archive.Zstd}

func anyCompression(r *rand.Rand) archive.Compression { return compressions[r.IntN(len(compressions))] }

// must stops on errors of writing to memory, which only a defect of this package makes.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// pick returns the index of a random file whose path holds one of the words.
func (b *Base) pick(r *rand.Rand, words ...string) int {
	var fit []int
	for i, f := range b.Files {
		if slices.ContainsFunc(words, func(w string) bool { return strings.Contains(f.Path, w) }) {
			fit = append(fit, i)
		}
	}
	if len(fit) == 0 {
		return r.IntN(len(b.Files))
	}
	return fit[r.IntN(len(fit))]
}

// Archive is the base itself, packed.
func (b *Base) Archive() []byte { return b.tar(archive.Zstd) }
