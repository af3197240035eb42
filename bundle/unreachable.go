package bundle

import (
	"encoding/json"

	"coldplane/bundle/archive"
)

// unreachable takes a layer that only records a failed connection. It makes no node, because
// rules and plans would take that for a machine without files.
func (op *opener) unreachable(l *layer) bool {
	var h archive.Header
	if json.Unmarshal(l.peek(archive.HeaderPath), &h) != nil || h.Unreachable == nil {
		return false
	}
	l.input.Detail = "no data: the node could not be collected"
	op.set.Unreachable = append(op.set.Unreachable, h)
	return true
}
