package redact

import (
	"bytes"

	"coldplane/internal/text/lazyregexp"
)

var (
	// environmentHeading matches the line above a container's variables in the output of kubectl describe, in YAML and in JSON.
	environmentHeading = lazyregexp.New(`^[ \t]*(?:Environment:|(?:- )?env:|"(?:envs?|Env)": \[)\s*$`)
	// variableField matches the name or the value of a variable, where each is a field.
	variableField = lazyregexp.New(`^(?:- )?"?(name|key|value)"?: +(.*?),?$`)
	// variableLine matches NAME: VALUE of kubectl describe, or "NAME=VALUE" of a runtime.
	variableLine = lazyregexp.New(`^(?:([\w.-]+): +|"([\w.-]+)=)(.*?),?$`)
	// harmlessVariable matches a reference to a value that is elsewhere, a small number or an IP address.
	harmlessVariable = lazyregexp.New(`^(?:<set to the key .*|\(v1:.*|\S+ \((?:limits|requests)\.\S+\)|\d{1,3}(?:(?:\.\d{1,3}){3})?)$`)
)

// printedVariables finds the values in a container's printed environment. They stay no more there than in a manifest.
func printedVariables(b []byte, at int, yield func(start, end int, name string)) {
	if at > 0 && wordByte(b[at-1]) {
		return
	}
	p := passageAt(b, at, lineReach)
	defer p.release()
	from, to := lineAround(p.text, p.at)
	heading := p.text[from:to]
	if !environmentHeading.Match(heading) {
		return
	}
	described := bytes.Contains(heading, []byte("Environment"))
	indent := len(heading) - len(bytes.TrimLeft(heading, " \t-"))
	var name []byte
	for ; to < len(p.text); from = to {
		from, to = to, lineEnd(p.text, to)
		line := bytes.TrimRight(p.text[from:to], whiteSpace)
		depth := indentation(line)
		if depth < indent || depth == indent && (described || !bytes.HasPrefix(line[depth:], []byte("- "))) {
			return
		}
		var value []byte // it ends the line, but for a comma
		if m := variableField.FindSubmatch(line[depth:]); m != nil && !described {
			if value = m[2]; string(m[1]) != "value" {
				name, value = bytes.Trim(m[2], `"'`), nil
			}
		} else if m := variableLine.FindSubmatch(line[depth:]); m != nil && (described || m[2] != nil) {
			name, value = append(m[1][:len(m[1]):len(m[1])], m[2]...), m[3]
		}
		if text := bytes.Trim(value, `"'`); !keptPrinted(string(name), text) {
			start := from + bytes.LastIndex(line, text)
			yield(int(p.places[start]), int(p.places[start+len(text)]), "variable")
		}
	}
}

func keptPrinted(name string, value []byte) bool {
	return gradeOf(value) == blank || harmlessVariable.Match(value) || keptEnv(name) || proxySetting(name, string(value))
}
