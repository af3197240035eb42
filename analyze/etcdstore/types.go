package etcdstore

import (
	"cmp"
	"slices"
	"strings"
	"sync"
)

// A typeIndex has the live keys by type: rules ask for one type after the other.
type typeIndex struct {
	names [sumsOf][]string // by entry.typ
	once  sync.Once
	of    map[string]*typeKeys
}

type typeKeys struct {
	live   []entryID
	once   sync.Once
	sorted []Version // by key

	grouping    sync.Once
	byNamespace map[string][]entryID
}

// inNamespace spares a walk through all keys of a type for each namespace.
func (s *Store) inNamespace(k *typeKeys, typ, namespace string) []entryID {
	k.grouping.Do(func() {
		k.byNamespace = map[string][]entryID{}
		prefix := s.Prefix + "/" + typ + "/"
		for _, id := range k.live {
			rest, ofType := strings.CutPrefix(s.slot(id).key, prefix)
			if name, _, namespaced := strings.Cut(rest, "/"); ofType && namespaced {
				k.byNamespace[name] = append(k.byNamespace[name], id)
			}
		}
	})
	return k.byNamespace[namespace]
}

// An entryID is an entry's number in its part of the key table, followed by partBits for that part.
// The index has one for each live key, so it is small and holds no pointer.
type entryID uint64

func (s *Store) slot(id entryID) slot {
	t := &s.table.part[id%parts]
	e := t.at(int(id / parts))
	return slot{t.name(e), e.recOff, e}
}

// A slot is a live key and where its newest record lies.
type slot struct {
	key string
	off int64
	e   *entry
}

// TypeKeys returns the live keys of a type, e.g. "pods", in one namespace or, with
// an empty one, in all, in key order. The list is shared: it must not be changed.
func (s *Store) TypeKeys(typ, namespace string, limit int) (list []Version, more bool) {
	byKey := func(a, b Version) int { return cmp.Compare(a.Key, b.Key) }
	if namespace != "" {
		list = s.TypeInFile(typ, namespace, nil)
		slices.SortFunc(list, byKey)
	} else if k := s.keysOf(typ); k != nil {
		k.once.Do(func() {
			k.sorted = make([]Version, len(k.live))
			for i, id := range k.live {
				x := s.slot(id)
				k.sorted[i] = version(x.key, x.e)
			}
			slices.SortFunc(k.sorted, byKey)
		})
		list = k.sorted
	}
	if len(list) > limit {
		return list[:limit:limit], true
	}
	return slices.Clip(list), false
}

// TypeInFile returns those live keys of a type that want accepts (nil: all), in the
// order in which the records lie in the file, which is how they are read fastest.
func (s *Store) TypeInFile(typ, namespace string, want func(Version) bool) []Version {
	k := s.keysOf(typ)
	if k == nil {
		return nil
	}
	ids := k.live
	if namespace != "" {
		ids = s.inNamespace(k, typ, namespace)
	}
	var list []slot
	if want == nil {
		list = make([]slot, 0, len(ids))
	}
	for _, id := range ids {
		if x := s.slot(id); want == nil || want(version(x.key, x.e)) {
			list = append(list, x)
		}
	}
	slices.SortFunc(list, func(a, b slot) int { return cmp.Compare(a.off, b.off) })
	return versions(list)
}

// TypeSample returns about n live keys of a type, whichever they are, by the
// revision they were written at. The newest is among them.
func (s *Store) TypeSample(typ string, n int) []Version {
	k := s.keysOf(typ)
	if k == nil || len(k.live) == 0 {
		return nil
	}
	var list []slot
	var newest slot
	step := uint64(len(k.live)/(n+1) + 1)
	for _, id := range k.live {
		main := s.table.part[id%parts].at(int(id / parts)).main
		if newest.e == nil || main > newest.e.main {
			newest = s.slot(id)
		}
		// Mixed first: revisions may have a rhythm.
		if uint64(main)*0x9e3779b97f4a7c15>>32%step == 0 {
			list = append(list, s.slot(id))
		}
	}
	list = append(list, newest)
	slices.SortFunc(list, func(a, b slot) int { return cmp.Or(cmp.Compare(a.e.main, b.e.main), cmp.Compare(a.off, b.off)) })
	return versions(slices.Compact(list))
}

func (s *Store) keysOf(typ string) *typeKeys {
	s.types.once.Do(s.indexTypes)
	return s.types.of[typ]
}

func versions(list []slot) []Version {
	out := make([]Version, len(list))
	for i, x := range list {
		out[i] = version(x.key, x.e)
	}
	return out
}

func (s *Store) indexTypes() {
	s.types.of = map[string]*typeKeys{}
	for _, t := range s.Types {
		if t.Type != Foreign {
			s.types.of[t.Type] = &typeKeys{live: make([]entryID, 0, t.Live)}
		}
	}
	for p := range s.table.part {
		t := &s.table.part[p]
		names := s.types.names[p%sumsOf]
		of := make([]*typeKeys, len(names))
		for i, name := range names {
			of[i] = s.types.of[name]
		}
		for i := range t.n {
			e := t.at(i)
			if e.dead() {
				continue
			}
			k := of[e.typ]
			if e.typ == 0 {
				typ, _, _ := split(s.Prefix, t.key(e))
				k = s.types.of[string(typ)]
			}
			if k != nil {
				k.live = append(k.live, entryID(i)*parts+entryID(p))
			}
		}
	}
}
