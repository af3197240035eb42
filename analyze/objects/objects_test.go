package objects

import (
	"bytes"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle"
)

func set(t *testing.T, spec string) *Set {
	t.Helper()
	return setAt(t, t.TempDir()+"/snapshot.db", spec)
}

func setAt(t *testing.T, p, spec string) *Set {
	t.Helper()
	if err := storetest.Write(p, spec); err != nil {
		t.Fatal(err)
	}
	b, err := bundle.Open(t.Context(), []string{p}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.Close() })
	s, err := Cluster.Get(analyze.New(t.Context(), b, analyze.Options{}).Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

const sample = `
object
apiVersion: v1
kind: Node
metadata: {name: cp1, uid: u-1, creationTimestamp: "2026-01-01T00:00:00Z"}
end
object
apiVersion: v1
kind: ConfigMap
metadata: {name: kubeadm-config, namespace: kube-system, creationTimestamp: "2026-01-01T00:01:00Z"}
data: {ClusterConfiguration: "kind: ClusterConfiguration"}
end
object
apiVersion: v1
kind: Secret
metadata: {name: s, namespace: shop, creationTimestamp: "2026-01-01T00:02:00Z"}
type: helm.sh/release.v1
data: {password: c2VjcmV0}
end
object
apiVersion: v1
kind: Pod
metadata: {name: p, namespace: shop}
status: {phase: Pending}
end
object
apiVersion: v1
kind: Pod
metadata: {name: q, namespace: shop}
status: {phase: Running}
end
object
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec: {group: example.com, names: {plural: widgets, shortNames: [wg], kind: Widget}, versions: [{name: v1, served: true, storage: true}]}
status: {storedVersions: [v1alpha1, v1]}
end
object
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: cp1, namespace: kube-node-lease}
spec: {holderIdentity: cp1, renewTime: "2026-01-01T01:00:00.000000Z"}
end
object
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: cp1, namespace: kube-node-lease}
spec: {holderIdentity: cp1, renewTime: "2026-01-01T01:00:10.000000Z"}
end
put /registry/secrets/shop/enc enc=aescbc:key1 size=100
put /registry/minions/broken value=k8s size=3
`

func TestTyped(t *testing.T) {
	s := set(t, sample)
	if n := s.Nodes(); len(n.Items) != 1 || n.Items[0].Value.UID != "u-1" || n.Failed != 1 || n.Total != 2 || n.Complete() {
		t.Errorf("nodes %+v", n)
	}
	if cm, err := s.ConfigMap("kube-system", "kubeadm-config"); err != nil || !strings.Contains(cm.Value.Data["ClusterConfiguration"], "kind") || cm.Ref.Key != "/registry/configmaps/kube-system/kubeadm-config" {
		t.Errorf("config map %+v, %v", cm, err)
	}
	if _, err := s.ConfigMap("kube-system", "no"); !bundle.IsAbsent(err) {
		t.Errorf("missing config map: %v", err)
	}
	if p := s.Pods(); len(p.Items) != 1 || p.Items[0].Value.Name != "p" {
		t.Errorf("pods %+v", p)
	}
	if c := s.CRDs(); len(c.Items) != 1 || len(c.Items[0].Value.Status.StoredVersions) != 2 {
		t.Errorf("CRDs %+v", c)
	}
	sec := s.Heads("secrets", "")
	if len(sec.Items) != 1 || sec.Items[0].Value.SecretType != "helm.sh/release.v1" || sec.Encrypted != 1 {
		t.Errorf("secrets %+v", sec)
	}
}

func TestClock(t *testing.T) {
	s := set(t, sample)
	last, ok := s.LastWrite()
	if want := time.Date(2026, 1, 1, 1, 0, 10, 0, time.UTC); !ok || !last.Time.Equal(want) {
		t.Errorf("last write %v, want %v", last, want)
	}
	if at, ok := s.Clock().At(3); !ok || at.Before(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)) {
		t.Errorf("revision 3 at %v", at)
	}
	// one writer an hour ahead does not move the clock
	base := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var raw []Point
	for i := range 50 {
		p := Point{int64(10 + i), base.Add(time.Duration(i) * time.Second), "a"}
		if i%7 == 3 {
			p.Time = p.Time.Add(time.Hour)
		}
		raw = append(raw, p)
	}
	c := newClock(raw)
	if d := c.last.Time.Sub(base); d > time.Minute {
		t.Errorf("last %v after the beginning", d)
	}
	if at, _ := c.At(40); at.Sub(base) > time.Minute {
		t.Errorf("revision 40 at %v", at.Sub(base))
	}
}

func TestLastWriteAfterAPause(t *testing.T) {
	base := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name, keys string // one letter for each write
		seconds    []int
		want       int
	}{
		{"restart", "aaaaaa", []int{0, 10, 20, 30, 200, 210}, 210},
		{"one write after the restart", "ababab", []int{0, 1, 10, 11, 20, 4000}, 4000},
		{"a writer that is always ahead", "abaaaab", []int{0, 3601, 10, 20, 30, 40, 3641}, 30},
		{"a writer that is new", "aaaaab", []int{0, 10, 20, 30, 40, 3641}, 30},
		{"the others go on", "abaaba", []int{0, 1, 10, 20, 3621, 30}, 20},
	} {
		var raw []Point
		for i, s := range c.seconds {
			raw = append(raw, Point{int64(i + 1), base.Add(time.Duration(s) * time.Second), c.keys[i : i+1]})
		}
		if got := newClock(raw).last.Time.Sub(base); got != time.Duration(c.want)*time.Second {
			t.Errorf("%s: last write after %v, want %d s", c.name, got, c.want)
		}
	}
}

