package objectlist

import (
	"fmt"
	"strings"
	"testing"
)

// describe prints each document as "KIND flags: item, ..." and checks the items' places.
func describe(t testing.TB, text string) string {
	var docs []string
	err := Scan(strings.NewReader(text), 1<<20, func(d Doc) {
		s := d.Kind
		for flag, on := range []bool{d.List, d.Paged, d.Cut} {
			if on {
				s += []string{" list", " paged", " cut"}[flag]
			}
		}
		s += ":"
		for _, it := range d.Items {
			s += fmt.Sprintf(" %s/%s/%s@%d", it.Kind, it.Namespace, it.Name, it.Line)
			if it.Size <= 0 || it.Offset+it.Size > int64(len(text)) || 1+strings.Count(text[:it.Offset], "\n") != it.Line {
				t.Errorf("wrong place: %+v", it)
			}
		}
		docs = append(docs, s)
	})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(docs, " | ")
}

const yamlList = `apiVersion: v1
items:
- apiVersion: v1
  data:
    pod.yaml: |
      kind: Pod
      metadata:
        name: inner
  kind: ConfigMap
  metadata:
    labels:
      name: label
    name: "a"
    namespace: ns
    ownerReferences:
    - kind: Node
      name: owner
    uid: u
- kind: Pod
  metadata:
    name: b
kind: List
metadata:
  resourceVersion: ""
`

const jsonList = `{
  "kind": "PodList",
  "items": [
    {"metadata": {"name": "a", "namespace": "ns", "annotations": {"x": "}]\"\\"}}},
    {"metadata": {"name": "b"}}
  ]
}`

var scans = []struct{ name, text, want string }{
	{"YAML list", yamlList, "List list: ConfigMap/ns/a@3 Pod//b@19"},
	{"CRLF and BOM", "\ufeff" + strings.ReplaceAll(yamlList, "\n", "\r\n"), "List list: ConfigMap/ns/a@3 Pod//b@19"},
	{"indented items", "items:\n  - kind: Pod\n    metadata:\n      name: a\n  - metadata:\n      name: b\nkind: PodList\n", "PodList list: Pod//a@2 //b@5"},
	{"cut YAML", yamlList[:strings.Index(yamlList, "kind: List")], " list cut: ConfigMap/ns/a@3"},
	{"empty YAML list", "items: []\nkind: PodList\nmetadata:\n  continue: abc\n", "PodList list paged:"},
	{"pasted outputs", "[root@cp1 ~]# kubectl get\n```\napiVersion: v1\nkind: Node\nmetadata:\n  name: a\napiVersion: v1\nkind: Node\nmetadata:\n  name: b\n```\n", "Node: Node//a@3 | Node: Node//b@7"},
	{"JSON list", jsonList, "PodList list: /ns/a@4 //b@5"},
	{"cut JSON", jsonList[:len(jsonList)-10], " list cut: /ns/a@4"},
	{"bare array", `[{"metadata":{"name":"a"}}]`, " list: //a@1"},
	{"null items", `{"kind":"PodList","items":null}`, "PodList list:"},
	{"one object on a long line", `{"kind":"Node","x":"` + strings.Repeat("y", 40000) + `","metadata":{"name":"a"}}`, "Node: Node//a@1"},
	{"cluster-info dump", jsonList + "\n==== START logs for container c of pod ns/a ====\n{\"metadata\":{\"name\":\"logged\"}\nno newline==== END logs for container c of pod ns/a ====\n" + jsonList,
		"PodList list: /ns/a@4 //b@5 | PodList list: /ns/a@14 //b@15"},
}

func TestScan(t *testing.T) {
	for _, c := range scans {
		if got := describe(t, c.text); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func FuzzScan(f *testing.F) {
	for _, c := range scans {
		f.Add(c.text[:min(len(c.text), 1000)])
	}
	f.Fuzz(func(t *testing.T, text string) { describe(t, text); Without([]byte(text), "items") })
}

func TestWithout(t *testing.T) {
	got := Without([]byte("metadata:\n  managedFields:\n  - a: 1\n    b: 2\n  name: x\n"), "managedFields")
	if want := "metadata:\n  name: x\n"; string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTypeOf(t *testing.T) {
	for kind, want := range map[Kind]string{
		{"v1", "Node"}: "minions", {"v1", "Endpoints"}: "services/endpoints", {"networking.k8s.io/v1", "Ingress"}: "ingress",
		{"networking.k8s.io/v1", "NetworkPolicy"}: "networkpolicies", {"longhorn.io/v1beta1", "Node"}: "longhorn.io/nodes",
		{"gateway.networking.k8s.io/v1", "Gateway"}: "gateway.networking.k8s.io/gateways",
	} {
		if got := TypeOf(kind.APIVersion, kind.Kind); got != want {
			t.Errorf("%v: got %s, want %s", kind, got, want)
		}
	}
}

func TestPlaceOf(t *testing.T) {
	pod := Kind{"v1", "Pod"}
	for path, want := range map[string]Place{
		"b/cluster-resources/pods/shop.json":                                {Kind: pod, Namespace: "shop", Listed: true},
		"top/image/namespaces/shop/core/pods.yaml":                          {Kind: pod, Namespace: "shop", Listed: true},
		"top/image/namespaces/shop/metrics.k8s.io/pods.yaml":                {Namespace: "shop", Listed: true},
		"top/image/namespaces/shop/pods/web/web.yaml":                       {},
		"yamls/namespaced/shop/v1/pods.yaml":                                {Kind: pod, Namespace: "shop", Listed: true, Nulls: true},
		"sos_commands/kubernetes/kubectl_get_-o_json_--namespace_shop_pods": {Kind: pod, Namespace: "shop", Listed: true},
		"config/pod/shop/web.json":                                          {Kind: pod},
		"pods.yaml":                                                         {Kind: pod},
	} {
		if got := PlaceOf(path); got != want {
			t.Errorf("%s: got %+v, want %+v", path, got, want)
		}
	}
}
