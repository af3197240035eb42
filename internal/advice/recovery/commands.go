package recovery

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"coldplane/report"
)

// A usage is what some steps take from the node that they run on.
type usage struct {
	calls  []string // programs, builtins and functions that they do not define
	starts []string // units that they start or restart
	paths  []string // absolute ones among the arguments
}

// launchers run the first of their arguments that is no option.
var launchers = []string{"xargs", "env", "stop_containers", "without_probes"}

// usageIn is usageOf the steps of a report.
func usageIn(steps []report.Step) usage {
	var lines []string
	for _, s := range steps {
		lines = append(lines, s.Command, s.Check)
	}
	u, _ := usageOf(strings.Join(lines, "\n")) // they were parsed when they were made
	return u
}

// usageOf reads commands. ok is false if they are not valid in bash.
func usageOf(code string) (u usage, ok bool) {
	var defined []string
	visit := func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.FuncDecl:
			defined = append(defined, n.Name.Value)
		case *syntax.CallExpr:
			u.add(n.Args, defined)
		}
		return true
	}
	f, err := syntax.NewParser().Parse(strings.NewReader(code), "")
	if err != nil {
		return u, false
	}
	syntax.Walk(f, visit)
	return u, true
}

func (u *usage) add(args []*syntax.Word, defined []string) {
	if len(args) > 2 && args[0].Lit() == "systemctl" && (strings.HasSuffix(args[1].Lit(), "start") || args[2].Lit() == "--now") {
		for _, unit := range args[2:] {
			u.starts = append(u.starts, unit.Lit())
		}
	}
	isProgram := true
	for i, w := range args {
		name := w.Lit()
		if isProgram && name != "" && name[0] != '-' {
			if (i > 0 || !slices.Contains(defined, name)) && !slices.Contains(u.calls, name) {
				u.calls = append(u.calls, name)
			}
			isProgram = slices.Contains(launchers, name)
		}
		for _, field := range known(expand.Fields(&expand.Config{NoUnset: true}, w)) { // a word with a variable or a command has none
			if path.IsAbs(field) && !slices.Contains(u.paths, field) {
				u.paths = append(u.paths, field)
			}
		}
	}
}