func TestLargeIntegersAreExact(t *testing.T) {
	d, err := NewDecoder()
	if err != nil {
		t.Fatal(err)
	}
	o, err := d.Object("", []byte(`{"kind":"Widget","n":[9007199254740993,-9007199254740993,7,0.5]}`))
	if want := []any{int64(9007199254740993), int64(-9007199254740993), 7.0, 0.5}; err != nil || !reflect.DeepEqual(o["n"], want) {
		t.Errorf("%v, %v", o, err)
	}
}

// TestNoTypeHoldsItself: generated decoders have no limit of their own, so the
// types they fill must have one.
func TestNoTypeHoldsItself(t *testing.T) {
	d, err := NewDecoder()
	if err != nil {
		t.Fatal(err)
	}
	done := map[reflect.Type]bool{}
	var walk func(x reflect.Type, above []reflect.Type)
	walk = func(x reflect.Type, above []reflect.Type) {
		switch x.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			walk(x.Elem(), above)
		case reflect.Struct:
			if slices.Contains(above, x) {
				t.Errorf("%v holds itself", x)
				return
			}
			if done[x] {
				return
			}
			for i := range x.NumField() {
				walk(x.Field(i).Type, append(slices.Clip(above), x))
			}
			done[x] = true
		}
	}
	for _, x := range d.scheme.AllKnownTypes() {
		walk(x, nil)
	}
	if len(done) < 100 {
		t.Errorf("only %d types", len(done))
	}
}

// FuzzDecode: no stored value makes the decoders panic, and a Secret that is
// decoded to be shown has none of its values.
func FuzzDecode(f *testing.F) {
	data, err := storetest.Build(sample)
	if err != nil {
		f.Fatal(err)
	}
	s, err := etcdstore.Read(f.Context(), bytes.NewReader(data), int64(len(data)), etcdstore.Options{})
	if err != nil {
		f.Fatal(err)
	}
	list, _ := s.Select(100, func([]byte) bool { return true })
	for _, v := range list {
		if r, err := s.Load(v, MaxObject.Get()); err == nil {
			f.Add(r.Value)
		}
	}
	f.Add([]byte(`{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s"},"data":{"a":"c2VjcmV0"}}`))
	decoder, err := NewDecoder()
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, v []byte) {
		if o, err := decoder.Object("", v); err == nil && o["kind"] == "Secret" {
			data, _ := o["data"].(map[string]any)
			for name, value := range data {
				if s, _ := value.(string); !strings.HasSuffix(s, "not shown>") {
					t.Errorf("%s is shown: %v", name, value)
				}
			}
		}
		_, _ = tlsSecret(v)
		_, _ = ReadHead(v)
		_, _ = typed[coreNode](v)
		_, _ = typed[corePod](v)
		_, _ = typed[coreEvent](v)
		_, _ = jsonOf[CRD](v)
	})
}

// What a damaged store does not show may have been in the part that is lost.
func TestDamagedStoreProvesNoAbsence(t *testing.T) {
	s := set(t, sample)
	s.Store.Lossy = true
	if l := s.Nodes(); len(l.Items) != 1 || l.Complete() {
		t.Errorf("%d nodes, complete: %v", len(l.Items), l.Complete())
	}
	if _, err := s.ConfigMap("kube-system", "no"); bundle.ReasonOf(err) != bundle.Damaged {
		t.Errorf("an object that is not found: %v", err)
	}
	if _, err := s.ConfigMap("kube-system", "kubeadm-config"); err != nil {
		t.Errorf("an object that is there: %v", err)
	}
}

func TestRecordsThatEtcdOverwritesAreNotDamaged(t *testing.T) {
	file := t.TempDir() + "/snapshot.db"
	s := setAt(t, file, sample)
	if err := os.WriteFile(file, make([]byte, s.DB.File.Size+4096), 0o600); err != nil {
		t.Fatal(err)
	}
	if l := s.Nodes(); l.Complete() || l.Reason() != bundle.Unreadable {
		t.Errorf("the list is %s: %s", l.Reason(), l.Unread("nodes"))
	}
}

// A type is found by every name kubectl takes for it.
func TestFindType(t *testing.T) {
	s := set(t, sample+`put /registry/deployments/shop/web value=x
put /registry/ingress/shop/web value=x
put /registry/example.com/widgets/shop/w value=x
put /registry/example.com/pods/shop/w value=x
`)
	for name, want := range map[string]string{
		"deploy": "deployments", "Deployment": "deployments", "deployments.apps": "deployments", "deployment.apps": "deployments", "deployments.v1.apps": "deployments", "deploy.apps": "deployments",
		"ing": "ingress", "ingresses.networking.k8s.io": "ingress", "no": "minions", "crds": "apiextensions.k8s.io/customresourcedefinitions",
		"wg": "example.com/widgets", "widget": "example.com/widgets", "widgets.v1.example.com": "example.com/widgets",
		"pods": "pods", "pods.example.com": "example.com/pods", "pods.metrics.k8s.io": "", "widgets.apps": "", "apps": "",
	} {
		if got, _ := s.FindType(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
