package recovery

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// A check must ask about the effect of its step: the old process may be healthy too, and may not have the new value.

// numbered is a file of the work directory that only the next step uses.
func (s *script) numbered(name string) string {
	return s.kept(strconv.Itoa(len(s.steps)+1) + "-" + name)
}

var restartsUnit = lazyregexp.New(`^systemctl restart (?:--no-block )?([\w.@-]+)$`)

// proveRestarts makes each check that follows a restart ask the new process. It goes by the commands, so that no action can forget it.
func (s *script) proveRestarts() {
	for i := range s.steps {
		step := &s.steps[i]
		if step.Role != runbook.Work || step.Check.Command == "" || strings.Contains(step.Check.Command, "none_running") {
			continue
		}
		before := s.kept(strconv.Itoa(i+1) + "-before")
		var pods, unit string
		for _, command := range step.Commands {
			if list, ok := strings.CutPrefix(command, "stop_containers "+listPods+" "); ok {
				pods = list
			} else if m := restartsUnit.FindStringSubmatch(command); m != nil {
				unit = m[1]
			}
		}
		if pods == "" {
			pods = string(s.replaced[i])
		}
		switch {
		case pods != "":
			step.Commands = slices.Insert(step.Commands, 0, "note_containers "+before+" "+pods)
			step.Check = step.Check.After("replaced "+before+" "+pods).Patient(kubeletWait, "the new containers")
		case unit != "":
			step.Commands = slices.Insert(step.Commands, 0, "note_service "+before+" "+unit)
			step.Check = step.Check.After("restarted "+before+" "+unit).Patient(soon, unit)
		}
	}
}

// byKubelet notes that the kubelet replaces a pod during the next step.
func (s *script) byKubelet(c report.ComponentName) {
	if s.replaced == nil {
		s.replaced = map[int]report.ComponentName{}
	}
	s.replaced[len(s.steps)] = c
}

// inEffect is the condition that a component has what an edit of one of its files has set, or "" if nothing shows that.
func (s kubeadmScript) inEffect(n *node, c report.ComponentName, file string, e *edit) string {
	isCommandLine := path.Dir(file) == s.manifests(n) || c == component.Kubelet && file != kubeletConfigFile
	switch {
	case isCommandLine && strings.HasPrefix(e.shows, "--"):
		return "[[ $(" + arguments(c) + ") == *" + shell.Quote(strings.TrimLeft(e.shows, "-")) + "* ]]"
	case isCommandLine && strings.HasPrefix(e.drops, "--"):
		return lacks(arguments(c), strings.TrimLeft(e.drops, "-"))
	case c == component.Runtime && strings.HasPrefix(file, path.Dir(containerdConfig)+"/"):
		return dumped(e)
	}
	return ""
}

// newTOMLValue matches a line of a diff that sets a string or switches something on. Keys differ between containerd's versions.
var newTOMLValue = lazyregexp.New(`^\+\s*(?:(\w+ = true)|\w+\s*=\s*["']([\w./:@-]+)["'])`)

// dumped is the condition that containerd loads the value of an edit. It ignores a file that nothing imports.
func dumped(e *edit) string {
	for _, line := range e.diff {
		if m := newTOMLValue.FindStringSubmatch(line); m != nil {
			return "[[ $(containerd config dump) == *" + shell.Quote(m[1]+m[2]) + "* ]]"
		}
	}
	return ""
}

// arguments prints the command lines of a component, and fails if it does not run.
func arguments(c report.ComponentName) string {
	const comm = 15 // bytes that Linux keeps of a program's name
	return "ps -wwo args= -C " + string(c)[:min(len(c), comm)]
}

// wasEdited checks that a file differs from the copy that its step has kept.
func (s *script) wasEdited(file string) check {
	return prints("{ cmp -s "+shell.Quote(file)+" "+s.kept(file)+"; test $? = 1; } && echo edited", "edited")
}
