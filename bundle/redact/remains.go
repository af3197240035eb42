package redact

import (
	"bytes"
	"reflect"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"coldplane/bundle/decode/kubevalue"
)

// Remains tells what a scrub has left of a stored object, or of one of its fields. An
// overwritten field still decodes, as an empty or a wrong value. The nil Remains is that of
// an object that was not scrubbed.
type Remains struct {
	isJSON bool
	json   *kubevalue.JSONPolicy
	proto  *kubevalue.Policy // nil: overwritten
	typ    reflect.Type      // of a message; nil for a kind without a list
	top    bool
}

var (
	valuesLevel    = sync.OnceValue(func() *Values { return NewValues(LevelValues, nil) })
	baseLevel      = sync.OnceValue(func() *Values { return newValues(LevelValues, baseKinds(), nil) })
	structureLevel = sync.OnceValue(func() *Values { return NewValues(LevelStructure, nil) })
	listedKinds    = sync.OnceValue(kinds)
)

// RemainsOf returns the remains of a stored value. scrubbed says that its store is known to
// have been scrubbed at LevelValues or above. Otherwise the value tells: it has a filler,
// and a second scrub changes nothing.
func RemainsOf(key string, value []byte, scrubbed bool) *Remains {
	if !scrubbed && !bytes.Contains(value, []byte("xx")) && !bytes.Contains(value, []byte("{  ")) {
		return nil
	}
	unchanged := func(v *Values) bool {
		again := bytes.Clone(value)
		v.Scrub([]byte(key), again)
		return bytes.Equal(again, value)
	}
	var v *Values // the strictest that can have left this value
	switch {
	case unchanged(structureLevel()):
		v = structureLevel()
	case unchanged(baseLevel()):
		v = baseLevel()
	case scrubbed || unchanged(valuesLevel()):
		v = valuesLevel()
	default:
		return nil
	}
	e, ok := kubevalue.Unwrap(value)
	if !ok {
		t, _ := typeOf(value, false)
		return &Remains{isJSON: true, json: v.jsonPolicy(t, []byte(key))}
	}
	r := &Remains{proto: v.policy(e.APIVersion, e.Kind, []byte(key)).proto, top: true}
	if v.level != LevelStructure {
		r.typ = listedKinds()[e.APIVersion+"/"+e.Kind].typ
	}
	return r
}

// Field returns the remains of a field, by its name in JSON, or of the value of a map's key.
// The elements of a list have the remains of the list.
func (r *Remains) Field(name string) *Remains {
	whole := &Remains{proto: &kubevalue.Policy{Action: kubevalue.Keep}}
	switch {
	case r == nil:
		return nil
	case r.isJSON:
		return &Remains{isJSON: true, json: r.json.Below([]byte(name))}
	case r.proto == nil, r.proto.Action == kubevalue.Keep:
		return r
	case r.proto.Action == kubevalue.MapKeys && r.proto.MapValue != nil:
		return &Remains{proto: r.proto.MapValue([]byte(name))}
	case r.top && name == "metadata":
		return &Remains{proto: r.proto.Field(1), typ: reflect.TypeFor[metav1.ObjectMeta]()}
	case r.top && (name == "apiVersion" || name == "kind"):
		return whole
	case r.proto.Action != kubevalue.Descend, r.typ == nil:
		return &Remains{}
	}
	numbers, typ, ok := fieldOf(r.typ, name)
	if !ok {
		return whole // it never had such a field
	}
	p := r.proto
	for _, n := range numbers[:len(numbers)-1] { // inlined structs
		if p = p.Field(n); p == nil {
			return &Remains{}
		}
	}
	if typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	if typ.Kind() <= reflect.Uint64 { // switches and numbers stay
		return whole
	}
	return &Remains{proto: p.Field(numbers[len(numbers)-1]), typ: typ}
}

// Names reports whether an object or a map still shows which fields it has. If not, a
// missing field is known to be unset only if its own remains hold nil.
func (r *Remains) Names() bool {
	switch {
	case r == nil:
		return true
	case r.isJSON:
		return r.json == nil || !r.json.Hide
	}
	return r.proto != nil && (r.proto.Action == kubevalue.Keep || r.proto.Action == kubevalue.MapKeys)
}

// Holds reports whether a decoded value is the original one. Of a map or a list, that says
// nothing about its members.
func (r *Remains) Holds(value any) bool {
	if r == nil {
		return true
	}
	kept, edited := r.proto != nil, r.proto != nil && r.proto.Edit != nil
	if r.isJSON {
		switch value.(type) {
		case string, int64, float64:
			kept = r.json != nil && r.json.Keep
			edited = kept && r.json.Edit != nil
		default:
			kept = r.Names()
		}
	}
	if s, ok := value.(string); ok && kept {
		return !strings.Contains(s, "xxx") && s != "xx" && !(edited && Withheld(s))
	}
	return kept
}

// Withheld reports whether an argument of a command, such as --name=value, holds a secret or
// is what Args left of one.
func Withheld(arg string) bool {
	flag, value, ok := strings.Cut(arg, "=")
	if !ok {
		return Masked([]byte(arg))
	}
	return strings.Contains(value, "xxx") || SecretFlag(flag) && !plainWord([]byte(value)) || String(arg) != arg ||
		Masked([]byte(value)) && !harmlessFlags().kept(strings.TrimLeft(flag, "-"))
}
