package cli

import (
	"os"

	"golang.org/x/sys/unix"
)

// lockedByEtcd reports whether a process holds a write lock on a file, as etcd does on the segments
// of its log. It only asks, and takes no lock.
func lockedByEtcd(file any) bool {
	disk, ok := file.(interface{ OSFile() *os.File })
	if !ok || disk.OSFile() == nil {
		return false
	}
	lock := unix.Flock_t{Type: unix.F_RDLCK}
	return unix.FcntlFlock(disk.OSFile().Fd(), unix.F_OFD_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}
