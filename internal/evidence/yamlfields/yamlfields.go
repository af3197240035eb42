// Package yamlfields lists the keys and items of a YAML file whose schema is not known.
package yamlfields

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/text/lazyregexp"
)

// A Field is a key or a list item.
type Field struct {
	Path  []string // keys and indexes
	Value string   // of a scalar
	Line  int
}

// Key is the field's own key, or that of the list that it is in.
func (f *Field) Key() string {
	for _, k := range slices.Backward(f.Path) {
		if !IsIndex(k) {
			return k
		}
	}
	return ""
}

var fileKey = lazyregexp.New(`(?i)^(?:path|.*file|kubeconfig|certificate-authority|client-certificate|client-key|caBundle|clientKey|clientCert)$`)

// NamesFile reports whether the value is the path of another file, by Kubernetes' naming conventions.
func (f *Field) NamesFile() bool { return f.Value != "" && fileKey.MatchString(f.Key()) }

// IsIndex reports whether an element of a path is a position in a list.
func IsIndex(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// Fields are those of one document, in its order.
type Fields []*Field

// Value returns the scalar at a path, or "".
func (all Fields) Value(path ...string) string {
	for _, f := range all {
		if slices.Equal(f.Path, path) {
			return f.Value
		}
	}
	return ""
}

// Parse reads the first document. broken is the line of a syntax error, or 0.
func Parse(b []byte) (all Fields, broken int) {
	y, err := yamldoc.Parse(b)
	if bad := (*yamldoc.Error)(nil); errors.As(err, &bad) && bad.Class == yamldoc.Syntax {
		broken = max(bad.Line, 1)
	}
	if y != nil && len(y.Docs) > 0 && y.Docs[0].Root != nil {
		all.walk(y.Docs[0].Root, nil)
	}
	return all, broken
}

func (all *Fields) walk(n *yaml.Node, at []string) {
	add := func(key string, line int, value *yaml.Node) {
		p := append(slices.Clone(at), key)
		*all = append(*all, &Field{Path: p, Value: value.Value, Line: line})
		all.walk(value, p)
	}
	for i, c := range n.Content {
		switch {
		case n.Kind == yaml.SequenceNode:
			add(strconv.Itoa(i), c.Line, c)
		case i%2 == 1:
			add(n.Content[i-1].Value, n.Content[i-1].Line, c)
		}
	}
}
