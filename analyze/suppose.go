package analyze

import (
	"slices"

	"coldplane/bundle"
	"coldplane/report"
)

// An Assumption gives a fact its value in a state that the evidence does not show; see Ctx.Suppose.
type Assumption struct {
	fact  string
	value func(present *Ctx) (any, error)
}

// Assume replaces a fact by what a function makes of the present facts.
func (f *Fact[T]) Assume(value func(present *Ctx) (T, error)) Assumption {
	return Assumption{f.Name, func(c *Ctx) (any, error) { return value(c) }}
}

// Unchanged keeps a fact's present value, so that its evidence is not read again.
func (f *Fact[T]) Unchanged() Assumption { return f.Assume(f.Get) }

// Unobserved makes a fact missing.
func (f *Fact[T]) Unobserved() Assumption {
	return f.Assume(func(*Ctx) (none T, err error) { return none, &MissingError{Reason: bundle.NotCollected} })
}

// Suppose runs rules under assumptions. Every other fact is computed anew from them.
func (c *Ctx) Suppose(rules []*Rule, assumptions ...Assumption) ([]report.Finding, []report.Result, error) {
	return c.suppose(c.engine.set, rules, assumptions)
}

// SupposeEdits is Suppose on the files as some edits would leave them.
func (c *Ctx) SupposeEdits(edits []bundle.Edit, rules []*Rule, assumptions ...Assumption) ([]report.Finding, []report.Result, error) {
	return c.suppose(c.engine.set.Edited(edits), rules, assumptions)
}

// presentNode is the node of the evidence for one of a supposed state.
func (e *Engine) presentNode(n *bundle.Node) *bundle.Node {
	if i := slices.Index(e.set.Nodes, n); i >= 0 {
		return e.present.set.Nodes[i]
	}
	if n == e.set.Shared {
		return e.present.set.Shared
	}
	return n
}

func (c *Ctx) suppose(set *bundle.Set, rules []*Rule, assumptions []Assumption) ([]report.Finding, []report.Result, error) {
	o := c.engine.opts
	o.Target, o.Progress, o.Reading = "", nil, nil
	e := New(c.engine.ctx, set, o)
	e.present, e.assumed = c.engine, map[string]Assumption{}
	for _, a := range assumptions {
		e.assumed[a.fact] = a
	}
	findings, results, err := e.Evaluate(rules)
	c.engine.messages.Merge(&e.messages)
	return findings, results, err
}

// compute makes the value of a fact, or takes the one that is assumed.
func (f *Fact[T]) compute(c *Ctx) (T, error) {
	a, ok := c.engine.assumed[f.Name]
	if !ok {
		return f.Compute(c)
	}
	value, err := a.value(c.engine.present.Ctx(c.engine.presentNode(c.node)))
	typed, _ := value.(T) // zero for a nil interface
	return typed, err
}
