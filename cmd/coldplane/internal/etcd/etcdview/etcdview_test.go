package etcdview

import (
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/bundletest"
	"coldplane/bundle/decode/walframe/walframetest"
)

// engineOf opens a tree of files, in which logs and databases are given as specifications.
func engineOf(t *testing.T, files map[string][]byte) *analyze.Engine {
	t.Helper()
	if err := walframetest.Make(files); err != nil {
		t.Fatal(err)
	}
	if err := storetest.Make(files); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	bundletest.Write(t, dir, files)
	set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	return analyze.New(t.Context(), set, analyze.Options{})
}

// TestWALPromoted: the log learns that a promotion was agreed upon only with its
// next entry; the database beside it knows before.
func TestWALPromoted(t *testing.T) {
	files := map[string][]byte{
		"var/lib/etcd!wal":                 []byte("node a cluster c\nmember a name=cp1 peer=https://192.0.2.11:2380\nmember b name=cp2 peer=https://192.0.2.12:2380\nconf add a\nleader 2\nconf add-learner b\nstate\nconf promote b\n"),
		"var/lib/etcd/member/snap/db!etcd": []byte("member a name=cp1\nmember b name=cp2\nmeta consistent_index=4 term=2\n"),
	}
	wal, err := WALOf(t.Context(), engineOf(t, files))
	if err != nil || len(wal.Directories) != 1 {
		t.Fatalf("%+v, %v", wal, err)
	}
	if m := wal.Directories[0].Members; len(m) != 2 || m[0].Learner || m[1].Learner {
		t.Errorf("members %+v, want two voters", m)
	}
}

func configMap(name, color string) string {
	return "object\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + ", namespace: shop}\ndata: {color: " + color + "}\nend\n"
}

func TestStatusComparesMembers(t *testing.T) {
	const db = "/var/lib/etcd/member/snap/db!etcd"
	eng := engineOf(t, map[string][]byte{
		"nodes/cp1" + db: []byte(configMap("a", "red") + configMap("b", "red")),
		"nodes/cp2" + db: []byte(configMap("a", "red") + configMap("b", "tan")),
	})
	dbs, err := Databases(t.Context(), eng)
	if err != nil {
		t.Fatal(err)
	}
	s, err := StatusOf(t.Context(), eng, dbs)
	if c := s.Comparison; err != nil || len(s.Databases) != 2 || c == nil || c.Same || c.FirstRev != s.Databases[0].Revision {
		t.Errorf("comparison %+v of %d databases, %v", c, len(s.Databases), err)
	}
}

func TestHistoryListsTheLatestDeletions(t *testing.T) {
	const key = "/registry/configmaps/shop/"
	spec := configMap("a", "red") + configMap("b", "red") + "delete " + key + "a\ndelete " + key + "b\n"
	set, err := objects.Cluster.Get(engineOf(t, map[string][]byte{"var/lib/etcd/member/snap/db!etcd": []byte(spec)}).Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	if h := HistoryOf(set, 1); len(h.Deleted) != 1 || h.Deleted[0].Key != key+"b" {
		t.Errorf("deleted %+v, want only b", h.Deleted)
	}
}
