//go:build linux

package collect

import (
	"context"
	"encoding/binary"
	"io"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"coldplane/bundle/archive"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/helm"
	"coldplane/internal/evidence/kine"
)

// boltReleases finds the Helm releases in an etcd database that is not scrubbed yet.
type boltReleases struct {
	db    io.ReaderAt
	index helm.Index
}

// see takes an element of the key bucket. An mvccpb.KeyValue begins with its key.
func (b *boltReleases) see(e *boltpage.Elem) {
	_, _, n := protowire.ConsumeTag(e.Val)
	if n < 0 || len(e.Key) < 17 {
		return
	}
	if key, _ := protowire.ConsumeBytes(e.Val[n:]); helm.IsKey(key) {
		b.index.Add(helm.Record{Key: string(key), Rev: int64(binary.BigEndian.Uint64(e.Key)), Deleted: len(e.Key) == 18, Off: e.ValOff, Len: e.ValLen})
	}
}

// scan makes a pass of its own over the keys, and reports whether it saw all of them.
func (b *boltReleases) scan(ctx context.Context, size int64) bool {
	f, err := boltpage.Open(b.db, size/512*512)
	if err != nil {
		return false
	}
	walk := f.NewWalk(boltpage.Limits{})
	buckets, err := walk.Buckets(ctx)
	i := slices.IndexFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "key" })
	if err != nil || i < 0 {
		return false
	}
	err = walk.Scan(ctx, walk.List(buckets[i]), boltpage.ScanOptions{Head: 1024}, func(int) func(*boltpage.Elem) { return b.see })
	return err == nil && walk.Clean()
}

// read decodes the releases. whole says that every key was seen.
func (b *boltReleases) read(ctx context.Context, whole bool) helm.Inventory {
	inv := b.index.Read(ctx, func(r helm.Record) ([]byte, error) {
		record, err := readRecord(b.db, r)
		if err != nil {
			return nil, err
		}
		var kv mvccpb.KeyValue
		err = proto.Unmarshal(record, &kv)
		return kv.Value, err
	})
	if !whole {
		inv.Problem = helm.Damaged
	}
	return inv
}

func readRecord(from io.ReaderAt, r helm.Record) ([]byte, error) {
	b := make([]byte, r.Len)
	_, err := io.ReadFull(io.NewSectionReader(from, r.Off, int64(r.Len)), b)
	return b, err
}

// stageReleases stores the releases of the databases in facts. The first is the node's own.
// A summary does not read a database that is in use, so etcd is asked instead.
func (r *run) stageReleases(ctx context.Context, s *sink, facts []hostfacts.EtcdFacts) (staged bool) {
	var all []helm.Inventory
	for i, f := range facts {
		inv, ok := s.releases[f.Origin]
		if !ok {
			continue
		}
		inv.Database, inv.Current = safeName(f.Origin), i == 0
		switch f.Consistency {
		case archive.RPCSnapshot:
			inv.Database = hostfacts.SnapshotPath
		case archive.RawTorn:
			inv.Problem = helm.Damaged
		}
		if f.Digest != nil {
			inv.Revision = f.Digest.Revision
		}
		all = append(all, inv)
	}
	if r.o.Root == "/" && r.o.Etcd == EtcdSummary && (all == nil || !all[0].Current) {
		if inv, ok := r.liveReleases(ctx, s); ok {
			all = slices.Insert(all, 0, inv)
		}
	}
	if all != nil {
		s.json(helm.EtcdPath, all)
	}
	return all != nil
}

// kineReleases stores the releases of a kine database. Its rows can only be read in order, so
// those of Helm are put aside until it is known which ones count.
func (r *run) kineReleases(ctx context.Context, s *sink, path string, c *kine.Copy) error {
	aside := &spoolFile{dir: r.o.SpoolDir, room: r.o.Room}
	defer aside.close()
	var index helm.Index
	var failed error
	err := c.Each(ctx, func(row *kine.Row) error {
		if failed == nil && helm.IsKey(row.Name) {
			index.Add(helm.Record{Key: string(row.Name), Rev: row.ID, Deleted: row.Deleted, Off: aside.size, Len: len(row.Value)})
			_, failed = aside.Write(row.Value)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if failed != nil {
		s.note("Helm releases were not read: %s", reason(failed))
		return nil
	}
	inv := index.Read(ctx, func(r helm.Record) ([]byte, error) { return readRecord(aside.f, r) })
	inv.Database, inv.Current, inv.Revision = safeName(path), true, c.Info.Revision
	if c.Info.Torn || c.Info.WALDamage != "" {
		inv.Problem = helm.Damaged
	}
	s.json(helm.KinePath, []helm.Inventory{inv})
	return nil
}
