package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/logs/signature"
	"coldplane/internal/text/msg"
)

// fields hold a message wherever a constant is assigned to them.
var fields = []string{"Message", "Text", "Says"}

// A source is the Go files of the product, by their names below the root of the repository.
type source struct {
	names []string // sorted
	files map[string]*ast.File
}

// parse reads the Go files below some directories of root, without tests and their helpers.
func parse(root string, dirs ...string) (source, error) {
	s := source{files: map[string]*ast.File{}}
	for _, dir := range dirs {
		err := fs.WalkDir(os.DirFS(root), dir, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || strings.HasSuffix(path.Dir(name), "test") {
				return err
			}
			s.files[name], err = parser.ParseFile(token.NewFileSet(), filepath.Join(root, name), nil, parser.SkipObjectResolution)
			return err
		})
		if err != nil {
			return source{}, err
		}
	}
	s.names = slices.Sorted(maps.Keys(s.files))
	return s, nil
}

func within(name string, places ...string) bool {
	return slices.ContainsFunc(places, func(place string) bool { return name == place || strings.HasPrefix(name, place+"/") })
}

// messageIDs returns the IDs of the messages, in the order of the source.
func (s source) messageIDs() (ids []string) {
	for _, name := range s.names {
		for node := range ast.Preorder(s.files[name]) {
			ids = append(ids, constants(messagesIn(node))...)
		}
	}
	return ids
}

// labels returns the fixed texts of the output formats.
func (s source) labels() []string {
	var files []*ast.File
	for _, name := range s.names {
		if within(name, "report", "rules/docs.go") || path.Dir(name) == "bundle" {
			files = append(files, s.files[name])
		}
	}
	return labelsIn(files)
}

// constants returns the values of those expressions that are constants with words.
func constants(list []ast.Expr) (out []string) {
	for _, e := range list {
		if s, ok := constant(e); ok && msg.HasWords(s) {
			out = append(out, s)
		}
	}
	return out
}

// messagesIn returns the expressions that a node uses as messages.
func messagesIn(node ast.Node) (out []ast.Expr) {
	switch n := node.(type) {
	case *ast.KeyValueExpr:
		if key, ok := n.Key.(*ast.Ident); ok && slices.Contains(fields, key.Name) {
			return []ast.Expr{n.Value}
		}
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			if field, ok := left.(*ast.SelectorExpr); ok && len(n.Lhs) == len(n.Rhs) && slices.Contains(fields, field.Sel.Name) {
				out = append(out, n.Rhs[i])
			}
		}
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.Ident); ok && slices.Contains([]string{"Sprintf", "Text", "Do"}, f.Name) { // inside packages msg and look
			return n.Args
		}
		f, ok := n.Fun.(*ast.SelectorExpr)
		if !ok {
			return nil
		}
		switch pkg, _ := f.X.(*ast.Ident); {
		case pkg == nil || len(n.Args) == 0:
		case pkg.Name == "msg" && f.Sel.Name != "Join" && f.Sel.Name != "Plain":
			return n.Args
		case pkg.Name == "look":
			return n.Args[:1]
		}
	}
	return out
}

// constant returns the value of a string literal, or of a sum of them.
func constant(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		s, err := strconv.Unquote(e.Value)
		return s, e.Kind == token.STRING && err == nil
	case *ast.BinaryExpr:
		x, okX := constant(e.X)
		y, okY := constant(e.Y)
		return x + y, okX && okY
	}
	return "", false
}

// signatureMessages returns the messages that the records of signatures hold.
func signatureMessages() (ids []string) {
	for _, s := range signature.Table() {
		ids = append(ids, s.Means)
		if s.Label != "" {
			ids = append(ids, s.Label)
		}
		for _, r := range s.Reports {
			ids = append(ids, r.Says)
			for _, step := range r.Fix {
				ids = append(ids, step.Text)
			}
		}
	}
	return ids
}
