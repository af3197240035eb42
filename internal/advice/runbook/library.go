package runbook

import (
	"cmp"
	"embed"
	"slices"
	"strings"
	"sync"
)

//go:embed *.sh
var files embed.FS

// shellFile is a file of this package without its first line, which is for ShellCheck.
func shellFile(name string) string {
	data, _ := files.ReadFile(name) // it is embedded
	_, text, _ := strings.Cut(string(data), "\n")
	return text
}

// library has the functions of functions.sh, each with its comment.
var library = sync.OnceValue(func() (all []statement) {
	for text := range strings.SplitSeq(strings.TrimSpace(shellFile("functions.sh")), "\n\n") {
		if s, ok := parse(text); ok {
			all = append(all, s)
		}
	}
	return all
})

func fromLibrary(name string) (s statement, ok bool) {
	i := slices.IndexFunc(library(), func(f statement) bool { return f.name == name })
	if i < 0 {
		return s, false
	}
	return library()[i], true
}

// A names is a set of programs and functions.
type names map[string]bool

// add adds what some statements call, also through the library and through other definitions.
func (called names) add(defined map[string]statement, statements ...statement) names {
	for _, s := range statements {
		for _, c := range s.calls() {
			if called.addName(defined, c.words[0]); c.words[0] == "stop_containers" || c.words[0] == "without_probes" {
				called.addName(defined, c.words[1])
			}
		}
	}
	return called
}

func (called names) addName(defined map[string]statement, name string) {
	if called[name] {
		return
	}
	called[name] = true
	if f, ok := defined[name]; ok {
		called.add(defined, f)
	} else if f, ok := fromLibrary(name); ok {
		called.add(defined, f)
	}
}

// functions returns those of the library.
func (called names) functions() []statement {
	return slices.DeleteFunc(slices.Clone(library()), func(f statement) bool { return !called[f.name] })
}

func (s *source) called() names {
	return names{}.add(s.defined, s.statements...).add(s.defined, s.check)
}

// Code is all that some steps run, with the functions of the library that they call.
func Code(steps []Step) string {
	var lines []string
	for _, s := range steps {
		lines = append(append(lines, s.Commands...), cmp.Or(s.Check.Command, "true"))
	}
	statements, _ := parseEach(lines) // whoever parses the result finds the fault
	for _, f := range (names{}).add(nil, statements...).functions() {
		lines = append(lines, f.text)
	}
	return strings.Join(lines, "\n")
}
