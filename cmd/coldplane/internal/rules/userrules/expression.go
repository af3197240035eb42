package userrules

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/ext"
	"cel.dev/cel-go/interpreter"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const (
	maxGaps         = 5 // items that are named as unknown
	maxFlagEvidence = 4
)

// environment has everything but the item.
var environment = sync.OnceValues(func() (*cel.Env, error) {
	registry, err := types.NewRegistry()
	if err != nil {
		return nil, err
	}
	options := []cel.EnvOption{
		cel.CustomTypeProvider(registry), cel.OptionalTypes(), ext.Strings(), cel.CrossTypeNumericComparisons(true),
		cel.ASTValidators(cel.ValidateRegexLiterals()),
		cel.Function("olderThan", cel.MemberOverload("string_olderThan_string", []*cel.Type{cel.StringType, cel.StringType}, cel.BoolType, cel.BinaryBinding(olderThan))),
		cel.CustomTypeProvider(provider{registry}), // after the libraries, which register types
		cel.Variable("now", cel.TimestampType), cel.Variable("target", cel.StringType),
		cel.Variable("objects", cel.MapType(cel.StringType, cel.ListType(cel.ObjectType("Object")))),
	}
	for name, c := range collections() {
		options = append(options, cel.Variable(name, cel.ListType(cel.ObjectType(c.typ))))
	}
	return cel.NewEnv(options...)
})

func olderThan(a, b ref.Val) ref.Val {
	var versions [2]releases.Version
	for i, text := range []ref.Val{a, b} {
		var ok bool
		if versions[i], ok = releases.Parse(fmt.Sprint(text.Value())); !ok {
			return types.NewErr("olderThan: %q is not a version", text.Value())
		}
	}
	return types.Bool(versions[0].Less(versions[1]))
}

// A check evaluates an expression for each item of a collection.
type check struct {
	spec    *spec
	when    cel.Program
	line    int // of when
	message template[*evaluation]
}

// evaluateExpression makes the rule report the items for which its expression is true.
func (r *Rule) evaluateExpression(f *file, s *spec) {
	switch {
	case s.when == "":
		f.fail("/when", "add when, a CEL expression that is true for an item that is wrong", "when is missing")
	case s.forEach == "objects" && s.resource == "":
		f.fail("/forEach", "example: resource: deployments.apps", "forEach: objects needs a resource")
	case s.forEach != "objects" && s.resource+s.namespace != "":
		f.fail("/forEach", "remove them, or use forEach: objects", "resource and namespace are only for objects")
	}
	if m := checkResource(s.resource); m != nil {
		f.fail("/resource", m.hint, "%s", m.msg)
	}
	itemType := cmp.Or(collections()[s.forEach].typ, "Object")
	env, err := environment()
	if err == nil {
		env, err = env.Extend(cel.Variable("item", cel.ObjectType(itemType)))
	}
	if err != nil {
		f.fail("/when", "this is a bug in coldplane", "%v", err)
	}
	if f.err != nil {
		return
	}
	c := compiler{file: f, env: env, itemType: itemType, named: map[string]bool{s.forEach: true}}
	r.check = &check{spec: s, when: c.compile("when", s.when, ""), line: f.doc.Line("/when")}
	r.Audit = c.named["target"]
	r.check.message = parseTemplate(f, s.message, func(source, before string) func(*evaluation) string {
		program := c.compile("message", source, before)
		return func(e *evaluation) string { return e.text(program) }
	})
	for _, name := range forEachValues() {
		if list := collections()[name]; c.named[name] {
			r.Wants, r.Uses = append(r.Wants, cmp.Or[analyze.Need](list.wants, objects.Any)), append(r.Uses, list.uses...)
		}
	}
	r.Run = func(p *analyze.Pass) error { return r.check.run(p, false) }
}

// A compiler compiles the expressions of one rule.
type compiler struct {
	file     *file
	env      *cel.Env
	itemType string
	named    map[string]bool // the variables that they use
}

// compile compiles an expression that stands in the value of a key, after some text.
func (c *compiler) compile(key, source, before string) cel.Program {
	ast, issues := c.env.Compile(source)
	failAt := func(place common.Location, hint, msg string) {
		lines := strings.SplitAfter(source, "\n")
		at := min(max(place.Line(), 1), len(lines)) - 1
		line := []rune(lines[at])
		prefix := before + strings.Join(lines[:at], "") + string(line[:min(max(place.Column(), 0), len(line))])
		c.file.failAt(c.file.lineOf("/"+key, prefix), hint, "%s: %s", key, msg)
	}
	if issues.Err() != nil {
		first := issues.Errors()[0]
		failAt(first.Location, c.hint(), strings.TrimSuffix(first.Message, " (in container '')"))
		return nil
	}
	if id, m := checkLiterals(ast.NativeRep()); m != nil {
		failAt(ast.NativeRep().SourceInfo().GetStartLocation(id), m.hint, m.msg)
	}
	if t := ast.OutputType(); key == "when" && !t.IsExactType(cel.BoolType) && !t.IsExactType(cel.DynType) {
		c.file.fail("/when", "compare the value with something, as in item.name == 'etcd'", "when must be true or false, but has the type %s", t)
	}
	for _, reference := range ast.NativeRep().ReferenceMap() {
		c.named[reference.Name] = true
	}
	program, err := c.env.Program(ast, cel.CostLimit(itemCost), cel.CostTracking(patternCost{}))
	if err != nil {
		c.file.fail("/"+key, c.hint(), "%s: %v", key, err)
	}
	return program
}

