package campaign

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// A tree is a small part of a node's files, by their paths on the node.
type tree map[string]entry

type entry struct {
	data     []byte
	modified time.Time
}

// readTree reads the regular files below some paths of the node at root.
func readTree(root string, paths ...string) (tree, error) {
	t := tree{}
	for _, p := range paths {
		err := filepath.WalkDir(filepath.Join(root, p), func(name string, d fs.DirEntry, err error) error {
			if err != nil || !d.Type().IsRegular() {
				return err
			}
			info, err := d.Info()
			if err != nil {
				return err
			}
			data, err := os.ReadFile(name)
			t[strings.TrimPrefix(name, filepath.Clean(root))] = entry{data, info.ModTime()}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return t, nil
}

// write replaces dir by the files of the tree, with their times.
func (t tree) write(dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	for name, e := range t {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, e.data, 0o600), os.Chtimes(name, e.modified, e.modified)); err != nil {
			return err
		}
	}
	return nil
}
