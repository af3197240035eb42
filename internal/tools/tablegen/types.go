package main

import (
	"go/ast"
	"go/types"
	"regexp"
	"strings"
)

// flagTypes has the types of one component's flags. That of a flag which takes no number is "".
type flagTypes map[string]string

// add forgets the type of a flag that is defined with several, because the source does not show which one the component uses.
func (t flagTypes) add(flag, typ string) {
	if other, defined := t[flag]; defined && other != typ {
		typ = ""
	}
	t[flag] = typ
}

// numeric matches fs.Int32VarP and its like, and etcd's own flags.NewUint32Value.
var numeric = regexp.MustCompile(`^(?:flags\.New)?(Duration|(?:Int|Uint|Float)\d*)(?:Var|Value)?P?$`)

// typeOf returns the type of the flag that a call of a method defines, as pflag names it, or "" if it is no number.
func typeOf(method string, c *ast.CallExpr) string {
	if value, ok := c.Args[0].(*ast.CallExpr); ok && method == "Var" {
		method = types.ExprString(value.Fun)
	}
	m := numeric.FindStringSubmatch(method)
	if m == nil {
		return ""
	}
	return strings.TrimSuffix(strings.ToLower(m[1]), "64")
}

func (t *tables) addType(component, flag, typ string, minor int) {
	if typ != "" {
		key := component + " " + flag + " " + typ
		t.typ[key] = append(t.typ[key], minor)
	}
}
