package kubeget

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/objects"
	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/report/jsonfmt"
)

// put is a line of storetest for an object of the core group, created at a time of one day.
func put(kind, name, created, meta, rest string) string {
	return fmt.Sprintf("object\napiVersion: v1\nkind: %s\nmetadata: {name: %s, creationTimestamp: '2026-05-01T%sZ', %s}\n%s\nend\n", kind, name, created, meta, rest)
}

var cluster = put("Node", "w1", "10:00:00", "", "") +
	put("Pod", "web-10", "10:00:00", "namespace: shop, labels: {app: web}", "spec: {nodeName: w1, priority: 2000000000, containers: [{name: a}]}\nstatus: {phase: Running}") +
	put("Pod", "web-9", "10:05:00", "namespace: shop", "spec: {containers: [{name: a}, {name: b}]}\nstatus: {phase: Pending}") +
	put("Event", "a", "10:06:00", "namespace: shop", "lastTimestamp: '2026-05-01T10:09:00Z'\nreason: Later\nmessage: \"one\\ntwo\"") +
	put("Event", "b", "10:07:00", "namespace: shop", "lastTimestamp: '2026-05-01T10:07:00Z'\nreason: Earlier\nmessage: \"\\e[31m\"") +
	put("ConfigMap", "c", "10:10:00", "namespace: shop", "data: {a: \"x\\e\\ny\"}") +
	"put /registry/secrets/shop/sealed enc=aescbc:key1 size=100\n"

