package resources

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/kubevalue"
)

// Field numbers in the protobuf of every Kubernetes object.
const (
	metadataField      = 1
	managedFieldsField = 17   // of the metadata
	unusedField        = 2047 // its tag is as long as that of managedFields
)

// Brief returns the value for a reader that has no use for managedFields, which are half
// the work of decoding a pod. The object may lack them.
func (v Value) Brief() Value {
	if kubevalue.FormOf(v.data) != kubevalue.Protobuf {
		return v
	}
	if v.mayBeScrubbed() { // with an unknown field it would not look scrubbed
		return v.WithoutManagedFields()
	}
	data := bytes.Clone(v.data)
	envelope, ok := kubevalue.Unwrap(data)
	if !ok {
		return v
	}
	number, typ, n := protowire.ConsumeTag(envelope.Object)
	if number != metadataField || typ != protowire.BytesType {
		return v
	}
	meta, _ := protowire.ConsumeBytes(envelope.Object[n:])
	for len(meta) > 0 {
		number, typ, n := protowire.ConsumeField(meta)
		if n < 0 {
			return v
		}
		if number == managedFieldsField && typ == protowire.BytesType {
			protowire.AppendTag(meta[:0], unusedField, typ) // decoders skip a field that they do not know
		}
		meta = meta[n:]
	}
	v.data = data
	return v
}
