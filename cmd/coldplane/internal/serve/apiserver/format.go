package apiserver

import (
	"mime"
	"net/http"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A shape is what a client wants to get of each object.
type shape int

const (
	asObject shape = iota
	asMetadata
	asTable
)

var shapes = map[string]shape{"": asObject, "Table": asTable, "PartialObjectMetadata": asMetadata, "PartialObjectMetadataList": asMetadata}

// A format turns items into what the client asked for.
type format struct {
	res         *resource
	shape       shape
	metaVersion string // the apiVersion of tables and metadata
	include     metav1.IncludeObjectPolicy
	now         time.Time // what ages count from
}

// negotiate chooses the first form of JSON in the Accept header. Clients that list only
// protobuf get JSON too: client-go decodes by the Content-Type of the response.
func (s *server) negotiate(r *http.Request, res *resource) (*format, error) {
	f := &format{res: res, now: s.view.Now(), include: metav1.IncludeObjectPolicy(r.URL.Query().Get("includeObject"))}
	if !slices.Contains([]metav1.IncludeObjectPolicy{"", metav1.IncludeNone, metav1.IncludeMetadata, metav1.IncludeObject}, f.include) {
		return nil, badRequest("invalid includeObject %q: must be None, Metadata or Object", f.include)
	}
	for accepted := range strings.SplitSeq(r.Header.Get("Accept"), ",") {
		_, p, err := mime.ParseMediaType(accepted)
		shape, known := shapes[p["as"]]
		if err == nil && known && (shape == asObject || p["g"] == metav1.GroupName && (p["v"] == "v1" || p["v"] == "v1beta1")) {
			f.shape, f.metaVersion = shape, metav1.GroupName+"/"+p["v"]
			break
		}
	}
	return f, nil
}

// listHead returns the fields of a list but its metadata and elements, and the name of
// the field that holds the elements.
func (f *format) listHead() (head map[string]any, elements string) {
	switch f.shape {
	case asTable:
		return map[string]any{"kind": "Table", "apiVersion": f.metaVersion, "columnDefinitions": f.res.printer().Columns()}, "rows"
	case asMetadata:
		return map[string]any{"kind": "PartialObjectMetadataList", "apiVersion": f.metaVersion}, "items"
	}
	return map[string]any{"kind": f.res.Kind + "List", "apiVersion": f.res.gvr.GroupVersion().String()}, "items"
}

// element is an item in a list.
func (f *format) element(it item) any {
	switch f.shape {
	case asTable:
		return f.row(it)
	case asMetadata:
		return f.metadata(it)
	}
	return f.res.whole(it)
}

// single is an item as the answer to a get, or in a watch event.
func (f *format) single(it item) any {
	if f.shape != asTable {
		return f.element(it)
	}
	meta, _ := it.object["metadata"].(map[string]any)
	return f.table(map[string]any{"resourceVersion": meta["resourceVersion"]}, []any{f.row(it)})
}

func (f *format) table(meta map[string]any, rows []any) any {
	table, name := f.listHead()
	table["metadata"], table[name] = meta, rows
	return table
}

func (f *format) metadata(it item) any {
	return map[string]any{"kind": "PartialObjectMetadata", "apiVersion": f.metaVersion, "metadata": it.object["metadata"]}
}

func (f *format) row(it item) any {
	made := f.cells(it)
	row := map[string]any{"cells": made.Cells}
	if len(made.Conditions) > 0 {
		row["conditions"] = made.Conditions
	}
	switch f.include {
	case metav1.IncludeObject:
		row["object"] = f.res.whole(it)
	case metav1.IncludeMetadata, "":
		row["object"] = f.metadata(it)
	}
	return row
}

func (f *format) cells(it item) metav1.TableRow {
	p := f.res.printer()
	if it.unreadable == nil {
		return p.Row(it.object, f.now)
	}
	var cells []any
	for _, c := range p.Columns() {
		if c.Format == "name" {
			cells = append(cells, it.name)
		} else {
			cells = append(cells, "<unreadable>")
		}
	}
	return metav1.TableRow{Cells: cells}
}
