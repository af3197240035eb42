package resources

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"
)

// WithoutManagedFields returns the value with less to decode, for readers that do not need
// metadata.managedFields. Only protobuf is trimmed.
func (v Value) WithoutManagedFields() Value {
	const magic = "k8s\x00"
	if message, ok := bytes.CutPrefix(v.data, []byte(magic)); ok {
		// runtime.Unknown's raw, the object's metadata, and ObjectMeta's managedFields
		v.data = appendWithout([]byte(magic), message, 2, 1, 17)
	}
	return v
}

// appendWithout appends a message without the field at a path. What cannot be parsed is kept.
func appendWithout(out, message []byte, path ...protowire.Number) []byte {
	for len(message) > 0 {
		num, typ, n := protowire.ConsumeField(message)
		if n < 0 {
			break
		}
		if num != path[0] || typ != protowire.BytesType {
			out = append(out, message[:n]...)
		} else if len(path) > 1 {
			_, _, tag := protowire.ConsumeTag(message)
			inner, _ := protowire.ConsumeBytes(message[tag:])
			out = protowire.AppendBytes(append(out, message[:tag]...), appendWithout(nil, inner, path[1:]...))
		}
		message = message[n:]
	}
	return append(out, message...)
}
