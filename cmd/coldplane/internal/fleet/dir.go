package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"syscall"
)

// partialPattern names a file until it is whole.
const partialPattern = ".coldplane-*.partial"

// A dirStore is a directory.
type dirStore string

func (d dirStore) String() string { return string(d) }

func (d dirStore) path(key string) string { return filepath.Join(string(d), filepath.FromSlash(key)) }

// List follows links directly in dir, as analyze follows those that it is given,
// and none deeper.
func (d dirStore) List(ctx context.Context, dir string, recursive bool, visit func(Entry)) error {
	entries, err := os.ReadDir(d.path(dir))
	if err != nil && dir == "" {
		return d.unusable(err, "use a readable directory or s3://BUCKET/PREFIX")
	} else if err != nil {
		return err
	}
	stat := os.Stat
	if recursive {
		stat = os.Lstat
	}
	for _, de := range entries {
		e := Entry{Key: path.Join(dir, de.Name())}
		if fi, err := stat(d.path(e.Key)); err == nil {
			e.Dir, e.ModTime = fi.IsDir(), fi.ModTime()
			e.Version = fmt.Sprint(fi.Size(), fi.ModTime().UnixNano(), fi.Mode())
		}
		// A folder that cannot be read is visited itself: the report names it as a gap.
		if !recursive || !e.Dir || d.List(ctx, e.Key, true, visit) != nil {
			visit(e)
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// unusable blames the location for an error that will not go away by itself.
func (d dirStore) unusable(err error, hint string) error {
	var pe *fs.PathError
	if errors.As(err, &pe) && (errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.EROFS)) {
		return &LocationError{string(d), pe.Err.Error(), hint}
	}
	return err
}

func (d dirStore) Open(_ context.Context, key string) (io.ReadCloser, error) {
	if fi, err := os.Stat(d.path(key)); err == nil && !fi.Mode().IsRegular() { // opening a pipe would block
		return nil, fmt.Errorf("%s: not a regular file", d.path(key))
	}
	return os.Open(d.path(key))
}

// prepare makes the directory, and removes what a killed run left half written.
func (d dirStore) prepare() error {
	if err := os.MkdirAll(string(d), 0o777); err != nil {
		return d.unusable(err, writableHint)
	}
	partial, err := fs.Glob(os.DirFS(string(d)), partialPattern)
	for _, name := range partial {
		os.Remove(d.path(name))
	}
	return err
}

const writableHint = "choose a writable directory"

func (d dirStore) Put(_ context.Context, key string, data []byte) (err error) {
	for range 3 { // another shard that starts just now removes the partial file
		if err = d.put(key, data); !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return d.unusable(err, writableHint)
}

func (d dirStore) put(key string, data []byte) error {
	f, err := os.CreateTemp(string(d), partialPattern)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = cmp.Or(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), d.path(key))
	}
	if err != nil {
		os.Remove(f.Name())
	}
	return err
}
