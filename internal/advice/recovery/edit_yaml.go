package recovery

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A field is a change of one place in a YAML document.
type field struct {
	pointer string // RFC 6901 without escapes; the last element "-" appends to a list
	value   any    // nil removes the field, and what is left empty by that
}

// withFields returns the text of a document after changes. Only the innermost entry that has lines
// of its own is written again for each. It returns the text as it is if one cannot be made.
func withFields(text string, fields ...field) string {
	out := text
	for _, f := range fields {
		var ok bool
		if out, ok = withField(out, f); !ok {
			return text
		}
	}
	return out
}

// A link of a path is a node with the index of a value in its Content.
type link struct {
	parent *yaml.Node
	at     int
}

func withField(text string, f field) (string, bool) {
	var doc yaml.Node
	if yaml.Unmarshal([]byte(text), &doc) != nil || len(doc.Content) != 1 {
		return "", false
	}
	path, ok := descend(doc.Content[0], strings.Split(f.pointer, "/")[1:], f.value != nil)
	if !ok {
		return "", false
	}
	lines := strings.Split(text, "\n")
	for f.value == nil && len(path) > 1 && len(path[len(path)-1].parent.Content) == width(path[len(path)-1].parent) {
		path = path[:len(path)-1]
	}
	anchor := len(path) - 1
	for anchor >= 0 && !ownsLines(path[anchor], lines) {
		anchor--
	}
	if anchor < 0 {
		return "", false
	}
	entry, last := slices.Clone(path[anchor].parent.Content[path[anchor].at-1:][:2]), path[len(path)-1]
	if value := last.parent.Content[last.at]; f.value == nil {
		last.parent.Content = slices.Delete(last.parent.Content, last.at+1-width(last.parent), last.at+1)
	} else if comment := value.LineComment; value.Encode(f.value) == nil {
		value.LineComment = comment
	} else {
		return "", false
	}
	var written []string
	if f.value != nil || anchor < len(path)-1 {
		written = entryLines(entry[0], entry[1])
	}
	out := strings.Join(slices.Replace(lines, entry[0].Line-1, endOf(entry[0], lines), written...), "\n")
	var want, got any
	return out, doc.Decode(&want) == nil && yaml.Unmarshal([]byte(out), &got) == nil && reflect.DeepEqual(want, got)
}

// width is how many nodes an entry of a mapping or a sequence has.
func width(n *yaml.Node) int {
	if n.Kind == yaml.MappingNode {
		return 2
	}
	return 1
}

// descend follows names from a node. With create, it adds the last one, or a list to append to, if that is missing.
func descend(n *yaml.Node, names []string, create bool) (path []link, ok bool) {
	for i, name := range names {
		at := -1
		for k := width(n) - 1; k < len(n.Content); k += width(n) {
			if n.Kind == yaml.SequenceNode && name == strconv.Itoa(k) || n.Kind == yaml.MappingNode && n.Content[k-1].Value == name {
				at = k
			}
		}
		switch rest := names[i+1:]; {
		case at >= 0:
		case create && n.Kind == yaml.SequenceNode && name == "-":
			n.Content, at = append(n.Content, &yaml.Node{}), len(n.Content)
		case create && n.Kind == yaml.MappingNode && (len(rest) == 0 || rest[0] == "-"):
			n.Content, at = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: name}, &yaml.Node{Kind: yaml.SequenceNode}), len(n.Content)+1
		default:
			return nil, false
		}
		path, n = append(path, link{n, at}), n.Content[at]
	}
	return path, len(path) > 0
}

// ownsLines reports an entry of a mapping whose key begins a line of the text.
func ownsLines(l link, lines []string) bool {
	if l.parent.Kind != yaml.MappingNode || l.parent.Style&yaml.FlowStyle != 0 {
		return false
	}
	key := l.parent.Content[l.at-1]
	return key.Line > 0 && key.Line <= len(lines) && indentOf(lines[key.Line-1]) == key.Column-1
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

// endOf is the number of the last line of the entry that a key begins.
func endOf(key *yaml.Node, lines []string) int {
	end := key.Line
	for i := key.Line; i < len(lines); i++ {
		switch text, deeper := strings.TrimSpace(lines[i]), indentOf(lines[i])-(key.Column-1); {
		case text == "" || text[0] == '#':
		case deeper > 0 || deeper == 0 && strings.HasPrefix(text+" ", "- "):
			end = i + 1
		default:
			return end
		}
	}
	return end
}

// entryLines writes an entry as kubeadm would, at the indentation of its key.
func entryLines(key, value *yaml.Node) (lines []string) {
	var b strings.Builder
	bare := *key
	bare.HeadComment, bare.FootComment = "", ""
	enc := yaml.NewEncoder(&b)
	enc.SetIndent(2)
	enc.CompactSeqIndent()
	if enc.Encode(&yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{&bare, value}}) != nil || enc.Close() != nil {
		return nil // the text then differs from the document, which is noticed
	}
	for line := range strings.Lines(b.String()) {
		lines = append(lines, strings.Repeat(" ", key.Column-1)+strings.TrimSuffix(line, "\n"))
	}
	return lines
}
