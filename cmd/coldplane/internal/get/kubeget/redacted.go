package kubeget

import (
	"slices"

	"k8s.io/client-go/util/jsonpath"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// routesOf returns the expressions of a template, each from the root of the document.
func routesOf(template *jsonpath.ListNode) (routes [][]jsonpath.Node) {
	ranges := [][]jsonpath.Node{nil}
	for _, node := range template.Nodes {
		list, ok := node.(*jsonpath.ListNode)
		if !ok || len(list.Nodes) == 0 {
			continue
		}
		base := ranges[len(ranges)-1]
		switch keyword, _ := list.Nodes[0].(*jsonpath.IdentifierNode); {
		case keyword == nil:
			routes = append(routes, slices.Concat(base, list.Nodes))
		case keyword.Name == "range":
			ranges = append(ranges, slices.Concat(base, list.Nodes[1:]))
		case len(ranges) > 1:
			ranges = ranges[:len(ranges)-1]
		}
	}
	return routes
}

// extendMarks continues, in place, each redacted field that a route leads into, so that the
// expression gives <redacted> instead of nothing.
func extendMarks(v any, route []jsonpath.Node) any {
	if len(route) == 0 {
		return v
	}
	if v == resources.Redacted && !slices.ContainsFunc(route, selects) {
		if v = []any{v}; route[0].Type() == jsonpath.NodeField {
			v = map[string]any{resources.Redacted: resources.Redacted}
		}
	}
	field, isField := route[0].(*jsonpath.FieldNode)
	switch x := v.(type) {
	case map[string]any:
		if !isField {
			break
		}
		if child, ok := x[field.Value]; ok {
			x[field.Value] = extendMarks(child, route[1:])
		} else if x[resources.Redacted] != nil && !slices.ContainsFunc(route, selects) {
			x[field.Value] = extendMarks(resources.Redacted, route[1:])
		}
	case []any:
		for i := range x {
			x[i] = extendMarks(x[i], route[1:])
		}
	}
	return v
}

// selects reports a step that depends on the contents: any but a name, [0] and [*].
func selects(step jsonpath.Node) bool {
	switch s := step.(type) {
	case *jsonpath.FieldNode:
		return s.Value == ""
	case *jsonpath.ArrayNode:
		return s.Params[0].Value != 0 || s.Params[1].Value > 1
	}
	return true
}

// markWay changes a document so that the path finds the marks that lie on its way.
func (p *Path) markWay(document any) {
	for _, route := range p.routes {
		extendMarks(document, route)
	}
}
