package rescue

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/cmd/coldplane/internal/undelete/atrest"
)

// A Deletion is an object of the snapshot that a controller would delete, because another is missing.
type Deletion struct {
	Key    string `json:"key"`
	Reason string `json:"reason"`
}

// A dependent is an object that exists only as long as one of its owners does.
type dependent struct {
	key, namespace string
	uid            types.UID
	owners         []metav1.OwnerReference
}

// An objectName is all that a reference and a key have in common.
type objectName struct{ namespace, name string }

// A census is what controllers would see of a snapshot.
type census struct {
	*planner
	uids       map[types.UID]bool
	opaque     map[objectName]bool // objects whose UID cannot be read, such as encrypted ones
	deleted    map[objectName]bool // by the cluster itself, so that their dependents are no loss
	dependents []dependent
	deletions  []Deletion
	encrypted  int
}

// controllerDeletions lists what the garbage collector, the pod garbage collector and the volume
// controller would delete. It also counts the objects that it cannot check, because they stay encrypted.
func (p *planner) controllerDeletions() (_ []Deletion, encrypted int, _ error) {
	c := &census{planner: p, uids: map[types.UID]bool{}, opaque: map[objectName]bool{}, deleted: map[objectName]bool{}, deletions: []Deletion{}}
	for key := range p.h.Keys() {
		if _, exists := p.h.KeyAt(key, p.Revision); !exists && slices.ContainsFunc(p.h.Versions(key), func(v history.Version) bool {
			return v.Deleted && !v.Estimated && v.Revision <= p.Revision
		}) {
			n := p.name(key)
			c.deleted[objectName{n.Namespace, n.Object}] = true
		}
	}
	var volumes []history.Version
	for v := range p.written {
		if typ := p.name(v.Key).Type; typ == "persistentvolumes" {
			volumes = append(volumes, v)
		} else if typ == "events" {
			continue
		}
		if err := c.add(v); err != nil {
			return nil, 0, err
		}
	}
	c.collectGarbage()
	for _, v := range volumes { // after the claims that the garbage collector takes
		c.release(v)
	}
	slices.SortStableFunc(c.deletions, func(a, b Deletion) int { return cmp.Compare(a.Key, b.Key) })
	return slices.CompactFunc(c.deletions, func(a, b Deletion) bool { return a.Key == b.Key }), c.encrypted, nil
}

func (c *census) add(v history.Version) error {
	value, err := c.value(v)
	if errors.As(err, new(*atrest.Error)) {
		c.encrypted++
	} else if err != nil {
		return err
	}
	n := c.name(v.Key)
	meta, ok := metadata(value)
	if !ok {
		c.opaque[objectName{n.Namespace, n.Object}] = true
		return nil
	}
	c.uids[meta.UID] = true
	if len(meta.OwnerReferences) > 0 {
		c.dependents = append(c.dependents, dependent{v.Key, n.Namespace, meta.UID, meta.OwnerReferences})
	}
	var pod corev1.Pod
	if e, ok := kubevalue.Unwrap(value); ok && n.Type == "pods" && pod.Unmarshal(e.Object) == nil && pod.Spec.NodeName != "" {
		if k, ok := c.h.KeyAt(c.prefix+"/minions/"+pod.Spec.NodeName, c.Revision); (!ok || !c.writes(k)) && !c.deleted[objectName{"", pod.Spec.NodeName}] {
			c.deletions = append(c.deletions, Deletion{v.Key, fmt.Sprintf("its Node %s is missing", pod.Spec.NodeName)})
		}
	}
	return nil
}

// metadata reads the ObjectMeta of any stored object. It is field 1 of every kind.
func metadata(value []byte) (meta metav1.ObjectMeta, ok bool) {
	if e, ok := kubevalue.Unwrap(value); ok {
		num, typ, n := protowire.ConsumeTag(e.Object)
		if n < 0 || num != 1 || typ != protowire.BytesType {
			return meta, false
		}
		b, n := protowire.ConsumeBytes(e.Object[n:])
		return meta, n >= 0 && meta.Unmarshal(b) == nil
	}
	var o struct{ Metadata metav1.ObjectMeta }
	ok = kubevalue.FormOf(value) == kubevalue.JSON && json.Unmarshal(value, &o) == nil
	return o.Metadata, ok
}

// collectGarbage deletes the objects that have no owner left, and then theirs.
func (c *census) collectGarbage() {
	for before := -1; before != len(c.dependents); {
		before = len(c.dependents)
		c.dependents = slices.DeleteFunc(c.dependents, func(d dependent) bool {
			if slices.ContainsFunc(d.owners, func(o metav1.OwnerReference) bool {
				return c.uids[o.UID] || slices.ContainsFunc([]objectName{{d.namespace, o.Name}, {"", o.Name}}, func(n objectName) bool { return c.opaque[n] || c.deleted[n] })
			}) {
				return false
			}
			delete(c.uids, d.uid)
			c.deletions = append(c.deletions, Deletion{d.key, fmt.Sprintf("its owner, %s %s, is missing or would be deleted", d.owners[0].Kind, d.owners[0].Name)})
			return true
		})
	}
}

// release deletes a bound volume whose claim is missing, if its policy says so.
func (c *census) release(v history.Version) {
	value, _ := c.value(v) // add has seen the error
	var pv corev1.PersistentVolume
	if e, ok := kubevalue.Unwrap(value); !ok || pv.Unmarshal(e.Object) != nil {
		return
	}
	claim, policy := pv.Spec.ClaimRef, pv.Spec.PersistentVolumeReclaimPolicy
	if claim == nil || claim.UID == "" || c.uids[claim.UID] || policy != corev1.PersistentVolumeReclaimDelete && policy != corev1.PersistentVolumeReclaimRecycle {
		return
	}
	if n := (objectName{claim.Namespace, claim.Name}); !c.opaque[n] && !c.deleted[n] {
		c.deletions = append(c.deletions, Deletion{v.Key, fmt.Sprintf("its claim %s/%s is missing, and the reclaim policy %s erases its data", claim.Namespace, claim.Name, policy)})
	}
}
