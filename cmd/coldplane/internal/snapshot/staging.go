package snapshot

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// A DirError says why a restore cannot write to a directory.
type DirError struct {
	Flag, Dir string
	Err       error
}

func (e *DirError) Error() string { return e.Flag + " " + e.Dir + ": " + e.Err.Error() }

// A staging directory takes what is meant for a new or empty one, on the same file system.
type staging struct {
	dir, temp string
	existed   bool     // then dir stays, because it may be a mount point
	moved     []string // into place
}

func stage(flag, dir string) (*staging, error) {
	entries, err := os.ReadDir(dir)
	s, parent := &staging{dir: dir, existed: err == nil}, dir
	if len(entries) > 0 {
		err = errors.New("it exists and is not empty")
	} else if errors.Is(err, fs.ErrNotExist) {
		parent = filepath.Dir(dir)
		err = os.MkdirAll(parent, 0o700)
	}
	if err == nil {
		s.temp, err = os.MkdirTemp(parent, filepath.Base(dir)+".*.partial")
	}
	if err != nil {
		return nil, &DirError{flag, dir, err}
	}
	return s, nil
}

// content is the directory to write, which does not exist yet.
func (s *staging) content() string { return filepath.Join(s.temp, "new") }

func (s *staging) commit() error {
	if !s.existed {
		return s.move("")
	}
	entries, err := os.ReadDir(s.content())
	for _, e := range entries {
		err = errors.Join(err, s.move(e.Name()))
	}
	return err
}

func (s *staging) move(name string) error {
	to := filepath.Join(s.dir, name)
	err := os.Rename(filepath.Join(s.content(), name), to)
	if err == nil {
		s.moved = append(s.moved, to)
	}
	return err
}

// close removes the staging directory, and after a failure also what was moved out of it.
func (s *staging) close(failure *error) {
	if *failure == nil {
		s.moved = nil
	}
	for _, p := range append(s.moved, s.temp) {
		*failure = errors.Join(*failure, os.RemoveAll(p))
	}
}
