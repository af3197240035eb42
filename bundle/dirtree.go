package bundle

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"k8s.io/utils/lru"

	"coldplane/bundle/decode/bound"
	"coldplane/bundle/mountinfo"
)

// MaxDirEntries bounds one directory listing. A longer one is not used at all:
// the system gives the entries in no order.
var MaxDirEntries = bound.New("directory-entries", 200_000, "entries in one directory")

// dirTree is a directory on disk, read lazily through an os.Root so that
// nothing outside it can be reached.
type dirTree struct {
	root   *os.Root
	remote mountinfo.Mounts // they seem directories of which nothing is known
	// dirs are the entries of the directories seen so far, by name. Every lookup passes through
	// the same few, and os.Root opens each of their parents again. A name that does not exist has its error here.
	dirs *sync.Map
	// listings are those of the small directories that were read last. Many facts search the same ones.
	listings *lru.Cache
	// parents are the open directories of the last lookups. They spare os.Root its walk from the top.
	parents *lru.Cache
}

const maxListings, maxListed, maxParents = 256, 128, 16

func newDirTree(root *os.Root) dirTree {
	parents := lru.NewWithEvictionFunc(maxParents, func(_ lru.Key, dir any) { dir.(*os.Root).Close() })
	return dirTree{root: root, dirs: new(sync.Map), listings: lru.New(maxListings), parents: parents}
}

func (t dirTree) Close() error {
	t.parents.Clear()
	return t.root.Close()
}

func (t dirTree) readdir(n string) ([]entry, error) {
	if all, ok := t.listings.Get(name(n)); ok {
		return slices.Clone(all.([]entry)), nil
	}
	all, err := t.list(n)
	if err == nil && len(all) <= maxListed {
		t.listings.Add(name(n), slices.Clone(all))
	}
	return all, err
}

func name(s string) string {
	if s == "" {
		return "."
	}
	return s
}

func (t dirTree) lstat(n string) (entry, error) {
	if t.remote != nil && t.remote.Hold(path.Dir("/"+n)) {
		return entry{}, mountinfo.ErrRemote
	} else if t.remote != nil && t.remote.Hold("/"+n) {
		return entry{name: path.Base(n), mode: fs.ModeDir, uid: -1, gid: -1}, nil
	}
	switch seen, _ := t.dirs.Load(n); seen := seen.(type) {
	case entry:
		return seen, nil
	case error:
		return entry{}, seen
	}
	fi, err := t.lstatInParent(name(n))
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			t.dirs.Store(n, err)
		}
		return entry{}, err
	}
	e := infoEntry(fi)
	if fi.IsDir() {
		t.dirs.Store(n, e)
	}
	if fi.Mode()&fs.ModeSymlink != 0 {
		e.link, _ = t.root.Readlink(name(n))
	}
	return e, nil
}

// lstatInParent is t.root.Lstat in one system call, or in none below a directory that does not exist.
func (t dirTree) lstatInParent(n string) (fs.FileInfo, error) {
	if dir := path.Dir(n); dir != "." && fs.ValidPath(n) {
		parent, open := t.parents.Get(dir)
		if !open {
			e, err := t.lstat(dir)
			if errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
			if err == nil && e.mode.IsDir() {
				parent, open = t.openParent(dir)
			}
		}
		if open { // unless it has just been evicted
			if fi, err := parent.(*os.Root).Lstat(path.Base(n)); err == nil || errors.Is(err, fs.ErrNotExist) {
				return fi, err
			}
		}
	}
	return t.root.Lstat(n)
}

func (t dirTree) openParent(dir string) (*os.Root, bool) {
	parent, err := t.root.OpenRoot(dir + "/.") // the dot refuses a FIFO that has taken its place
	if err == nil {
		t.parents.Remove(dir)
		t.parents.Add(dir, parent)
	}
	return parent, err == nil
}

func (t dirTree) list(n string) ([]entry, error) {
	if t.remote.Hold("/" + n) {
		return nil, mountinfo.ErrRemote
	}
	d, err := openNoBlock(t.root, name(n))
	if err != nil {
		return nil, err
	}
	defer d.Close()
	if slices.ContainsFunc(t.remote, func(m string) bool { return path.Dir(m) == "/"+n }) {
		return t.oneByOne(d, n)
	}
	fis, err := d.Readdir(MaxDirEntries.Get() + 1)
	if len(fis) > MaxDirEntries.Get() {
		return nil, errTooMany
	}
	if err != nil && len(fis) == 0 {
		if errors.Is(err, os.ErrInvalid) || strings.Contains(err.Error(), "not a directory") {
			return nil, errNotRegular
		}
		if err.Error() != "EOF" {
			return nil, err
		}
	}
	out := make([]entry, 0, len(fis))
	for _, fi := range fis {
		e := infoEntry(fi)
		if fi.Mode()&fs.ModeSymlink != 0 {
			e.link, _ = t.root.Readlink(path.Join(name(n), fi.Name()))
		}
		out = append(out, e)
	}
	slices.SortFunc(out, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	return out, nil
}

// oneByOne lists a directory of which not every entry may be looked at.
func (t dirTree) oneByOne(d *os.File, dir string) (out []entry, err error) {
	names, err := d.Readdirnames(MaxDirEntries.Get() + 1)
	if len(names) > MaxDirEntries.Get() {
		return nil, errTooMany
	}
	slices.Sort(names)
	for _, n := range names {
		if e, err := t.lstat(path.Join(dir, n)); err == nil {
			out = append(out, e)
		}
	}
	return out, err
}

func (t dirTree) open(n string) (Content, error) {
	f, err := openNoBlock(t.root, name(n))
	if err != nil {
		return nil, err
	}
	fi, err := f.Stat()
	if err == nil && !fi.Mode().IsRegular() {
		err = fmt.Errorf("%s: %w", n, errNotRegular)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return diskFile{File: f, size: fi.Size()}, nil
}

// openDiskFile opens a regular file by its path.
func openDiskFile(p string) (Content, error) {
	fi, err := os.Stat(p)
	if err != nil {
		return nil, err
	}
	if !fi.Mode().IsRegular() {
		return nil, errNotRegular
	}
	f, err := os.Open(p)
	if err != nil {
		return nil, err
	}
	return diskFile{File: f, size: fi.Size()}, nil
}

type diskFile struct {
	*os.File
	size int64
	sums *lazySums // may be nil
}

func (d diskFile) Size() int64 { return d.size }

// OSFile lets a child process read the file in place.
func (d diskFile) OSFile() *os.File { return d.File }

func infoEntry(fi fs.FileInfo) entry {
	uid, gid := owner(fi)
	return entry{name: fi.Name(), size: fi.Size(), mode: fi.Mode(), mtime: fi.ModTime(), uid: uid, gid: gid}
}
