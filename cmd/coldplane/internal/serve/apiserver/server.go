// Package apiserver serves a view of a cluster's objects as a read-only Kubernetes API, so
// that kubectl and k9s can browse a cluster that no longer runs.
//
// It answers in JSON only, stores nothing and never opens a connection.
package apiserver

import (
	"cmp"
	"crypto/subtle"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/resources"
)

type server struct {
	view    *resources.View
	nodes   []*bundle.Node // where the logs are
	token   string
	api     *catalog
	release func() resources.Release
}

// Handler returns the API of a view, with the pod logs of some nodes. It refuses every
// request that lacks the bearer token.
func Handler(view *resources.View, nodes []*bundle.Node, token string) http.Handler {
	s := &server{view: view, nodes: nodes, token: token, release: sync.OnceValue(view.Release)}
	s.api = newCatalog(view.Types(), func() int { return s.release().Minor })
	return s
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if err := s.route(w, r); err != nil {
		writeStatus(w, err)
	}
}

func (s *server) authenticated(r *http.Request) bool {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return s.token != "" && strings.EqualFold(scheme, "Bearer") && subtle.ConstantTimeCompare([]byte(token), []byte(s.token)) == 1
}

// route answers a request. It returns an error only if it has written nothing.
func (s *server) route(w http.ResponseWriter, r *http.Request) error {
	if !s.authenticated(r) {
		return errUnauthorized
	}
	if review, ok := reviewAt(r.URL.Path); ok && r.Method == http.MethodPost {
		return review.answer(w, r)
	}
	if r.Method != http.MethodGet {
		return errReadOnly
	}
	parts := strings.Split(strings.Trim(r.URL.Path, "/"), "/")
	switch first := parts[0]; {
	case slices.Contains(parts, ""):
	case first == "api" && len(parts) > 1:
		return s.groupVersion(w, r, schema.GroupVersion{Version: parts[1]}, parts[2:])
	case first == "apis" && len(parts) > 2:
		return s.groupVersion(w, r, schema.GroupVersion{Group: parts[1], Version: parts[2]}, parts[3:])
	case first == "apis" && len(parts) == 2:
		return s.api.writeGroup(w, parts[1])
	case len(parts) > 1:
	case first == "api":
		return s.api.writeCore(w)
	case first == "apis":
		return s.api.writeGroups(w)
	case first == "version":
		return writeJSON(w, s.version())
	case first == "healthz", first == "livez", first == "readyz":
		w.Header().Set("Content-Type", "text/plain")
		_, _ = io.WriteString(w, "ok") // the client may be gone
		return nil
	}
	if parts[0] == "openapi" {
		return errNoOpenAPI
	}
	return errNoRoute
}

func (s *server) version() version.Info {
	r := s.release()
	return version.Info{Major: strconv.Itoa(r.Major), Minor: strconv.Itoa(r.Minor), GitVersion: cmp.Or(r.Name, "v0.0.0-unknown")}
}

// connecting are the subresources that reach into a running pod or node.
var connecting = []string{"exec", "attach", "portforward", "proxy"}

// groupVersion answers for the path below an API version:
// [namespaces/NAMESPACE/]RESOURCE[/NAME[/SUBRESOURCE]].
func (s *server) groupVersion(w http.ResponseWriter, r *http.Request, gv schema.GroupVersion, path []string) error {
	if len(path) == 0 {
		return s.api.writeResources(w, gv)
	}
	var q resources.Query
	if len(path) > 2 && path[0] == "namespaces" && path[2] != "status" {
		q.Namespace, path = path[1], path[2:]
	}
	res := s.api.resources[gv.WithResource(path[0])]
	if res == nil || q.Namespace != "" && !res.Namespaced {
		return errNoRoute
	}
	q.Type = res.Type
	if len(path) == 1 {
		return s.collection(w, r, res, q)
	}
	q.Name = path[1]
	switch sub := path[2:]; {
	case res.Namespaced && q.Namespace == "":
	case len(sub) == 0, slices.Equal(sub, []string{"status"}):
		return s.get(w, r, res, q)
	case slices.Contains(connecting, sub[0]):
		return errNotRunning
	case res.Key == "pods" && slices.Equal(sub, []string{"log"}):
		return s.log(w, r, res, q)
	}
	return errNoRoute
}

func writeJSON(w io.Writer, v any) error {
	text, err := json.Marshal(v)
	if err == nil {
		_, _ = w.Write(append(text, '\n')) // the client may be gone
	}
	return err
}

// idle sends what was written and keeps the response open until done is closed.
func idle(w http.ResponseWriter, done <-chan struct{}) {
	if http.NewResponseController(w).Flush() == nil {
		<-done
	}
}
