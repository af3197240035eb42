package redact

import (
	"bytes"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Bulky reports a YAML text that would cost the parser too much of a node's memory: over
// 1 MiB, and not for a few long values. It becomes a skeleton.
func Bulky(b []byte) bool {
	if len(b) <= 1<<20 {
		return false
	}
	nodes := 0
	for _, sign := range []string{":", ",", "- ", "-\n", "-\r", "?", "[", "{"} {
		nodes += bytes.Count(b, []byte(sign))
	}
	return nodes > 20_000
}

// A scalarFunc decides about one scalar of a YAML text. path holds the keys that
// lead to it; elements of sequences add nothing, the value of a {name, value} pair
// adds its name.
type scalarFunc func(path []string, n *yaml.Node) verdict

type verdict uint8

const (
	dropScalar     verdict = iota // masked
	keepScalar                    // stays
	argScalar                     // one argument of a command: by the flags' list
	passedScalar                  // a flag without its dashes
	flagValue                     // the value of a flag that is kept
	proxyValue                    // the value of a proxySetting
	labelScalar                   // the value of a label whose key calls it a secret
	configText                    // a text that is YAML itself, taken apart the same way
	keepChecked                   // stays unless it has a secret's shape
	apartScalar                   // masked, and still unlike its neighbours
	redactedScalar                // reads REDACTED
)

// yamlInPlace masks a YAML text in place: keys stay, scalars only where f says so,
// comments and everything else lose letters and digits. Lines and columns are
// those of the source. A text that cannot be parsed is masked by Skeleton. It
// reports whether the text could be parsed.
func yamlInPlace(b []byte, f scalarFunc) bool {
	b = bytes.TrimPrefix(b, []byte("\uFEFF")) // a byte order mark stays
	defer settle(b)
	docs, ok := yamlNodes(b)
	if !ok {
		Skeleton(b)
		return false
	}
	y := &yamlMasker{src: slices.Clone(b), out: b, f: f, flags: harmlessFlags(), lines: lineStarts(b)}
	mask(b)
	for _, d := range docs {
		y.node(nil, d, 0)
	}
	// The masked text must still be the same document with fewer letters: else
	// something was put back at a wrong place.
	if again, ok := yamlNodes(b); !ok || !sameShape(docs, again) {
		copy(b, y.src)
		Skeleton(b)
		return false
	}
	return true
}

func yamlNodes(b []byte) (docs []*yaml.Node, ok bool) {
	if Bulky(b) || bytes.IndexByte(b, 0) >= 0 {
		return nil, false
	}
	defer func() {
		if recover() != nil { // the parser is not ours
			docs, ok = nil, false
		}
	}()
	dec := yaml.NewDecoder(bytes.NewReader(b))
	for {
		var n yaml.Node
		err := dec.Decode(&n)
		if err != nil {
			return docs, err.Error() == "EOF"
		}
		if len(docs) >= 64 || !plainTree(&n, 0) {
			return nil, false
		}
		docs = append(docs, &n)
	}
}

// plainTree refuses anchors, aliases and great depth.
func plainTree(n *yaml.Node, depth int) bool {
	if depth > 64 || n.Kind == yaml.AliasNode || n.Anchor != "" {
		return false
	}
	for _, c := range n.Content {
		if !plainTree(c, depth+1) {
			return false
		}
	}
	return true
}

func sameShape(a, b []*yaml.Node) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i].Kind != b[i].Kind || a[i].Line != b[i].Line || a[i].Column != b[i].Column || !sameShape(a[i].Content, b[i].Content) {
			return false
		}
	}
	return true
}

func lineStarts(b []byte) []int {
	out := []int{0}
	for i, c := range b {
		if c == '\n' {
			out = append(out, i+1)
		}
	}
	return out
}

type yamlMasker struct {
	src, out []byte
	lines    []int
	f        scalarFunc
	flags    *flagSet
	last     struct{ line, column, offset int } // of the scalar before: a long line is counted once
}

func (y *yamlMasker) node(path []string, n *yaml.Node, depth int) {
	switch n.Kind {
	case yaml.DocumentNode:
		for _, c := range n.Content {
			y.node(path, c, depth+1)
		}
	case yaml.SequenceNode:
		keepNext := false
		for i, c := range n.Content {
			if c.Kind != yaml.ScalarNode {
				y.node(path, c, depth+1)
				continue
			}
			v := y.f(path, c)
			if v == argScalar && keepNext && !strings.HasPrefix(c.Value, "-") {
				v = flagValue
			} else if i > 0 && SecretFlag(n.Content[i-1].Value) && !strings.HasPrefix(c.Value, "-") {
				v = dropScalar
			}
			keepNext = v == argScalar && strings.HasPrefix(c.Value, "-") && !strings.Contains(c.Value, "=") && y.flags.kept(strings.TrimLeft(c.Value, "-"))
			y.scalar(c, v)
		}
	case yaml.MappingNode:
		name := ""
		for i := 0; i+1 < len(n.Content); i += 2 {
			if k := n.Content[i].Value; k == "name" || k == "key" {
				name = n.Content[i+1].Value
			}
		}
		for i := 0; i+1 < len(n.Content); i += 2 {
			k, v := n.Content[i], n.Content[i+1]
			// In braces, a comma or a missing blank makes a key of a value: {token:x}.
			if n.Style&yaml.FlowStyle == 0 || v.Tag != "!!null" || v.Value != "" {
				y.key(k)
			}
			sub := append(slices.Clip(path), k.Value)
			if v.Kind == yaml.ScalarNode && k.Value == "value" && name != "" {
				sub = append(sub, name)
			}
			y.node(sub, v, depth+1)
		}
	case yaml.ScalarNode:
		v := y.f(path, n)
		if v == keepChecked && scalarLabel(path) {
			v = labelScalar
		}
		y.scalar(n, v)
	}
}

