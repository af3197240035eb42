package kinedb

import (
	"context"
	"encoding/binary"
	"os"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/kine"
)

// convert writes the rows of c into f as the records that etcd would have stored, and
// reads them back. The store's sizes are those of the SQLite file.
func convert(ctx context.Context, c *kine.Copy, f *os.File, workers int) (*etcdstore.Store, error) {
	w := newBoltWriter(f)
	err := c.Each(ctx, func(r *kine.Row) error {
		if r.Internal() {
			return nil
		}
		key, kv := revision(r.ID), &mvccpb.KeyValue{Key: r.Name}
		switch {
		case r.Deleted:
			key = append(key, 't')
		case r.Created: // its create_revision is 0
			kv.CreateRevision, kv.ModRevision, kv.Value, kv.Lease, kv.Version = r.ID, r.ID, r.Value, r.Lease, 1
		default: // kine does not count the versions of a key
			kv.CreateRevision, kv.ModRevision, kv.Value, kv.Lease = r.CreateRevision, r.ID, r.Value, r.Lease
		}
		record, err := proto.Marshal(kv)
		if err != nil {
			return err
		}
		return w.put(key, record)
	})
	if err != nil {
		return nil, err
	}
	w.endBucket("key")
	info := c.Info
	if info.Compacted > 0 {
		for _, name := range []string{"finishedCompactRev", "scheduledCompactRev"} {
			if err := w.put([]byte(name), revision(info.Compacted)); err != nil {
				return nil, err
			}
		}
	}
	w.endBucket("meta")
	trailer := ""
	if info.Scrubbed {
		trailer = redact.TrailerWasGood
	}
	size, err := w.finish(trailer)
	if err != nil {
		return nil, err
	}
	s, err := etcdstore.Read(ctx, f, size, etcdstore.Options{Workers: workers})
	if err != nil {
		return nil, err
	}
	s.Missing, s.MissingTotal = nil, 0 // kine skips ids
	s.Size, s.Pages.DBSize, s.Pages.InUse = info.Size, info.Pages*info.PageSize, (info.Pages-info.FreePages)*info.PageSize
	return s, nil
}

// revision is etcd's key for a main revision.
func revision(main int64) []byte {
	return append(binary.BigEndian.AppendUint64(make([]byte, 0, 18), uint64(main)), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
}
