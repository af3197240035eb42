// Package rehearsed carries the result of a rehearsed upgrade to the audit.
package rehearsed

import (
	"context"
	"slices"

	"coldplane/analyze"
	"coldplane/bundle"
)

// A Step is what one program did for one node. It passed if it has neither a Failure nor a Doubt.
type Step struct {
	Node, Program string
	Failure       string
	At            bundle.Ref // what the Failure cites
	Doubt         string     // why it was not tried in full
}

// Steps are those of one rehearsal.
type Steps []Step

type key struct{}

// With returns a context under which an audit counts some steps.
func With(ctx context.Context, s Steps) context.Context { return context.WithValue(ctx, key{}, s) }

// Result has the steps of the analysis' context, and none if nothing was rehearsed.
var Result = &analyze.Fact[Steps]{
	Name: "rehearsed.result", Scope: analyze.PerCluster, Ambient: true,
	Compute: func(c *analyze.Ctx) (Steps, error) {
		s, _ := c.Context().Value(key{}).(Steps)
		return s, nil
	},
}

// In is Result for a rule.
func In(p *analyze.Pass) Steps {
	s, _ := Result.Try(p, nil) // always there
	return s
}

// Started reports that a program of the target has started with all of a node's flags.
func (s Steps) Started(node, program string) bool {
	return slices.ContainsFunc(s, func(x Step) bool { return x.Node == node && x.Program == program && x.Failure+x.Doubt == "" })
}
