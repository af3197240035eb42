//go:build linux

package collect

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"coldplane/bundle/archive"
	"coldplane/bundle/decode/walframe"
	"coldplane/bundle/hostfacts"
	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// A dataDir is an etcd data directory of this node.
type dataDir struct {
	path   string
	member uint64 // whose it is, 0 when its log does not say
	locked bool   // a running etcd holds its log
}

func (r *run) ownDirs() (out []dataDir) {
	for _, d := range r.paths.dataDirs {
		if fi, err := r.root.stat(d + "/member"); err == nil && fi.IsDir() {
			out = append(out, dataDir{d, r.memberOf(d), r.isLocked(d)})
		}
	}
	return out
}

// segments are the files of a data directory's write-ahead log, the oldest first,
// and where they lie: in the directory, or where --wal-dir puts them.
func (r *run) segments(dir string) (wal string, names []string, err error) {
	places := []string{dir + "/member/wal"}
	if dir == r.paths.dataDirs[0] {
		places = slices.Concat(places, r.paths.flags["wal-dir"], r.paths.mounted)
	} else if !slices.Contains(r.paths.dataDirs, dir) { // a member directory that was moved away
		places = []string{dir + "/wal"}
	}
	for _, d := range places {
		all, _, rerr := r.root.readdir(d, maxNames)
		if wal == "" {
			wal, err = d, rerr
		}
		for _, n := range all {
			if strings.HasSuffix(n, ".wal") {
				names = append(names, n)
			}
		}
		if len(names) > 0 {
			slices.Sort(names)
			return d, names, nil
		}
	}
	return wal, nil, err
}

// memberOf reads a member's id at the head of its newest log segment.
func (r *run) memberOf(dir string) uint64 {
	wal, names, _ := r.segments(dir)
	for _, n := range slices.Backward(names) {
		f, fi, err := r.root.open(path.Join(wal, n))
		if err != nil {
			continue
		}
		l := walframe.Walk([]walframe.Segment{{Name: n, Size: min(fi.Size(), 64<<10), R: f}})
		f.Close()
		if l.Identified {
			return l.Identity.Node
		}
	}
	return 0
}

// isLocked asks the kernel whether a process holds the newest segment of a directory's log, as etcd does. It takes no lock.
func (r *run) isLocked(dir string) bool {
	wal, names, _ := r.segments(dir)
	if len(names) == 0 {
		return false
	}
	f, _, err := r.root.open(path.Join(wal, names[len(names)-1]))
	if err != nil {
		return false
	}
	defer f.Close()
	lock := unix.Flock_t{Type: unix.F_RDLCK}
	return unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}

// servedDir returns the directory whose content a member serves, or "". Copies, restores and a new cluster
// inside the container all have the same member ID, so only the lock tells.
func servedDir(own []dataDir, member uint64) string {
	for _, d := range own {
		if d.member == member && (d.locked || member == 0) {
			return d.path
		}
	}
	return ""
}

var configuredDir = lazyregexp.New(`(?m)^\s+dataDir: "?(/[^\s"]+)`)

// noteConfiguredDir records that the directory which kubeadm-config names has no member, if no listing covers it.
func (r *run) noteConfiguredDir(s *sink, config []byte) {
	m := configuredDir.FindSubmatch(config)
	if m == nil || slices.Contains(r.paths.dataDirs, path.Clean(string(m[1]))) {
		return
	}
	member := path.Join(string(m[1]), "member")
	if _, err := r.root.stat(member); errors.Is(err, fs.ErrNotExist) {
		s.setNoDir(member)
	}
}

// recordDB notes a database that is not copied.
func (r *run) recordDB(s *sink, p string) {
	if fi, err := r.root.lstat(p); err == nil {
		s.record(archive.Entry{Path: entryPath(p), Treatment: archive.Dropped, Rule: "database, etcd mode " + string(r.o.Etcd), Source: sourceOf(p, fi, "")})
	}
}

// A preallocated segment reads as zeros where it has shrunk since it was opened. etcd cuts off
// the unused end when it starts, and when it begins the next segment.
type preallocated struct{ file io.ReaderAt }

