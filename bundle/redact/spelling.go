package redact

import (
	"bytes"
	"encoding/base64"
	"strconv"
	"strings"

	"coldplane/bundle/decode/kubevalue"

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
		out = respelled(out, src[:size], means, text[len(text)-len(value):])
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
		if src[1] == 'u' && len(src) >= 6 { // half of a surrogate pair
			return 6, "\uFFFD"
		}
		return 2, head[1:2]
	}
	return 1, string(src[:1])
}

// respelled appends to out what becomes of a byte or escape, whose meaning a treatment has
// turned into the beginning of left.
func respelled(out, spelling []byte, means string, left []byte) []byte {
	switch {
	case string(left[:len(means)]) == means:
		return append(out, spelling...)
	case len(spelling) == 1:
		return append(out, left[0])
	}
	return append(out, bytes.Repeat([]byte("x"), len(spelling))...)
}

// inJSON makes of an edit one for what stands between the quotes of a JSON string, whose
// escapes are among YAML's.
func inJSON(edit func([]byte)) func([]byte) {
	return func(b []byte) {
		var text []byte
		for rest := b; len(rest) > 0; {
			size, means := spelled(rest, yaml.DoubleQuotedStyle)
			text, rest = append(text, means...), rest[size:]
		}
		edit(text)
		for len(b) > 0 {
			size, means := spelled(b, yaml.DoubleQuotedStyle)
			respelled(b[:0], b[:size], means, text)
			b, text = b[size:], text[len(means):]
		}
	}
}

// inBase64 is inJSON for a field of bytes.
func inBase64(edit func([]byte)) func([]byte) {
	return func(b []byte) {
		text, err := base64.StdEncoding.AppendDecode(nil, b)
		if err != nil || base64.StdEncoding.EncodedLen(len(text)) != len(b) {
			kubevalue.FillText(b)
			return
		}
		edit(text)
		base64.StdEncoding.Encode(b, text)
	}
}
