package helm

import (
	"bytes"
	"cmp"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/util/validation"
)

// A manifest collects the APIs of a stream of YAML documents.
type manifest struct {
	left     *budget
	document outline
	apis     []API
	places   map[[2]string]int // in apis, by apiVersion and kind
	problem  Problem           // of the first document that was not read
}

func (m *manifest) line(text []byte) {
	if rest, ok := bytes.CutPrefix(text, []byte("---")); ok && (len(rest) == 0 || rest[0] <= ' ' || rest[0] == '#') {
		m.endDocument()
		text = rest
	}
	m.document.add(text)
}

func (m *manifest) endDocument() {
	d := m.document
	m.document = outline{text: d.text[:0]}
	if len(d.text) == 0 && !d.tooLarge {
		return
	}
	const setUp = 256 // the parser costs about as much as this many bytes
	m.left.work -= (setUp + len(d.text)) * yamlWork
	var root yaml.Node // nodes, so that aliases are not expanded
	switch {
	case d.tooLarge || m.left.spent():
		m.problem = cmp.Or(m.problem, TooLarge)
	case yaml.Unmarshal(d.text, &root) != nil:
		m.problem = cmp.Or(m.problem, Damaged)
	case len(root.Content) == 1 && root.Content[0].Tag != "!!null":
		m.object(root.Content[0])
	}
}

// object adds an object, or the items of a list.
func (m *manifest) object(n *yaml.Node) {
	apiVersion, kind := member(n, "apiVersion").Value, member(n, "kind").Value
	if strings.HasSuffix(kind, "List") {
		if items := member(n, "items"); items.Kind == yaml.SequenceNode {
			for _, item := range items.Content {
				m.object(item)
			}
			return
		}
	}
	if !validAPIVersion(apiVersion) || !validKind(kind) {
		m.problem = cmp.Or(m.problem, Damaged)
		return
	}
	if m.left.objects--; m.left.spent() {
		m.problem = cmp.Or(m.problem, TooLarge)
		return
	}
	name := member(member(n, "metadata"), "name").Value
	if !validName(name) {
		name = ""
	}
	if m.places == nil {
		m.places = map[[2]string]int{}
	}
	i, known := m.places[[2]string{apiVersion, kind}]
	if !known {
		i = len(m.apis)
		m.places[[2]string{apiVersion, kind}] = i
		m.apis = append(m.apis, API{APIVersion: apiVersion, Kind: kind})
	}
	m.apis[i].Names = append(m.apis[i].Names, name)
}

// member returns the value of a key of a mapping, or an empty node. A key with different values
// has none: one of them may be a line of a quoted text that the outline took for a key.
func member(n *yaml.Node, key string) *yaml.Node {
	var found *yaml.Node
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value != key {
			continue
		}
		value := n.Content[i+1]
		if value.Kind == yaml.AliasNode || found != nil && (value.Kind != yaml.ScalarNode || value.Value != found.Value) {
			return &yaml.Node{}
		}
		found = value
	}
	if found == nil {
		return &yaml.Node{}
	}
	return found
}

// validAPIVersion and validKind accept what a CustomResourceDefinition may define.
func validAPIVersion(s string) bool {
	group, version, ok := strings.Cut(s, "/")
	return s == "v1" || ok && validation.IsDNS1123Subdomain(group) == nil && validation.IsDNS1035Label(version) == nil
}

func validKind(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r > 'z' }) && validation.IsDNS1035Label(strings.ToLower(s)) == nil
}

// validName also accepts the colons in the names of roles.
func validName(s string) bool {
	return validation.IsDNS1123Subdomain(strings.ReplaceAll(s, ":", "-")) == nil
}
