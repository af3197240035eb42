package undelete

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/cmd/coldplane/internal/undelete/atrest"
)

// A script is a History that a test writes, one revision at a time.
type script struct {
	t         *testing.T
	revision  int64
	logBegins int64
	versions  map[string][]history.Version
	ranges    []history.RangeDeletion
	uncertain []history.Key
	keys      *atrest.Keys
	values    map[int64][]byte
}

func newScript(t *testing.T) *script {
	s := &script{t: t, versions: map[string][]history.Version{}, values: map[int64][]byte{}}
	s.put("namespaces/shop", "spec: {finalizers: [kubernetes]}")
	return s
}

func (s *script) Keys() iter.Seq[string] { return slices.Values(slices.Sorted(maps.Keys(s.versions))) }

func (s *script) Versions(key string) []history.Version { return s.versions[key] }

func (s *script) Value(v history.Version) ([]byte, error) { return s.values[v.Revision], nil }

func (s *script) Reachable() []history.Span {
	return []history.Span{{From: s.logBegins, To: s.revision}}
}

func (s *script) Latest() int64 { return s.revision }

func (s *script) At(int64) iter.Seq[history.Key] { return slices.Values(s.uncertain) }

func (s *script) Gaps(int64) []history.Span { return nil }

func (s *script) UnaccountedDeletions() ([]history.RangeDeletion, error) { return s.ranges, nil }

func (s *script) add(key string, v history.Version, value []byte) {
	s.revision++
	v.Key, v.Revision, v.Created, v.Origin = "/registry/"+key, s.revision, s.revision, history.Log
	if v.Estimated {
		v.Origin = history.Database
	}
	if before := s.versions[v.Key]; !deleted(before) {
		v.Created = before[len(before)-1].Created
	}
	s.versions[v.Key], s.values[s.revision] = append(s.versions[v.Key], v), value
}

// put writes an object with the type and name of its key. Its UID is its name.
func (s *script) put(key, text string) {
	s.t.Helper()
	f := &finder{Cluster: Cluster{Prefix: "/registry"}, catalog: newCatalog(testView(s.t).Types())}
	id, ok := f.identify("/registry/" + key)
	o := fields{"metadata": map[string]any{}}
	if err := yaml.Unmarshal([]byte("{"+text+"}"), &o); err != nil || !ok {
		s.t.Fatalf("%s: %v", key, err)
	}
	o["apiVersion"], o["kind"] = id.typ.APIVersion, id.typ.Kind
	meta := o.object("metadata")
	meta["name"], meta["uid"] = id.name, id.name
	if id.namespace != "" {
		meta["namespace"] = id.namespace
	}
	value, err := json.Marshal(o)
	if err != nil {
		s.t.Fatal(err)
	}
	s.add(key, history.Version{}, value)
}

func (s *script) delete(keys ...string) {
	for _, key := range keys {
		s.add(key, history.Version{Deleted: true}, nil)
	}
}

func (s *script) lose(key string) { s.add(key, history.Version{Lost: true}, nil) }

// putDeleted writes an object and deletes it.
func (s *script) putDeleted(key, text string) {
	s.t.Helper()
	s.put(key, text)
	s.delete(key)
}

const terminating = "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}"

func (s *script) terminateNamespace() {
	s.put("namespaces/shop", terminating+", spec: {finalizers: [kubernetes]}")
}

// deleteNamespace deletes the namespace with all that is in it.
func (s *script) deleteNamespace() {
	s.terminateNamespace()
	for key := range s.Keys() {
		if strings.Contains(key, "/shop/") && !deleted(s.versions[key]) {
			s.delete(strings.TrimPrefix(key, "/registry/"))
		}
	}
	s.delete("namespaces/shop")
}

func controlledBy(apiVersion, kind, name string) string {
	return fmt.Sprintf("metadata: {ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %[3]s, controller: true}]}", apiVersion, kind, name)
}

// viewSpec has a custom type, and dates revisions 5 and 100.
const viewSpec = `object
{apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: shop}}
end
object rev=5
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: l, namespace: kube-system}, spec: {renewTime: "2026-01-01T00:00:00.000000Z"}}
end
object rev=100
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: l, namespace: kube-system}, spec: {renewTime: "2026-01-01T01:00:00.000000Z"}}
end
`

var views = map[*testing.T]*resources.View{}

