package etcdstore_test

import (
	"bytes"
	"encoding/binary"
	"testing"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/storetest"
)

// everyBucket has a record of each kind that a pass decodes.
const everyBucket = `
pagesize 1024
member a1 name=cp1 peer=https://a:2380 client=https://a:2379
member b2 name=cp2 peer=https://b:2380 learner
removed c3
alarm NOSPACE a1
meta consistent_index=10 term=2 voters=a1 learners=b2 clusterVersion=3.6.0 downgrade=3.5.0
lease 7 ttl=60 remaining=30
auth enabled user=root role=root
put /registry/pods/a/p gvk=v1/Pod size=60 times=4
put /registry/events/a/e gvk=v1/Event size=60 lease=7 count=6
put /registry/x.example/things/a/t json=x.example/v1/Thing size=120 times=2
put /registry/secrets/a/s enc=aescbc:key1 size=40
put compact_rev_key value=3
delete /registry/pods/a/p
compact 3
bump 1000
put /other value=x
`

// FuzzRead: however a database is changed, a pass ends; the figures of the types add
// up to those of the whole; and of a store without damage every live key can be loaded.
// Each three bytes of edits name a byte in use and its new value.
func FuzzRead(f *testing.F) {
	db, err := storetest.Build(everyBucket)
	if err != nil {
		f.Fatal(err)
	}
	var used []int
	for at := range db {
		if len(bytes.Trim(db[at&^15:][:16], "\x00")) > 0 {
			used = append(used, at)
		}
	}
	f.Add([]byte{})
	f.Add([]byte{0, 9, 255, 1, 20, 7})
	f.Fuzz(func(t *testing.T, edits []byte) {
		b := bytes.Clone(db)
		for ; len(edits) >= 3; edits = edits[3:] {
			b[used[int(binary.LittleEndian.Uint16(edits))%len(used)]] = edits[2]
		}
		s, err := etcdstore.Read(t.Context(), bytes.NewReader(b), int64(len(b)), etcdstore.Options{})
		if err != nil {
			return
		}
		var live, liveBytes int64
		for _, typ := range s.Types {
			live, liveBytes = live+typ.Live, liveBytes+typ.LiveBytes
		}
		if live != s.Live || liveBytes != s.LiveBytes || s.Live > s.Keys || s.Keys > s.Records || s.LiveBytes > s.Size || s.MissingTotal < 0 {
			t.Fatalf("types hold %d live keys of %d bytes; the whole %d of %d bytes, %d keys, %d records, %d missing", live, liveBytes, s.Live, s.LiveBytes, s.Keys, s.Records, s.MissingTotal)
		}
		all := func([]byte) bool { return true }
		list, _ := s.Select(100, all)
		for _, v := range list {
			if r, err := s.Load(v, len(b)); s.Clean() && s.Lacks() == nil && (err != nil || r.Key != v.Key) {
				t.Fatalf("%q of a store without damage is loaded as %q, %v", v.Key, r.Key, err)
			}
		}
		s.Room()
		_, _, _ = s.Revisions(t.Context(), 100, all)
		_, _ = s.HashKV(t.Context(), s.Current(), s.Compacted())
	})
}
