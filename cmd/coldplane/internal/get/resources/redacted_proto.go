package resources

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"iter"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"coldplane/bundle/decode/kubevalue"
)

// message marks in o the fillers of the protobuf message that it was decoded from.
func (m *marker) message(o map[string]any, b []byte, t reflect.Type, path []string) {
	fields, seen := protoFields(t), map[protowire.Number]int{}
	for number, content := range contents(b) {
		f, known := fields[number]
		index := seen[number]
		if !known {
			continue
		}
		seen[number]++
		at := append(path, f.name)
		switch {
		case f.inline && kubevalue.IsFiller(content):
			leaveOut(o, f.name)
			m.note(at)
		case f.inline:
			m.message(o, content, f.typ, path)
		case f.repeated:
			if list, _ := o[f.name].([]any); index < len(list) {
				list[index] = m.field(list[index], content, f, at)
			}
		default:
			if value := m.field(o[f.name], content, f, at); value != nil {
				o[f.name] = value
			} else if m.filler(content, at) {
				leaveOut(o, f.name)
			}
		}
	}
}

// field returns a decoded value with its marks.
func (m *marker) field(value any, content []byte, f protoField, path []string) any {
	o, isObject := value.(map[string]any)
	switch {
	case m.filler(content, path):
		return m.placeholder(f, path)
	case !isObject:
	case f.typ == reflect.TypeFor[metav1.FieldsV1]() && len(o) == 0 && bytes.HasSuffix(content, []byte(" }")):
		return map[string]any{Redacted: Redacted}
	case f.isObject:
		m.message(o, content, f.typ, path)
	case f.typ.Kind() == reflect.Map:
		entry := maps.Collect(contents(content))
		key := string(entry[1])
		// A Secret's values are notes by now.
		if text, ok := o[key].(string); ok && !strings.HasPrefix(text, "<") && m.filler(entry[2], append(path, key)) {
			o[key] = m.placeholder(protoField{typ: f.typ.Elem()}, path)
		}
	}
	return value
}

// filler reports whether a field was overwritten. In two bytes a filler looks like a value:
// "xx", or a message whose only number is 1 or true. There the allow-list decides.
func (m *marker) filler(content []byte, path []string) bool {
	if len(content) > 2 {
		return kubevalue.IsFiller(content)
	}
	if !kubevalue.IsFiller(content) && (len(content) < 2 || content[1] != 1) {
		return false
	}
	r := m.remains()
	for _, name := range path {
		r = r.Field(name)
	}
	return !r.Holds(nil)
}

// placeholder stands for an overwritten field. It is nil if the field's type has no room for one.
func (m *marker) placeholder(f protoField, path []string) any {
	switch kind := f.typ.Kind(); {
	case !m.typed, kind == reflect.String, f.typ == reflect.TypeFor[intstr.IntOrString]():
		return Redacted
	case kind == reflect.Map && f.typ.Elem().Kind() == reflect.String:
		return map[string]any{Redacted: Redacted}
	case f.typ == reflect.TypeFor[[]byte]():
		m.note(path)
		return base64.StdEncoding.EncodeToString([]byte(Redacted))
	}
	if m.note(path); f.isObject {
		return map[string]any{Redacted: Redacted}
	}
	return nil
}

func (m *marker) note(path []string) {
	if name := strings.Join(path, "."); !slices.Contains(m.paths, name) {
		m.paths = append(m.paths, name)
	}
}

// A protoField is a field of a type of k8s.io/api.
type protoField struct {
	name             string       // in JSON, or in Go if it is inline
	typ              reflect.Type // of one element
	inline, repeated bool
	isObject         bool // its JSON has the fields of typ, unlike that of a time or a quantity
}

var fieldsByType sync.Map

func protoFields(t reflect.Type) map[protowire.Number]protoField {
	if known, ok := fieldsByType.Load(t); ok {
		return known.(map[protowire.Number]protoField)
	}
	fields := map[protowire.Number]protoField{}
	for i := range t.NumField() {
		field := t.Field(i)
		_, tag, _ := strings.Cut(field.Tag.Get("protobuf"), ",")
		tag, _, _ = strings.Cut(tag, ",")
		number, err := strconv.Atoi(tag)
		if err != nil {
			continue
		}
		f := protoField{typ: field.Type}
		if f.repeated = f.typ.Kind() == reflect.Slice && f.typ.Elem().Kind() != reflect.Uint8; f.repeated || f.typ.Kind() == reflect.Pointer {
			f.typ = f.typ.Elem()
		}
		f.isObject = f.typ.Kind() == reflect.Struct && !reflect.PointerTo(f.typ).Implements(reflect.TypeFor[json.Marshaler]())
		if f.name, _, _ = strings.Cut(field.Tag.Get("json"), ","); f.name == "" {
			f.name, f.inline = field.Name, field.Anonymous && f.isObject
		}
		fields[protowire.Number(number)] = f
	}
	fieldsByType.Store(t, fields)
	return fields
}

// contents yields the length-delimited fields of a message, as far as it can be read.
func contents(message []byte) iter.Seq2[protowire.Number, []byte] {
	return func(yield func(protowire.Number, []byte) bool) {
		for b := message; len(b) > 0; {
			number, typ, n := protowire.ConsumeField(b)
			if n < 0 {
				return
			}
			_, _, tag := protowire.ConsumeTag(b)
			if content, _ := protowire.ConsumeBytes(b[tag:n]); typ == protowire.BytesType && !yield(number, content) {
				return
			}
			b = b[n:]
		}
	}
}
