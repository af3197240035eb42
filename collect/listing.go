//go:build linux

package collect

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/archive"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/allowlist"
)

// listings notes what lies in etcd's data directories and in kubeadm's working
// directory. The latter holds copies of whole databases and, after dry runs,
// private keys: its files are never opened.
func (r *run) listings(ctx context.Context, s *sink) error {
	any := false
	for _, d := range r.paths.dataDirs {
		if fi, err := r.root.stat(d); err == nil && fi.IsDir() {
			s.recordDir(d)
			any = r.list(ctx, s, d, 0, true) || any
		} else if errors.Is(err, fs.ErrNotExist) {
			s.setNoDir(d)
		} else if err != nil {
			s.fail(d, err)
		}
	}
	for _, d := range r.movedMembers(dataParents) {
		s.recordDir(d)
		r.list(ctx, s, d, 0, false)
	}
	if fi, err := r.root.lstat(kubeDir + "/tmp"); err == nil && fi.IsDir() {
		any = r.list(ctx, s, kubeDir+"/tmp", 0, false) || any
	}
	for _, d := range []string{"/var/lib/kubelet/pods", "/var/lib/containerd"} {
		s.recordDir(d)
	}
	r.listPlans(s)
	if backups := r.backups(ctx); len(backups) > 0 {
		s.json(hostfacts.BackupsPath, backups)
		any = true
	}
	if !any {
		return errNothing
	}
	return ctx.Err()
}

// movedMembers finds member directories under another name in some directories, at most 8.
func (r *run) movedMembers(parents []string) (out []string) {
	for _, parent := range parents {
		names, _, _ := r.root.readdir(parent, maxNames)
		for _, name := range names {
			d := path.Join(parent, name)
			if li, err := r.root.lstat(d); err != nil || !li.IsDir() || name == "member" && slices.Contains(r.paths.dataDirs, parent) || allowlist.Forbidden(d+"/") || len(out) == 8 {
				continue
			}
			_, noDB := r.root.lstat(d + "/snap/db")
			if _, noLog := r.root.lstat(d + "/wal"); noDB == nil && noLog == nil {
				out = append(out, d)
			}
		}
	}
	return out
}

// recordDir notes a directory itself: its mode is evidence.
func (s *sink) recordDir(d string) {
	if fi, err := s.run.root.lstat(d); err == nil && fi.IsDir() {
		s.record(archive.Entry{Path: entryPath(d), Treatment: archive.Directory, Source: sourceOf(d, fi, "")})
	}
}

// list records every entry of a directory tree, opening none. The database of a
// data directory is left to the source that copies it.
func (r *run) list(ctx context.Context, s *sink, dir string, depth int, data bool) bool {
	names, more, err := r.root.readdir(dir, maxListing)
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			s.fail(dir, err)
		}
		return false
	}
	for _, n := range names {
		if ctx.Err() != nil {
			return true
		}
		p := path.Join(dir, n)
		fi, err := r.root.lstat(p)
		if err != nil {
			continue
		}
		if data && (n == "member" || n == "wal" || n == "snap") { // moved to another disk, and linked
			if to, err := r.root.stat(p); err == nil && to.IsDir() {
				fi = to
			}
		}
		link := ""
		e := archive.Entry{Path: entryPath(p), Treatment: archive.Dropped, Rule: "listed"}
		switch {
		case fi.IsDir():
			e.Treatment = archive.Directory
		case fi.Mode()&fs.ModeSymlink != 0:
			link, _ = r.root.readlink(p)
			e.Treatment = archive.LinkOnly
		}
		e.Source = sourceOf(p, fi, link)
		if !(data && depth <= 2 && r.storeOf() && (strings.HasSuffix(p, "/member/snap/db") || strings.HasSuffix(dir, "/member/snap") && strings.HasSuffix(n, ".snap"))) {
			s.record(e)
		}
		if fi.IsDir() && depth < 6 {
			r.list(ctx, s, p, depth+1, data)
		}
	}
	if more {
		s.cap("directory-entries")
	} else {
		s.setDir(dir)
	}
	return true
}

// storeOf reports whether the etcd source will decide about databases and raft
// snapshots.
func (r *run) storeOf() bool {
	return r.o.Etcd != EtcdNone && r.skipped(&source{name: "etcd"}) == ""
}
