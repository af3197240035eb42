// Package undelete turns the last versions of deleted Kubernetes objects into YAML that
// kubectl create accepts.
package undelete

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"coldplane/analyze/objects"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/cmd/coldplane/internal/undelete/atrest"
)

// A History has the known versions of each key, oldest first.
type History interface {
	Keys() iter.Seq[string]
	Versions(key string) []history.Version
	Value(history.Version) ([]byte, error)
	// Reachable returns the revisions whose state is known, in order. The latest is among them.
	Reachable() []history.Span
	Latest() int64
	At(revision int64) iter.Seq[history.Key]
	Gaps(revision int64) []history.Span
	UnaccountedDeletions() ([]history.RangeDeletion, error)
}

// A Cluster is what objects are recovered from.
type Cluster struct {
	History History
	Sources []history.Finding
	Prefix  string          // the API server's --etcd-prefix
	View    *resources.View // describes the types and dates the revisions
	Keys    *atrest.Keys    // or nil
}

// A Request says which deleted objects are wanted.
type Request struct {
	Namespace string            // "" for all, and for cluster-scoped objects
	Queries   []resources.Query // none for all types
	Since     time.Time         // of the deletion; zero for any
	Secrets   bool
	// Previous asks for the earlier content of objects that were deleted and created again.
	Previous bool
	// FromBackup asks for the objects that exist in the input, instead of the deleted ones.
	FromBackup bool
}

// An Export is the objects to create, and what is not among them.
type Export struct {
	request   Request
	documents []document // in the order of creation
	missing   []problem
	leftOut   map[omission][]identity
	warnings  []string // what to know before creating the objects
	unnamed   []string // why objects may be missing without a trace
	withheld  bool     // an object that a name asks for needs another flag
	existing  int      // objects that the request selects and that are not deleted
	encrypted int      // of the Secrets that are left out
	needsKeys bool     // something is unreadable without an encryption configuration
}

// A document is one object of the export.
type document struct {
	*object
	comments []string
	yaml     []byte
}

// A problem is an object that is wanted and cannot be exported.
type problem struct {
	identity
	err error
}

// A finder holds the state of one search.
type finder struct {
	Cluster
	Request
	catalog
	decoder *objects.Decoder
	objects map[string]*object // by key
	export  *Export

	completeAfter int64           // all writes after this revision are known
	mayBeDeleted  map[string]bool // keys whose tombstone may be lost
	matched       map[string]bool // TYPE/NAME of the objects that a name asks for
}

// Find collects the deleted objects that a request asks for.
func Find(ctx context.Context, c Cluster, r Request) (*Export, error) {
	decoder, err := objects.NewDecoder()
	if err != nil {
		return nil, err
	}
	f := &finder{Cluster: c, Request: r, catalog: newCatalog(c.View.Types()), decoder: decoder,
		objects: map[string]*object{}, export: &Export{request: r, leftOut: map[omission][]identity{}}}
	reachable := c.History.Reachable()
	f.completeAfter = reachable[len(reachable)-1].From
	f.mayBeDeleted, f.matched = map[string]bool{}, map[string]bool{}
	for k := range c.History.At(c.History.Latest()) {
		switch k.Reason {
		case history.MayHaveChanged, history.OnFreePage, history.UnknownOutcome, history.Outdated:
			f.mayBeDeleted[k.Key] = true
		}
	}
	for key := range c.History.Keys() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		f.consider(key)
	}
	slices.SortFunc(f.export.documents, func(a, b document) int {
		return cmp.Or(cmp.Compare(rank(a.typ), rank(b.typ)), cmp.Compare(a.key, b.key))
	})
	for _, q := range r.Queries {
		if r.FromBackup && q.Name != "" && !f.matched[q.Type.Key+"/"+q.Name] {
			f.export.missing = append(f.export.missing, problem{f.named(&q.Type, q.Namespace, q.Name), errAbsent})
		}
	}
	return f.export, f.findUnnamed()
}

// consider exports the object of a key, or records why not.
func (f *finder) consider(key string) {
	id, ok := f.identify(key)
	if !ok || !f.selects(id) {
		return
	}
	if f.asksByName(id) {
		f.matched[id.typ.Key+"/"+id.name] = true
	}
	if !f.gone(id) {
		if f.mayBeDeleted[key] && !isEphemeral(id.typ) {
			f.export.missing = append(f.export.missing, problem{id, errUndecided})
		} else if !f.considerPrevious(id) {
			f.export.existing++
		}
		return
	}
	if isEphemeral(id.typ) && !f.asksByName(id) { // most deleted keys: not worth a read
		f.export.leaveOut(id, recreated)
		return
	}
	o := f.object(id)
	if earlier := f.previous(id, o.versions); earlier != nil && !f.FromBackup && f.omission(o) == none && f.omission(earlier) != beforeSince && !f.sameContent(earlier, o) {
		if f.Previous && !o.added {
			o.added, earlier.replaced = true, false
			f.add(earlier)
			return
		}
		f.warn(o, []string{"An earlier object of this name was deleted too. To export that one, use its name and --previous."})
	}
	f.settle(o)
}

// settle exports a deleted object, or leaves it out on purpose.
func (f *finder) settle(o *object) {
	why := f.omission(o)
	if why == none {
		f.add(o)
		return
	}
	f.export.leaveOut(o.identity, why)
	if why == secret && o.encrypted {
		f.export.encrypted++
	}
	if why == recreated && !(o.replaced && f.sameContent(o, f.object(o.identity))) {
		f.warnOfDefaultAccount(o)
	}
}

// add exports an object once, with the namespace and the CRD that it needs.
func (f *finder) add(o *object) {
	if o.added {
		return
	}
	o.added = true
	d, err := f.render(o)
	if err != nil {
		f.export.missing = append(f.export.missing, problem{o.identity, err})
		if e, ok := errors.AsType[*atrest.Error](err); ok && e.Cause == atrest.NoConfiguration {
			f.export.needsKeys = true
		}
		if o.typ.Key == namespaceKey && !o.replaced {
			f.export.documents = append(f.export.documents, bareNamespace(o))
		}
		return
	}
	f.export.documents = append(f.export.documents, d)
	for _, id := range f.containers(o.identity) {
		if c := f.object(id); !c.exists() && !f.FromBackup {
			f.add(c)
		}
	}
}

// Empty reports that no deleted object is exported or known to be missing.
func (x *Export) Empty() bool { return len(x.documents)+len(x.missing)+len(x.unnamed) == 0 }

// Complete reports that all that was asked for and found is exported, in its last version.
func (x *Export) Complete() bool {
	wantsSecrets := slices.ContainsFunc(x.request.Queries, func(q resources.Query) bool { return q.Type.Key == secretKey })
	return len(x.missing)+len(x.unnamed) == 0 && !x.withheld && x.count(isOutdated) == 0 && !(wantsSecrets && len(x.leftOut[secret]) > 0)
}

func isOutdated(o *object) bool { return o.newer != nil }

// isUndated reports that the record of an object's deletion is gone.
func isUndated(o *object) bool { return len(o.versions) > 0 && o.versions[len(o.versions)-1].Estimated }

// count counts among the exported objects.
func (x *Export) count(match func(*object) bool) (n int) {
	for _, d := range x.documents {
		if match(d.object) {
			n++
		}
	}
	return n
}
