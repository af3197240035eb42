package objects

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
)

// A question is what one list wants of the objects of a type.
type question[T any] struct {
	List[T]
	dec  func(v []byte) (*T, error) // must not keep v
	keep func(*T) bool              // nil: all
	head bool                       // dec reads the metadata alone
	held int                        // bytes of Items, roughly
}

// An excerpt is a part of an object, which takes less memory than the stored value.
type excerpt interface {
	// indirectBytes estimates what its strings, slices and maps hold.
	indirectBytes() int
}

// heldBytes estimates the memory of a list's item.
func heldBytes[T any](x *T, stored []byte) int {
	direct := int(reflect.TypeFor[Object[T]]().Size() + reflect.TypeFor[T]().Size())
	if e, ok := any(x).(excerpt); ok {
		return direct + e.indirectBytes()
	}
	return direct + len(stored)
}

// An asker is a question of any type.
type asker interface {
	full() bool
	take(it Item)
	end(total int64, more bool, unlisted bundle.Reason)
	Complete() bool
	Reason() bundle.Reason
	Unread(what string) string
}

// A selection is the objects that a list is made from.
type selection struct {
	Query
	// stored replaces Query in a database, where it is set.
	stored func() []etcdstore.Version
}

func (sel selection) records(st *etcdstore.Store) []etcdstore.Version {
	switch {
	case sel.stored != nil:
		return sel.stored()
	case sel.Sample > 0:
		return st.TypeSample(sel.Type, sel.Sample)
	}
	return st.TypeInFile(sel.Type, sel.Namespace, nil)
}

// ask reads objects of a type once, whatever number of questions there are, and
// holds one of them at a time. It does not read those that are encrypted.
func ask(s *Set, sel selection, qs ...asker) {
	if s.source != nil {
		askSource(s, sel.Query, qs)
		return
	}
	typ, list := sel.Type, sel.records(s.Store)
	total := s.Count(typ)
	wanted := list[:0]
	for _, v := range list {
		if v.Encrypted {
			for _, q := range qs {
				q.take(Item{Key: v.Key, Err: errEncrypted})
			}
			continue
		}
		wanted = append(wanted, v)
	}
	s.Store.LoadEach(wanted, MaxObject.Get(), func(v etcdstore.Version, r etcdstore.Record, err error) bool {
		err = s.loadError(err)
		for _, q := range qs {
			q.take(Item{Key: v.Key, Rev: v.Rev.Main, CreateRev: r.CreateRev, Ref: s.Ref(v), Value: r.Value, Err: err})
		}
		return slices.ContainsFunc(qs, func(q asker) bool { return !q.full() })
	})
	for _, q := range qs {
		q.end(total, !s.Store.Whole(), "")
	}
	if q := qs[0]; !q.Complete() && !s.Store.Lossy { // lost pages are a gap already
		reason := q.Reason()
		if q.full() && s.Store.Whole() {
			reason = bundle.LimitReached
		}
		s.omit(&bundle.MissingError{Evidence: string(bundle.KindStore), Reason: reason, Detail: q.Unread(etcdstore.Resource(typ))})
	}
}

// load reads one record into buf, where that is long enough.
func load(s *Set, v etcdstore.Version, buf []byte) (etcdstore.Record, error) {
	r, err := s.Store.LoadInto(buf, v, MaxObject.Get())
	return r, s.loadError(err)
}

// loadError says why a record could not be loaded, or returns nil.
func (s *Set) loadError(err error) error {
	switch {
	case errors.Is(err, etcdstore.ErrTooLarge):
		return tooLarge()
	case err != nil && s.DB != nil && s.DB.Changed():
		return errMoved
	}
	return err
}

// errMoved is no damage: a running etcd uses the pages of old records again.
var errMoved = errors.New("etcd has written to the file since it was opened")

func (q *question[T]) full() bool { return q.More }

func (q *question[T]) end(total int64, more bool, unlisted bundle.Reason) {
	q.Total, q.unlisted = total, unlisted
	q.More = q.More || more || unlisted != ""
	q.Items = byKey(q.Items)
	slices.Sort(q.Problems)
}

func (q *question[T]) take(it Item) {
	if q.held >= maxHeld {
		q.More = true
		return
	}
	var x *T
	err := it.Err
	if err == nil && !q.head && emptied(it.Value) {
		err = errEmptied
	}
	if err == nil {
		x, err = q.dec(it.Value)
	}
	switch {
	case errors.Is(err, errEncrypted):
		q.Encrypted++
	case err != nil:
		q.Failed++
		if errors.Is(err, errEmptied) {
			q.Emptied++
		} else if errors.Is(err, errMoved) {
			q.moved++
		}
		if len(q.Problems) < maxProblems {
			q.Problems = append(q.Problems, fmt.Sprintf("%s: %v", it.Key, err))
		}
	case x != nil && (q.keep == nil || q.keep(x)):
		q.held += heldBytes(x, it.Value)
		q.Items = append(q.Items, Object[T]{Key: it.Key, Rev: it.Rev, CreateRev: it.CreateRev, Ref: it.Ref, Value: x})
	}
}

// byKey sorts objects. They are large: their keys are sorted first, and each
// object moves once.
func byKey[T any](list []Object[T]) []Object[T] {
	from := make([]int32, len(list))
	for i := range from {
		from[i] = int32(i)
	}
	slices.SortFunc(from, func(a, b int32) int { return cmp.Compare(list[a].Key, list[b].Key) })
	for i := range from {
		first := list[i]
		for at := int32(i); ; {
			next := from[at]
			from[at] = at
			if next == int32(i) {
				list[at] = first
				break
			}
			list[at] = list[next]
			at = next
		}
	}
	return list
}
