package gist

import (
	"strconv"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// A field is a key of a structured line, and its value without quotes and escapes.
type field struct{ key, value string }

func (f field) String() string {
	if strings.Contains(f.value, " ") && f.value[0] != '{' && f.value[0] != '[' {
		return f.key + `="` + f.value + `"`
	}
	return f.key + "=" + f.value
}

var (
	jsonKey   = lazyregexp.New(`^[{,] ?"([^"\\]+)": ?`)
	logfmtKey = lazyregexp.New(`^ *([\w./-]+)=`)

	unescape = strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\n`, " ", `\t`, " ")
	oneLine  = strings.NewReplacer("\n", " ", "\t", " ")
)

// parse splits a line of JSON, logfmt or structured klog. The line may be cut off, which a strict
// decoder would refuse, so rest is whatever follows the last field.
func parse(line string) (fields []field, rest string) {
	key, separators := logfmtKey, " "
	switch {
	case strings.HasPrefix(line, `{"`):
		key, separators = jsonKey, ",}"
	case strings.HasPrefix(line, `"`):
		n := quotedLen(line)
		if !key.MatchString(line[n:]) {
			return nil, line
		}
		fields, line = []field{{"msg", unquote(line[:n])}}, line[n:]
	case !strings.HasPrefix(line, "time=") && !strings.HasPrefix(line, "level="):
		return nil, line
	}
	for m := key.FindStringSubmatch(line); m != nil; m = key.FindStringSubmatch(line) {
		line = line[len(m[0]):]
		n := valueLen(line, separators)
		fields, line = append(fields, field{m[1], unquote(line[:n])}), line[n:]
	}
	return fields, strings.TrimSpace(strings.TrimPrefix(line, "}"))
}

// valueLen is the length of s up to the first separator outside quotes and brackets.
func valueLen(s, separators string) int {
	depth := 0
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case depth <= 0 && strings.IndexByte(separators, c) >= 0:
			return i
		case c == '"':
			i += quotedLen(s[i:]) - 1
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
	}
	return len(s)
}

// quotedLen is the length of the quoted string that s begins with, or of s if it is not closed.
func quotedLen(s string) int {
	for i := 1; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(s)
}

func unquote(s string) string {
	if !strings.HasPrefix(s, `"`) {
		return s
	}
	plain, err := strconv.Unquote(s)
	if err != nil {
		plain = unescape.Replace(strings.TrimSuffix(s[1:], `"`))
	}
	return strings.TrimSpace(oneLine.Replace(plain))
}
