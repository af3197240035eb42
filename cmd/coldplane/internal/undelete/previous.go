package undelete

import (
	"reflect"
	"slices"

	"coldplane/cmd/coldplane/internal/rescue/history"
)

// previous returns the object that had a name before the last one that has or had it, or nil.
func (f *finder) previous(id identity, versions []history.Version) *object {
	o := &object{identity: id, replaced: true}
	for i := len(versions) - 1; i > 0 && o.versions == nil; i-- {
		switch before, v := versions[i-1], versions[i]; {
		case v.Deleted:
		case before.Deleted:
			if rejected := before.Estimated && i > 1 && !f.replaces(o, versions[i-2], v); !rejected {
				o.versions = versions[:i]
			}
		case v.Created != before.Created && f.replaces(o, before, v): // the deletion is compacted
			o.versions = append(slices.Clone(versions[:i]), history.Version{Key: id.key, Revision: v.Created, Deleted: true, Estimated: true, Origin: history.Database})
		}
	}
	if o.versions == nil {
		return nil
	}
	f.choose(o)
	return o
}

// replaces reports that two versions of a key are of different objects. A log does not show when an object was created.
func (f *finder) replaces(o *object, before, after history.Version) bool {
	a, errA := f.metadata(o, before)
	b, errB := f.metadata(o, after)
	if errA == nil && errB == nil {
		return a.UID != b.UID
	}
	return after.Origin != history.Log && !after.Lost && after.Created > before.Revision
}

// considerPrevious accounts for a deleted object whose name is in use again, and reports whether there is one.
func (f *finder) considerPrevious(id identity) bool {
	if isEphemeral(id.typ) {
		return false
	}
	o := f.previous(id, f.History.Versions(id.key))
	if o == nil {
		return false
	}
	switch why := f.omission(o); {
	case why == recreated, why == beforeSince:
	case f.sameContent(o, f.object(id)):
		o.omitted = new(createdAlike)
	case !f.Previous:
		o.omitted = new(createdAgain)
		f.export.withheld = f.export.withheld || f.asksByName(id)
	}
	f.settle(o)
	return true
}

// sameContent compares two objects without the fields that the cluster sets.
func (f *finder) sameContent(a, b *object) bool {
	x, errX := f.content(a)
	y, errY := f.content(b)
	if errX != nil || errY != nil || isOutdated(a) || isOutdated(b) {
		return false
	}
	clean(a.typ.Key, x)
	clean(b.typ.Key, y)
	return reflect.DeepEqual(x, y)
}

func isReplaced(o *object) bool { return o.replaced }
