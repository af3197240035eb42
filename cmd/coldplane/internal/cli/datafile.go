package cli

import (
	"errors"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"coldplane/bundle/archive"
)

// createData begins a file of data: a bundle or a database. Nothing is replaced.
func createData(out string) (*archive.File, error) {
	dir := dirOf(out)
	if fi, err := os.Stat(dir); err != nil || !fi.IsDir() {
		return nil, usagef("create the directory, or choose another location", "%s: no such directory", dir)
	}
	f, err := archive.Create(out)
	var pe *fs.PathError
	switch {
	case !errors.Is(err, fs.ErrExist):
		return f, err
	case errors.As(err, &pe) && strings.HasSuffix(pe.Path, archive.PartialSuffix):
		return nil, usagef("another run is writing it. If that run was killed, remove the file", "%s exists", pe.Path)
	}
	return nil, usagef("remove it or choose another name. Existing files are never overwritten", "%s", err.Error())
}

// openStream opens what takes data as it comes: a pipe, as shells make them, or a
// device such as /dev/null. It returns nil for a file or a directory, and for a disk.
func openStream(out string) (*os.File, error) {
	fi, err := os.Stat(out)
	if err != nil || fi.Mode()&(fs.ModeNamedPipe|fs.ModeCharDevice) == 0 {
		return nil, nil
	}
	return os.OpenFile(out, os.O_WRONLY, 0)
}

// outIsOutput lets commands that write data take --out, which is the file of those
// that write reports.
func outIsOutput(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if name == "out" {
		name = "output"
	}
	return pflag.NormalizedName(name)
}
