// Package resources reads the Kubernetes objects of an input as kubectl addresses them: by
// type, namespace and name. It does so in the same way for a database and for saved YAML.
//
// Values of Secrets never leave the package.
package resources

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"sync"
	"time"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
)

// A View is the objects of a set at one revision, or those deleted by then. It never
// changes and is safe for concurrent use.
type View struct {
	set     *objects.Set
	backend backend
	types   func() []Type
	moment  Moment
	past    *past // nil for the latest state

	reference time.Time        // when the input was collected, if it says so
	lastWrite func() time.Time // zero if no write carries a time
	at        time.Time        // what the moment was asked for by, if by a time

	recoveredBelow int64 // see Recovered
}

// A backend is where the objects lie.
type backend interface {
	namespaced(etcdstore.TypeStats) bool
	list(context.Context, Query, *past) (List, error)
	// read may leave out managedFields and schemas unless whole is set.
	read(entries []Entry, whole bool) iter.Seq[Value]
	notice(Query, Moment, List) string
}

// A Moment selects a state of the objects. The zero value is the latest.
type Moment struct {
	Revision int64 // 0 for the latest
	Deleted  bool  // the objects deleted between the last compaction and Revision, with their last values
}

// New returns the view of the latest state of a set.
func New(set *objects.Set) *View {
	// No rule is asking, so there is no one to tell of gaps.
	set = set.Telling(func(*bundle.MissingError) {})
	v := &View{set: set, backend: database{set}}
	if set.Store == nil {
		v.backend = saved{set}
	}
	v.lastWrite = sync.OnceValue(v.findLastWrite)
	v.types = sync.OnceValue(v.findTypes)
	return v
}

// HasHistory reports whether the objects have revisions, as those in a database do.
func (v *View) HasHistory() bool { return v.set.Store != nil }

// ErrNoHistory means that the input has only one state of its objects.
var ErrNoHistory = errors.New("the objects have no revisions")

// A RevisionError means that a revision is outside the range that a database has.
type RevisionError struct{ Revision, Oldest, Latest int64 }

// Compacted reports whether the revision is too old, not too new.
func (e *RevisionError) Compacted() bool { return e.Revision <= e.Latest }

func (e *RevisionError) Error() string {
	if e.Compacted() {
		return fmt.Sprintf("revision %d has been compacted", e.Revision)
	}
	return fmt.Sprintf("revision %d is newer than this database", e.Revision)
}

// At returns the view of another moment. It fails with ErrNoHistory or a *RevisionError.
func (v *View) At(m Moment) (*View, error) {
	if m != (Moment{}) && !v.HasHistory() {
		return nil, ErrNoHistory
	}
	if st := v.set.Store; m.Revision != 0 && (m.Revision > st.MaxRev || m.Revision < st.Compacted()) {
		return nil, &RevisionError{m.Revision, st.Compacted(), st.MaxRev}
	}
	at := *v
	at.moment, at.past, at.at = m, nil, time.Time{}
	if m != (Moment{}) {
		at.past = &past{Moment: m}
	}
	return &at, nil
}

// Moment returns the moment that the view shows.
func (v *View) Moment() Moment { return v.moment }

// Revision returns the revision that the view shows, or 0 without history.
func (v *View) Revision() int64 {
	if v.moment.Revision == 0 && v.HasHistory() {
		return v.set.Store.MaxRev
	}
	return v.moment.Revision
}

// A Query selects objects of one type.
type Query struct {
	Type      Type
	Namespace string // "" for all
	Name      string // "" for all
	Limit     int    // of entries; 0 for all
	After     string // the key of the last entry of the previous page; "" for the first page
}

// An Entry says where an object is, without its value.
type Entry struct {
	Type            string // Type.Key
	Namespace, Name string
	Key             string     // as etcd has it, or would have it
	Revision        int64      // of the value; 0 without history, or if the value is compacted
	Tombstone       int64      // the revision that deleted the object, or 0
	Size            int        // bytes of the record in a database, key included
	Source          bundle.Ref // the key in a database, or the line in a file

	version etcdstore.Version
}

// A List is the answer to a query.
type List struct {
	// Entries are in key order for a database, as an API server lists them, and
	// otherwise by namespace and name.
	Entries []Entry
	// Truncated says that the query's limit, or the one on changed keys, left something out.
	Truncated bool
}

// List finds objects without reading their values. For the latest state it uses only the
// index in memory. For another moment the first call makes a pass over the database.
func (v *View) List(ctx context.Context, q Query) (List, error) {
	l, err := v.backend.list(ctx, q, v.past)
	if q.Limit > 0 && len(l.Entries) > q.Limit {
		l = List{l.Entries[:q.Limit], true}
	}
	return l, err
}

// Notice says why a list is empty or may be incomplete, and where the objects are if that
// is known. It is "" if there is no more to say than that a listing is empty.
// It is escaped for a terminal.
func (v *View) Notice(q Query, l List) string {
	notice := v.backend.notice(q, v.moment, l)
	if rest, ok := strings.CutSuffix(notice, sinceCompaction); ok && v.recoveredBelow > 0 {
		return rest + " in the database, its free pages or its log"
	}
	return notice
}

func inNamespace(what, namespace string) string {
	if namespace == "" {
		return what
	}
	return what + " in namespace " + namespace
}
