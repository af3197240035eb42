package kubevalue

import (
	"bytes"
	"errors"
	"iter"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

// An Action is what happens to a field's content.
type Action uint8

// Actions.
const (
	Overwrite Action = iota // the zero value: nothing of it stays
	Keep                    // stays, after Options.Check has looked at it
	Descend                 // a message: Fields decide
	MapKeys                 // a map: keys stay, MapValue decides about values
	EmptyJSON               // bytes that readers parse as JSON: become an empty object
)

// A Policy decides about one field and what is below it. The zero Policy
// overwrites. Numbers and booleans always stay, strings and bytes only where a
// Policy says so.
type Policy struct {
	Action Action
	Fields []*Policy // Descend: by field number; the others are overwritten
	// MapValue decides about the value of a map's key; nil overwrites all. A
	// returned nil overwrites.
	MapValue func(key []byte) *Policy
	// Text says that a field that is kept is a string. One that holds the tag of a map's
	// value has swallowed its neighbours, by a damaged tag or length, and is overwritten.
	Text bool
	// Edit, when set on a field that is kept, may overwrite parts of it in place.
	Edit func(content []byte)
}

// Field is the policy of a field of a message, nil where there is none.
func (p *Policy) Field(n protowire.Number) *Policy {
	if int(n) >= len(p.Fields) {
		return nil
	}
	return p.Fields[n]
}

// SetField sets the policy of a field of a message.
func (p *Policy) SetField(n protowire.Number, f *Policy) {
	if more := int(n) + 1 - len(p.Fields); more > 0 {
		p.Fields = append(p.Fields, make([]*Policy, more)...)
	}
	p.Fields[n] = f
}

// Options of Scrub.
type Options struct {
	// Check overwrites suspicious parts of a kept content in place and reports
	// whether it did. It may not change the length.
	Check func(content []byte) bool
	// Key may overwrite, in place, a key of a JSON object that is not kept.
	Key func(key []byte)
}

// Limits of the walk.
const (
	MaxDepth = 100
	// MaxValue is the largest value that is taken apart; larger ones are
	// overwritten whole.
	MaxValue = 8 << 20
)

// mapValueTag stands before the value of a map's entry; as a character it is a control code.
const mapValueTag = 2<<3 | byte(protowire.BytesType)

var errWire = errors.New("not a message")

// ScrubMessage overwrites the fields of a message in place. On an error the
// message may be changed in part and must be overwritten whole by the caller.
func ScrubMessage(b []byte, p *Policy, o Options) error { return o.message(b, p, 0) }

func (o *Options) message(b []byte, p *Policy, depth int) error {
	if depth > MaxDepth {
		return errWire
	}
	var last protowire.Number
	for len(b) > 0 {
		num, typ, n := protowire.ConsumeTag(b)
		if n < 0 {
			return errWire
		}
		b = b[n:]
		if typ != protowire.BytesType {
			if typ != protowire.VarintType { // stored kinds have no other numbers
				return errWire
			}
			n := protowire.ConsumeFieldValue(num, typ, b)
			if n < 0 {
				return errWire
			}
			b = b[n:]
			continue
		}
		content, n := protowire.ConsumeBytes(b)
		if n < 0 {
			return errWire
		}
		b = b[n:]
		policy := p.Field(num)
		// Fields are written in the order of their numbers. A late 1 or 2 is of an entry of a
		// map that damage has opened.
		if last = max(last, num); num <= 2 && num < last {
			policy = nil
		}
		if err := o.field(content, policy, depth); err != nil {
			return err
		}
	}
	return nil
}

func (o *Options) field(content []byte, p *Policy, depth int) error {
	if p == nil || wasFilled(content) {
		Fill(content)
		return nil
	}
	switch p.Action {
	case Keep:
		o.keep(content, p)
	case Descend:
		return o.message(content, p, depth+1)
	case MapKeys:
		return o.mapEntry(content, p, depth+1)
	case EmptyJSON:
		FillJSON(content)
	default:
		Fill(content)
	}
	return nil
}

// mapEntry is one entry of a map: {1 key, 2 value}.
func (o *Options) mapEntry(b []byte, p *Policy, depth int) error {
	var key, val []byte
	for len(b) > 0 {
		num, typ, n := protowire.ConsumeTag(b)
		if n < 0 {
			return errWire
		}
		b = b[n:]
		if typ != protowire.BytesType {
			n := protowire.ConsumeFieldValue(num, typ, b)
			if n < 0 || typ != protowire.VarintType {
				return errWire
			}
			b = b[n:]
			continue
		}
		c, n := protowire.ConsumeBytes(b)
		if n < 0 {
			return errWire
		}
		b = b[n:]
		switch {
		case num == 1 && key == nil:
			key = c
		case num == 2 && val == nil:
			val = c
		default:
			Fill(c)
		}
	}
	var vp *Policy
	if p.MapValue != nil {
		vp = p.MapValue(key)
	}
	o.keep(key, &Policy{Text: true})
	if val == nil {
		return nil
	}
	return o.field(val, vp, depth)
}

// keep leaves a content as it is unless Check finds something in it. What was
// found is overwritten; if the content was a message and no longer is, all of it
// goes.
func (o *Options) keep(content []byte, p *Policy) {
	if p.Text && bytes.IndexByte(content, mapValueTag) >= 0 {
		Fill(content)
		return
	}
	if p.Edit != nil {
		p.Edit(content)
	}
	if o.Check == nil {
		return
	}
	before := isMessage(content, 0)
	if o.Check(content) && before && !isMessage(content, 0) {
		Fill(content)
	}
}

// isMessage reports whether b can be read as a message.
func isMessage(b []byte, depth int) bool {
	for len(b) > 0 {
		num, typ, n := protowire.ConsumeTag(b)
		if n < 0 || typ == protowire.StartGroupType || typ == protowire.EndGroupType || depth > MaxDepth {
			return false
		}
		m := protowire.ConsumeFieldValue(num, typ, b[n:])
		if m < 0 {
			return false
		}
		b = b[n+m:]
	}
	return true
}

// MapEntries yields keys and values of the map that is a field of a message, as far as
// the message can be read. They are parts of b.
func MapEntries(b []byte, field protowire.Number) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		for entry := range Contents(b, field) {
			if !yield(lastContent(entry, 1), lastContent(entry, 2)) {
				return
			}
		}
	}
}

