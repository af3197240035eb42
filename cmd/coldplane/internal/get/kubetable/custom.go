package kubetable

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/jsonpath"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// Limits on what a damaged definition can cost for each object.
const (
	maxColumns    = 128
	maxPathLength = 1024
)

// customKind reads the printer columns and selectable fields of one version of a definition.
func customKind(crd object, version string) kind {
	var spec object
	for _, v := range crd.list("spec.versions") {
		if v.text("name") == version {
			spec = v
			break
		}
	}
	k := kind{columns: []column{name}, fields: map[string]field{}, custom: true}
	for _, path := range spec.each("selectableFields", "jsonPath") {
		if q, ok := parseQuery(path); ok && validPath(path) {
			k.fields[strings.TrimPrefix(path, ".")] = func(o object) string {
				v, _ := q.first(o)
				return scalar(v)
			}
		}
	}
	defs := slices.DeleteFunc(spec.list("additionalPrinterColumns"), func(def object) bool { return !validPath(def.text("jsonPath")) })
	if len(defs) == 0 {
		k.columns = append(k.columns, age.typed("date"))
	}
	for _, def := range defs[:min(len(defs), maxColumns)] {
		path, typ := def.text("jsonPath"), def.text("type")
		q, ok := parseQuery(path)
		if !ok {
			break // the server too keeps only the columns before it
		}
		k.columns = append(k.columns, column{
			TableColumnDefinition: metav1.TableColumnDefinition{
				Name: def.text("name"), Type: typ, Format: def.text("format"), Priority: int32(def.int("priority")),
				Description: cmp.Or(def.text("description"), "Custom resource definition column (in JSONPath format): "+path),
			},
			cell: func(o object, s scope) any { return q.cell(o, typ, s) },
		})
	}
	return k
}

// validPath is the server's own check of a definition. A path that was scrubbed fails it.
func validPath(path string) bool { return strings.HasPrefix(path, ".") }

// A query is a JSONPath expression of a definition.
type query struct {
	path *jsonpath.JSONPath // nil if it is not safe to evaluate
	// Only what the parse tree holds:
	fanOuts  int  // unions and recursive descents, each of which multiplies the work
	keywords bool // range and end, which change the parser's state as they run
	integers bool // a filter compares with an integer
}

func parseQuery(path string) (*query, bool) {
	q := &query{}
	if len(path) > maxPathLength {
		return q, true
	}
	template := "{" + path + "}"
	tree, err := jsonpath.Parse("", template)
	if err != nil {
		return nil, false
	}
	if q.inspect(tree.Root); q.keywords || q.fanOuts > 1 {
		return q, true
	}
	q.path = jsonpath.New("").AllowMissingKeys(true)
	return q, q.path.Parse(template) == nil
}

func (q *query) inspect(node jsonpath.Node) {
	switch n := node.(type) {
	case *jsonpath.ListNode:
		for _, child := range n.Nodes {
			q.inspect(child)
		}
	case *jsonpath.FilterNode:
		q.inspect(n.Left)
		q.inspect(n.Right)
	case *jsonpath.UnionNode:
		q.fanOuts++
		for _, child := range n.Nodes {
			q.inspect(child)
		}
	case *jsonpath.RecursiveNode:
		q.fanOuts++
	case *jsonpath.IdentifierNode:
		q.keywords = true
	case *jsonpath.IntNode:
		q.integers = true
	}
}

// first returns the first result, which is all that the server uses.
func (q *query) first(o map[string]any) (v any, found bool) {
	if q.path == nil {
		return nil, false
	}
	defer func() { _ = recover() }() // the library indexes out of range on a huge step
	var root any = o
	if q.integers {
		root = withIntegers(o)
	}
	results, err := q.path.FindResults(root)
	if err != nil || len(results) == 0 || len(results[0]) == 0 {
		return nil, false
	}
	return results[0][0].Interface(), true
}

// withIntegers copies a value with its whole numbers as int64, as the server decodes them.
// JSONPath does not compare a float with an integer.
func withIntegers(v any) any {
	switch v := v.(type) {
	case float64:
		if v == math.Trunc(v) && math.Abs(v) < math.MaxInt64 {
			return int64(v)
		}
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			list[i] = withIntegers(item)
		}
		return list
	case map[string]any:
		m := make(map[string]any, len(v))
		for key, item := range v {
			m[key] = withIntegers(item)
		}
		return m
	}
	return v
}

// cell is the result as the column's type, or nil if there is none of that type.
func (q *query) cell(o object, typ string, s scope) any {
	v, found := q.first(o)
	if !found {
		return nil
	}
	if hasRedacted(v) {
		return resources.Redacted
	}
	if typ == "string" {
		var b strings.Builder
		if q.path.PrintResults(&b, []reflect.Value{reflect.ValueOf(withIntegers(v))}) != nil {
			return nil
		}
		return b.String()
	}
	switch v := v.(type) {
	case int64:
		return number(v, typ)
	case float64:
		return number(v, typ)
	case bool:
		if typ == "boolean" {
			return v
		}
	case string:
		if typ != "date" {
			break
		}
		t, err := time.Parse(time.RFC3339, v)
		if err != nil && v != "" && v != "null" {
			return "<invalid>"
		}
		return s.since(t)
	}
	return nil
}

func number[T int64 | float64](v T, typ string) any {
	switch typ {
	case "integer":
		return int64(v)
	case "number":
		return float64(v)
	}
	return nil
}

var definitions = kind{columns: []column{
	name,
	text("Scope", "spec.scope").from(37),
	derived("Versions", servedVersions).from(37),
	createdAt,
	text("Group", "spec.group").wide().from(37),
	text("Kind", "spec.names.kind").wide().from(37),
	joined("ShortNames", "spec.names.shortNames", "").wide().from(37),
	derived("Established", func(o object) bool { return o.is("Established") }).typed("boolean").wide().from(37),
}}

func servedVersions(crd object) string {
	var served []string
	for _, v := range crd.list("spec.versions") {
		switch {
		case !v.bool("served"):
		case v.bool("storage"):
			served = append(served, v.text("name")+"(storage)")
		default:
			served = append(served, v.text("name"))
		}
	}
	slices.Sort(served)
	return commas(served)
}