func testView(t *testing.T) *resources.View {
	t.Helper()
	if views[t] != nil {
		return views[t]
	}
	db := filepath.Join(t.TempDir(), "snapshot.db")
	if err := storetest.Write(db, viewSpec); err != nil {
		t.Fatal(err)
	}
	set, err := bundle.Open(context.Background(), []string{db}, bundle.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	all, err := objects.Cluster.Get(analyze.New(context.Background(), set, analyze.Options{}).Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	views[t] = resources.New(all)
	return views[t]
}

func query(typeKey, name string) Request {
	return Request{Namespace: "shop", Queries: []resources.Query{{Type: resources.Type{Key: typeKey}, Namespace: "shop", Name: name}}}
}

var shop = Request{Namespace: "shop"}

// A result is an export as a reader of its YAML sees it.
type result struct {
	*Export
	t       *testing.T
	text    string
	names   []string // "Kind/name", in order
	objects map[string]fields
}

func (s *script) export(r Request) result {
	s.t.Helper()
	x, err := Find(context.Background(), Cluster{History: s, Prefix: "/registry", View: testView(s.t), Keys: s.keys}, r)
	if err != nil {
		s.t.Fatal(err)
	}
	var text strings.Builder
	if err := x.WriteYAML(&text); err != nil {
		s.t.Fatal(err)
	}
	res := result{Export: x, t: s.t, text: text.String(), objects: map[string]fields{}}
	for _, document := range strings.Split(res.text, "\n---\n")[1:] {
		var o fields
		if err := yaml.Unmarshal([]byte(document+"\n"), &o); err != nil {
			s.t.Fatalf("%v:\n%s", err, document)
		}
		name := o.text("kind") + "/" + o.object("metadata").text("name")
		res.names, res.objects[name] = append(res.names, name), o
	}
	return res
}

func (r result) has(names string) result {
	r.t.Helper()
	if got := strings.Join(r.names, " "); got != names {
		r.t.Errorf("exported %q, want %q:\n%s", got, names, r.text)
	}
	return r
}

func (r result) says(texts ...string) result {
	r.t.Helper()
	for _, text := range texts {
		if !strings.Contains(r.text, text) {
			r.t.Errorf("no %q in:\n%s", text, r.text)
		}
	}
	return r
}

func (r result) complete(want bool) result {
	r.t.Helper()
	if r.Complete() != want {
		r.t.Errorf("Complete is not %v:\n%s", want, r.text)
	}
	return r
}

func TestOrderOfCreation(t *testing.T) {
	s := newScript(t)
	s.put(crdKey+"/widgets.example.com", "")
	for _, typ := range []string{"resourcequotas", "deployments", "example.com/widgets", "rolebindings", "roles", "configmaps", accountKey, claimKey} {
		s.put(typ+"/shop/a", "")
	}
	s.putDeleted("validatingwebhookconfigurations/a", "")
	s.deleteNamespace()
	s.putDeleted(crdKey+"/widgets.example.com", terminating+", status: {conditions: [{type: Terminating, status: 'True'}]}")
	const want = "Namespace/shop CustomResourceDefinition/widgets.example.com ServiceAccount/a Role/a RoleBinding/a ConfigMap/a PersistentVolumeClaim/a Deployment/a Widget/a ResourceQuota/a"
	s.export(shop).has(want).complete(true)
	s.export(Request{}).has(want + " ValidatingWebhookConfiguration/a")
	s.export(query("roles", "")).has("Namespace/shop Role/a")
}

func TestEarlierDeletionsAreNoPartOfANamespace(t *testing.T) {
	s := newScript(t)
	s.putDeleted("configmaps/shop/old", "")
	s.put("configmaps/shop/stuck", terminating)
	s.put("configmaps/shop/new", "")
	s.deleteNamespace()
	s.export(shop).has("Namespace/shop ConfigMap/new").says("2 objects deleted before the deletion of the namespace")
	s.export(query("configmaps", "old")).has("Namespace/shop ConfigMap/old")
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	s.export(Request{Namespace: "shop", Since: start}).has("Namespace/shop ConfigMap/new ConfigMap/old ConfigMap/stuck")
	s.export(Request{Namespace: "shop", Since: start.Add(time.Minute)}).has("Namespace/shop ConfigMap/new ConfigMap/stuck").says("1 object deleted before --since")

	s.put("namespaces/shop", "")
	s.export(shop).has("ConfigMap/new")
	s.put("configmaps/shop/new", "")
	s.export(shop).has("")
}

func TestCompactedDeletion(t *testing.T) {
	s := newScript(t)
	s.put("configmaps/shop/a", "")
	s.put("configmaps/other/a", "")
	s.logBegins = s.revision
	s.terminateNamespace()
	s.delete("namespaces/shop")
	s.add("configmaps/shop/a", history.Version{Deleted: true, Estimated: true}, nil)
	s.export(shop).has("Namespace/shop").says("1 object deleted before")
	s.logBegins = s.revision
	s.export(shop).has("Namespace/shop ConfigMap/a").says("Uncertain: 1 object")
}

func TestLateVersionOfANamespaceDoesNotDateItsDeletion(t *testing.T) {
	s := newScript(t)
	s.putDeleted("configmaps/shop/a", "")
	s.putDeleted("namespaces/shop", terminating+", status: {conditions: [{type: NamespaceContentRemaining}]}")
	s.export(shop).has("Namespace/shop ConfigMap/a")
}

func TestNamespaceThatIsStillTerminating(t *testing.T) {
	s := newScript(t)
	s.put("configmaps/shop/a", "")
	s.put("configmaps/shop/b", "")
	s.terminateNamespace()
	s.delete("configmaps/shop/a")
	s.export(shop).has("Namespace/shop ConfigMap/a ConfigMap/b").says("Wait until it is gone")
	s.export(Request{}).has("").says("3 objects of namespaces that are still terminating")
}

func TestChoiceOfVersion(t *testing.T) {
	const key = "configmaps/shop/a"
	for name, c := range map[string]struct {
		steps, data, says string
		complete          bool
	}{
		"last":                    {"1 2", "2", "revision 3, written", true},
		"before the deletion":     {"1 2 T3 T4", "2", "Deleted at revision 6", true},
		"lost while terminating":  {"1 T2 lost", "1", "found in the write-ahead log", true},
		"only terminating":        {"T1 T2", "1", "already terminating", true},
		"terminating after a gap": {"1 lost T3", "3", "already terminating", true},
		"of the last object":      {"1 delete T2", "2", "already terminating", true},
		"outdated":                {"1 lost", "1", "OUTDATED: the newer revision 3 is lost", false},
		"of an earlier object":    {"T1 delete lost", "1", "OUTDATED: the newer revision 4 is lost", false},
		"damaged":                 {"1 damaged", "1", "revision 3 is lost: its value is damaged", false},
		"by name only":            {"lost", "", "Lost: ConfigMap shop/a", false},
		"encrypted":               {"encrypted", "", `Not readable: ConfigMap shop/a: encrypted with aescbc key "one"`, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript(t)
			for step := range strings.FieldsSeq(c.steps) {
				switch {
				case step == "lost":
					s.lose(key)
				case step == "delete":
					s.delete(key)
				case step == "damaged":
					s.add(key, history.Version{}, []byte("k8s\x00\xff"))
				case step == "encrypted":
					s.add(key, history.Version{}, []byte("k8s:enc:aescbc:v1:one:data"))
				case step[0] == 'T':
					s.put(key, terminating+", data: {v: '"+step[1:]+"'}")
				default:
					s.put(key, "data: {v: '"+step+"'}")
				}
			}
			s.delete(key)
			r := s.export(shop).says(c.says).complete(c.complete)
			if got := r.objects["ConfigMap/a"].object("data").text("v"); got != c.data || strings.Contains(r.text, "deletionTimestamp") {
				t.Errorf("want version %q:\n%s", c.data, r.text)
			}
		})
	}
}

func TestGenerationShowsThatAVersionIsStale(t *testing.T) {
	s := newScript(t)
	s.put("deployments/shop/web", "metadata: {generation: 1}, spec: {replicas: 1}")
	s.putDeleted("deployments/shop/web", "metadata: {generation: 3, deletionTimestamp: '2026-01-01T00:00:00Z'}, spec: {replicas: 2}")
	s.export(shop).says("replicas: 2")
}

func TestLostNamespaceIsCreatedBare(t *testing.T) {
	s := newScript(t)
	s.putDeleted("configmaps/other/a", "")
	s.export(Request{Namespace: "other"}).has("Namespace/other ConfigMap/a").says("Lost: Namespace other").complete(false)
}

func TestWhatTheClusterRecreatesIsLeftOut(t *testing.T) {
	s := newScript(t)
	s.put("deployments/shop/web", "")
	s.put("replicasets/shop/web-1", controlledBy("apps/v1", "Deployment", "web"))
	s.put("pods/shop/web-1-a", controlledBy("apps/v1", "ReplicaSet", "web-1"))
	s.put("pods/shop/web-0-a", controlledBy("apps/v1", "ReplicaSet", "web-0"))
	s.put("pods/shop/orphan", controlledBy("apps/v1", "ReplicaSet", "unknown-1"))
	s.put("pods/shop/mirror", controlledBy("v1", "Node", "gone"))
	s.put("statefulsets/shop/db", "")
	s.put(claimKey+"/shop/data-db-0", controlledBy("apps/v1", "StatefulSet", "db"))
	s.put(serviceKey+"/shop/web", "spec: {selector: {app: web}}")
	s.put(serviceKey+"/shop/manual", "")
	s.put(endpointsKey+"/shop/web", "")
	s.put(endpointsKey+"/shop/manual", "")
	s.put("endpointslices/shop/web-a", "metadata: {labels: {endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io}}")
	s.put("configmaps/shop/kube-root-ca.crt", "")
	s.put(accountKey+"/shop/default", "imagePullSecrets: [{name: registry}]")
	s.lose("events/shop/e")
	s.lose("leases/shop/l")
	s.lose("masterleases/shop/internal")
	s.deleteNamespace()
	r := s.export(shop).complete(true).says("10 objects that the cluster",
		`kubectl patch serviceaccount default -n shop --type merge -p '{"imagePullSecrets":[{"name":"registry"}]}'`).
		has("Namespace/shop PersistentVolumeClaim/data-db-0 Service/manual Service/web Deployment/web Pod/orphan Endpoints/manual StatefulSet/db")
	if strings.Contains(r.text, "ownerReferences") {
		t.Errorf("a reference to a deleted owner is left:\n%s", r.text)
	}
	s.export(query("replicasets", "")).has("Namespace/shop ReplicaSet/web-1")
	s.export(query("leases", "l")).complete(false).says("Lost: Lease shop/l")
}

func TestStatusWithoutASubresourceIsKept(t *testing.T) {
	for subresources, kept := range map[string]bool{"{}": true, "{status: {}}": false} {
		s := newScript(t)
		s.put(crdKey+"/widgets.example.com", "spec: {versions: [{name: v1, subresources: "+subresources+"}]}")
		s.putDeleted("example.com/widgets/shop/a", "status: {phase: old}")
		if r := s.export(query("example.com/widgets", "a")); (r.objects["Widget/a"].object("status").text("phase") == "old") != kept {
			t.Errorf("with the subresources %s:\n%s", subresources, r.text)
		}
	}
}

func TestOwnersThatExist(t *testing.T) {
	s := newScript(t)
	s.put("deployments/shop/web", "")
	s.putDeleted("replicasets/shop/managed", controlledBy("apps/v1", "Deployment", "web"))
	s.putDeleted("configmaps/shop/owned", "metadata: {ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: web}, {apiVersion: apps/v1, kind: Deployment, name: web, uid: earlier}]}")
	refs := s.export(shop).has("ConfigMap/owned").objects["ConfigMap/owned"].object("metadata").objects("ownerReferences")
	if len(refs) != 1 || refs[0]["uid"] != "web" {
		t.Errorf("owners: %v", refs)
	}
	s.export(query("replicasets", "managed")).has("ReplicaSet/managed")
}

func TestOwnersInACycle(t *testing.T) {
	s := newScript(t)
	s.putDeleted("configmaps/shop/a", controlledBy("v1", "ConfigMap", "b"))
	s.putDeleted("configmaps/shop/b", controlledBy("v1", "ConfigMap", "a"))
	s.export(shop).has("ConfigMap/a ConfigMap/b")
}

func TestSecretsNeedAsking(t *testing.T) {
	s := newScript(t)
	s.putDeleted("secrets/shop/a", "data: {p: cGxhbnRlZA==}")
	s.add("secrets/shop/b", history.Version{}, []byte("k8s:enc:kms:v2:vault:data"))
	s.delete("secrets/shop/b")
	s.export(shop).has("").says("2 Secrets (1 encrypted at rest)").complete(true)
	s.export(query(secretKey, "a")).has("").complete(false)
	s.export(Request{Namespace: "shop", Secrets: true}).has("Secret/a").says("p: cGxhbnRlZA==", `Secret shop/b: encrypted by the KMS plugin "vault"`).complete(false)
}

func TestEncryptedObjectIsDecrypted(t *testing.T) {
	secret := make([]byte, 32)
	block, err := aes.NewCipher(secret)
	if err != nil {
		t.Fatal(err)
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		t.Fatal(err)
	}
	s := newScript(t)
	s.put("configmaps/shop/a", "data: {color: red}")
	s.values[s.revision] = aead.Seal([]byte("k8s:enc:aesgcm:v1:one:"), nil, s.values[s.revision], []byte("/registry/configmaps/shop/a"))
	s.delete("configmaps/shop/a")
	s.export(shop).has("").says("--encryption-config").complete(false)
	s.keys, err = atrest.Parse(fmt.Appendf(nil, "{kind: EncryptionConfiguration, resources: [{providers: [{aesgcm: {keys: [{name: one, secret: %s}]}}]}]}",
		base64.StdEncoding.EncodeToString(secret)))
	if err != nil {
		t.Fatal(err)
	}
	s.export(shop).has("ConfigMap/a").says("color: red").complete(true)
}

func TestClaimsAndTheirVolumes(t *testing.T) {
	const bound = ", claimRef: {namespace: shop, name: data, uid: data}"
	for name, c := range map[string]struct {
		spec             string
		deleted, keepsIt bool
		says             string
	}{
		"retained":            {"Retain" + bound, false, true, `kubectl patch pv v --type merge -p '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}'`},
		"not yet erased":      {"Delete" + bound, false, true, `-p '{"spec":{"persistentVolumeReclaimPolicy":"Retain",`},
		"available":           {"Retain", false, true, "which is available"},
		"taken":               {"Retain, claimRef: {namespace: x, name: z}", false, false, "went to the claim x/z"},
		"erased":              {"Delete" + bound, true, false, "the data does not come back"},
		"deleted, not erased": {"Retain" + bound, true, true, "coldplane undelete -A pv/v"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript(t)
			s.put(volumeKey+"/v", "spec: {persistentVolumeReclaimPolicy: "+c.spec+"}")
			s.putDeleted(claimKey+"/shop/data", "spec: {volumeName: v}")
			if c.deleted {
				s.delete(volumeKey + "/v")
			}
			r := s.export(shop).has("PersistentVolumeClaim/data").says(c.says)
			if strings.Contains(r.text, "volumeName") != c.keepsIt {
				t.Errorf("volumeName is kept: want %v:\n%s", c.keepsIt, r.text)
			}
			if all := s.export(Request{}); (all.objects["PersistentVolume/v"] != nil) != (c.deleted && c.keepsIt) {
				t.Errorf("with all namespaces:\n%s", all.text)
			}
		})
	}
}

