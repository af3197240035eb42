package rescuecampaign

import (
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
)

// readDatabase returns the keys and the revision that etcd would serve from an undamaged
// database or snapshot, and its consistent index.
func readDatabase(path string) (st state, index uint64, err error) {
	db, err := bolt.Open(path, 0o600, &bolt.Options{ReadOnly: true, Timeout: patience})
	if err != nil {
		return state{}, 0, err
	}
	defer db.Close()
	st = state{Revision: 1, Keys: map[string]version{}}
	err = db.View(func(tx *bolt.Tx) error {
		meta, keys := tx.Bucket([]byte("meta")), tx.Bucket([]byte("key"))
		if meta == nil || keys == nil {
			return fmt.Errorf("%s lacks a bucket", path)
		}
		index = leadingNumber(meta.Get([]byte("consistent_index")))
		st.Revision = max(st.Revision, int64(leadingNumber(meta.Get([]byte("finishedCompactRev")))))
		return keys.ForEach(func(k, v []byte) error {
			const tombstoneLength = 18
			var kv mvccpb.KeyValue
			if err := proto.Unmarshal(v, &kv); err != nil {
				return err
			}
			st.Revision = max(st.Revision, int64(leadingNumber(k)))
			if len(k) == tombstoneLength {
				delete(st.Keys, string(kv.Key))
			} else if len(kv.Key) > 0 { // a revision bump leaves an empty record
				st.Keys[string(kv.Key)] = versionOf(&kv)
			}
			return nil
		})
	})
	return st, index, err
}

func leadingNumber(b []byte) uint64 {
	if len(b) < 8 {
		return 0
	}
	return binary.BigEndian.Uint64(b)
}