func open(t *testing.T, spec string) *resources.View {
	t.Helper()
	db, err := storetest.Build(spec)
	if err != nil {
		t.Fatal(err)
	}
	in := bundletest.Open(t, map[string][]byte{"var/lib/etcd/member/snap/db": db})
	set, err := objects.Any.Get(analyze.New(t.Context(), in, analyze.Options{}).Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	return resources.New(set)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// get returns the output, and then the warnings.
func get(t *testing.T, sources []Source, args string, r Request, f Format) (string, error) {
	t.Helper()
	r.Targets, r.Namespace = must(ParseTargets(strings.Fields(args))), "shop"
	res, err := Search(t.Context(), sources, r, f)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	err = res.Write(&out)
	return out.String() + strings.Join(res.Warnings, "\n"), err
}

func TestFormats(t *testing.T) {
	sources := []Source{{View: open(t, cluster)}}
	for _, c := range []struct {
		args string
		r    Request
		f    Format
		want string
	}{
		{"po", Request{}, &Table{ShowLabels: true}, `NAME     READY   STATUS    RESTARTS   AGE   LABELS
web-10   0/1     Running   0          10m   app=web
web-9    0/2     Pending   0          5m    <none>
`},
		{"cm,svc,po", Request{AllNamespaces: true, Fields: "metadata.name!=web-10"}, &Table{}, `NAMESPACE   NAME          DATA   AGE
shop        configmap/c   1      0s

NAMESPACE   NAME        READY   STATUS    RESTARTS   AGE
shop        pod/web-9   0/2     Pending   0          5m
`},
		{"po web-9 web-10", Request{}, &Table{NoHeaders: true}, "web-9    0/2   Pending   0     5m\nweb-10   0/1   Running   0     10m\n"},
		{"ev", Request{}, &Table{NoHeaders: true}, "3m          Earlier         \\x1b[31m\n60s         Later           one...\n"},
		{"secrets", Request{}, &Table{NoHeaders: true}, "sealed   <unknown>   <unknown>   <unknown>\nsecrets: 1 object cannot be read (encrypted at rest with aescbc key key1)"},
		{"secrets", Request{Labels: "!a"}, Names{}, "secrets: 1 object left out, because a selector cannot match what cannot be read (encrypted at rest with aescbc key key1)"},
		{"all", Request{Labels: "app=web"}, Names{}, "pod/web-10\n"},
		{"no/w1 cm/c", Request{}, Names{}, "node/w1\nconfigmap/c\n"},
		{"po", Request{SortBy: must(ParsePath("metadata.name"))}, Names{}, "pod/web-9\npod/web-10\n"},
		{"po", Request{Limit: 1}, Names{}, "pod/web-10\npods: only the first 1 by key are shown, and 1 were not read. Narrow the list with -n, -l or --field-selector"},
		{"po", Request{}, must(CustomColumns("p:.spec.priority,C:{.spec.containers[*].name}", false)), "p            C\n2000000000   a\n<none>       a,b\n"},
		{"cm", Request{}, must(Template("{.kind} {.items[0].data.a}", false, false)), "List x\x1b\ny"},
		{"cm c", Request{}, must(Template("{.metadata.resourceVersion}\t{.data.a}", false, true)), "7\tx\\x1b\ny"},
		{"svc", Request{}, Document(jsonfmt.WriteYAML), "apiVersion: v1\nitems: []\nkind: List\nmetadata:\n  resourceVersion: \"\"\n"},
	} {
		if got, err := get(t, sources, c.args, c.r, c.f); err != nil || got != c.want {
			t.Errorf("get %s, %+v: %v\n%s\nwant:\n%s", c.args, c.r, err, got, c.want)
		}
	}
	for _, r := range []Request{{Labels: "a b"}, {Fields: "spec.other=1"}, {SortBy: must(ParsePath(".nothing"))}, {SortBy: must(ParsePath(".spec.containers[0:1:0]"))}} {
		_, err := get(t, sources, "po", r, Names{})
		if _, ok := errors.AsType[*RequestError](err); !ok {
			t.Errorf("%+v: %v", r, err)
		}
	}
}

func TestDeletedInSeveralDatabases(t *testing.T) {
	const deletion = "delete /registry/pods/shop/web-9\n"
	var sources []Source
	for i, more := range []string{deletion + "compact 9\n", deletion + "delete /registry/pods/shop/web-10\n", ""} {
		sources = append(sources, Source{View: must(open(t, cluster+more).At(resources.Moment{Deleted: true})), Name: fmt.Sprint("db", i)})
	}
	got := must(get(t, sources, "po", Request{}, &Table{NoHeaders: true}))
	lines := strings.Split(strings.Join(strings.Fields(got), " "), "shop ")
	if len(lines) != 3 || !strings.HasPrefix(lines[1], "web-10 3 ") || !strings.HasSuffix(lines[1], "Z db1 ") ||
		!strings.HasPrefix(lines[2], "web-9 4 ") || !strings.HasSuffix(lines[2], "db0, db1") {
		t.Errorf("got:\n%s", got)
	}
}

func TestHistory(t *testing.T) {
	manager := func(name, time, field string) string {
		return fmt.Sprintf("{manager: %s, operation: Update, time: '2026-05-01T%sZ', fieldsV1: {'f:data': {'f:%s': {}}}}", name, time, field)
	}
	secret := func(data string, managers ...string) string {
		return put("Secret", "s", "10:00:00", "namespace: shop, managedFields: ["+strings.Join(managers, ",")+"]", "data: {"+data+"}")
	}
	helm, patch := manager("helm", "10:00:00", "a"), manager("patch", "10:01:00", "b")
	v := open(t, secret("a: cGxhbnRlZA==", helm)+
		secret("a: cGxhbnRlZA==, b: eA==", helm, patch)+
		secret("a: cGxhbnRlZA==, b: eHh4eA==", helm, patch)+ // in the same second
		secret("a: cGxhbnRlZB==, b: eHh4eA==", helm, patch)+
		"delete /registry/secrets/shop/s\n"+
		put("Namespace", "later", "10:02:00", "", ""))
	h := must(FindHistory(t.Context(), v, Request{Targets: []Target{{"secret", "s"}}, Namespace: "shop"}))
	var out strings.Builder
	if err := h.WriteText(&out); err != nil {
		t.Fatal(err)
	}
	rest := out.String()
	for _, want := range []string{
		"Revision 2: created at 2026-05-01 10:00:00Z by helm (Update)\n--- /dev/null\n+++ revision 2\n",
		"Revision 3: modified at 2026-05-01 10:01:00Z by patch (Update)\n", "\n+  b: <4 characters, not shown>\n",
		"Revision 4: modified at 2026-05-01 10:01:00Z by patch (Update)\n",
		"Revision 5: modified at about 2026-05-01 10:02:00Z\nNo visible change",
		"Revision 6: deleted at about 2026-05-01 10:02:00Z\n--- revision 5\n+++ /dev/null\n",
	} {
		var ok bool
		if _, rest, ok = strings.Cut(rest, want); !ok {
			t.Fatalf("no %q in:\n%s", want, &out)
		}
	}
	if strings.Contains(out.String(), "cGxhbnRl") || strings.Contains(out.String(), "fieldsV1") {
		t.Errorf("a value or managedFields is shown:\n%s", &out)
	}
}
