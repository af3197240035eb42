package resources

import (
	"bytes"
	"errors"
	"iter"
	"math"
	"strconv"
	"strings"
	"sync"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle/redact"
)

// ErrCompacted means that only the tombstone of an object is left.
var ErrCompacted = errors.New("deleted, and its last value is compacted")

var decoder = sync.OnceValues(objects.NewDecoder)

// A Value is an object that was read and is not decoded yet. It is valid only in the
// iteration that yields it. What its methods return stays valid.
type Value struct {
	Entry
	data  []byte
	err   error // why there is no data
	first bool

	scrubbed bool // its database is known to be
}

// Read reads the values of entries. They are all or some of one List, in its order.
func (v *View) Read(entries []Entry) iter.Seq[Value] { return v.backend.read(entries, true) }

// Object reads and decodes one object. For many, Read is faster.
func (v *View) Object(e Entry) (map[string]any, error) {
	for value := range v.Read([]Entry{e}) {
		return value.Object()
	}
	return nil, errors.New("not in the input")
}

// Len returns the size of the stored value in bytes, or 0 if there is none.
func (v Value) Len() int { return len(v.data) }

// First reports that the value is the one that created its key in a database.
func (v Value) First() bool { return v.first }

// Head decodes only the metadata, which is enough to select by labels.
func (v Value) Head() (objects.Head, error) {
	if v.err != nil {
		return objects.Head{}, v.err
	}
	return objects.ReadHead(v.data)
}

// Clone returns a value that stays valid.
func (v Value) Clone() Value {
	v.data = bytes.Clone(v.data)
	return v
}

// Lacks reports, without decoding, that no string in the object has a text of letters,
// digits and punctuation that JSON does not escape. It is false for an unreadable object.
func (v Value) Lacks(text string) bool {
	if v.err != nil || bytes.Contains(v.data, []byte(text)) {
		return false
	}
	e := etcdstore.FormatOf(v.data).Encoding
	return e == etcdstore.JSON || e == etcdstore.Protobuf
}

// Object decodes the object as the API server would return it, but with the values of
// Secrets masked. Whole numbers are int64, as in unstructured objects. The caller owns the map.
func (v Value) Object() (map[string]any, error) {
	if v.err != nil {
		return nil, v.err
	}
	dec, err := decoder()
	if err != nil {
		return nil, err
	}
	o, err := dec.Object(v.Type, v.data)
	if err != nil {
		return nil, err
	}
	normalize(o)
	// A claim is stored without a phase until it is bound. The API server defaults it when it reads.
	if status, ok := o["status"].(map[string]any); ok && v.Type == "persistentvolumeclaims" && status["phase"] == nil {
		status["phase"] = "Pending"
	}
	// Decoding gives every CSINode a status, which older releases do not have.
	if status, ok := o["status"].(map[string]any); ok && v.Type == "csinodes" && len(status) == 0 {
		delete(o, "status")
	}
	// The API server does not store the resourceVersion. It is the revision.
	if meta, ok := o["metadata"].(map[string]any); ok && v.Revision > 0 {
		meta["resourceVersion"] = strconv.FormatInt(v.Revision, 10)
	}
	return o, nil
}

// Encrypted reports whether the object is encrypted at rest.
func (v Value) Encrypted() bool { return etcdstore.FormatOf(v.data).Encoding == etcdstore.Encrypted }

// Remains tells which fields of the object a scrub has left.
func (v *View) Remains(value Value) *redact.Remains {
	scrubbed := false
	if db := v.set.DB; db != nil && db.Scrubbed() {
		in := db.File.Input.Verification
		scrubbed = db.File.Filtered() || in == nil || in.Header == nil || in.Header.Policy.Redaction != string(redact.LevelSecrets)
	}
	return redact.RemainsOf(value.Key, value.data, scrubbed)
}

// Redacted stands for what a scrub has overwritten.
const Redacted = "<redacted>"

// fillerPrefix is how a string that kubevalue.Fill has overwritten begins after a round trip
// through JSON, which replaces its first byte.
const fillerPrefix = "\ufffd\x7f"

// normalize replaces, in place, the whole numbers in decoded JSON with int64, and the
// control characters and filler of a scrubbed string with a word.
func normalize(v any) any {
	switch x := v.(type) {
	case float64:
		if x == math.Trunc(x) && math.Abs(x) < 1<<63 {
			return int64(x)
		}
	case string:
		if strings.HasPrefix(x, fillerPrefix) {
			return Redacted
		}
	case map[string]any:
		for name, field := range x {
			x[name] = normalize(field)
		}
	case []any:
		for i, item := range x {
			x[i] = normalize(item)
		}
	}
	return v
}
