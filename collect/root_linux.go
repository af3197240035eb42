package collect

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"coldplane/bundle/archive"
	"coldplane/bundle/mountinfo"
)

// A nodeRoot is the directory that stands for the node's "/". Every path is
// resolved below it: absolute links start there, and none leads out.
type nodeRoot struct {
	dir    *os.File
	path   string
	whole  bool             // a whole root file system: what is not in it is not on the node
	net    mountinfo.Mounts // mount points of network and FUSE file systems, not to be touched
	legacy *os.Root         // for kernels without openat2
}

func openRoot(p string) (*nodeRoot, error) {
	p, err := filepath.Abs(p) // programs are started in another directory
	if err != nil {
		return nil, err
	}
	d, err := os.Open(p)
	if err != nil {
		return nil, err
	}
	if fi, err := d.Stat(); err != nil || !fi.IsDir() {
		d.Close()
		return nil, &fs.PathError{Op: "open", Path: p, Err: errors.New("not a directory")}
	}
	r := &nodeRoot{dir: d, path: p}
	if fd, err := unix.Openat2(int(d.Fd()), ".", &unix.OpenHow{Flags: unix.O_PATH | unix.O_CLOEXEC, Resolve: unix.RESOLVE_IN_ROOT}); err == nil {
		unix.Close(fd)
	} else if r.legacy, err = os.OpenRoot(p); err != nil {
		d.Close()
		return nil, err
	}
	if p == "/" {
		r.net = mountinfo.Remote()
	}
	r.whole = p == "/" || r.has("usr", "etc", "var") && (r.has("etc/os-release") || r.has("usr/lib/os-release"))
	return r, nil
}

func (r *nodeRoot) has(paths ...string) bool {
	for _, p := range paths {
		if _, err := r.lstat(p); err != nil {
			return false
		}
	}
	return true
}

func (r *nodeRoot) close() {
	r.dir.Close()
	if r.legacy != nil {
		r.legacy.Close()
	}
}

// openat opens a path. The kernel follows no link for it: resolve does, which knows whose
// links to trust and which mounts may hang.
func (r *nodeRoot) openat(abs string, flags int, nofollow bool) (*os.File, error) {
	abs = path.Clean("/" + abs)
	f, err := r.openDirect(abs, flags, nofollow)
	if !errors.Is(err, unix.ELOOP) {
		return f, err
	}
	last := ""
	if nofollow {
		abs, last = path.Split(abs)
	}
	if abs, err = r.resolve(abs); err != nil {
		return nil, err
	}
	return r.openDirect(path.Join(abs, last), flags, nofollow)
}

func (r *nodeRoot) openDirect(abs string, flags int, nofollow bool) (*os.File, error) {
	if r.net.Hold(abs) {
		return nil, &fs.PathError{Op: "open", Path: abs, Err: mountinfo.ErrRemote}
	}
	rel := strings.TrimPrefix(abs, "/")
	if rel == "" {
		rel = "."
	}
	flags |= unix.O_CLOEXEC
	if flags&unix.O_PATH == 0 { // openat2 refuses them together
		flags |= unix.O_NOCTTY | unix.O_NONBLOCK
	}
	if nofollow {
		flags |= unix.O_NOFOLLOW
	}
	if r.legacy != nil {
		if _, err := r.resolve(abs); errors.Is(err, errUsersLink) || errors.Is(err, mountinfo.ErrRemote) {
			return nil, err
		}
		return r.legacy.OpenFile(rel, flags&^unix.O_PATH, 0)
	}
	fd, err := unix.Openat2(int(r.dir.Fd()), rel, &unix.OpenHow{Flags: uint64(flags), Resolve: unix.RESOLVE_IN_ROOT | unix.RESOLVE_NO_SYMLINKS})
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: abs, Err: err}
	}
	return os.NewFile(uintptr(fd), abs), nil
}

// open opens a regular file for reading. It follows links, below the root only.
// What is not a regular file is never opened for reading: opening a device can do
// things.
func (r *nodeRoot) open(abs string) (*os.File, fs.FileInfo, error) {
	fi, err := r.stat(abs)
	if err != nil {
		return nil, nil, err
	}
	if !fi.Mode().IsRegular() {
		return nil, fi, &fs.PathError{Op: "open", Path: abs, Err: errNotRegular}
	}
	f, err := r.openat(abs, unix.O_RDONLY|unix.O_NOATIME, false)
	if errors.Is(err, unix.EPERM) {
		f, err = r.openat(abs, unix.O_RDONLY, false)
	}
	if err != nil {
		return nil, fi, err
	}
	if fi, err = f.Stat(); err != nil || !fi.Mode().IsRegular() {
		f.Close()
		return nil, fi, errors.Join(err, &fs.PathError{Op: "open", Path: abs, Err: errNotRegular})
	}
	return f, fi, nil
}

