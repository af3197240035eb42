package apiserver

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// unreadableAnnotation says why an object has nothing but its name.
const unreadableAnnotation = "coldplane/unreadable"

// redactedAnnotation lists the overwritten fields that kubectl describe shows as empty or 0.
const redactedAnnotation = "coldplane/redacted"

func annotateRedacted(meta map[string]any, paths []string) {
	if len(paths) == 0 {
		return
	}
	annotations, ok := meta["annotations"].(map[string]any)
	if !ok {
		annotations = map[string]any{}
		meta["annotations"] = annotations
	}
	annotations[redactedAnnotation] = strings.Join(paths, "\n") // describe cuts a long line
}

// An item is a decoded object, in the version that its printer takes.
type item struct {
	object     map[string]any
	name, key  string
	redacted   []string // see redactedAnnotation
	unreadable error    // why the object is a placeholder
}

// decode never fails, so that one encrypted or damaged object does not hide the others.
func (res *resource) decode(v resources.Value) item {
	o, redacted, err := v.MarkedTyped()
	if _, ok := o["metadata"].(map[string]any); err == nil && !ok {
		err = errors.New("the object has no metadata")
	}
	if err != nil {
		meta := map[string]any{"name": v.Name, "annotations": map[string]any{unreadableAnnotation: err.Error()}}
		if v.Namespace != "" {
			meta["namespace"] = v.Namespace
		}
		o = map[string]any{"metadata": meta}
	}
	annotateRedacted(o["metadata"].(map[string]any), redacted)
	if res.Key == "secrets" || o["kind"] == "Secret" {
		encodeMasks(o)
	}
	res.Convert(o, res.gvr.Version)
	o["kind"] = res.Kind
	if version, _ := o["apiVersion"].(string); version == "" {
		o["apiVersion"] = res.gvr.GroupVersion().String()
	}
	if res.IsEvent() {
		resources.ConvertEvent(o, "")
	}
	return item{object: o, name: v.Name, key: v.Key, redacted: redacted, unreadable: err}
}

func (res *resource) warnIfUnreadable(w http.ResponseWriter, it item) {
	if it.unreadable != nil {
		warn(w, "%s %q is not readable: %v", res.Singular, it.name, it.unreadable)
	}
}

// encodeMasks makes base64 of the texts that stand for a Secret's values, because typed
// clients reject anything else.
func encodeMasks(secret map[string]any) {
	data, ok := secret["data"].(map[string]any)
	if !ok {
		delete(secret, "data")
	}
	for key, mask := range data {
		data[key] = base64.StdEncoding.EncodeToString(fmt.Append(nil, mask))
	}
}

// whole returns the object in the version that was asked for. It is the item's last use.
func (res *resource) whole(it item) map[string]any {
	if res.IsEvent() {
		resources.ConvertEvent(it.object, res.gvr.Group)
	}
	return it.object
}

// find returns the object that a query names.
func (s *server) find(w http.ResponseWriter, r *http.Request, res *resource, q resources.Query) (item, error) {
	q.Limit = 1
	l, err := s.view.List(r.Context(), q)
	if err != nil {
		return item{}, err
	}
	for v := range s.view.Read(l.Entries) {
		it := res.decode(v)
		res.warnIfUnreadable(w, it)
		return it, nil
	}
	s.warnIfPartial(w, q)
	return item{}, notFound(res, q.Name)
}

// warnIfPartial tells the client that the absence of an object proves nothing.
func (s *server) warnIfPartial(w http.ResponseWriter, q resources.Query) {
	switch {
	case s.view.Lists(q.Type, q.Namespace):
	case s.view.HasHistory():
		warn(w, "the database is damaged, so objects may be missing or out of date")
	case q.Namespace == "":
		warn(w, "the input does not list all %s, so the cluster may have others", q.Type.Resource)
	default:
		warn(w, "the input does not list all %s in namespace %s, so the cluster may have others", q.Type.Resource, q.Namespace)
	}
}

func (s *server) get(w http.ResponseWriter, r *http.Request, res *resource, q resources.Query) error {
	f, err := s.negotiate(r, res)
	if err != nil {
		return err
	}
	it, err := s.find(w, r, res, q)
	if err != nil {
		return err
	}
	if len(it.redacted) > 0 && f.shape == asObject {
		warn(w, "redacted in the input, even if shown as empty or 0: %s", strings.Join(it.redacted, ", "))
	}
	return writeJSON(w, f.single(it))
}
