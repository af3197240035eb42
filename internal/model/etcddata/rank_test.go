package etcddata

import (
	"bytes"
	"slices"
	"testing"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/etcdwal"
	"coldplane/bundle"
	"coldplane/bundle/decode/walframe"
)

// dirWith returns a directory whose database is a spec of storetest. A restore has a raft index below its revision.
func dirWith(t *testing.T, name, spec string) *Dir {
	t.Helper()
	data, err := storetest.Build(spec)
	if err != nil {
		t.Fatal(err)
	}
	store, err := etcdstore.Read(t.Context(), bytes.NewReader(data), int64(len(data)), etcdstore.Options{})
	if err != nil {
		t.Fatal(err)
	}
	file := &bundle.File{Origin: name + "/member/snap/db", Node: &bundle.Node{}, Input: &bundle.Input{}}
	return newDir(&etcdwal.Dir{Dir: &etcddir.Dir{Path: name, DB: file, InUse: name == "/used"}}, &etcddb.DB{File: file, Store: store}, false)
}

const (
	base     = "put /registry/configmaps/a/one\nput /registry/configmaps/a/two\nput /registry/leases/a/l\n"
	original = "member 1 name=cp1 peer=https://cp1:2380 client=https://cp1:2379\nmeta consistent_index=900\n" + base
	restored = "member 2 name=cp1 peer=https://cp1:2380 client=https://cp1:2379\nmeta consistent_index=3\n" + base
	pending  = "member 2 name=cp1 peer=https://cp1:2380\nmeta consistent_index=1\n" + base
	drill    = "member 2 name=x peer=http://localhost:2380 client=http://localhost:12379\nmeta consistent_index=3\n" + base + "bump 1000000\n"
	orders   = "put /registry/configmaps/shop/order count=3\n"
	renewals = "put /registry/leases/a/l times=50\n"
)

func TestRank(t *testing.T) {
	for name, c := range map[string]struct {
		used, other        string
		relation           Relation
		objects            int
		contends, stranded bool
	}{
		"an exact copy": {original, original, Same, 0, false, false},
		"an old copy":   {original + orders, original, Behind, 0, false, false},
		"an old copy of what was deleted and compacted": {original + "delete /registry/configmaps/a/two\n" + renewals + "compact 40\n", original, Behind, 0, false, false},
		"back on an old copy":                           {original, original + orders, Ahead, 3, true, true},
		"the old copy has the higher revision by now":   {original + renewals, original + orders, Diverged, 3, true, true},
		"and was compacted":                             {original + "put /registry/events/a/e\n" + renewals + "compact 40\n", original + orders, Diverged, 3, true, true},
		"a change of an object is lost":                 {original + renewals, original + "put /registry/configmaps/a/one\n", Diverged, 1, true, true},
		"a deletion is lost":                            {original + renewals, original + "delete /registry/configmaps/a/one\n" + "put /registry/events/a/e\n", Diverged, 1, true, true},
		"the last object was deleted":                   {original, original + "delete /registry/configmaps/a/two\n", Ahead, 1, true, true},
		"only renewals are lost":                        {original + orders, original + renewals, Diverged, 0, false, false},
		"a restore has replaced newer data":             {restored, original + orders, Ahead, 3, false, false},
		"a restore was left again":                      {original + orders, restored, Behind, 0, true, true},
		"a restore waits":                               {original + orders, pending, Behind, 0, true, false},
		"a drill with a bump":                           {original, drill, Ahead, 0, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			used, other := dirWith(t, "/used", c.used), dirWith(t, "/other", c.other)
			a := &Account{Dirs: []*Dir{used, other}, Used: used, clientURLs: []string{"https://cp1:2379"}}
			a.rank()
			if diff := other.ToUsed; diff.Relation != c.relation || diff.Objects != c.objects {
				t.Errorf("%+v, want %s with %d objects", diff, c.relation, c.objects)
			}
			if contends, stranded := slices.Contains(a.Contenders, other), slices.Contains(a.Stranded, other); contends != c.contends || stranded != c.stranded {
				t.Errorf("contends: %t, stranded: %t", contends, stranded)
			}
		})
	}
}

func TestEmptyBesideItsPeers(t *testing.T) {
	member := func(id uint64, uid, more string) *Account {
		d := dirWith(t, "/used", original+"object\n{apiVersion: v1, kind: Namespace, metadata: {name: kube-system, uid: "+uid+"}}\nend\n"+more)
		d.Log = &walframe.Log{}
		d.Log.Identity.Node = id
		return &Account{Used: d}
	}
	const setUp = "put /registry/configmaps/kube-system/kubeadm-config\n"
	peer := member(2, "old", setUp)
	if !member(1, "new", "").EmptyBeside(peer) {
		t.Error("a listed member with a new cluster is not empty")
	}
	for name, a := range map[string]*Account{"forced": member(1, "old", setUp), "set up again": member(1, "new", setUp), "not listed": member(7, "new", "")} {
		if a.EmptyBeside(peer) {
			t.Errorf("%s: empty", name)
		}
	}
}
