package redact

import (
	"bytes"
	"slices"

	"go.yaml.in/yaml/v3"

	"coldplane/internal/text/lazyregexp"
)

const (
	shellWordForm = `(?:[^\s"'\\;&|<>()#\x60]|"[^"\\\x60]*"|'[^']*')+`
	shellSpace    = `(?:[ \t]|\\\n)+`
)

var (
	shellWord = lazyregexp.New(shellWordForm)
	// startCommand is a simple command, to its end, that starts a component.
	startCommand = lazyregexp.New(`(?m)(?:^|[;&|])[ \t]*(?:exec[ \t]+)?((?:[a-z/]*/)?(?:etcd|kube-(?:apiserver|controller-manager|scheduler))` +
		`(?:` + shellSpace + shellWordForm + `)+)[ \t]*(?:$|[;&|>])`)
)

// script masks a shell script but for the command that starts a component, whose words are
// treated as arguments. It does nothing, and says so, to a text without such a command.
func (f *flagSet) script(b []byte) bool {
	m := startCommand.FindSubmatchIndex(b)
	if m == nil {
		return false
	}
	words := shellWord.FindAll(b[m[2]:m[3]], -1)
	if slices.ContainsFunc(words, func(w []byte) bool { return w[0] == '$' || bytes.HasPrefix(w, []byte(`"$`)) }) {
		return false // more flags, from elsewhere
	}
	mask(b[:m[2]])
	mask(b[m[3]:])
	for i, w := range words {
		words[i] = bytes.Trim(w, `"'`)
		if _, command, ok := bytes.Cut(w, []byte("$")); ok {
			mask(command)
		}
	}
	f.arguments(words)
	return true
}

// reference is how an argument of a container names a variable.
var reference = lazyregexp.New(`\$\(([\w.-]+)\)`)

// flagVariables are the variables of a manifest that stand only where their value would
// have been kept.
func flagVariables(manifest []byte) map[string]bool {
	uses := map[string]int{}
	for _, m := range reference.FindAllSubmatch(manifest, -1) {
		uses[string(m[1])]++
	}
	if len(uses) == 0 {
		return nil
	}
	masked := bytes.Clone(manifest)
	defined := map[string]int{} // in another container the name may stand for anything
	yamlInPlace(masked, func(path []string, n *yaml.Node) verdict {
		defined[envName(path)]++
		return manifestScalar(path, n)
	})
	kept := map[string]bool{}
	for _, m := range reference.FindAllSubmatch(masked, -1) {
		name := string(m[1])
		uses[name]--
		kept[name] = uses[name] == 0 && defined[name] == 1 && !envNever.MatchString(name) && !Masked(m[1])
	}
	return kept
}

// envName is the variable of a container whose value a path leads to, else "".
func envName(path []string) string {
	if len(path) == 5 && path[2] == "env" && path[3] == "value" {
		return path[4]
	}
	return ""
}