var errNotRegular = errors.New("not a regular file")

func (r *nodeRoot) stat(abs string) (fs.FileInfo, error) { return r.statAt(abs, false) }

func (r *nodeRoot) lstat(abs string) (fs.FileInfo, error) { return r.statAt(abs, true) }

func (r *nodeRoot) statAt(abs string, nofollow bool) (fs.FileInfo, error) {
	if r.legacy != nil && !r.net.Hold(path.Clean("/"+abs)) {
		rel := strings.TrimPrefix(path.Clean("/"+abs), "/")
		if rel == "" {
			rel = "."
		}
		if nofollow {
			return r.legacy.Lstat(rel)
		}
		return r.legacy.Stat(rel)
	}
	f, err := r.openat(abs, unix.O_PATH, nofollow)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return f.Stat()
}

func (r *nodeRoot) readlink(abs string) (string, error) {
	if r.legacy != nil {
		return r.legacy.Readlink(strings.TrimPrefix(path.Clean("/"+abs), "/"))
	}
	f, err := r.openat(abs, unix.O_PATH, true)
	if err != nil {
		return "", err
	}
	defer f.Close()
	buf := make([]byte, 4096)
	n, err := unix.Readlinkat(int(f.Fd()), "", buf)
	if err != nil {
		return "", err
	}
	return string(buf[:n]), nil
}

// maxNames bounds what is read of one directory before the first names are chosen.
const maxNames = 200_000

// readdir lists a directory in the order of names, of more than most the first:
// what is taken of a crowded one must not depend on chance. more reports that there
// are others.
func (r *nodeRoot) readdir(abs string, most int) (names []string, more bool, err error) {
	f, err := r.openat(abs, unix.O_RDONLY|unix.O_DIRECTORY, false)
	if err != nil {
		return nil, false, err
	}
	defer f.Close()
	if r.is(f) && path.Clean("/"+abs) != "/" {
		return nil, false, &fs.PathError{Op: "readdir", Path: abs, Err: errWholeDisk}
	}
	if names, err = f.Readdirnames(maxNames); errors.Is(err, io.EOF) {
		err = nil
	}
	slices.SortFunc(names, func(a, b string) int {
		if x, y := kubeadmFiles[a], kubeadmFiles[b]; x != y {
			if x {
				return -1
			}
			return 1
		}
		return strings.Compare(a, b)
	})
	if len(names) > most {
		return names[:most], true, err
	}
	return names, false, err
}

var errWholeDisk = errors.New("resolves to the root directory, so it was not listed")

// is reports whether an open file is the root directory itself.
func (r *nodeRoot) is(f *os.File) bool {
	a, err := f.Stat()
	b, rerr := r.dir.Stat()
	return err == nil && rerr == nil && os.SameFile(a, b)
}

// kubeadmFiles come first wherever they lie.
var kubeadmFiles = map[string]bool{
	"etcd.yaml": true, "kube-apiserver.yaml": true, "kube-controller-manager.yaml": true, "kube-scheduler.yaml": true,
	"admin.conf": true, "super-admin.conf": true, "kubelet.conf": true, "controller-manager.conf": true, "scheduler.conf": true,
	"ca.crt": true, "apiserver.crt": true, "sa.pub": true, "server.crt": true, "peer.crt": true,
}

func sourceOf(abs string, fi fs.FileInfo, link string) *archive.Source {
	s := &archive.Source{Path: strings.ToValidUTF8(safeName(abs), "?"), Type: "file", Size: fi.Size(), Mode: uint32(fi.Mode().Perm()), MTime: fi.ModTime().UTC(), UID: -1, GID: -1, Link: strings.ToValidUTF8(safeName(link), "?")}
	switch m := fi.Mode(); {
	case m.IsDir():
		s.Type = "dir"
	case m&fs.ModeSymlink != 0:
		s.Type = "link"
	case m&fs.ModeNamedPipe != 0:
		s.Type = "fifo"
	case m&fs.ModeSocket != 0:
		s.Type = "socket"
	case m&fs.ModeDevice != 0:
		s.Type = "device"
	}
	for bit, m := range map[uint32]fs.FileMode{0o4000: fs.ModeSetuid, 0o2000: fs.ModeSetgid, 0o1000: fs.ModeSticky} {
		if fi.Mode()&m != 0 {
			s.Mode |= bit
		}
	}
	if st, ok := fi.Sys().(*syscall.Stat_t); ok {
		c := time.Unix(st.Ctim.Unix()).UTC()
		s.Dev, s.Inode, s.UID, s.GID, s.CTime = uint64(st.Dev), st.Ino, int(st.Uid), int(st.Gid), &c
	}
	return s
}