// key puts a key back unless it has a secret's shape or is no name at all.
func (y *yamlMasker) key(n *yaml.Node) {
	if n.Kind != yaml.ScalarNode || len(n.Value) > 253 || drawnKey([]byte(n.Value)) {
		return
	}
	if strings.Contains(n.Value, "=") { // an argument with a colon in it
		y.scalar(n, argScalar)
		return
	}
	if strings.ContainsAny(strings.TrimPrefix(n.Value, "f:"), ":$@!%^&;") && !directive.MatchString(n.Value) { // a line of something else that ends in a colon; f: is of managedFields
		y.scalar(n, apartScalar)
		return
	}
	y.scalar(n, keepChecked)
}

// drawnKey reports a key of a map that nobody would choose as a name: tokens are often
// looked up by themselves.
func drawnKey(k []byte) bool {
	return turns(k) > 4 && (looksRandom(k) || len(k) >= 20) && !bytes.ContainsFunc(k, notAlnum)
}

func (y *yamlMasker) scalar(n *yaml.Node, v verdict) {
	if v == dropScalar {
		if word := n.Value; n.Style == 0 && (word == "true" || word == "false" || word == "null" || word == "~") {
			v = keepScalar
		} else if n.Style&yaml.DoubleQuotedStyle == 0 { // else its escapes must stay valid
			return
		}
	}
	start, ok := y.start(n)
	if !ok {
		return
	}
	text := []byte(n.Value)
	if end := start + len(text); bytes.HasPrefix(y.src[start:], text) && n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) == 0 {
		y.treat(text, v)
		copy(y.out[start:end], text)
		return
	}
	if v == redactedScalar {
		v = dropScalar
	}
	y.treat(text, v)
	if i := bytes.IndexAny(text, whiteSpace); i > 0 && v == argScalar && text[0] == '-' { // lines that slid into a flag's value
		lines(text[i:], func(line []byte) { argWords(y.flags, line) })
	}
	y.spread(n, start, text)
}

// treat overwrites what of a scalar's value may not stay.
func (y *yamlMasker) treat(text []byte, v verdict) {
	switch v {
	case apartScalar:
		maskApart(text)
	case dropScalar:
		mask(text)
	case argScalar:
		if !y.flags.script(text) {
			y.flags.argument(bytes.TrimRight(text, "\n"))
		}
	case passedScalar:
		y.flags.passed(text)
	case flagValue:
		y.flags.value(text)
	case proxyValue:
		maskProxy(text)
	case labelScalar:
		maskLabelValue(text)
	case keepChecked:
		Check(text)
	case configText:
		yamlInPlace(text, y.f)
	case redactedScalar:
		redacted(text)
	}
}

// Marker is what a key, token or password reads after redaction.
const Marker = "REDACTED"

// redacted writes Marker over a text, with spaces behind it; a shorter text is
// masked.
func redacted(b []byte) {
	if len(b) < len(Marker) {
		mask(b)
		return
	}
	for i := range b {
		b[i] = ' '
	}
	copy(b, Marker)
}

// start finds where the value of a scalar begins in the source.
func (y *yamlMasker) start(n *yaml.Node) (start int, ok bool) {
	if n.Line < 1 || n.Line > len(y.lines) {
		return 0, false
	}
	line := y.lines[n.Line-1]
	stop := len(y.src)
	if n.Line < len(y.lines) {
		stop = y.lines[n.Line]
	}
	if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
		return stop, true
	}
	// Columns count characters, not bytes.
	if y.last.line != n.Line || y.last.column > n.Column {
		y.last.line, y.last.column, y.last.offset = n.Line, 1, line
	}
	start = y.last.offset
	for range n.Column - y.last.column {
		if start >= stop {
			return 0, false
		}
		start++
		for start < stop && y.src[start]&0xC0 == 0x80 {
			start++
		}
	}
	y.last.column, y.last.offset = n.Column, start
	if n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 {
		start++
	}
	return start, start <= stop
}
