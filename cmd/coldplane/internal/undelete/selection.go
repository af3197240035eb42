package undelete

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rescue/history"
)

// An omission is why a deleted object is left out on purpose.
type omission int

const (
	none omission = iota
	recreated
	ownerLeftOut
	finished
	deletedEarlier
	beforeSince
	stillTerminating
	erasedVolume
	notInBackup
	createdAlike
	createdAgain
	secret
)

// selects reports whether the request covers an object.
func (f *finder) selects(id identity) bool {
	if len(f.Queries) == 0 {
		return f.Namespace == "" || id.namespace == f.Namespace || id.typ.Key == namespaceKey && id.name == f.Namespace
	}
	return slices.ContainsFunc(f.Queries, id.matches)
}

// asksByName reports whether the request has the name of an object.
func (f *finder) asksByName(id identity) bool {
	return slices.ContainsFunc(f.Queries, func(q resources.Query) bool { return q.Name != "" && id.matches(q) })
}

func (id identity) matches(q resources.Query) bool {
	return q.Type.Key == id.typ.Key && (q.Namespace == "" || q.Namespace == id.namespace) && (q.Name == "" || q.Name == id.name)
}

// omission decides about a deleted object, once. Whether the request selects it plays no part.
func (f *finder) omission(o *object) omission {
	if o.omitted == nil {
		o.omitted = new(f.decide(o))
	}
	return *o.omitted
}

func (f *finder) decide(o *object) omission {
	named, byOwner := f.asksByName(o.identity), f.omissionByOwner(o)
	switch {
	case f.publishedByCluster(o):
		return recreated
	case f.FromBackup && !named && deleted(o.versions):
		return notInBackup
	case !f.Since.IsZero() && f.deletedBeforeSince(o):
		return beforeSince
	case f.Since.IsZero() && !named && f.deletedBeforeContainer(o):
		return deletedEarlier
	case !named && o.typ.Kind == "Node" && o.typ.Group == "":
		return recreated
	case !named && byOwner != none:
		return byOwner
	case !named && f.hasFinished(o):
		return finished
	case !named && f.Namespace == "" && f.inTerminatingNamespace(o):
		return stillTerminating
	case !named && !f.FromBackup && o.typ.Key == volumeKey && f.erased(o):
		return erasedVolume
	case !f.Secrets && (o.typ.Key == secretKey || o.typ.Kind == "Secret"):
		return secret
	}
	return none
}

// inTerminatingNamespace also holds for such a namespace itself. It may have been stuck for
// months, and nothing can be created in it.
func (f *finder) inTerminatingNamespace(o *object) bool {
	if o.namespace != "" {
		o = f.object(f.named(f.byKey[namespaceKey], "", o.namespace))
	}
	return o.typ.Key == namespaceKey && !deleted(o.versions) && !o.exists()
}

// deletedBeforeSince holds only where it is certain: etcd stores no times.
func (f *finder) deletedBeforeSince(o *object) bool {
	if len(o.versions) == 0 || !deleted(o.versions) {
		return false
	}
	t, ok := f.View.NotAfter(f.deletedBy(o))
	return ok && t.Unix() < f.Since.Unix()
}

// deletedBy returns a revision by which a deleted object was gone.
func (f *finder) deletedBy(o *object) int64 {
	end := o.versions[len(o.versions)-1]
	compacted := end.Estimated && end.Origin != history.Log && len(o.versions) > 1
	if compacted && o.versions[len(o.versions)-2].Revision < f.completeAfter { // a later deletion would be known
		return min(end.Revision, f.completeAfter)
	}
	return end.Revision
}

// deletedBeforeContainer reports that an object was gone or terminating when the last
// deletion of its namespace or CRD began, and was not deleted with the other of the two.
func (f *finder) deletedBeforeContainer(o *object) bool {
	by := o.terminating.Revision
	if by == 0 && len(o.versions) > 0 && deleted(o.versions) {
		by = f.deletedBy(o)
	}
	earlier := false
	for _, id := range f.containers(o.identity) {
		began := f.deletionBegan(f.object(id))
		if o.version.Created < began && began <= by {
			return false
		}
		earlier = earlier || 0 < by && by < began
	}
	return earlier
}

// deletionBegan returns a revision at or before the start of the last deletion of a namespace
// or CRD, also if it exists again. It is 0 if there was none.
func (f *finder) deletionBegan(c *object) int64 {
	if c.deletionBegan != nil {
		return *c.deletionBegan
	}
	last := &object{identity: c.identity, versions: c.versions}
	for c.exists() && !deleted(last.versions) {
		last.versions = last.versions[:len(last.versions)-1]
	}
	f.choose(last)
	// Without the write that began the deletion, only the version before it is a safe bound.
	began := last.version.Revision
	if f.beginsDeletion(last) {
		began = last.terminating.Revision
	} else if last.meta.DeletionTimestamp != nil {
		began = last.version.Created
	}
	c.deletionBegan = &began
	return began
}

// beginsDeletion reports that the first known terminating version of a namespace or CRD was
// written before any of its objects was deleted. Their controllers record their progress.
func (f *finder) beginsDeletion(c *object) bool {
	if c.terminating.Revision == 0 {
		return false
	}
	all, err := f.decode(c, c.terminating)
	if err != nil {
		return false
	}
	conditions := all.object("status").objects("conditions")
	if c.typ.Key == namespaceKey {
		return len(conditions) == 0 && all.object("spec")["finalizers"] != nil
	}
	return slices.ContainsFunc(conditions, func(c fields) bool { return c["type"] == "Terminating" && c["status"] == "True" })
}

// erased reports that a deleted volume's storage was deleted with it.
func (f *finder) erased(o *object) bool {
	pv, ok := decodeAs[corev1.PersistentVolume](f, o)
	return ok && pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete && pv.Spec.ClaimRef != nil
}
