package activity

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"coldplane/internal/evidence/auditlog"
)

// An API is one version of a resource.
type API struct {
	APIVersion string // "batch/v1beta1"
	Resource   string // "cronjobs"
}

// APIOf returns the API of a resource in a group, which is "" for the core group.
func APIOf(group, version, resource string) API {
	return API{strings.TrimPrefix(group+"/"+version, "/"), resource}
}

// Calls are one user's requests to an API that is deprecated, or is an alpha or beta
// version that may be removed.
type Calls struct {
	Series
	API
	RemovedRelease string // according to the API server: "1.32", or ""
	Builtin        bool   // the client is a part of Kubernetes
}

type callKey struct {
	Client
	group, version, resource string
}

func callOf(r Request) callKey { return callKey{r.Client, r.group, r.version, r.Object.Resource} }

// mayBeDeprecated leaves out requests that would fail with any version of the API.
func mayBeDeprecated(e *auditlog.Event) bool {
	if e.Resource == "" || e.Code == http.StatusUnauthorized || e.Code == http.StatusForbidden {
		return false
	}
	return e.Deprecated || e.Succeeded() && builtinGroup(e.Group) && (strings.Contains(e.Version, "beta") || strings.Contains(e.Version, "alpha"))
}

// DeprecatedCalls merges the calls of several nodes, the most frequent first.
func DeprecatedCalls(nodes []*Summary) (out []Calls) {
	all := tally[callKey]{}
	for _, s := range nodes {
		for key, series := range s.calls {
			all.merge(key, series)
		}
	}
	for _, s := range all {
		out = append(out, Calls{*s, APIOf(s.group, s.version, s.Object.Resource), s.removedRelease, s.builtin()})
	}
	slices.SortFunc(out, func(a, b Calls) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), a.Time.Compare(b.Time), cmp.Compare(a.Ref.Path, b.Ref.Path), cmp.Compare(a.Ref.Line, b.Ref.Line))
	})
	return out
}
