package redact

import (
	"bytes"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

const whiteSpace = " \t\r\n"

// spread puts back a scalar that is folded, indented or escaped: text is its value after
// the treatment. But for white space, source and value have the same characters in the
// same order; where they do not, the scalar stays masked.
func (y *yamlMasker) spread(n *yaml.Node, start int, text []byte) {
	var out []byte
	value := strings.TrimLeft(n.Value, whiteSpace)
	for {
		src := y.src[start+len(out):]
		if len(src) == 0 || value == "" && (n.Style&yaml.DoubleQuotedStyle == 0 || src[0] == '"') {
			break
		}
		size, means := spelled(src, n.Style)
		if strings.Trim(means, whiteSpace) == "" {
			out = append(out, src[:size]...)
			continue
		}
		if !strings.HasPrefix(value, means) {
			return
		}
		switch left := text[len(text)-len(value):][:len(means)]; {
		case string(left) == means:
			out = append(out, src[:size]...)
		case size == 1:
			out = append(out, left...)
		default:
			out = append(out, bytes.Repeat([]byte("x"), size)...)
		}
		value = strings.TrimLeft(value[len(means):], whiteSpace)
	}
	if value == "" {
		copy(y.out[start:], out)
	}
}

// spelled returns the length of the byte or escape that src begins with, and what it
// stands for (YAML 1.2, 5.7).
func spelled(src []byte, style yaml.Style) (size int, means string) {
	switch {
	case style&yaml.SingleQuotedStyle != 0 && bytes.HasPrefix(src, []byte("''")):
		return 2, "'"
	case style&yaml.DoubleQuotedStyle != 0 && src[0] == '\\' && len(src) > 1:
		head := string(src[:min(len(src), len(`\U0010FFFF`))])
		if r, _, rest, err := strconv.UnquoteChar(head, '"'); err == nil {
			return len(head) - len(rest), string(r)
		}
		return 2, head[1:2]
	}
	return 1, string(src[:1])
}
