package hostile

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

// Unpack writes the base below dir as a node's root and plants what a broken or
// hostile disk can hold: links that lead elsewhere or in circles, FIFOs, devices,
// directories in place of files, holes of a terabyte, unreadable files. secret is a
// file outside, whose content no report may show. Nothing is touched outside dir,
// whatever the planted links say.
func (b *Base) Unpack(r *rand.Rand, dir, secret string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, f := range b.Files {
		if err := errors.Join(root.MkdirAll(path.Dir(f.Path), 0o755), root.WriteFile(f.Path, f.Body, 0o600)); err != nil {
			return err
		}
	}
	for range 1 + r.IntN(5) {
		p := b.Files[r.IntN(len(b.Files))].Path
		switch r.IntN(3) {
		case 0: // beside it
			p += ".yaml"
		case 1: // its directory
			if d := path.Dir(p); d != "." {
				p = d
			}
		}
		if err := replace(r, root, p, secret); err != nil {
			return err
		}
	}
	return nil
}

// replace puts something odd in the place of p. Where earlier ones left no directory
// for it, nothing happens.
func replace(r *rand.Rand, root *os.Root, p, secret string) error {
	if fi, err := root.Lstat(path.Dir(p)); err != nil || !fi.IsDir() {
		return nil
	}
	in, err := root.OpenRoot(path.Dir(p))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.ELOOP) {
		return nil
	}
	if err != nil {
		return err
	}
	defer in.Close()
	name := path.Base(p)
	if err := in.RemoveAll(name); err != nil {
		return err
	}
	return plant(r, in, name, secret)
}

func plant(r *rand.Rand, in *os.Root, name, secret string) error {
	special := func(mode uint32, dev int) error {
		d, err := in.Open(".")
		if err != nil {
			return err
		}
		defer d.Close()
		return unix.Mknodat(int(d.Fd()), name, mode|0o600, dev)
	}
	switch r.IntN(10) {
	case 0:
		return in.Symlink(secret, name)
	case 1:
		return in.Symlink("../../../../../../../../../.."+secret, name)
	case 2:
		return in.Symlink(name, name)
	case 3:
		return in.Symlink("/", name)
	case 4:
		return in.Symlink(filepath.Dir(secret), name)
	case 5:
		return in.Symlink("/proc/self/environ", name)
	case 6:
		return special(unix.S_IFIFO, 0)
	case 7:
		if special(unix.S_IFCHR, int(unix.Mkdev(1, 5))) != nil { // /dev/zero, which only root can make
			return in.Mkdir(name, 0o700)
		}
		return nil
	case 8:
		f, err := in.Create(name)
		if err != nil {
			return err
		}
		return errors.Join(f.Truncate(1<<40), f.Close())
	default:
		return errors.Join(in.WriteFile(name, []byte("kind: Pod\n"), 0o600), in.Chmod(name, 0))
	}
}
