// Package runbook holds the steps of a plan, and makes every form in which they are shown: the guarded commands of
// the checklist and of JSON (paste.go), the plain commands and the outline of the default report (brief.go), and the
// script (script.go).
package runbook

import (
	"cmp"
	"maps"
	"slices"

	"coldplane/internal/advice/shell"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Plan is steps on nodes.
type Plan struct {
	Work   string // the directory for backups, on every node
	Nodes  []Node
	Steps  []Step
	Blanks []Blank
	// Outline keeps the commands out of the default report, because they are not safe without their guards.
	Outline bool
	// Harmless says that its only step needs no preconditions: it does no harm on another node or a second time.
	Harmless bool
	Untested bool
}

// A Blank is a value that the input does not show. The operator sets it as a variable of the shell.
type Blank struct {
	Name string
	What msg.Text
}

// Value is the blank as a part of a word in double quotes. The shell refuses a command in which it is empty.
func (b Blank) Value() string { return "${" + b.Name + ":?}" }

// Filled is the guard that it has a value.
func (b Blank) Filled() string { return Guard(`test -n "$`+b.Name+`"`, "set "+b.Name+" first") }

// A Node is what a script must know of a machine.
type Node struct {
	Name        string
	Hosts       []string // what uname -n may print; nil if that is not known
	AsCollected []string // guards that it is of the analyzed cluster, and has not changed since
	Watched     []string // files and directories that nobody else may change during the plan
	DataDir     string   // etcd's, or ""
}

// A Step is one thing to do on a node.
type Step struct {
	Text msg.Text
	Node string
	Role Role
	// Commands are statements of bash: plain commands, guards that Guard has made, and definitions of functions
	// for this and later steps on the node. They may call what functions.sh has. No variable outlasts them.
	Commands []string
	Diff     string // what they change in a file
	Check    Check
	Gone     []string // machines of which the operator confirms that they never come back
}

// A Role is what a step is for.
type Role int

// The roles.
const (
	Work          Role = iota // changes something, or waits for that
	Preconditions             // comes first on its node, and has no check
	Diagnosis                 // confirms the fault before anything changes
	Manual                    // is done by the operator
	Review                    // has a check that the operator may overrule
	Summary                   // checks thoroughly what an earlier check has shown at a glance
)

// Works is what the last check of a plan prints.
const Works = "works"

// A Check is a command that changes nothing, with what it prints once a step has worked.
type Check struct {
	Command, Expect string
	seconds         int
	awaited         string
	plain           *Check
}

// Until has a check try again for some seconds. awaited completes "Waiting for", and must not contain Expect.
func (c Check) Until(seconds int, awaited string) Check {
	c.seconds, c.awaited = seconds, awaited
	return c
}

// SeenBy names what a person would type in the place of a check.
func (c Check) SeenBy(plain Check) Check {
	c.plain = &plain
	return c
}

// After has a check ask for a condition first, which prints nothing. A person would still type the check alone.
func (c Check) After(condition string) Check {
	if c.plain == nil {
		c = c.SeenBy(c)
	}
	c.Command = condition + " && " + c.Command
	return c
}

// Patient is Until for a check that does not wait yet.
func (c Check) Patient(seconds int, awaited string) Check {
	if c.seconds > 0 {
		return c
	}
	return c.Until(seconds, awaited)
}

// Guard is a command that stops a step, with a reason, unless a condition holds.
func Guard(condition, otherwise string) string {
	return "{ " + condition + " || fail " + shell.Quote(otherwise) + "; }"
}

// A source is a parsed step. A report keeps it, for the script.
type source struct {
	plan       *Plan
	step       Step
	statements []statement
	check      statement
	defined    map[string]statement // the functions that its node has by its end
	late       bool                 // it follows a change, on which it may depend
}

func (s *source) changes() bool {
	return s.step.Role == Work && slices.ContainsFunc(s.statements, func(x statement) bool { return x.kind == command })
}

func (s *source) guards() bool { return s.step.Role == Preconditions || s.step.Role == Diagnosis }

// Render returns the steps of a report, or nil if a command is not valid in bash.
func (p *Plan) Render() []report.Step {
	var sources []*source
	defined := map[string]map[string]statement{}
	for _, step := range p.Steps {
		all, ok := parseEach(append(slices.Clip(step.Commands), cmp.Or(step.Check.Command, "true")))
		if !ok {
			return nil
		}
		s := &source{p, step, all[:len(all)-1], all[len(all)-1], map[string]statement{}, slices.ContainsFunc(sources, (*source).changes)}
		maps.Copy(s.defined, defined[step.Node])
		for _, x := range s.statements {
			if x.kind == definition {
				s.defined[x.name] = x
			}
		}
		defined[step.Node], sources = s.defined, append(sources, s)
	}
	var steps []report.Step
	for i, brief := range briefs(sources) {
		step := sources[i].pasted(sources)
		step.Brief, step.Source = brief, sources[i]
		steps = append(steps, step)
	}
	return steps
}
