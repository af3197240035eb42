package objectlist

import (
	"bytes"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// keyValue splits a line "key: value" whose key is a plain word; key is nil for any other line.
func keyValue(line []byte) (key, value []byte) {
	for i, c := range line {
		if c == ':' && i > 0 && (i+1 == len(line) || line[i+1] <= ' ') {
			return line[:i], bytes.Trim(line[i+1:], " \t\r\n\"'")
		}
		if (c|0x20 < 'a' || c|0x20 > 'z') && (c < '0' || c > '9') && c != '_' {
			break
		}
	}
	return nil, nil
}

func indentOf(line []byte) int { return len(line) - len(bytes.TrimLeft(line, " ")) }

// A yamlHead collects what identifies an object from its lines.
type yamlHead struct {
	Item
	indent     int // of the object's own keys
	metaIndent int // of the keys of metadata; 0 outside it, -1 before the first
	paged      bool
	inStatus   bool
}

func (h *yamlHead) add(indent int, line []byte) {
	if h.inStatus && indent > h.indent && !h.Served {
		_, value := keyValue(bytes.TrimPrefix(line, []byte("- ")))
		h.Served = !slices.Contains([]string{"", "{}", "[]", "null", "0", "false"}, string(value))
	}
	if indent > h.indent && h.metaIndent < 0 {
		h.metaIndent = indent
	}
	if indent != h.indent && indent != h.metaIndent {
		return
	}
	key, value := keyValue(line)
	if indent == h.indent {
		h.metaIndent, h.inStatus = 0, string(key) == "status"
		switch string(key) {
		case "apiVersion":
			h.APIVersion = string(value)
		case "kind":
			h.Kind = string(value)
		case "metadata":
			h.metaIndent = -1
			h.addFlow(value)
		}
		return
	}
	switch string(key) {
	case "name":
		h.Name = string(value)
	case "namespace":
		h.Namespace = string(value)
	case "uid", "resourceVersion":
		h.Served = true
	case "continue":
		h.paged = len(value) > 0 && string(value) != "null"
	}
}

// addFlow reads metadata that stands on one line in braces, as people write it by hand.
func (h *yamlHead) addFlow(value []byte) {
	var meta struct{ Name, Namespace, UID, ResourceVersion string }
	if bytes.HasPrefix(value, []byte("{")) && !bytes.Contains(value, []byte("&")) && yaml.Unmarshal(value, &meta) == nil { // no anchors to expand
		h.Name, h.Namespace, h.Served = meta.Name, meta.Namespace, h.Served || meta.UID+meta.ResourceVersion != ""
	}
}

// scanYAML reads one document in block style, which is how all these tools write.
func scanYAML(r *reader) (d Doc) {
	doc := yamlHead{Item: Item{Offset: r.offset, Line: r.line, YAML: true}}
	var item *yamlHead
	endItem := func() {
		if item != nil {
			item.Size = r.offset - item.Offset
			d.Items, item = append(d.Items, item.Item), nil
		}
	}
	inItems, closed, dash := false, false, -1
	for ; len(r.piece) > 0; r.nextLine() {
		indent := indentOf(r.piece)
		line := r.piece[indent:]
		if len(line) == 0 || line[0] == '\n' || line[0] == '\r' || line[0] == '#' {
			continue
		}
		entry := bytes.HasPrefix(line, []byte("- "))
		if indent == 0 && !entry {
			key, value := keyValue(line)
			if key == nil || string(key) == "apiVersion" && doc.APIVersion != "" {
				break // "---", other text, or the next output
			}
			endItem()
			closed = closed || inItems && string(key) == "metadata"
			inItems = string(key) == "items"
			d.List = d.List || inItems && (len(value) == 0 || string(value) == "[]" || string(value) == "null")
		}
		switch {
		case inItems && entry && (dash < 0 || indent == dash):
			endItem()
			dash = indent
			n := 1 + indentOf(line[1:])
			item = &yamlHead{Item: Item{Offset: r.offset, Line: r.line, YAML: true}, indent: indent + n}
			item.add(item.indent, line[n:])
		case item != nil:
			item.add(indent, line)
		default:
			doc.add(indent, line)
		}
	}
	d.APIVersion, d.Kind, d.Paged = doc.APIVersion, doc.Kind, doc.paged
	// The kind and metadata of a list are written after its items: without them, the last item may be cut.
	if d.Cut = d.List && !strings.HasSuffix(doc.Kind, "List") && !closed; !d.Cut {
		endItem()
	}
	if doc.Name != "" {
		doc.Size = r.offset - doc.Offset
		d.List, d.Cut, d.Items = false, false, []Item{doc.Item}
	}
	return d
}

// Standalone turns the text of a YAML list item into a document with the same lines, in place.
func Standalone(text []byte) {
	if i := indentOf(text); bytes.HasPrefix(text[i:], []byte("- ")) {
		text[i] = ' '
	}
}

// Without returns YAML without the blocks under some keys, at any depth.
func Without(text []byte, keys ...string) []byte {
	out := make([]byte, 0, len(text))
	under := -1
lines:
	for line := range bytes.Lines(text) {
		indent := indentOf(line)
		if under >= 0 && (indent > under || len(bytes.TrimSpace(line)) == 0 || indent == under && line[indent] == '-') {
			continue
		}
		under = -1
		if key, value := keyValue(line[indent:]); key != nil && len(value) == 0 {
			for _, k := range keys {
				if string(key) == k {
					under = indent
					continue lines
				}
			}
		}
		out = append(out, line...)
	}
	return out
}
