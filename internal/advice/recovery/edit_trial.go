package recovery

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/internal/advice/shell"
	"coldplane/internal/text/lazyregexp"
)

// An oldValue is text that a file must still have for an edit to do what its diff shows.
type oldValue struct {
	line int // 0 if the edit does not go by the line's number
	text string
	word bool // it is no part of a longer word, so that a=1 does not pass for a=10
	// comment says that its line is one. Any other line does not count once it is commented out.
	comment bool
	bare    bool // no # precedes it, and it can stand in a pattern as it is
}

var endsInWord, beginsWord = lazyregexp.New(`[\pL\d_]$`), lazyregexp.New(`^[\pL\d_]`)

// expect notes text of the line at an index. A flag's dashes are left out, with which shell.Quote would take it for a file.
func (e *edit) expect(i int, numbered bool, text string) {
	old := oldValue{text: strings.TrimLeft(strings.TrimSpace(text), "- "), comment: strings.HasPrefix(strings.TrimSpace(e.lines[i]), "#")}
	before, after, _ := strings.Cut(e.lines[i], old.text)
	old.word = !endsInWord.MatchString(before) && !beginsWord.MatchString(after) && !strings.HasSuffix(old.text, "=")
	old.bare = !strings.Contains(before, "#") && beginsWord.MatchString(old.text) && !strings.ContainsAny(old.text, `\[*^$`)
	if numbered {
		old.line = i + 1
	}
	if old.text != "" && !slices.Contains(e.old, old) {
		e.old = append(e.old, old)
	}
}

// anchor notes the nearest line up to an index that shows where new lines belong. Only its
// beginning is compared, because the collector may have overwritten a value.
func (e *edit) anchor(i int) {
	for ; i >= 0; i-- {
		if key, _, _ := strings.Cut(e.lines[i], "="); strings.Trim(key, "- \r") != "" && showable(key) {
			e.expect(i, true, key)
			return
		}
	}
}

// unchanged are the conditions that a file has the old values.
func (e *edit) unchanged(file string) (conditions []string) {
	for _, old := range e.old {
		if old.line == 0 && old.bare {
			options, uncommented := "-q", "^[^#]*"
			if old.word {
				options, uncommented = "-qw", `^[^#]*\b`
			}
			conditions = append(conditions, "grep "+options+" "+shell.Quote(uncommented+old.text)+" "+shell.Quote(file))
			continue
		}
		grep := "grep -qF " + shell.Quote(old.text)
		if old.word {
			grep = "grep -qwF " + shell.Quote(old.text)
		}
		lines := "p"
		if old.line > 0 {
			lines = strconv.Itoa(old.line) + "p"
		}
		if !old.comment {
			lines = `'/^\s*#/d;` + lines + "'"
		}
		conditions = append(conditions, "sed -n "+lines+" "+shell.Quote(file)+" | "+grep)
	}
	return conditions
}

// staysValid reports whether a file still parses after an edit, and differs in at most so many settings.
// TOML has a check of its own in changingLine.
func staysValid(file, before, after string, settings int) bool {
	old, wasYAML := leaves(before)
	if ext := path.Ext(file); !wasYAML && ext != ".yaml" && ext != ".yml" {
		// In units and environment files, a lost quote or line continuation changes other settings.
		odd := func(s, sign string) bool { return strings.Count(s, sign)%2 == 1 }
		return odd(before, `"`) == odd(after, `"`) && odd(before, "'") == odd(after, "'") && dangling(after) <= dangling(before)
	}
	now, isYAML := leaves(after)
	if !isYAML || !wasYAML {
		return isYAML
	}
	var gone, added int
	for leaf, n := range old {
		gone += max(0, n-now[leaf])
	}
	for leaf, n := range now {
		added += max(0, n-old[leaf])
	}
	return max(gone, added) <= settings
}

// dangling counts the continuations that lead to a directive or to nothing, and the flags that none leads to.
func dangling(text string) (n int) {
	continued := false
	for line := range strings.Lines(text + "\n\n") {
		if line = strings.TrimSpace(line); continued != strings.HasPrefix(line, "-") {
			n++
		}
		continued = strings.HasSuffix(line, `\`)
	}
	return n
}

// leaves counts the scalars of a YAML mapping, each with its path without the positions in lists.
func leaves(text string) (count map[string]int, ok bool) {
	var doc map[string]any
	if yaml.Unmarshal([]byte(text), &doc) != nil || len(doc) == 0 {
		return nil, false
	}
	count = map[string]int{}
	var walk func(at string, v any)
	walk = func(at string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for key, value := range v {
				walk(at+"/"+key, value)
			}
		case []any:
			for _, item := range v {
				walk(at+"/-", item)
			}
		case nil:
		default:
			count[fmt.Sprintf("%s=%#v", at, v)]++
		}
	}
	walk("", doc)
	return count, true
}

// result is the text of the file after the edit.
func (e *edit) result() string {
	var out []string
	for i, line := range e.lines {
		out = append(out, e.inserted[i]...)
		if !e.deleted[i] {
			out = append(out, line)
		}
	}
	return strings.Join(out, "\n")
}
