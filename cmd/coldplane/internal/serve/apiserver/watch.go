package apiserver

import (
	"context"
	"net/http"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

type watchEvent struct {
	Type   string `json:"type"`
	Object any    `json:"object"`
}

// maxWatch bounds timeoutSeconds. Clients start a new watch when one ends.
const maxWatch = 24 * 60 * 60

// watch sends the objects if the client does not have them yet, and then nothing, because
// a view never changes.
func (s *server) watch(w http.ResponseWriter, r *http.Request, sel *selection, f *format, p *params) error {
	timeout := p.number("timeoutSeconds")
	if p.err != nil {
		return p.err
	}
	from, streamed := p.Get("resourceVersion"), p.flag("sendInitialEvents")
	if streamed || !p.Has("sendInitialEvents") && (from == "" || from == "0") {
		out := newStream(w)
		_, err := s.each(w, r, sel, 0, func(it item) error { return out.json(watchEvent{"ADDED", f.single(it)}) })
		if err == nil && streamed {
			err = out.json(watchEvent{"BOOKMARK", s.bookmark(f)})
		}
		if err := out.end(err); err != nil {
			return err
		}
	}
	ctx := r.Context()
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(min(timeout, maxWatch))*time.Second)
		defer cancel()
	}
	idle(w, ctx.Done())
	return nil
}

// bookmark tells an informer that it has all objects.
func (s *server) bookmark(f *format) any {
	meta := map[string]any{"resourceVersion": s.resourceVersion(), "annotations": map[string]any{metav1.InitialEventsAnnotationKey: "true"}}
	it := item{object: map[string]any{"kind": f.res.Kind, "apiVersion": f.res.gvr.GroupVersion().String(), "metadata": meta}}
	if f.shape == asTable {
		return f.table(map[string]any{"resourceVersion": s.resourceVersion()}, []any{map[string]any{"cells": []any{}, "object": f.metadata(it)}})
	}
	return f.element(it)
}
