package msg

import (
	"encoding/binary"
	"iter"
	"strings"
)

// A Text is English that carries the ID and the arguments of each message in it.
//
// It is a string type so that a constant is a Text: a message without arguments, which is its
// own ID. Write msg.Text("…") to let translators find it. Texts can be compared and joined
// with +, and package fmt prints their English. The bytes of a Text are an encoding, so convert
// with Plain and String, never with msg.Text(variable) or string(text).
type Text string

// marker begins an encoded message: its English, its ID and its arguments follow, each with
// its length in front. All other bytes of a Text are English.
const marker = "\x00"

// Plain makes a Text of a string from anywhere, such as a name in the evidence.
func Plain(s string) Text {
	if strings.Contains(s, marker) {
		return encode(s, "", nil)
	}
	return Text(s)
}

// String returns the English, without the IDs.
func (t Text) String() string {
	if !strings.Contains(string(t), marker) {
		return string(t)
	}
	var b strings.Builder
	for p := range t.parts() {
		b.WriteString(p.english)
	}
	return b.String()
}

// MarshalText writes the English.
func (t Text) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// Messages yields the English and the making of each message that has arguments: those of
// the text, and those in their arguments.
func (t Text) Messages() iter.Seq2[string, Message] {
	return func(yield func(string, Message) bool) { t.messages(yield) }
}

func (t Text) messages(yield func(string, Message) bool) bool {
	for p := range t.parts() {
		if p.id == "" {
			continue
		}
		m := Message{ID: p.id}
		for rest := p.args; rest != ""; {
			arg := Text(cutField(&rest))
			if !arg.messages(yield) {
				return false
			}
			m.Args = append(m.Args, arg.String())
		}
		if !yield(p.english, m) {
			return false
		}
	}
	return true
}

// An Error is a Text that is returned as an error.
type Error Text

func (e Error) Error() string { return Text(e).String() }

// Message returns the text, for Sprintf.
func (e Error) Message() Text { return Text(e) }

// A part is one message of a Text, or English without an ID.
type part struct{ english, id, args string }

func (t Text) parts() iter.Seq[part] {
	return func(yield func(part) bool) {
		for rest := string(t); rest != ""; {
			plain, encoded, found := strings.Cut(rest, marker)
			if plain != "" && !yield(part{english: plain}) || !found {
				return
			}
			rest = encoded
			if !yield(part{cutField(&rest), cutField(&rest), cutField(&rest)}) {
				return
			}
		}
	}
}

func encode(english, id string, args []Text) Text {
	var list []byte
	for _, arg := range args {
		list = appendField(list, string(arg))
	}
	return Text(appendField(appendField(appendField([]byte(marker), english), id), string(list)))
}

func appendField(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// cutField removes the first field from s. If s does not begin with one, all of it is returned.
func cutField(s *string) (field string) {
	length, n := binary.Uvarint([]byte((*s)[:min(len(*s), binary.MaxVarintLen64)]))
	if n <= 0 || length > uint64(len(*s)-n) {
		field, *s = *s, ""
		return field
	}
	field, *s = (*s)[n:n+int(length)], (*s)[n+int(length):]
	return field
}
