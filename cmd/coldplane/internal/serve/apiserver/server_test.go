package apiserver

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/objects"
	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/get/resources"
)

const (
	token    = "the-token"
	table    = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"
	metadata = "application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json"
)

var cluster = []string{`apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver-cp1, namespace: kube-system, uid: u0, annotations: {kubernetes.io/config.mirror: hash1}}
spec: {nodeName: cp1, containers: [{name: kube-apiserver, image: "registry.example.com:5000/kube-apiserver:v1.33.2"}]}
`, `apiVersion: v1
kind: Pod
metadata: {name: db, namespace: shop, uid: u1, labels: {app: db}}
spec: {nodeName: w1, containers: [{name: a}, {name: b}]}
status: {containerStatuses: [{name: b, restartCount: 1, state: {waiting: {}}, lastState: {terminated: {exitCode: 1}}}]}
`, `apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop, uid: u2, labels: {app: web}}
spec: {nodeName: w10, containers: [{name: app}]}
`, `apiVersion: v1
kind: Secret
metadata:
  name: db
  namespace: shop
  uid: u3
  annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"stringData":{"password":"planted"}}'}
data: {password: cGxhbnRlZA==}
`, `apiVersion: v1
kind: Event
metadata: {name: web.1, namespace: shop, uid: u4}
involvedObject: {kind: Pod, name: web}
message: pulled
`, `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com, uid: u5}
spec:
  group: example.com
  scope: Cluster
  names: {plural: widgets, kind: Widget}
  versions:
  - {name: v1beta1, served: true, storage: true}
  - {name: v1, served: true, additionalPrinterColumns: [{name: Size, type: integer, jsonPath: .spec.size}]}
`, `apiVersion: example.com/v1beta1
kind: Widget
metadata: {name: w, uid: u6}
spec: {size: 7}
`}

type testServer struct {
	*testing.T
	http.Handler
}

