//go:build linux

package programs

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	imagename "github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

var errNoImages = errors.New("it is no image archive with a manifest.json")

// unpack takes a program out of each of its images in an archive, and returns the new files below dir.
func unpack(archive, program, dir string) (files []string, err error) {
	open := func() (io.ReadCloser, error) { return openTar(archive) }
	images, err := tarball.LoadManifest(open)
	if err != nil {
		return nil, errNoImages
	}
	for _, image := range images {
		var tag *imagename.Tag // an image that is alone needs none
		if len(image.RepoTags) > 0 {
			t, err := imagename.NewTag(image.RepoTags[0])
			if tag = &t; err != nil || !strings.Contains(path.Base(t.RepositoryStr()), program) {
				continue
			}
		} else if len(images) > 1 {
			continue
		}
		layers, err := tarball.Image(open, tag)
		if err != nil {
			return nil, err
		}
		file, err := extract(mutate.Extract(layers), program, dir)
		if err == nil {
			files = append(files, file)
		} else if err != io.EOF {
			return nil, err
		}
	}
	return files, nil
}

func openTar(name string) (io.ReadCloser, error) {
	f, err := os.Open(name)
	if err != nil || !strings.HasSuffix(name, "gz") {
		return f, err
	}
	r, err := gzip.NewReader(f)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{r, f}, nil
}

// extract returns io.EOF if a file system lacks the program.
func extract(root io.ReadCloser, program, dir string) (string, error) {
	defer root.Close()
	for entries := tar.NewReader(root); ; {
		h, err := entries.Next()
		if err != nil {
			return "", err
		} else if h.Typeflag != tar.TypeReg || !strings.HasSuffix(h.Name, "bin/"+program) {
			continue
		}
		if dir, err = os.MkdirTemp(dir, ""); err != nil {
			return "", err
		}
		f, err := os.OpenFile(filepath.Join(dir, program), os.O_CREATE|os.O_WRONLY, 0o700)
		if err != nil {
			return "", err
		}
		_, err = io.Copy(f, entries)
		return f.Name(), errors.Join(err, f.Close())
	}
}
