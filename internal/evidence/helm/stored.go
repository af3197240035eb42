package helm

import (
	"bytes"
	"encoding/base64"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/kubevalue"
)

// stored is the Secret or ConfigMap of one revision.
type stored struct {
	status  string // its label
	payload []byte // data.release
	problem Problem
}

// Field numbers in k8s.io/api/core/v1/generated.proto, the same for both kinds, and in ObjectMeta.
const (
	metadataField = 1
	dataField     = 2
	labelsField   = 11
)

// unwrap reads a value as the API server stores it.
func unwrap(value []byte) (s stored) {
	switch kubevalue.FormOf(value) {
	case kubevalue.Encrypted:
		return stored{problem: Encrypted}
	case kubevalue.JSON:
		s = unwrapJSON(value)
	case kubevalue.Protobuf:
		e, ok := kubevalue.Unwrap(value)
		if !ok {
			return stored{problem: Damaged}
		}
		s.payload = entry(e.Object, dataField, "release")
		if num, typ, n := protowire.ConsumeTag(e.Object); num == metadataField && typ == protowire.BytesType {
			metadata, _ := protowire.ConsumeBytes(e.Object[n:])
			s.status = string(entry(metadata, labelsField, "status"))
		}
	default:
		if !overwritten(value) {
			return stored{problem: Damaged}
		}
	}
	if s.problem == "" && overwritten(s.payload) {
		s.problem = Redacted
	}
	return s
}

func unwrapJSON(value []byte) stored {
	var o struct {
		Kind     string
		Metadata struct{ Labels struct{ Status string } }
		Data     struct{ Release string }
	}
	if json.Unmarshal(value, &o) != nil {
		return stored{problem: Damaged}
	}
	s := stored{status: o.Metadata.Labels.Status, payload: []byte(o.Data.Release)}
	if o.Kind == "Secret" && !overwritten(s.payload) {
		var err error
		if s.payload, err = base64.StdEncoding.DecodeString(o.Data.Release); err != nil {
			s.problem = Redacted // the mask of a tool that exports objects
		}
	}
	return s
}

func entry(message []byte, field protowire.Number, key string) []byte {
	for k, v := range kubevalue.MapEntries(message, field) {
		if string(k) == key {
			return v
		}
	}
	return nil
}

// overwritten reports a payload that was scrubbed or removed.
func overwritten(payload []byte) bool {
	return len(bytes.TrimLeft(payload, "x")) == 0 || kubevalue.IsFiller(payload)
}
