package yamlfile

import (
	"bytes"
	"encoding/json"

	"go.yaml.in/yaml/v3"
	sigsjson "sigs.k8s.io/json"

	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
)

// hideMasked replaces what the collector overwrote, so that At and String do not give it as text.
func (d *Doc) hideMasked(n *yaml.Node) {
	if n == nil {
		return
	}
	if v := masked.Value(n.Value); n.Kind == yaml.ScalarNode && v != n.Value {
		n.Value, d.masked = v, true
	}
	for i, c := range n.Content {
		if n.Kind != yaml.MappingNode || i%2 == 1 {
			d.hideMasked(c)
		}
	}
}

// JSON converts the document. Values that the collector overwrote read "$(MASKED)".
func (d *Doc) JSON() ([]byte, error) {
	b, err := d.Doc.JSON()
	if err != nil || !d.masked {
		return b, err
	}
	var v any
	if err := sigsjson.UnmarshalCaseSensitivePreserveInts(b, &v); err != nil {
		return nil, err
	}
	return json.Marshal(masked.Document(v))
}

// Decode converts the document into a Kubernetes type. If the collector overwrote a value that
// the type has a field for, the error is a *bundle.MissingError with the reason Redacted.
func (d *Doc) Decode(into any) error {
	if err := d.DecodeMasked(into); err != nil || !d.masked {
		return err
	}
	if b, err := json.Marshal(into); err != nil || bytes.Contains(b, []byte(masked.Unknown)) {
		return &bundle.MissingError{Evidence: d.ref.Origin, Node: d.ref.Node, Reason: bundle.Redacted, Detail: "the bundle masks values that the check needs", Ref: d.ref}
	}
	return nil
}

// DecodeMasked is Decode for a reader that deals with single unknown values: those that the
// collector overwrote read "$(MASKED)".
func (d *Doc) DecodeMasked(into any) error {
	if !d.masked {
		return d.Doc.Decode(into)
	}
	b, err := d.JSON()
	if err == nil && sigsjson.UnmarshalCaseSensitivePreserveInts(b, into) == nil {
		return nil
	}
	return d.Doc.Decode(into) // its error has the line
}