func TestTextOfTheInputIsEscaped(t *testing.T) {
	s := newScript(t)
	s.put(volumeKey+"/v; touch x", "spec: {persistentVolumeReclaimPolicy: Retain, claimRef: {namespace: shop, name: \"a\\nkind: Pod\\e[2J\"}}")
	s.putDeleted(claimKey+"/shop/a\nkind: Pod\x1b[2J", "spec: {volumeName: 'v; touch x'}")
	s.lose("configmaps/shop/b\n---\x1b")
	s.delete("configmaps/shop/b\n---\x1b")
	r := s.export(shop).says("kubectl patch pv 'v; touch x' --type")
	if all := r.text + strings.Join(r.Warnings(), ""); len(r.names) != 1 || strings.Contains(all, "\x1b") || strings.Contains(all, "\nkind: Pod") {
		t.Errorf("not escaped:\n%s", all)
	}
}

// kubectl reads YAML 1.1, in which more words than "true" are no strings.
func TestStringsSurviveKubectlsParser(t *testing.T) {
	data := map[string]any{}
	for _, text := range []string{"yes", "No", "on", "y", "~", "null", "", "0777", "0o7", "1e3", "1_000", "0b1", "12:30", "2026-01-01", ".inf", "<<", "=",
		" a\nb", "\na", "\ta\n", "a\n\n\n", "a \nb", "a\r\nb", "\n", "a\n---\nb", "# a", "a: b", "\u0085", "\u2028", "\x7f", "\ufeff", "\u202e", "😀", "a##b\n"} {
		data[text] = []any{text, map[string]any{"k": text}}
	}
	s := newScript(t)
	value, err := json.Marshal(fields{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": fields{"name": "w", "namespace": "shop"}, "spec": data})
	if err != nil {
		t.Fatal(err)
	}
	s.add("example.com/widgets/shop/w", history.Version{}, value)
	s.delete("example.com/widgets/shop/w")
	if diff := cmp.Diff(fields(data), s.export(shop).has("Widget/w").objects["Widget/w"].object("spec")); diff != "" {
		t.Error(diff)
	}
}
