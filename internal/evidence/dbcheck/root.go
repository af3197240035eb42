package dbcheck

import (
	"context"
	"encoding/json"
	"strconv"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/evidence/etcdrecord"
)

// A root is what a root page holds besides the records of keys.
type root struct {
	keyBucket *boltpage.Bucket
	hasMeta   bool
	// compacted is the revision of the last compaction. That has finished up to finished.
	compacted, finished int64
	malformed           int
}

func (r *root) isEtcd() bool { return r.keyBucket != nil && r.hasMeta }

// readRoot reads the meta bucket, or all small buckets.
func readRoot(ctx context.Context, w *boltpage.Walk, all bool) (r root, err error) {
	buckets, err := w.Buckets(ctx)
	for _, b := range buckets {
		if r.hasMeta = r.hasMeta || b.Name == "meta"; b.Name == "key" {
			r.keyBucket = &b
		} else if err == nil && (all || b.Name == "meta") {
			err = w.Scan(ctx, w.List(b), boltpage.ScanOptions{Whole: etcdrecord.MaxValue}, func(int) func(*boltpage.Elem) {
				return func(e *boltpage.Elem) {
					if !r.add(b.Name, e.Key, e.Val) {
						r.malformed++
					}
				}
			})
		}
	}
	return r, err
}

// add reports whether an element of a small bucket is as etcd writes it.
func (r *root) add(bucket string, key, value []byte) bool {
	switch bucket + "/" + string(key) {
	case "meta/finishedCompactRev", "meta/scheduledCompactRev":
		rev, _, ok := etcdrecord.ParseRevision(value)
		if r.compacted = max(r.compacted, rev); string(key) == "finishedCompactRev" {
			r.finished = rev
		}
		return ok || rev == 0 && len(value) == etcdrecord.RevisionBytes && value[8] == '_'
	case "meta/consistent_index", "meta/term":
		return len(value) == 8
	case "meta/confState", "cluster/downgrade":
		return json.Valid(value)
	}
	if bucket != "members" && bucket != "members_removed" {
		return etcdrecord.Decodes(bucket, key, value)
	}
	var member struct{ ID uint64 }
	id, err := strconv.ParseUint(string(key), 16, 64)
	return err == nil && (bucket != "members" || json.Unmarshal(value, &member) == nil && member.ID == id)
}
