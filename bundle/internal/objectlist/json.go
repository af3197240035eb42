package objectlist

import (
	"bytes"
	"encoding/json"
)

// opensJSON tells an object or an array of objects from a prompt such as "[root@cp1 ~]#".
func opensJSON(line []byte) bool {
	rest := bytes.TrimSpace(line[1:])
	return line[0] == '{' || line[0] == '[' && (len(rest) == 0 || rest[0] == '{' || rest[0] == ']')
}

type jsonHead struct {
	APIVersion, Kind string
	Metadata         struct{ Name, Namespace, UID, ResourceVersion, Continue string }
	Status           filled
}

// filled is whether compact JSON has a field with a value. Generated manifests have a
// status too, but only with zero values.
type filled bool

func (f *filled) UnmarshalJSON(b []byte) error {
	for found := true; found && !bool(*f); {
		_, b, found = bytes.Cut(b, []byte(`":`))
		*f = len(b) > 1 && (b[0] == '"' && b[1] != '"' || b[0] == 't' || b[0] >= '1' && b[0] <= '9')
	}
	return nil
}

func (h jsonHead) item(offset, end int64, line int) Item {
	m := h.Metadata
	return Item{APIVersion: h.APIVersion, Kind: h.Kind, Namespace: m.Namespace, Name: m.Name, Served: m.UID != "" || m.ResourceVersion != "" || bool(h.Status),
		Offset: offset, Size: end - offset, Line: line}
}

// scanJSON reads one top-level value. It holds one item at a time, and the text around the items.
func scanJSON(r *reader, limit int) (d Doc) {
	var (
		outer, item     []byte
		depth           int
		itemsAt         int // the depth inside the array of items; 0 outside it
		quoted, escaped bool
		start, line     = r.offset, r.line
		itemStart       int64
		itemLine        int
	)
	for len(r.piece) > 0 {
		for i, c := range r.piece {
			inItem, closed := itemsAt > 0 && depth > itemsAt, false
			switch {
			case escaped:
				escaped = false
			case quoted:
				escaped, quoted = c == '\\', c != '"'
			case c == ' ' || c == '\n' || c == '\t' || c == '\r':
				continue
			case c == '"':
				quoted = true
			case c == '[' && (depth == 0 || depth == 1 && bytes.HasSuffix(outer, []byte(`"items":`))):
				depth++
				itemsAt, d.List, d.Array, outer = depth, true, depth == 1, append(outer, c)
				continue
			case c == '{' || c == '[':
				if itemsAt > 0 && depth == itemsAt {
					inItem, item, itemStart, itemLine = true, item[:0], r.offset+int64(i), r.line
				}
				depth++
			case c == '}' || c == ']':
				if depth == itemsAt {
					itemsAt = 0
				}
				depth--
				closed = true
			}
			if inItem && len(item) < limit {
				item = append(item, c)
			} else if itemsAt == 0 && len(outer) < limit {
				outer = append(outer, c)
			}
			if !closed {
				continue
			}
			var h jsonHead
			end := r.offset + int64(i) + 1
			switch {
			case inItem && depth == itemsAt:
				if json.Unmarshal(item, &h) != nil {
					d.Cut = true
				} else {
					d.Items = append(d.Items, h.item(itemStart, end, itemLine))
				}
			case depth == 0:
				d.Cut = outer[0] == '{' && json.Unmarshal(outer, &h) != nil || d.Cut
				d.APIVersion, d.Kind, d.Paged = h.APIVersion, h.Kind, h.Metadata.Continue != ""
				if d.List = d.List || bytes.Contains(outer, []byte(`"items":null`)); h.Metadata.Name != "" {
					d.List, d.Items = false, []Item{h.item(start, end, line)}
				}
				r.skip(i + 1)
				return d
			}
		}
		r.skip(len(r.piece))
	}
	d.Cut = true
	return d
}
