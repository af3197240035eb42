package runbook

import (
	"fmt"
	"maps"
	"strings"

	"coldplane/internal/advice/look"
	"coldplane/report"
)

const (
	// and joins the commands of a step. bash reads all of them before it runs the first, and none runs after one has failed.
	and = " &&\n"
	// unlessChecked makes bash refuse a step that is pasted although the preconditions have failed, or into another shell.
	unlessChecked = `: "${checked:?}"`
	// prepareShell has a line for each command, because bash expands aliases as it reads. Red Hat's sudo leaves out those directories.
	prepareShell = "unalias -a\nPATH=$PATH:/usr/local/bin:/opt/bin\nchecked=\n"
)

// pasted is a step for one shell per node, into which a person or a program puts all steps in order.
func (s *source) pasted(all []*source) report.Step {
	c := s.step.Check
	step := report.Step{Node: s.step.Node, Diff: s.step.Diff, Check: s.pastedCheck(), Expect: c.Expect, WaitSeconds: c.seconds, CheckWaits: c.seconds > 0}
	if s.step.Gone != nil {
		step.Confirm = &report.Confirmation{Gone: s.step.Gone}
	}
	var lines []string
	if s.changes() && !s.plan.Harmless {
		lines = append(lines, unlessChecked)
	}
	for _, x := range s.statements {
		lines = append(lines, x.pasted())
	}
	if step.Command = strings.Join(lines, and); s.step.Role == Preconditions {
		step.Command = prepareShell + functionsOn(s.step.Node, all) + strings.Join(append(lines, "checked=passed"), and)
		step.Check, step.Expect = `echo "$checked"`, "passed"
	}
	return look.With(s.step.Text, step)
}

func (s statement) pasted() string {
	switch s.kind {
	case definition: // after the keyword, a name is no alias
		return "function " + s.name + "() {\n  " + strings.Join(s.body(), "\n  ") + "\n}"
	case guard:
		if conditions, otherwise := s.guarded(); len(s.text) > width-20 {
			return "{ " + strings.Join(conditions, and+"  ") + " ||\n  " + otherwise + "; }"
		}
	}
	return s.text
}

// functionsOn defines what the steps of a node take from the library.
func functionsOn(node string, all []*source) (text string) {
	called := names{}
	for _, s := range all {
		if s.step.Node != node {
			continue
		}
		if maps.Copy(called, s.called()); s.step.Check.seconds > 0 {
			called.addName(nil, "within")
		}
	}
	for _, f := range called.functions() {
		text += f.textOf(f.tree) + "\n"
	}
	return text
}

func (s *source) pastedCheck() string {
	c := s.step.Check
	switch {
	case s.step.Role == Diagnosis: // without it, the shell refuses the later steps
		return strings.Join(s.check.conditions(s.check.tree), and+"  ") + " || { checked=; false; }"
	case c.seconds == 0:
		return c.Command
	case s.plan.Harmless:
		loop := "until " + strings.Join(s.check.conditions(s.check.tree), and+"  ") + "\ndo\n  echo Waiting for " + c.awaited + " >&2\n  sleep 2\ndone"
		return fmt.Sprintf("timeout %d sh -c '%s'", c.seconds, strings.ReplaceAll(loop, "'", `'\''`))
	}
	return s.defineCheck() + "\nwithin " + c.arguments()
}

// defineCheck has a line for each condition.
func (s *source) defineCheck() string {
	if len(s.check.text) < width-30 {
		return "check() { " + s.check.text + "; }"
	}
	return "check() {\n  " + strings.Join(s.check.conditions(s.check.tree), and+"    ") + "\n}"
}

// arguments are those of the function within.
func (c Check) arguments() string {
	if c.seconds == 0 {
		return "0 " + literal(c.Expect)
	}
	return fmt.Sprintf("%d %s %s", c.seconds, literal(c.Expect), literal(c.awaited))
}
