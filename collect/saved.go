//go:build linux

package collect

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/archive"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/helm"
)

// Where people put command output beside a copy of a node's files. On a whole disk, the
// directories with common names hold something else.
var (
	savedDirs       = []string{"/crictl", "/crictl/inspect", "/crictl/logs", "/etcdctl", "/etcd"}
	savedCommonDirs = []string{"/", "/journal", "/listing", "/host", "/logs", "/metrics"}
)

// saved takes the command output that was saved in a tree. Without it the bundle would
// tell a different story than the tree. Saved databases belong to the etcd source.
func (r *run) saved(ctx context.Context, s *sink) error {
	if r.o.Root == "/" {
		return errNothing
	}
	files := r.savedFiles()
	for _, p := range files {
		if ctx.Err() != nil {
			break
		}
		switch treat := crictlTreatment(p); {
		case p == "/"+kubeadmConfigPath:
			s.take(ctx, p, smallFile, asConfig)
		case treat != nil:
			s.take(ctx, p, maxCrictlJSON, treat)
		case allowlist.SavedOutput.MatchString(p):
			s.takeLog(ctx, p, nil)
		case p == hostfacts.EtcdFactsPath, p == helm.EtcdPath, p == helm.KinePath, strings.HasPrefix(p, "/etcd/wal-index"), r.isSavedDB(p): // the etcd source writes these
		default:
			r.recordListed(s, p)
		}
	}
	if found := r.savedKeys(s); !found && len(files) == 0 {
		return errNothing
	}
	return ctx.Err()
}

// savedFiles lists the regular files where output is saved. Links are left out: they
// could lead to any file.
func (r *run) savedFiles() (files []string) {
	dirs := savedDirs
	if !r.root.whole {
		dirs = slices.Concat(savedCommonDirs, dirs)
	}
	for _, dir := range dirs {
		if to, err := r.root.resolve(dir); dir != "/" && (err != nil || to != dir) {
			continue
		}
		names, _, _ := r.root.readdir(dir, maxFiles) // most trees have none of them
		for _, name := range names {
			p := path.Join(dir, name)
			if fi, err := r.root.lstat(p); err == nil && fi.Mode().IsRegular() {
				files = append(files, p)
			}
		}
	}
	return files
}

// savedKeys carries over the index of private keys from a tree whose keys were removed.
func (r *run) savedKeys(s *sink) bool {
	var keys []keyRecord
	if json.Unmarshal(r.root.small("/"+archive.KeysPath), &keys) != nil {
		return false
	}
	for _, k := range keys {
		k.Path, k.User, k.Algorithm, k.Error, k.Mode = clean(k.Path), clean(k.User), clean(k.Algorithm), clean(k.Error), clean(k.Mode)
		k.SPKI = clean(k.SPKI)
		s.key(k)
	}
	return len(keys) > 0
}

// isSavedDB reports whether p is an etcd database where analyze looks for snapshots.
func (r *run) isSavedDB(p string) bool {
	if dir := path.Dir(p); dir != "/" && dir != "/etcd" || !strings.HasSuffix(p, ".db") {
		return false
	}
	f, fi, err := r.root.open(p)
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = boltpage.Open(f, fi.Size())
	return err == nil
}

// savedDBs lists the snapshots that were saved in a tree.
func (r *run) savedDBs() (files []string) {
	if r.o.Root == "/" {
		return nil
	}
	for _, p := range r.savedFiles() {
		if r.isSavedDB(p) {
			files = append(files, p)
		}
	}
	return files
}

// copySavedDBs takes saved snapshots in the same way as the member's own database.
func (r *run) copySavedDBs(ctx context.Context, s *sink) (facts []hostfacts.EtcdFacts) {
	for _, p := range r.savedDBs() {
		f := hostfacts.EtcdFacts{Origin: p}
		if _, err := r.copyDBFile(ctx, s, &f, p); err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.fail(p, err)
			r.recordDB(s, p)
		}
		facts = append(facts, f)
	}
	return facts
}
