//go:build unix

package history

import (
	"os"

	"golang.org/x/sys/unix"
)

// duplicate opens a file again, which may have no name any more: bbolt closes the file that it is given.
func duplicate(f *os.File) (*os.File, error) {
	fd, err := unix.FcntlInt(f.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), f.Name()), nil
}
