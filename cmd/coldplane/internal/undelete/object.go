package undelete

import (
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	sigsjson "sigs.k8s.io/json"

	"coldplane/analyze/objects"
	"coldplane/bundle/decode/kubevalue"
	"coldplane/cmd/coldplane/internal/rescue/history"
)

var (
	errLost       = errors.New("its value is not in the input")
	errAbsent     = errors.New("it is not in the backup")
	errUndecided  = errors.New("the input does not show whether it was deleted")
	errUnproven   = errors.New("nothing shows that etcd stored the value that was found")
	errUnreadable = errors.New("its value is damaged or in an unsupported format")
)

// An object is what the versions of a key say.
type object struct {
	identity
	versions []history.Version

	version   history.Version   // the one to export
	meta      metav1.ObjectMeta // of version, without managedFields and annotations
	err       error             // why there is no such version
	newer     *newerVersion     // one that would be better and cannot be read
	encrypted bool
	replaced  bool // another object has its name now

	// terminating is the first known version of the last object of this name that has a
	// deletionTimestamp. Its revision is 0 if there is none.
	terminating history.Version

	deletionBegan *int64    // see finder.deletionBegan
	omitted       *omission // see finder.omission
	added         bool
}

type newerVersion struct {
	history.Version
	err error
}

// deleted reports that the key is gone, or was never seen.
func deleted(versions []history.Version) bool {
	return len(versions) == 0 || versions[len(versions)-1].Deleted
}

// exists reports that the object is in the cluster and is not being deleted.
func (o *object) exists() bool { return !deleted(o.versions) && o.terminating.Revision == 0 }

// gone reports that an object is deleted, or will be together with its namespace or CRD.
// Whatever is wanted from a backup is taken to be.
func (f *finder) gone(id identity) bool {
	if f.FromBackup && f.selects(id) || deleted(f.History.Versions(id.key)) {
		return true
	}
	doomed := f.containers(id)
	if id.typ.Key == namespaceKey || id.typ.Key == crdKey {
		doomed = append(doomed, id)
	}
	return slices.ContainsFunc(doomed, func(container identity) bool {
		c := f.object(container)
		if deleted(c.versions) { // objects do outlast a namespace whose finalizer was removed
			return len(c.versions) > 0 && f.mayBeDeleted[id.key]
		}
		return !c.exists()
	})
}

// object reads the metadata of an object, once.
func (f *finder) object(id identity) *object {
	o := f.objects[id.key]
	if o == nil {
		o = &object{identity: id, versions: f.History.Versions(id.key)}
		f.choose(o)
		f.objects[id.key] = o
	}
	return o
}

// choose finds the last version from before the deletion began. If that cannot be read, a
// terminating version is closer to it than an older one.
func (f *finder) choose(o *object) {
	found := false
	for i, v := range slices.Backward(o.versions) {
		if v.Deleted {
			continue
		}
		if found && (o.versions[i+1].Deleted || v.Created != o.version.Created && !v.Lost) {
			break // an earlier object of this name
		}
		meta, err := f.metadata(o, v)
		// A deletion raises the generation by one. More means that changes are missing.
		if found && (err != nil || meta.DeletionTimestamp == nil && meta.Generation+1 < o.meta.Generation) {
			break
		}
		if err != nil {
			if o.newer == nil {
				o.newer = &newerVersion{v, err}
			}
			continue
		}
		meta.ManagedFields, meta.Annotations = nil, nil
		o.version, o.meta, found = v, meta, true
		if meta.DeletionTimestamp == nil {
			break
		}
		if !recreatedAfter(o.versions[i:]) {
			o.terminating, o.newer = v, nil // later versions only take the object apart
		}
	}
	switch {
	case found:
	case o.newer != nil:
		o.err, o.newer = o.newer.err, nil
	default:
		o.err = errLost
	}
}

// recreatedAfter reports that a deletion among the versions is followed by another object.
func recreatedAfter(versions []history.Version) bool {
	return slices.ContainsFunc(versions[:len(versions)-1], func(v history.Version) bool { return v.Deleted })
}

// value returns a version of an object, decrypted.
func (f *finder) value(o *object, v history.Version) ([]byte, error) {
	if v.Lost {
		return nil, errLost
	} else if v.Unproven {
		return nil, errUnproven
	}
	stored, err := f.History.Value(v)
	if err != nil {
		return nil, err
	}
	if len(stored) > objects.MaxObject.Get() {
		return nil, errors.New("its value is larger than the limit object-bytes")
	}
	o.encrypted = o.encrypted || kubevalue.FormOf(stored) == kubevalue.Encrypted
	return f.Keys.Decrypt(o.key, stored)
}

// metadata decodes no more than the metadata of a version, which needs no schema.
func (f *finder) metadata(o *object, v history.Version) (metav1.ObjectMeta, error) {
	value, err := f.value(o, v)
	if err != nil {
		return metav1.ObjectMeta{}, err
	}
	var partial metav1.PartialObjectMetadata
	if envelope, ok := kubevalue.Unwrap(value); ok {
		err = partial.Unmarshal(envelope.Object)
	} else {
		err = sigsjson.UnmarshalCaseSensitivePreserveInts(value, &partial)
	}
	// Free pages have no checksums, so a value may not be what its key says.
	if err != nil || partial.Name != o.name || partial.Namespace != o.namespace {
		return metav1.ObjectMeta{}, errUnreadable
	}
	return partial.ObjectMeta, nil
}

// decode returns all fields of a version.
func (f *finder) decode(o *object, v history.Version) (fields, error) {
	value, err := f.value(o, v)
	if err != nil {
		return nil, err
	}
	return f.decoder.Unmasked(value)
}

// decodeAs returns the chosen version of an object as a type of k8s.io/api.
func decodeAs[T any](f *finder, o *object) (typed T, ok bool) {
	if o.err != nil {
		return typed, false
	}
	all, err := f.decode(o, o.version)
	return typed, err == nil && runtime.DefaultUnstructuredConverter.FromUnstructured(all, &typed) == nil
}