func (p preallocated) ReadAt(b []byte, off int64) (int, error) {
	n, err := p.file.ReadAt(b, off)
	if errors.Is(err, io.EOF) {
		clear(b[n:])
		return len(b), nil
	}
	return n, err
}

// walIndex writes what the write-ahead log says, without any value in it.
func (r *run) walIndex(ctx context.Context, s *sink, dir string) {
	wal, names, err := r.segments(dir)
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			s.fail(wal, err)
		}
		return
	}
	var segs []walframe.Segment
	var open []*os.File
	rate := newRated(ctx, r.o.Rate)
	defer func() {
		for _, f := range open {
			dropCache(f)
			f.Close()
		}
	}()
	for _, n := range names {
		if ctx.Err() != nil {
			return
		}
		f, fi, err := r.root.open(path.Join(wal, n))
		if err != nil {
			s.fail(path.Join(wal, n), err)
			continue
		}
		open = append(open, f)
		segs = append(segs, walframe.Segment{Name: n, Size: fi.Size(), R: rate.file(preallocated{f})})
	}
	if len(segs) == 0 {
		return
	}
	l := walframe.WalkLive(segs)
	if ctx.Err() != nil {
		return // what it says of the rest would be wrong
	}
	b, err := json.Marshal(map[string]any{"dataDir": dir, "log": l})
	if err != nil {
		s.fail(wal, err)
		return
	}
	redact.Check(b)
	p := "etcd/wal-index.jsonl"
	if dir != "/var/lib/etcd" {
		p = "etcd/wal-index-" + strings.ReplaceAll(entryPath(dir), "/", "-") + ".jsonl"
	}
	s.add(archive.Entry{Path: p, Treatment: archive.Derived, Rule: "index of the log, no values"}, append(b, '\n'))
}

func (r *run) snaps(s *sink, dir string) (out []hostfacts.SnapFacts) {
	names, _, err := r.root.readdir(dir+"/member/snap", maxNames)
	if err != nil {
		return nil
	}
	slices.Reverse(names)
	for _, n := range names {
		p := path.Join(dir, "member/snap", n)
		if !strings.HasSuffix(n, ".snap") {
			continue
		}
		if len(out) >= 10 {
			r.recordListed(s, p)
			continue
		}
		f, fi, err := r.root.open(p)
		if err != nil {
			out = append(out, hostfacts.SnapFacts{Path: p, Err: clean(reason(err))})
			r.recordListed(s, p)
			continue
		}
		sf, err := walframe.ReadSnap(n, f, fi.Size())
		x := hostfacts.SnapFacts{Path: p, File: sf}
		if err != nil {
			x.Err = clean(err.Error())
		}
		if err != nil && !errors.Is(err, walframe.ErrSnapTooLarge) && !errors.As(err, new(*fs.PathError)) {
			s.record(archive.Entry{Path: entryPath(p), Treatment: archive.Dropped, Rule: "damaged", Fault: x.Err, Source: sourceOf(p, fi, "")})
		} else if err != nil || !r.keepSnap(s, p, f, fi, sf) {
			r.recordListed(s, p)
		}
		f.Close()
		out = append(out, x)
	}
	return out
}

// keepSnap takes a raft snapshot that holds nothing but membership: a few
// kilobytes of JSON. One with keys of the v2 API may hold anything and is left.
func (r *run) keepSnap(s *sink, p string, f io.ReaderAt, fi fs.FileInfo, sf walframe.SnapFile) bool {
	if sf.Store.UserKeys > 0 || fi.Size() > smallFile {
		return false
	}
	b := make([]byte, fi.Size())
	if _, err := f.ReadAt(b, 0); err != nil && err != io.EOF {
		return false
	}
	if redact.Check(b) {
		return false // it would not be the file any more
	}
	s.add(archive.Entry{Path: entryPath(p), Treatment: archive.Kept, Rule: "membership only", Source: sourceOf(p, fi, "")}, b)
	return true
}

func (r *run) recordListed(s *sink, p string) {
	if fi, err := r.root.lstat(p); err == nil {
		s.record(archive.Entry{Path: entryPath(p), Treatment: archive.Dropped, Rule: "listed", Source: sourceOf(p, fi, "")})
	}
}