func (c *compiler) hint() string {
	names := func(typ string) string { return join(slices.Sorted(maps.Keys(fields()[typ]))) }
	has := "item has " + names(c.itemType)
	if c.itemType == "Object" {
		has = "item.metadata has " + names("Metadata")
	}
	return has + ". The other variables are " + join(forEachValues()) + ", now, target"
}

// An evaluation is the expressions of a rule at work on one item.
type evaluation struct {
	*view
	item *item
	cost uint64 // of all items so far
}

// eval returns the value of an expression, or why it is unknown, or the mistake in it.
func (e *evaluation) eval(program cel.Program) (ref.Val, gap, error) {
	e.unknown, e.flags = nil, nil
	value, details, err := program.Eval(e.variables(e.item))
	if details != nil && details.ActualCost() != nil {
		e.cost += *details.ActualCost()
	}
	if stop, ok := errors.AsType[interpreter.EvalCancelledError](err); ok && stop.Cause == interpreter.CostLimitExceeded {
		return nil, missing("expression", nil, bundle.LimitReached, fmt.Sprintf("the expression in %s exceeds the cost limit of %d", e.pass.Rule().File, itemCost)), nil
	}
	if e.unknown != nil {
		return nil, e.unknown, nil
	}
	return value, nil, err
}

// text returns the value of a placeholder. A finding is not lost for want of it.
func (e *evaluation) text(program cel.Program) string {
	value, _, err := e.eval(program)
	if value == nil || err != nil {
		return unknownValue
	}
	return format(value)
}

func format(value ref.Val) string {
	switch x := value.(type) {
	case types.Timestamp:
		return bundle.FormatTime(x.Time)
	case types.Duration:
		return bundle.FormatDuration(x.Duration)
	case *types.Optional:
		if x.HasValue() {
			return format(x.GetValue())
		}
	case traits.Iterable: // a list, or the keys of a map
		var parts []string
		for it := x.Iterator(); it.HasNext() == types.True && len(parts) < 100; {
			parts = append(parts, format(it.Next()))
		}
		return strings.Join(parts, ", ")
	}
	if s, ok := value.ConvertToType(types.StringType).(types.String); ok {
		return string(s)
	}
	return unknownValue
}

// items returns what the rule goes through, and why there may be more.
func (c *check) items(v *view) (iter.Seq[*item], gap, error) {
	if list, ok := collections()[c.spec.forEach]; ok {
		all, more := list.items(v)
		return slices.Values(all), more, nil
	}
	entries, more, err := v.findObjects(c.spec.resource, c.spec.namespace)
	return v.readObjects(entries), more, err
}

func (c *check) run(p *analyze.Pass, complete bool) error {
	e := &evaluation{view: &view{pass: p, complete: complete, lists: map[string]any{}}}
	items, more, err := c.items(e.view)
	if err == errNoType {
		return p.NotApplicable("the cluster has no type " + c.spec.resource)
	} else if err != nil {
		return err
	}
	if more != nil {
		leaveOpen(p, more, "")
	}
	unknown := 0
	for e.item = range items {
		if e.cost > ruleCost {
			p.Unknown("expression", nil, bundle.LimitReached, fmt.Sprintf("the rule in %s exceeds the cost limit of %d", p.Rule().File, ruleCost))
			break
		}
		value, why, err := e.eval(c.when)
		if why == nil && value != types.False {
			why = e.item.unseen
		}
		switch {
		case why != nil:
			if unknown++; unknown <= maxGaps {
				leaveOpen(p, why, e.item.subject)
			}
		case err != nil:
			return fmt.Errorf("%s:%d: when, for %s: %w", p.Rule().File, c.line, e.item.subject, err)
		case value == types.True:
			p.Report(c.finding(p.Rule(), e))
		case value != types.False:
			return fmt.Errorf("%s:%d: when, for %s: the result is not true or false", p.Rule().File, c.line, e.item.subject)
		}
	}
	if unknown > maxGaps {
		p.Unknown("expression", nil, bundle.Undecided, fmt.Sprintf("%d more %s are unknown", unknown-maxGaps, c.spec.forEach))
	}
	return nil
}

// leaveOpen keeps the rule from passing, for a gap in an item or, without a subject, in the collection.
func leaveOpen(p *analyze.Pass, why gap, subject string) {
	var node *bundle.Node
	if i := slices.IndexFunc(p.Nodes(), func(n *bundle.Node) bool { return n.Name == why.Node }); i >= 0 {
		node = p.Nodes()[i]
	}
	p.Unknown(bundle.Kind(why.Evidence), node, why.Reason, strings.Trim(subject+": "+why.Detail, ": "))
}

// finding describes the item for which when was just true. Its own flags that were read are the evidence.
func (c *check) finding(r *analyze.Rule, e *evaluation) analyze.Finding {
	it := e.item
	f := analyze.Finding{Node: it.node, Subject: it.subject, Severity: c.spec.severity, Component: cmp.Or(r.Component, it.component)}
	own := slices.DeleteFunc(e.flags, func(flag readFlag) bool { return flag.of != it })
	for _, flag := range own[:min(len(own), maxFlagEvidence)] {
		f.Evidence = append(f.Evidence, analyze.See(flag.Ref, flag.Text()))
	}
	switch len(own) {
	case 0:
		f.Evidence = []analyze.Evidence{it.evidence}
	case 1:
		f.Args = report.Args{Flag: own[0].Name}
	}
	f.Text = msg.Plain(cmp.Or(c.message.fill(e), r.Doc.Title+": "+it.subject+"."))
	return f
}
