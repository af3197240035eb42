package e2e

import (
	"archive/tar"
	"bytes"
	"io"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/bundle/archive"
	"coldplane/bundle/bundletest"
)

// A bind mount lists the path of its source, which for a node of the lab is on the host.
func TestBundlesHaveNoPathOfTheirHost(t *testing.T) {
	root := regexp.MustCompile(`"root": *"(/[^"]*)"`)
	// The top of an overlay, a node's own files, and the standard places of an installed lab.
	neutral := regexp.MustCompile(`^/[^/]*$|^/(cp\d|w1|etc|run|sys|systemd|usr/local|var/lib|var/cache/coldplane-lab|opt/coldplane)(/|$)`)
	checked := 0
	err := filepath.WalkDir("../../../testdata", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".tar.zst") {
			return err
		}
		const mounts = "host/mounts.json"
		for _, m := range root.FindAllSubmatch(bundletest.Members(t, path, func(name string) bool { return name == mounts })[mounts], -1) {
			if checked++; !neutral.Match(m[1]) {
				t.Errorf("%s has a mount of %s", path, m[1])
			}
		}
		return nil
	})
	if err != nil || checked == 0 {
		t.Errorf("%d mounts were checked: %v", checked, err)
	}
}

// storedFiles returns the files of a bundle by their paths.
func storedFiles(t *testing.T, path string) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	stream, err := archive.Unwrap(bytes.NewReader(readFile(t, path)), nil)
	for entries := tar.NewReader(stream); err == nil; {
		var h *tar.Header
		if h, err = entries.Next(); err == nil && h.Typeflag == tar.TypeReg {
			files[h.Name], err = io.ReadAll(entries)
		}
	}
	if err != io.EOF {
		t.Fatal(path, err)
	}
	return files
}
