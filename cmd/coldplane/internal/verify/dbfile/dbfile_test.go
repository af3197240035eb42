package dbfile

import (
	"bytes"
	"slices"
	"testing"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/internal/evidence/dbcheck"
)

func judged(t *testing.T, path string, db []byte) *Verdict {
	t.Helper()
	v, err := Judge(t.Context(), path, bytes.NewReader(db), int64(len(db)), etcdstore.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func snapshot(t *testing.T) []byte {
	t.Helper()
	db, err := storetest.Build("object\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\nend\nmeta clusterVersion=3.5.0 storageVersion=3.6.0\ntrailer\n")
	if err != nil {
		t.Fatal(err)
	}
	return db
}

func TestJudge(t *testing.T) {
	db := snapshot(t)
	raw := db[:len(db)-32]
	flipped := func(b []byte, at int) []byte {
		b = slices.Clone(b)
		b[at] ^= 1
		return b
	}
	for name, c := range map[string]struct {
		file    []byte
		state   State
		restore dbcheck.Restorability
	}{
		"snapshot":        {db, Intact, dbcheck.Restorable},
		"raw copy":        {raw, Unsealed, dbcheck.RawCopy},
		"half a checksum": {db[:len(db)-16], Incomplete, dbcheck.BadTrailer},
		"trailing data":   {slices.Concat(db, []byte("more")), Ambiguous, dbcheck.BadTrailer},
		"wrong checksum":  {flipped(db, len(db)-1), Altered, dbcheck.Modified},
		"one meta page":   {flipped(raw, 16), Altered, dbcheck.MetaPageLost},
		"truncated":       {db[:3*4096], Incomplete, dbcheck.Truncated},
	} {
		v := judged(t, "snapshot.db", c.file)
		if v.State != c.state || v.Restorability() != c.restore || v.OK() != (len(v.Problems) == 0) {
			t.Errorf("%s: %s, restorability %d, problems %q; want %s, %d", name, v.State, v.Restorability(), v.Problems, c.state, c.restore)
		}
	}
}

func TestRefusedIsNotRestorable(t *testing.T) {
	v := judged(t, "snapshot.db", snapshot(t))
	if v.Refused = true; v.OK() || v.Restorability() != dbcheck.Damaged {
		t.Errorf("OK %v, restorability %d", v.OK(), v.Restorability())
	}
}

func TestOrigin(t *testing.T) {
	v := judged(t, "/mnt/var/lib/rancher/k3s/server/db/snapshots/on-demand", snapshot(t))
	if d := v.Distribution(); d == nil || d.Name != "k3s" || v.EtcdVersion() != "3.6" {
		t.Errorf("distribution %v, etcd %q", d, v.EtcdVersion())
	}
}
