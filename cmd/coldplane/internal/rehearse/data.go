//go:build linux

package rehearse

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rehearse/programs"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
)

// The plain etcd has flags of our own, and ports that no node uses.
const (
	plainEtcdURL = "http://127.0.0.1:62379"
	plainPeerURL = "http://127.0.0.1:62380"
	plainDataDir = "/data"
)

var plainMember = []string{"--data-dir=" + plainDataDir, "--name=rehearsal", "--initial-cluster=rehearsal=" + plainPeerURL, "--initial-advertise-peer-urls=" + plainPeerURL}

// A store is a copy of a database with a plain etcd on it.
type store struct {
	root root
	etcd *sandbox.Process
}

// restore starts a plain etcd on a copy of a database, or on none. refused is called for a program that does not take it.
func (r *rehearsal) restore(db *etcddb.DB, etcd programs.Program, refused func(*sandbox.Process)) (s store, err error) {
	if s.root, err = r.newRoot(); err != nil {
		return s, err
	}
	if db != nil {
		if err := r.runRestore(db, s.root, refused); err != nil {
			return s, err
		}
	}
	s.etcd, err = r.start(sandbox.Command{Program: etcd.Path, Root: string(s.root), Args: append([]string{"--listen-client-urls=" + plainEtcdURL, "--advertise-client-urls=" + plainEtcdURL,
		"--listen-peer-urls=" + plainPeerURL, "--quota-backend-bytes=-1", "--heartbeat-interval=10", "--election-timeout=100"}, plainMember...)})
	if err != nil {
		return s, err
	}
	if err = r.await(s.etcd, r.Timeout, r.newClient(plainEtcdURL, nil, time.Second).check("/version")); errors.Is(err, errExited) {
		refused(s.etcd)
		err = errStopped
	}
	return s, err
}

// runRestore runs coldplane's own snapshot restore as a program, so that the limits hold and a damaged file ends only that process.
func (r *rehearsal) runRestore(db *etcddb.DB, in root, refused func(*sandbox.Process)) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	const file = "/snapshot.db"
	if err := copyFile(db.File, in.path(file)); err != nil {
		return err
	}
	args := append([]string{"snapshot", "restore", file}, plainMember...)
	if db.Scrubbed() {
		args = append(args, "--skip-hash-check")
	} else if db.Store != nil && db.Store.Trailer == etcdstore.TrailerNone {
		args = append(args, "--skip-hash-check")
		r.omit("The checksum and the write-ahead log: the database is no snapshot, and a restore needs --skip-hash-check.")
	}
	p, err := r.complete(sandbox.Command{Program: self, Args: args, Root: string(in)})
	if err == nil && p.Code != 0 {
		refused(p)
		err = errStopped
	}
	if err := cmp.Or(err, os.Remove(in.path(file))); err != nil {
		return err
	}
	if db.Store != nil && db.Store.Auth.Enabled {
		return disableAuth(in.path(plainDataDir + "/member/snap/db"))
	}
	return nil
}

// disableAuth does to a restored database what etcdctl auth disable would, for which the rehearsal has no password.
func disableAuth(file string) error {
	db, err := bolt.Open(file, 0o600, &bolt.Options{NoFreelistSync: true})
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bolt.Tx) error {
		auth, err := tx.CreateBucketIfNotExists([]byte("auth"))
		if err != nil {
			return err
		}
		return auth.Put([]byte("authEnabled"), []byte{0})
	})
	return cmp.Or(err, db.Close())
}

func copyFile(from *bundle.File, to string) error {
	content, err := from.Open()
	if err != nil {
		return err
	}
	defer content.Close()
	f, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, io.NewSectionReader(content, 0, content.Size()))
	return cmp.Or(err, f.Close())
}

func (r *rehearsal) plainClient() (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{plainEtcdURL}, Logger: zap.NewNop(), Context: r.ctx})
}

// remove deletes the keys with some prefixes from the copy.
func (r *rehearsal) remove(prefixes []string) error {
	etcd, err := r.plainClient()
	if err != nil {
		return err
	}
	defer etcd.Close()
	for _, prefix := range prefixes {
		if _, err := etcd.Delete(r.ctx, prefix, clientv3.WithPrefix()); err != nil {
			return err
		}
	}
	return nil
}

// keysOf is the prefix of the keys of a type.
func keysOf(set *objects.Set, typ string) string { return path.Join(set.Prefix(), typ) + "/" }

// aggregated names the APIs that other servers provide, and returns the keys of their registrations.
func (r *rehearsal) aggregated(set *objects.Set) (keys []string) {
	for _, s := range set.APIServices().Items {
		if s.Value.Spec.Service != nil {
			keys = append(keys, s.Key)
			r.omit("The aggregated API %s, which a pod serves.", s.Value.Metadata.Name)
		}
	}
	return keys
}

// hollow returns the keys of the built-in types in alpha and beta versions. A scrub may leave them only their metadata, on which the programs crash.
func (r *rehearsal) hollow(set *objects.Set) (keys []string) {
	for _, t := range set.Types() {
		unstable := slices.ContainsFunc(t.Formats, func(f etcdstore.FormatStats) bool {
			return strings.Contains(f.APIVersion, "alpha") || strings.Contains(f.APIVersion, "beta")
		})
		if unstable && set.DB.Scrubbed() && !strings.Contains(t.Type, ".") {
			keys = append(keys, keysOf(set, t.Type))
			r.omit("The scrubbed %s.", t.Type)
		}
	}
	return keys
}
