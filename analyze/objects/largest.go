package objects

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
)

// A Large is an object with its size in etcd. Of one from a Source only Key and Size are
// known, and Size is what the API server's encoding makes of the object.
type Large struct {
	etcdstore.KeyStats
	Ref  bundle.Ref
	Head Head // zero when it cannot be read
}

// Largest returns the objects of at least some bytes, the largest first.
func (s *Set) Largest(least int64) (out []Large) {
	if s.source == nil {
		for _, k := range s.Store.Largest {
			if k.Size < least {
				continue
			}
			l := Large{KeyStats: k, Ref: s.DB.AtKey(k.Key, k.Rev.Main)}
			if v, ok := s.Store.Latest(k.Key); ok {
				if h, _, err := s.HeadOf(v); err == nil {
					l.Head = h
				}
			}
			out = append(out, l)
		}
		return out
	}
	d, err := NewDecoder()
	if err != nil {
		return nil
	}
	for _, t := range s.Types() {
		s.source.Each(Query{Type: t.Type, AtLeast: int(least), Whole: true}, func(it Item) bool {
			if size := d.storedSize(it.Value); it.Err == nil && size >= least {
				h, _ := ReadHead(it.Value)
				out = append(out, Large{etcdstore.KeyStats{Key: it.Key, Size: size}, it.Ref, h})
			}
			return len(out) < maxKept
		})
	}
	slices.SortStableFunc(out, func(a, b Large) int { return cmp.Compare(b.Size, a.Size) })
	return out
}

// storedSize is the length of a JSON object as the API server stores it: as protobuf if
// its type is built in, and otherwise as compact JSON.
func (d *Decoder) storedSize(v []byte) int64 {
	var typ struct{ APIVersion, Kind string }
	if json.Unmarshal(v, &typ) != nil {
		return 0
	}
	if x, err := d.scheme.New(schema.FromAPIVersionAndKind(typ.APIVersion, typ.Kind)); err == nil && json.Unmarshal(v, x) == nil {
		if m, ok := x.(interface{ Size() int }); ok {
			return int64(m.Size())
		}
	}
	var compact bytes.Buffer
	if json.Compact(&compact, v) != nil {
		return 0
	}
	return int64(compact.Len())
}
