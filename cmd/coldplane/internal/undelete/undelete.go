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
}

// A Cluster is what objects are recovered from.
type Cluster struct {
	History History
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
}

// An Export is the objects to create, and what is not among them.
type Export struct {
	request   Request
	documents []document // in the order of creation
	missing   []problem
	leftOut   map[omission][]identity
	warnings  []string // what to know before creating the objects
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
	f.mayBeDeleted = map[string]bool{}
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
	return f.export, nil
}

// consider exports the object of a key, or records why not.
func (f *finder) consider(key string) {
	id, ok := f.identify(key)
	if !ok || !f.selects(id) {
		return
	}
	if !f.gone(id) {
		if f.mayBeDeleted[key] && !isEphemeral(id.typ) {
			f.export.missing = append(f.export.missing, problem{id, errUndecided})
		} else {
			f.export.existing++
		}
		return
	}
	if isEphemeral(id.typ) && !f.asksByName(id) { // most deleted keys: not worth a read
		f.export.leaveOut(id, recreated)
		return
	}
	o := f.object(id)
	why := f.omission(o)
	if why == none {
		f.add(o)
		return
	}
	f.export.leaveOut(id, why)
	if why == secret && o.encrypted {
		f.export.encrypted++
	}
	if why == recreated {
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
		if o.typ.Key == namespaceKey {
			f.export.documents = append(f.export.documents, bareNamespace(o))
		}
		return
	}
	f.export.documents = append(f.export.documents, d)
	for _, id := range f.containers(o.identity) {
		if c := f.object(id); !c.exists() {
			f.add(c)
		}
	}
}

// Empty reports that no deleted object is exported or known to be missing.
func (x *Export) Empty() bool { return len(x.documents)+len(x.missing) == 0 }

// Complete reports that all that was asked for and found is exported, in its last version.
func (x *Export) Complete() bool {
	wantsSecrets := slices.ContainsFunc(x.request.Queries, func(q resources.Query) bool { return q.Type.Key == secretKey })
	return len(x.missing) == 0 && x.count(isOutdated) == 0 && !(wantsSecrets && len(x.leftOut[secret]) > 0)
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
