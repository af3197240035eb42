package cli

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// A target is where a result goes: stdout, or a file that appears whole or not at
// all. It is opened before foreign evidence is read, so that nothing needs to be
// opened for writing afterwards, and a name that cannot be written is told at once.
type target struct {
	name string // "" is stdout
	f    *os.File
	tmp  string // what f is called until it is whole; "" when it is written in place
	// secret says that the file holds Secrets: it replaces nothing, and is on the disk before it has its name.
	secret bool
}

// newSecretTarget opens a new file that only its owner can read.
func newSecretTarget(name string) (*target, error) {
	if _, err := os.Lstat(name); err == nil {
		return nil, existsError(name)
	}
	t, err := newTarget(name)
	t.secret = true
	return t, err
}

func existsError(name string) error {
	return usagef("remove it or choose another name. Existing files are never overwritten", "%s exists", name)
}

// publish gives the file its name.
func (t *target) publish() error {
	if !t.secret {
		return os.Rename(t.tmp, t.name)
	}
	switch err := os.Link(t.tmp, t.name); {
	case errors.Is(err, fs.ErrExist):
		return existsError(t.name)
	case err != nil: // the file system has no hard links
		return os.Rename(t.tmp, t.name)
	}
	return os.Remove(t.tmp)
}

// newTarget opens a target that only its owner can read.
func newTarget(name string) (*target, error) { return newTargetWithMode(name, 0o600) }

// newTargetWithMode opens a target whose file has a mode, less the umask. A place that cannot be
// written to is the command line's fault.
func newTargetWithMode(name string, mode fs.FileMode) (*target, error) {
	t, err := openTarget(name, mode)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EISDIR) {
		return t, usagef("choose a file in an existing, writable directory", "output %s: %s", name, pathError(err))
	}
	return t, err
}

func openTarget(name string, mode fs.FileMode) (*target, error) {
	t := &target{name: name}
	if name == "" {
		return t, nil
	}
	var err error
	if fi, serr := os.Stat(name); serr == nil && !fi.Mode().IsRegular() {
		t.f, err = os.OpenFile(name, os.O_WRONLY, 0) // a device or a pipe is not replaced by a file
		return t, err
	}
	// A name of its own: what others put beside the output is neither followed nor lost.
	tmp := filepath.Join(dirOf(name), filepath.Base(name)+"."+rand.Text()[:10]+".partial")
	if t.f, err = os.OpenFile(tmp, os.O_RDWR|os.O_CREATE|os.O_EXCL, mode); err == nil {
		t.tmp = tmp
	}
	return t, err
}

// write fills the target; it can be filled once.
func (t *target) write(stdout io.Writer, fill func(io.Writer) error) error {
	if t.name == "" {
		return fill(stdout)
	}
	f := t.f
	t.f = nil
	err := fill(f)
	if err == nil && t.secret {
		err = f.Sync()
	}
	if cerr := f.Close(); err == nil {
		err = cerr
	}
	if t.tmp == "" {
		return err
	}
	if err == nil {
		err = t.publish()
	}
	if err != nil {
		os.Remove(t.tmp)
	}
	return err
}

// columns is how wide text of a format may be: as the terminal, or as it likes in
// a file and in the wide form.
func (t *target) columns(e *env, format string) int {
	if t != nil && t.name != "" || format == "wide" {
		return 0
	}
	return e.width
}

// discard takes away what was not written; after write it does nothing.
func (t *target) discard() {
	if t == nil || t.f == nil {
		return
	}
	t.f.Close()
	t.f = nil
	if t.tmp != "" {
		os.Remove(t.tmp)
	}
}

// openTargets opens the files of several outputs, all or none.
func openTargets(outs []output) ([]*target, error) {
	var ts []*target
	for _, o := range outs {
		t, err := o.open()
		if err != nil {
			discardAll(ts)
			return nil, err
		}
		ts = append(ts, t)
	}
	return ts, nil
}

func discardAll(ts []*target) {
	for _, t := range ts {
		t.discard()
	}
}
