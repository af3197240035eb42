package recovery

import (
	"path"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// replaceScalar is a change of the YAML scalar on a line. Its Value may need quoting, and its Old is as the file spells it.
const replaceScalar report.ChangeOp = "replace-scalar"

// scalarLine splits a line into its key, which an item of a list lacks, and its value without a comment.
var scalarLine = lazyregexp.New(`^\s*(?:- +)?(?:(\w+): +)?("(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|.*?)(?:\s+#.*)?\s*$`)

// setScalar is the change of the first line of a text that gives a key a value, however that is quoted.
// key is "" for an item of a list. Without such a line, the change applies to none.
func setScalar(text, key, old, now string) report.Change {
	for i, line := range strings.Split(text, "\n") {
		var value string
		if m := scalarLine.FindStringSubmatch(line); m != nil && m[1] == key && yaml.Unmarshal([]byte(m[2]), &value) == nil && path.Clean(value) == path.Clean(old) {
			return report.Change{Op: replaceScalar, Line: i + 1, Old: m[2], Value: now}
		}
	}
	return report.Change{Op: replaceScalar}
}

func (e *edit) replaceScalar(c report.Change) bool {
	if !fitsOnALine(c.Value) {
		return false
	}
	if c.Op = report.ReplaceText; !plain.MatchString(c.Value) || strings.HasSuffix(c.Value, ":") {
		c.Value = "'" + strings.ReplaceAll(c.Value, "'", "''") + "'"
	}
	return e.apply(c)
}

// fitsOnALine reports a text that YAML can hold in single quotes.
func fitsOnALine(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}
