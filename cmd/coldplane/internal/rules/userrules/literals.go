package userrules

import (
	"fmt"
	"strings"
	"time"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"

	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/internal/text/lazyregexp"
)

// wholeVersion is stricter than releases.Parse, which ignores what follows a number.
var wholeVersion = lazyregexp.New(`^v?\d{1,6}\.\d{1,6}(\.\d{1,6}([-+][\w.+-]+)?)?$`)

// A mistake is a literal that has the right type, but cannot be what its author meant.
type mistake struct{ msg, hint string }

// checkLiterals returns the first mistake in the string literals of an expression, and its ID.
func checkLiterals(tree *ast.AST) (id int64, _ *mistake) {
	for _, e := range ast.MatchDescendants(ast.NavigateAST(tree), ast.KindMatcher(ast.LiteralKind)) {
		text, isString := e.AsLiteral().(types.String)
		if parent, ok := e.Parent(); ok && isString && parent.Kind() == ast.CallKind {
			if m := checkArgument(tree, parent.AsCall(), string(text)); m != nil {
				return e.ID(), m
			}
		}
	}
	return 0, nil
}

func checkArgument(tree *ast.AST, call ast.CallExpr, text string) *mistake {
	switch call.FunctionName() {
	case operators.In:
		return checkKey(tree, call.Args()[1], text)
	case operators.Index, operators.OptIndex:
		return checkKey(tree, call.Args()[0], text)
	case "olderThan":
		if !wholeVersion.MatchString(text) {
			return &mistake{fmt.Sprintf("olderThan: %q is not a version", text), "examples: '1.35', '3.5.13'"}
		}
	case overloads.TypeConvertDuration:
		if _, err := time.ParseDuration(text); err != nil {
			return &mistake{fmt.Sprintf("invalid duration %q", text), "use hours (h), minutes (m) or seconds (s): 30 days are duration('720h')"}
		}
	case overloads.TypeConvertTimestamp:
		if _, err := time.Parse(time.RFC3339, text); err != nil {
			return &mistake{fmt.Sprintf("invalid timestamp %q", text), "example: timestamp('2026-06-01T00:00:00Z')"}
		}
	}
	return nil
}

// checkKey checks a key of a component's flags, or of objects.
func checkKey(tree *ast.AST, of ast.Expr, key string) *mistake {
	if of.Kind() == ast.IdentKind && of.AsIdent() == "objects" {
		return checkResource(key)
	}
	flags := of.Kind() == ast.SelectKind && of.AsSelect().FieldName() == "flags" && tree.GetType(of.AsSelect().Operand().ID()).TypeName() == "Component"
	if name, _, _ := strings.Cut(strings.TrimLeft(key, "-"), "="); flags && name != key {
		return &mistake{fmt.Sprintf("%q is never a key of flags", key), fmt.Sprintf("write the name without leading dashes and without a value: %q", name)}
	}
	return nil
}

func checkResource(name string) *mistake {
	if meant := resources.Misspelled(name); meant != "" {
		return &mistake{fmt.Sprintf("unknown resource %q", name), "did you mean " + meant + "? Write a custom resource with its group, as in widgets.example.com"}
	}
	return nil
}