// Contents yields the length-delimited fields of a number. They are parts of b.
func Contents(b []byte, want protowire.Number) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for b := b; len(b) > 0; {
			num, typ, n := protowire.ConsumeField(b)
			if n < 0 {
				return
			}
			if num == want && typ == protowire.BytesType {
				_, _, tag := protowire.ConsumeTag(b)
				if content, _ := protowire.ConsumeBytes(b[tag:]); !yield(content) {
					return
				}
			}
			b = b[n:]
		}
	}
}

func lastContent(b []byte, want protowire.Number) (content []byte) {
	for content = range Contents(b, want) {
	}
	return content
}

// RenewTime returns spec.renewTime of a Lease in whole seconds, and zero for any other value.
func RenewTime(value []byte) time.Time {
	const spec, renewTime, secondsTag = 2, 4, 1 << 3
	e, ok := Unwrap(value)
	if !ok || e.Kind != "Lease" {
		return time.Time{}
	}
	stamp, tagged := bytes.CutPrefix(lastContent(lastContent(e.Object, spec), renewTime), []byte{secondsTag})
	seconds, n := protowire.ConsumeVarint(stamp)
	if !tagged || n < 0 || seconds >= 1<<36 {
		return time.Time{}
	}
	return time.Unix(int64(seconds), 0).UTC()
}

// UID returns metadata.uid of a value of form Protobuf, and "" for any other.
func UID(value []byte) string {
	const metadata, uid = 1, 5
	e, _ := Unwrap(value)
	return string(lastContent(lastContent(e.Object, metadata), uid))
}
