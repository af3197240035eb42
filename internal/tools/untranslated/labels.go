package main

import (
	"go/ast"
	"slices"
)

// A parameter is one of every function or method of a name.
type parameter struct {
	function string
	index    int
}

// sayers are the parameters whose arguments are translated by Words.T. The value is true for a variadic one.
type sayers map[parameter]bool

// labelsIn returns the fixed texts of the output formats: the constants that reach Words.T,
// directly or through the parameters of functions in the same files.
func labelsIn(files []*ast.File) (out []string) {
	s := sayers{{"T", 0}: false, {"expect", 1}: false} // package bundle notes with expect why a file is not read
	for known := 0; known != len(s); {
		known = len(s)
		for _, file := range files {
			for _, d := range file.Decls {
				if f, ok := d.(*ast.FuncDecl); ok {
					s.learn(f)
				}
			}
		}
	}
	for _, file := range files {
		for node := range ast.Preorder(file) {
			out = append(out, constants(s.said(node))...)
		}
	}
	return out
}

// learn adds the parameters of a function that it passes on to be translated.
func (s sayers) learn(f *ast.FuncDecl) {
	var names []string
	variadic := false
	for _, field := range f.Type.Params.List {
		_, variadic = field.Type.(*ast.Ellipsis)
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	elementOf := map[string]string{}
	for node := range ast.Preorder(f) {
		if loop, ok := node.(*ast.RangeStmt); ok && variadic && loop.Value != nil {
			elementOf[nameOf(loop.Value)] = nameOf(loop.X)
		}
		for _, e := range s.said(node) {
			if id, ok := e.(*ast.Ident); ok {
				if i := slices.IndexFunc(names, func(n string) bool { return n == id.Name || n == elementOf[id.Name] }); i >= 0 {
					s[parameter{f.Name.Name, i}] = variadic && i == len(names)-1
				}
			}
		}
	}
}

// said returns the arguments of a call that are translated.
func (s sayers) said(node ast.Node) (out []ast.Expr) {
	call, ok := node.(*ast.CallExpr)
	if !ok {
		return nil
	}
	for i, arg := range call.Args {
		if variadic, ok := s[parameter{nameOf(call.Fun), i}]; variadic {
			return append(out, call.Args[i:]...)
		} else if ok {
			out = append(out, arg)
		}
	}
	return out
}

// nameOf returns the last name of x or x.y.
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