func open(t *testing.T, files map[string]string, rev int64) testServer {
	t.Helper()
	in := bundletest.Open(t, files)
	set, err := objects.Any.Get(analyze.New(t.Context(), in, analyze.Options{}).Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	view, err := resources.New(set).At(resources.Moment{Revision: rev})
	if err != nil {
		t.Fatal(err)
	}
	return testServer{t, Handler(view, in.All(), token)}
}

// database has the cluster in revisions 2 to 8, and then more.
func database(t *testing.T, more string) map[string]string {
	db, err := storetest.Build("object\n" + strings.Join(cluster, "end\nobject\n") + "end\n" + more)
	if err != nil {
		t.Fatal(err)
	}
	return map[string]string{"var/lib/etcd/member/snap/db": string(db)}
}

func export() map[string]string {
	var text strings.Builder
	for _, o := range cluster {
		text.WriteString("---\n" + o)
	}
	return map[string]string{"saved.yaml": text.String()}
}

// idleRecorder is a client that leaves when the response goes idle.
type idleRecorder struct {
	*httptest.ResponseRecorder
	leave func()
}

func (r idleRecorder) Flush() { r.ResponseRecorder.Flush(); r.leave() }

func (s testServer) request(method, path, body string, header http.Header) *httptest.ResponseRecorder {
	ctx, cancel := context.WithCancel(s.Context())
	defer cancel()
	r, w := httptest.NewRequestWithContext(ctx, method, path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header = header
	s.ServeHTTP(idleRecorder{w, cancel}, r)
	return w
}

func (s testServer) send(method, path, body string) *httptest.ResponseRecorder {
	return s.request(method, path, body, http.Header{"Authorization": {"Bearer " + token}})
}

func (s testServer) get(path, accept string) *httptest.ResponseRecorder {
	return s.request(http.MethodGet, path, "", http.Header{"Authorization": {"Bearer " + token}, "Accept": {accept}})
}

// names reads a list in pages.
func (s testServer) names(path string) (names []string, pages int) {
	s.Helper()
	for next := ""; pages == 0 || next != ""; pages++ {
		var l struct {
			Metadata struct{ Continue string }
			Items    []struct{ Metadata struct{ Name string } }
		}
		w := s.get(path+"&continue="+next, "")
		if err := json.Unmarshal(w.Body.Bytes(), &l); err != nil || w.Code != http.StatusOK {
			s.Fatalf("%s: %v, %s", path, err, w.Body)
		}
		for _, o := range l.Items {
			names = append(names, o.Metadata.Name)
		}
		next = l.Metadata.Continue
	}
	return names, pages
}

func bothInputs(t *testing.T, test func(testServer)) {
	for name, files := range map[string]map[string]string{"database": database(t, ""), "export": export()} {
		t.Run(name, func(t *testing.T) { test(open(t, files, 0)) })
	}
}

func TestResponses(t *testing.T) {
	bothInputs(t, func(s testServer) {
		for _, c := range []struct {
			path, accept string
			code         int
			want         string
		}{
			{"/version", "", 200, `"gitVersion":"v1.33.2"`},
			{"/api", "", 200, `"versions":["v1"]`},
			{"/apis", "", 200, `"preferredVersion":{"groupVersion":"example.com/v1"`},
			{"/apis/example.com", "", 200, `"example.com/v1beta1"`},
			{"/apis/apps/v1", "", 200, `"shortNames":["deploy"]`},
			{"/apis/apps/v1/deployments", "", 200, `"items":[]`},
			{"/apis/apps/v2", "", 404, `"reason":"NotFound"`},
			{"/api/v1/namespaces/shop/pods/web", "application/vnd.kubernetes.protobuf", 200, `"nodeName":"w10"`},
			{"/api/v1/namespaces/shop/pods/web/status", "", 200, `"nodeName":"w10"`},
			{"/api/v1/namespaces/shop/pods/no", "", 404, `"details":{"name":"no","kind":"pods"}`},
			{"/api/v1/pods/web", "", 404, `"reason":"NotFound"`},
			{"/api/v1/pods", table, 200, `"cells":["db","0/2"`},
			{"/api/v1/pods?includeObject=Object", table, 200, `"nodeName":"w10"`},
			{"/api/v1/pods", metadata, 200, `"kind":"PartialObjectMetadataList"`},
			{"/api/v1/pods?fieldSelector=spec.color=red", "", 400, "not supported"},
			{"/api/v1/pods?labelSelector=a+b", "", 400, "invalid label selector"},
			{"/api/v1/pods?limit=-1", "", 400, "invalid limit"},
			{"/api/v1/pods?continue=*", "", 400, "invalid continue"},
			{"/api/v1/pods?resourceVersion=3&resourceVersionMatch=Exact", "", 410, `"reason":"Expired"`},
			{"/apis/events.k8s.io/v1/events?fieldSelector=regarding.name=web", "", 200, `"note":"pulled"`},
			{"/apis/example.com/v1/widgets/w", "", 200, `"apiVersion":"example.com/v1"`},
			{"/apis/example.com/v1/widgets/w", table, 200, `"cells":["w",7]`},
			{"/apis/example.com/v1/namespaces/shop/widgets", "", 404, `"reason":"NotFound"`},
		} {
			w := s.get(c.path, c.accept)
			if w.Code != c.code || !json.Valid(w.Body.Bytes()) || !strings.Contains(w.Body.String(), c.want) {
				s.Errorf("%s: %d, want %d and %s in %s", c.path, w.Code, c.code, c.want, w.Body)
			}
		}
	})
}

func TestSelectors(t *testing.T) {
	bothInputs(t, func(s testServer) {
		for path, want := range map[string]string{
			"pods?limit=1":                         "[kube-apiserver-cp1 db web]",
			"namespaces/shop/pods?limit=1":         "[db web]",
			"namespaces/sho/pods?":                 "[]",
			"pods?limit=1&labelSelector=app!=db":   "[kube-apiserver-cp1 web]",
			"pods?fieldSelector=spec.nodeName=w1":  "[db]",
			"pods?fieldSelector=spec.nodeName!=w1": "[kube-apiserver-cp1 web]",
			"pods?fieldSelector=metadata.name=web": "[web]",
		} {
			if got, _ := s.names("/api/v1/" + path); fmt.Sprint(got) != want {
				s.Errorf("%s: %v, want %s", path, got, want)
			}
		}
	})
}

func TestLongListsOfAnyRevision(t *testing.T) {
	const n = batch + 100
	many := fmt.Sprintf("object count=%d\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: 'c#####', namespace: shop}\nend\n", n)
	files := database(t, many+"delete /registry/configmaps/shop/c00007\ndelete /registry/configmaps/shop/c02050\n")
	for rev, want := range map[int64]int{0: n - 2, 8 + n: n} {
		s := open(t, files, rev)
		for limit, wantPages := range map[int]int{0: 1, 700: 3} {
			got, pages := s.names(fmt.Sprintf("/api/v1/namespaces/shop/configmaps?limit=%d", limit))
			if len(got) != want || pages != wantPages || got[want-1] != "c02099" {
				t.Errorf("revision %d, limit %d: %d objects in %d pages, want %d in %d", rev, limit, len(got), pages, want, wantPages)
			}
		}
	}
}

func TestWatch(t *testing.T) {
	s := open(t, database(t, ""), 0)
	for query, want := range map[string]string{
		"":                        "[ADDED ADDED]",
		"labelSelector=app=web":   "[ADDED]",
		"resourceVersion=8":       "[]",
		"sendInitialEvents=false": "[]",
		"resourceVersion=8&sendInitialEvents=true": "[ADDED ADDED BOOKMARK]",
	} {
		w := s.get("/api/v1/namespaces/shop/pods?watch=true&"+query, "")
		var got []string
		for d := json.NewDecoder(w.Body); d.More(); {
			var e struct {
				Type   string
				Object corev1.Pod
			}
			if err := d.Decode(&e); err != nil || e.Type == "BOOKMARK" && (e.Object.Annotations["k8s.io/initial-events-end"] != "true" || e.Object.ResourceVersion != "8") {
				t.Fatalf("%s: %+v, %v", query, e, err)
			}
			got = append(got, e.Type)
		}
		if fmt.Sprint(got) != want || !w.Flushed {
			t.Errorf("%s: %v, want %s; stayed open: %v", query, got, want, w.Flushed)
		}
	}
}

func TestRefusals(t *testing.T) {
	s := open(t, database(t, ""), 0)
	for _, path := range []string{"/", "/healthz", "/version", "/apis", "/api/v1/pods"} {
		for _, auth := range []string{"", "Bearer ", "Bearer " + token[1:], "Basic " + token} {
			if w := s.request("GET", path, "", http.Header{"Authorization": {auth}}); w.Code != http.StatusUnauthorized {
				t.Errorf("%s with %q: %d", path, auth, w.Code)
			}
		}
	}
	const pod = "/api/v1/namespaces/shop/pods/web"
	for _, request := range []string{"POST /api/v1/namespaces", "PUT " + pod, "PATCH " + pod, "DELETE " + pod, "POST " + pod + "/exec",
		"GET " + pod + "/exec", "GET " + pod + "/attach", "GET " + pod + "/portforward", "GET /api/v1/nodes/cp1/proxy/logs"} {
		method, path, _ := strings.Cut(request, " ")
		if w := s.send(method, path, "{}"); w.Code != http.StatusForbidden {
			t.Errorf("%s: %d", request, w.Code)
		}
	}
}

func TestSecretValuesAreNeverServed(t *testing.T) {
	bothInputs(t, func(s testServer) {
		for _, path := range []string{"secrets?", "secrets?watch=1", "namespaces/shop/secrets/db?", "namespaces/shop/secrets/db/status?"} {
			for _, accept := range []string{"", table, metadata} {
				body := s.get("/api/v1/"+path+"&includeObject=Object", accept).Body.String()
				if !strings.Contains(body, `"u3"`) || strings.Contains(body, "planted") || strings.Contains(body, "cGxhbnRlZA") {
					s.Errorf("%s as %q: %s", path, accept, body)
				}
			}
		}
		var secret corev1.Secret
		err := json.Unmarshal(s.get("/api/v1/namespaces/shop/secrets/db", "").Body.Bytes(), &secret)
		if got := string(secret.Data["password"]); err != nil || got != "<12 characters, not shown>" {
			s.Errorf("a typed client reads %q, %v", got, err)
		}
	})
}

func TestWarnings(t *testing.T) {
	w := open(t, database(t, "put /registry/secrets/shop/locked enc=aescbc:key1\n"), 0).get("/api/v1/secrets", table)
	if body := w.Body.String(); !strings.Contains(w.Header().Get("Warning"), "key1") || !strings.Contains(body, `["db",`) || !strings.Contains(body, `["locked",`) {
		t.Errorf("with an encrypted Secret: %v, %s", w.Header(), body)
	}
	if w := open(t, export(), 0).get("/api/v1/services", ""); !strings.Contains(w.Header().Get("Warning"), "does not list all services") {
		t.Errorf("an export without Services: %v", w.Header())
	}
}

func TestReviews(t *testing.T) {
	s := open(t, database(t, ""), 0)
	const path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
	for attributes, want := range map[authorizationv1.ResourceAttributes]bool{
		{Verb: "list", Resource: "pods"}: true, {Verb: "delete", Resource: "pods"}: false, {Verb: "*", Resource: "*"}: false,
		{Verb: "get", Resource: "pods", Subresource: "log"}: true, {Verb: "get", Resource: "pods", Subresource: "exec"}: false,
	} {
		review := authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &attributes}}
		asJSON, _ := json.Marshal(review)
		raw, _ := review.Marshal()
		asProtobuf, _ := (&runtime.Unknown{Raw: raw}).Marshal()
		for _, body := range []string{string(asJSON), "k8s\x00" + string(asProtobuf)} {
			w := s.send("POST", path, body)
			if err := json.Unmarshal(w.Body.Bytes(), &review); err != nil || w.Code != http.StatusCreated || review.Status.Allowed != want {
				t.Errorf("%+v: %d, %s", attributes, w.Code, w.Body)
			}
		}
	}
	if w := s.send("POST", path, "k8s\x00\xff"); w.Code != http.StatusBadRequest {
		t.Errorf("a broken review: %d", w.Code)
	}
	if w := s.send("POST", "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews", "{}"); !strings.Contains(w.Body.String(), `"verbs":["get","list","watch"]`) {
		t.Errorf("the rules are %s", w.Body)
	}
}
