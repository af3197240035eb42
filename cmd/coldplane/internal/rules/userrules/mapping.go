package userrules

import (
	"reflect"
	"slices"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
)

// A mapping is a CEL map whose values are looked up when they are read, and may be unknown.
type mapping struct {
	view *view
	keys []string // that it is known to have
	more gap      // why it may have others; nil if it has not
	// find returns a value or a gap. The latter also for a key that it may have.
	find func(key string) (any, bool)
}

var _ traits.Mapper = (*mapping)(nil)

func (m *mapping) Find(key ref.Val) (ref.Val, bool) {
	if name, ok := key.(types.String); ok {
		if x, ok := m.find(string(name)); ok {
			return m.view.value(x), true
		}
	}
	return nil, false
}

func (m *mapping) Get(key ref.Val) ref.Val {
	if x, ok := m.Find(key); ok {
		return x
	}
	return types.NewErr("no such key: %v", key)
}

// Contains knows of a key even if its value is unknown.
func (m *mapping) Contains(key ref.Val) ref.Val {
	if name, ok := key.(types.String); ok && slices.Contains(m.keys, string(name)) {
		m.find(string(name)) // a flag becomes evidence
		return types.True
	}
	x, ok := m.Find(key)
	if types.IsError(x) {
		return x
	}
	return types.Bool(ok)
}

// allKeys is for operations that depend on every key.
func (m *mapping) allKeys() traits.Lister {
	if m.more != nil {
		m.view.value(m.more)
	}
	return types.NewStringList(types.DefaultTypeAdapter, m.keys)
}

// whole is for operations that depend on every value.
func (m *mapping) whole() traits.Mapper {
	values := map[ref.Val]ref.Val{}
	for it := m.Iterator(); it.HasNext() == types.True; {
		key := it.Next()
		values[key] = m.Get(key)
	}
	return types.NewRefValMap(types.DefaultTypeAdapter, values)
}

func (m *mapping) Size() ref.Val                               { return m.allKeys().Size() }
func (m *mapping) Iterator() traits.Iterator                   { return m.allKeys().Iterator() }
func (m *mapping) Equal(other ref.Val) ref.Val                 { return m.whole().Equal(other) }
func (m *mapping) ConvertToNative(t reflect.Type) (any, error) { return m.whole().ConvertToNative(t) }
func (m *mapping) ConvertToType(t ref.Type) ref.Val            { return m.whole().ConvertToType(t) }
func (m *mapping) Type() ref.Type                              { return types.MapType }
func (m *mapping) Value() any                                  { return m }
