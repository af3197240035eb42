package resources

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/objects"
	"coldplane/bundle/bundletest"
)

// cluster is what both kinds of input hold in the end. In the database these are revisions 2 to 6.
var cluster = []string{
	"kind: Node\nmetadata:\n  name: w1\n  uid: u1\n",
	"kind: ConfigMap\nmetadata:\n  name: a\n  namespace: shop\n  uid: u2\ndata:\n  color: blue\n",
	"kind: ConfigMap\nmetadata:\n  name: b\n  namespace: shop\n  uid: u3\n  labels:\n    app: web\ndata:\n  color: green\n",
	"kind: ConfigMap\nmetadata:\n  name: a\n  namespace: web\n  uid: u4\ndata:\n  color: red\n",
	"kind: Secret\nmetadata:\n  name: db\n  namespace: shop\n  uid: u5\ndata:\n  password: cGxhbnRlZA==\n",
}

func open(t *testing.T, name string, data []byte) *View {
	t.Helper()
	in := bundletest.Open(t, map[string][]byte{name: data})
	set, err := objects.Any.Get(analyze.New(t.Context(), in, analyze.Options{}).Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	return New(set)
}

func openDatabase(t *testing.T, more string) *View {
	t.Helper()
	db, err := storetest.Build("object\napiVersion: v1\n" + strings.Join(cluster, "end\nobject\napiVersion: v1\n") + "end\n" + more)
	if err != nil {
		t.Fatal(err)
	}
	return open(t, "var/lib/etcd/member/snap/db", db)
}

func openSaved(t *testing.T) *View {
	t.Helper()
	return open(t, "saved.yaml", []byte("apiVersion: v1\n"+strings.Join(cluster, "---\napiVersion: v1\n")))
}

func list(t *testing.T, v *View, typ string, q Query) List {
	t.Helper()
	var err error
	if q.Type, err = v.Lookup(typ); err != nil {
		t.Error(err)
	}
	l, err := v.List(t.Context(), q)
	if err != nil {
		t.Error(err)
	}
	return l
}

// colors gives NAMESPACE/NAME=COLOR for each entry.
func colors(v *View, entries []Entry) string {
	var out []string
	for value := range v.Read(entries) {
		o, _ := value.Object()
		data, _ := o["data"].(map[string]any)
		out = append(out, fmt.Sprintf("%s/%s=%v", value.Namespace, value.Name, data["color"]))
	}
	return strings.Join(out, " ")
}

func TestBackendsAgree(t *testing.T) {
	for name, v := range map[string]*View{"database": openDatabase(t, ""), "saved": openSaved(t)} {
		t.Run(name, func(t *testing.T) {
			var readers sync.WaitGroup
			for q, want := range map[*Query]string{
				{}:                     "shop/a=blue shop/b=green web/a=red",
				{Namespace: "shop"}:    "shop/a=blue shop/b=green",
				{Name: "a"}:            "shop/a=blue web/a=red",
				{Limit: 1}:             "shop/a=blue",
				{Name: "b", Limit: 1}:  "shop/b=green",
				{Namespace: "nowhere"}: "",
			} {
				readers.Go(func() {
					l := list(t, v, "cm", *q)
					if got := colors(v, l.Entries); got != want || l.Truncated != (q.Limit == 1 && q.Name == "") {
						t.Errorf("%+v: %q, truncated %v; want %q", q, got, l.Truncated, want)
					}
				})
			}
			readers.Wait()

			for value := range v.Read(list(t, v, "cm", Query{}).Entries[1:2]) {
				if h, err := value.Head(); err != nil || h.Labels["app"] != "web" {
					t.Errorf("head of %s: %+v, %v", value.Key, h, err)
				}
			}
			if got, err := v.Lookup("no"); err != nil || got.Key != "minions" || got.Kind != "Node" || got.Namespaced {
				t.Errorf("nodes are %+v, %v", got, err)
			}
			if got, _ := v.Lookup("secret"); v.Namespace(got, "") != "default" {
				t.Errorf("%+v has no default namespace", got)
			}
			_, err := v.Lookup("gadgets")
			if e, ok := errors.AsType[*UnknownTypeError](err); !ok || e.Damaged || !slices.Equal(e.Available, []string{"configmaps", "nodes", "secrets"}) {
				t.Errorf("gadgets: %#v", err)
			}
			secret, err := v.Object(list(t, v, "secrets", Query{}).Entries[0])
			if text, _ := json.Marshal(secret); err != nil || !strings.Contains(string(text), "password") || strings.Contains(string(text), "cGxhbnRlZA") {
				t.Errorf("the Secret is %s, %v", text, err)
			}
		})
	}
}

func TestMoments(t *testing.T) {
	latest := openDatabase(t, `delete /registry/configmaps/shop/a
delete /registry/configmaps/shop/b
object
apiVersion: v1
kind: ConfigMap
metadata: {name: b, namespace: shop}
data: {color: pink}
end
compact 3
`)
	for m, want := range map[Moment]string{
		{}:                           "shop/b=pink web/a=red",
		{Revision: 4}:                "shop/a=blue shop/b=green",
		{Revision: 8}:                "web/a=red",
		{Deleted: true}:              "shop/a=blue",
		{Revision: 8, Deleted: true}: "shop/a=blue shop/b=green",
	} {
		v, err := latest.At(m)
		if err != nil {
			t.Fatal(err)
		}
		l := list(t, v, "cm", Query{})
		if got := colors(v, l.Entries); got != want {
			t.Fatalf("%+v: %q, want %q", m, got, want)
		}
		if e := l.Entries[0]; m.Deleted && (e.Revision != 3 || e.Tombstone != 7) {
			t.Errorf("%+v: %+v", m, e)
		}
	}
	for rev, compacted := range map[int64]bool{2: true, 10: false} {
		_, err := latest.At(Moment{Revision: rev})
		if e, ok := errors.AsType[*RevisionError](err); !ok || e.Compacted() != compacted || e.Oldest != 3 || e.Latest != 9 {
			t.Errorf("revision %d: %#v", rev, err)
		}
	}
	if _, err := openSaved(t).At(Moment{Deleted: true}); !errors.Is(err, ErrNoHistory) {
		t.Errorf("deleted objects of an export: %v", err)
	}
	cm, _ := latest.Lookup("cm")
	if got := latest.Notice(Query{Type: cm, Namespace: "shop", Name: "a"}, List{}); !strings.Contains(got, "a was deleted at revision 7") {
		t.Errorf("the notice is %q", got)
	}
}

func TestAmbiguousType(t *testing.T) {
	v := openDatabase(t, "put /registry/a.example/widgets/x json=a.example/v1/Widget\nput /registry/b.example/widgets/x json=b.example/v1/Widget\n")
	_, err := v.Lookup("widgets")
	e, ok := errors.AsType[*AmbiguousTypeError](err)
	if !ok || len(e.Candidates) != 2 {
		t.Fatalf("widgets: %#v", err)
	}
	for _, name := range e.Candidates {
		if _, err := v.Lookup(name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
