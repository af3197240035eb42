package redact

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/internal/text/lazyregexp"
)

// ManifestPatch masks one of kubeadm's patches for a static pod. A value stays if it would stay in the
// patched manifest. It reports whether the text could be parsed.
func ManifestPatch(b []byte) bool {
	return patchInPlace(b, podVerdicts(b))
}

// ConfigPatch is ManifestPatch for the kubelet's configuration.
func ConfigPatch(b []byte) bool {
	return patchInPlace(b, configScalar)
}

var (
	// directive is a key that steers a strategic merge patch. Two of them name a list.
	directive   = lazyregexp.New(`^\$(?:patch|retainKeys|(?:setElementOrder|deleteFromPrimitiveList)/([a-zA-Z]+))$`)
	listIndex   = lazyregexp.New(`^(?:\d+|-)$`)
	retainedKey = lazyregexp.New(`^[a-zA-Z]+$`)
)

// patchInPlace masks a patch of any type, with the verdicts for the document that it applies to.
func patchInPlace(b []byte, target scalarFunc) bool {
	pointers := operationPointers(b)
	return yamlInPlace(b, func(path []string, n *yaml.Node) verdict {
		pointer, inOperation := pointers[position{n.Line, n.Column}]
		switch {
		case len(path) == 0:
			return dropScalar
		case !inOperation:
			return mergedScalar(path, n, target)
		case path[0] == "value":
			return target(slices.Concat(pointer, path[1:]), n)
		case path[0] == "op" && containsField("add remove replace move copy test", n.Value):
			return keepScalar
		case (path[0] == "path" || path[0] == "from") && strings.HasPrefix(n.Value, "/") && !slices.ContainsFunc(strings.Split(n.Value, "/"), isDrawn):
			return keepChecked
		}
		return dropScalar
	})
}

func isDrawn(key string) bool { return drawnKey([]byte(key)) }

// mergedScalar judges a scalar of a merge patch, strategic or not.
func mergedScalar(path []string, n *yaml.Node, target scalarFunc) verdict {
	switch last := path[len(path)-1]; {
	case last == "$patch" && containsField("delete replace merge", n.Value):
		return keepScalar
	case last == "$retainKeys" && retainedKey.MatchString(n.Value) && !looksRandom([]byte(n.Value)):
		return keepChecked
	}
	path = slices.Clone(path)
	for i, key := range path {
		if m := directive.FindStringSubmatch(key); m != nil {
			path[i] = m[1]
		}
	}
	return target(path, n)
}

// A position is the line and column of a node.
type position struct{ line, column int }

// operationPointers returns, for each scalar in an operation of a JSON patch, the keys of that operation's path.
func operationPointers(b []byte) map[position][]string {
	out := map[position][]string{}
	var mark func(n *yaml.Node, keys []string)
	mark = func(n *yaml.Node, keys []string) {
		out[position{n.Line, n.Column}] = keys
		for _, c := range n.Content {
			mark(c, keys)
		}
	}
	docs, _ := yamlNodes(b) // what does not parse becomes a skeleton
	for _, d := range docs {
		if len(d.Content) == 0 || d.Content[0].Kind != yaml.SequenceNode {
			continue
		}
		for _, operation := range d.Content[0].Content {
			mark(operation, pointerKeys(operation))
		}
	}
	return out
}

// pointerKeys returns the keys of an operation's JSON pointer without the indexes of lists, as a scalarFunc takes them.
func pointerKeys(operation *yaml.Node) (keys []string) {
	var o struct{ Path string }
	if operation.Decode(&o) != nil || !strings.HasPrefix(o.Path, "/") {
		return []string{""} // no field has this name, so the value is masked
	}
	unescape := strings.NewReplacer("~1", "/", "~0", "~")
	for _, key := range strings.Split(o.Path, "/")[1:] {
		if !listIndex.MatchString(key) {
			keys = append(keys, unescape.Replace(key))
		}
	}
	return keys
}
