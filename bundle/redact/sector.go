package redact

import (
	"bytes"
	"encoding/asn1"
	"encoding/pem"
	"reflect"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/text/lazyregexp"
)

// sectorBytes is the least that a failing disk replaces by something else. A shorter field
// cannot hold that without the object around it falling apart; a longer one that is kept
// must read as what it is.
const sectorBytes = 512

var pemBlock = lazyregexp.New(`-----BEGIN [A-Z0-9 ]{1,40}-----\r?\n(?:[A-Za-z0-9+/=]{1,76}\r?\n)+-----END [A-Z0-9 ]{1,40}-----`)

// soundPEM overwrites what of a long text is no signed structure of X.509 in PEM. Line ends
// stay, so that the sound blocks are read as before.
func soundPEM(b []byte) {
	if len(b) < sectorBytes || onlyCertificates(b) {
		return
	}
	source := bytes.Clone(b)
	for line := range bytes.Lines(b) {
		kubevalue.FillText(bytes.TrimRight(line, "\r\n"))
	}
	for _, m := range pemBlock.FindAllIndex(source, -1) {
		var signed struct {
			Content, Algorithm asn1.RawValue
			Signature          asn1.BitString
		}
		if block, _ := pem.Decode(source[m[0]:m[1]]); block != nil {
			if rest, err := asn1.Unmarshal(block.Bytes, &signed); err == nil && len(rest) == 0 {
				copy(b[m[0]:], source[m[0]:m[1]])
			}
		}
	}
}

// soundMessage returns an edit that overwrites a long message unless it reads as one of type
// t, or of t's elements; nil when that is no message.
func soundMessage(t reflect.Type) func([]byte) {
	type message interface{ Unmarshal([]byte) error }
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if !reflect.PointerTo(t).Implements(reflect.TypeFor[message]()) {
		return nil
	}
	return func(b []byte) {
		if len(b) >= sectorBytes && reflect.New(t).Interface().(message).Unmarshal(b) != nil {
			kubevalue.FillText(b) // no message either: the damage stays visible
		}
	}
}
