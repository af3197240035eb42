package apiserver

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// A reviewResource is a question that a client asks about itself. It comes as a POST,
// but nothing is stored.
type reviewResource struct {
	group, kind string
	status      func(body []byte) (any, error)
}

var reviewResources = []reviewResource{
	{"authentication.k8s.io", "SelfSubjectReview", whoAmI},
	{"authorization.k8s.io", "SelfSubjectAccessReview", canI},
	{"authorization.k8s.io", "SelfSubjectRulesReview", rules},
}

func (r reviewResource) name() string { return strings.ToLower(r.kind) + "s" }

// reviewAt returns the review that has a path.
func reviewAt(path string) (reviewResource, bool) {
	for _, r := range reviewResources {
		if path == "/apis/"+r.group+"/v1/"+r.name() {
			return r, true
		}
	}
	return reviewResource{}, false
}

const maxReview = 64 << 10

func (r reviewResource) answer(w http.ResponseWriter, req *http.Request) error {
	body, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxReview))
	var status any
	if err == nil {
		status, err = r.status(body)
	}
	if err != nil {
		return badRequest("invalid %s: %v", r.kind, err)
	}
	w.WriteHeader(http.StatusCreated)
	return writeJSON(w, map[string]any{"kind": r.kind, "apiVersion": r.group + "/v1", "metadata": struct{}{}, "status": status})
}

func whoAmI([]byte) (any, error) {
	return map[string]any{"userInfo": map[string]any{"username": "coldplane", "groups": []string{"system:authenticated"}}}, nil
}

func rules([]byte) (any, error) {
	all := []string{"*"}
	return authorizationv1.SubjectRulesReviewStatus{
		ResourceRules:    []authorizationv1.ResourceRule{{Verbs: readVerbs, APIGroups: all, Resources: all}},
		NonResourceRules: []authorizationv1.NonResourceRule{{Verbs: []string{"get"}, NonResourceURLs: all}},
	}, nil
}

func canI(body []byte) (any, error) {
	var review authorizationv1.SelfSubjectAccessReview
	var err error
	if envelope, ok := bytes.CutPrefix(body, []byte("k8s\x00")); ok { // protobuf
		var u runtime.Unknown
		if err = u.Unmarshal(envelope); err == nil {
			err = review.Unmarshal(u.Raw)
		}
	} else {
		err = json.Unmarshal(body, &review)
	}
	resource, other := review.Spec.ResourceAttributes, review.Spec.NonResourceAttributes
	if resource != nil && slices.Contains(readVerbs, resource.Verb) && !slices.Contains(connecting, resource.Subresource) || other != nil && other.Verb == "get" {
		return authorizationv1.SubjectAccessReviewStatus{Allowed: true}, err
	}
	return authorizationv1.SubjectAccessReviewStatus{Denied: true, Reason: errReadOnly.message}, err
}
