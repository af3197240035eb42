package userrules

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"

	"coldplane/bundle/decode/yamldoc"
)

const maxFileBytes = 1 << 20

// An Error is a mistake in a rule, or in its cases.
type Error struct {
	File string
	Line int // 0 if it is about the whole file
	Msg  string
	Hint string // what to try
}

func (e *Error) Error() string {
	if e.Line == 0 {
		return e.File + ": " + e.Msg
	}
	return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Msg)
}

// A file is one YAML document that is being read. It keeps the first error.
type file struct {
	path  string
	lines [][]rune
	doc   *yamldoc.Doc
	err   *Error
}

func readFile(path string) (*file, *Error) {
	fi, err := os.Stat(path)
	if err == nil && (!fi.Mode().IsRegular() || fi.Size() > maxFileBytes) {
		err = errors.New("not a regular file, or larger than 1 MiB")
	}
	var b []byte
	if err == nil {
		b, err = os.ReadFile(path)
	}
	if err != nil {
		return nil, &Error{File: path, Msg: cause(err), Hint: "fix the file, or move it out of the directory"}
	}
	text := string(yamldoc.FromUTF16(b))
	y, err := yamldoc.Parse(b)
	if e, ok := errors.AsType[*yamldoc.Error](err); ok {
		return nil, syntaxError(path, text, e)
	}
	docs := slices.DeleteFunc(y.Docs, func(d *yamldoc.Doc) bool { return d.Root == nil || d.Root.Tag == "!!null" })
	switch {
	case len(docs) == 0:
		return nil, &Error{File: path, Msg: "the file is empty", Hint: "fill it in, or move it out of the directory"}
	case len(docs) > 1:
		return nil, &Error{path, docs[1].Root.Line, "more than one YAML document", "use one file for each rule"}
	}
	return &file{path: path, lines: yamlLines(text), doc: docs[0]}, nil
}

// failAt records an error at a line.
func (f *file) failAt(line int, hint, format string, args ...any) {
	if f.err == nil {
		f.err = &Error{f.path, line, fmt.Sprintf(format, args...), hint}
	}
}

// fail records an error at the value that a JSON pointer names.
func (f *file) fail(pointer, hint, format string, args ...any) {
	f.failAt(f.doc.Line(pointer), hint, format, args...)
}

// decode reads a mapping into the variables of its keys, and refuses other keys.
func (f *file) decode(pointer string, into map[string]any) {
	valid := "valid keys: " + strings.Join(slices.Sorted(maps.Keys(into)), ", ")
	n := f.doc.At(pointer)
	if n.Kind != yaml.MappingNode {
		f.fail(pointer, valid, "expected keys and values")
		return
	}
	seen := map[string]bool{}
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0], pair[1]
		switch to, ok := into[key.Value]; {
		case !ok:
			f.failAt(key.Line, valid, "unknown key %q", key.Value)
		case seen[key.Value]:
			f.failAt(key.Line, "remove one of them", "%s is given twice", key.Value)
		case f.losesBang(value):
			f.err = cmp.Or(f.err, tagError(f.path, key.Line, key.Value))
		case value.Decode(to) != nil:
			want := map[string]string{"*bool": "true or false", "*[]string": "a list of strings, as in [a, b]", "*map[string]string": "paths and their contents"}[fmt.Sprintf("%T", to)]
			f.failAt(key.Line, `quote a text that contains ": " or begins with [ or {`, "%s: expected %s", key.Value, cmp.Or(want, "a string"))
		}
		seen[key.Value] = true
	}
}

// oneOf refuses a value that is not among the valid ones.
func oneOf[T ~string](f *file, pointer string, value T, valid ...T) {
	if slices.Contains(valid, value) {
		return
	}
	key := pointer[strings.LastIndexByte(pointer, '/')+1:]
	if hint := "valid values: " + join(valid); value == "" {
		f.fail(pointer, hint, "%s is missing", key)
	} else {
		f.fail(pointer, hint, "unknown %s %q", key, value)
	}
}

func join[T ~string](values []T) string {
	var names []string
	for _, v := range values {
		if v != "" {
			names = append(names, string(v))
		}
	}
	return strings.Join(names, ", ")
}

// lineOf returns the line of the file on which a scalar goes on after a prefix of its value.
// YAML folds and indents only white space, so the other characters are counted.
func (f *file) lineOf(pointer, prefix string) int {
	visible := func(s string) int {
		return len(slices.DeleteFunc([]rune(s), unicode.IsSpace))
	}
	n := f.doc.At(pointer)
	line, left := yamldoc.BlockLine(n), min(visible(prefix), visible(n.Value)-1)
	for ; line < len(f.lines); line++ {
		text := f.lines[line-1]
		if line == n.Line {
			text = text[min(n.Column-1, len(text)):]
		}
		if left -= visible(string(text)); left < 0 {
			break
		}
	}
	return line
}
