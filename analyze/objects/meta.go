package objects

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/kubevalue"
)

// A Head is an object's metadata and its Secret type, read without decoding the
// rest: for types nobody has a decoder for, and for Secrets, whose data must not
// be touched.
type Head struct {
	Name, Namespace, UID string
	Created              time.Time
	Deleted              *time.Time
	Generation           int64
	Finalizers           []string
	Labels               map[string]string
	SecretType           string // of a Secret
	Managed              int    // bytes of managedFields
	LastApplied          int    // bytes of kubectl's last-applied-configuration
	AppliedVersion       string // apiVersion in it
	Annotations          int    // bytes of all annotation values
	ManagedBySystem      int    // of Managed: the entries of Kubernetes' own components
	Managers             []Manager
	Owner                OwnerRef // the first of its ownerReferences
}

func (h *Head) indirectBytes() int {
	const entry = 128 // a label, manager or finalizer of the usual length
	return len(h.Name) + len(h.Namespace) + len(h.UID) + entry*(len(h.Labels)+len(h.Managers)+len(h.Finalizers))
}

// A Manager is one entry of managedFields.
type Manager struct {
	Name, Operation, APIVersion string
	Time                        time.Time
	Subresource                 string // such as status; "" for the object itself
}

// System reports that the manager is one of Kubernetes' own components.
func (m Manager) System() bool {
	switch m.Name {
	case "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "k3s", "kubelite":
		return true
	}
	return false
}

func (h *Head) addManager(m Manager, size int) {
	h.Managers = append(h.Managers, m)
	if m.System() {
		h.ManagedBySystem += size
	}
}

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// ReadHead reads the metadata of any stored object.
func ReadHead(v []byte) (Head, error) {
	if len(v) > MaxObject.Get() {
		return Head{}, tooLarge()
	}
	switch etcdstore.FormatOf(v).Encoding {
	case etcdstore.Protobuf:
		b, ok := raw(v)
		if !ok {
			return Head{}, errFormat
		}
		return protoHead(b)
	case etcdstore.JSON:
		return jsonHead(v)
	case etcdstore.Encrypted:
		return Head{}, errEncrypted
	}
	return Head{}, errFormat
}

// HeadOf reads the metadata of a record's object, without the rest of it where it
// is long. size is that of the whole value.
func (s *Set) HeadOf(v etcdstore.Version) (h Head, size int, err error) {
	w := window{r: s.Store.File()}
	if w.open(v) {
		if meta, ok := w.field(w.object, 1); ok && meta.to-meta.from <= int64(MaxObject.Get()) {
			b := make([]byte, meta.to-meta.from)
			if n, err := w.r.ReadAt(b, meta.from); n < len(b) {
				return h, 0, err
			}
			if !h.read(b) {
				err = errFormat
			}
			return h, int(w.value.to - w.value.from), err
		}
	}
	r, err := load(s, v, nil)
	if err != nil {
		return h, 0, err
	}
	h, err = ReadHead(r.Value)
	return h, len(r.Value), err
}

// eachField calls fn for every field of a message; false when it is none.
func eachField(b []byte, fn func(num protowire.Number, v []byte, n uint64)) bool {
	for len(b) > 0 {
		num, typ, m := protowire.ConsumeTag(b)
		if m < 0 {
			return false
		}
		b = b[m:]
		switch typ {
		case protowire.BytesType:
			v, m := protowire.ConsumeBytes(b)
			if m < 0 {
				return false
			}
			fn(num, v, 0)
			b = b[m:]
		case protowire.VarintType:
			n, m := protowire.ConsumeVarint(b)
			if m < 0 {
				return false
			}
			fn(num, nil, n)
			b = b[m:]
		default:
			if m = protowire.ConsumeFieldValue(num, typ, b); m < 0 {
				return false
			}
			b = b[m:]
		}
	}
	return true
}

// protoTime reads a meta/v1 Time or MicroTime: seconds 1, nanos 2.
func protoTime(b []byte) (t time.Time) {
	var sec, nano uint64
	if eachField(b, func(num protowire.Number, _ []byte, n uint64) {
		switch num {
		case 1:
			sec = n
		case 2:
			nano = n
		}
	}) && sec > 0 && sec < 1<<36 {
		t = time.Unix(int64(sec), int64(nano%1e9)).UTC()
	}
	return t
}

// protoHead reads ObjectMeta (field 1 of every kind; fields by
// k8s.io/apimachinery/pkg/apis/meta/v1/generated.proto) and Secret.type (3).
func protoHead(b []byte) (Head, error) {
	var h Head
	var meta []byte
	if !eachField(b, func(num protowire.Number, v []byte, _ uint64) {
		switch {
		case num == 1 && meta == nil:
			meta = v
		case num == 3 && len(v) < 256:
			h.SecretType = string(v)
		}
	}) || !h.read(meta) {
		return h, errFormat
	}
	return h, nil
}

// read takes what an ObjectMeta says; false when it is none.
func (h *Head) read(meta []byte) bool {
	return eachField(meta, func(num protowire.Number, v []byte, n uint64) {
		switch num {
		case 1:
			h.Name = string(v)
		case 3:
			h.Namespace = string(v)
		case 5:
			h.UID = string(v)
		case 7:
			h.Generation = int64(n)
		case 8:
			h.Created = protoTime(v)
		case 9:
			t := protoTime(v)
			h.Deleted = &t
		case 11:
			k, val := mapEntry(v)
			if h.Labels == nil {
				h.Labels = map[string]string{}
			}
			h.Labels[string(k)] = string(val)
		case 12:
			k, val := mapEntry(v)
			h.Annotations += len(val)
			if string(k) == lastApplied {
				h.LastApplied, h.AppliedVersion = len(val), appliedVersion(string(val))
			}
		case 13:
			if h.Owner.Name == "" {
				kind, _ := field(v, 1)
				name, _ := field(v, 3)
				h.Owner = OwnerRef{string(kind), string(name)}
			}
		case 14:
			h.Finalizers = append(h.Finalizers, string(v))
		case 17:
			h.Managed += len(v)
			var m Manager
			eachField(v, func(num protowire.Number, v []byte, _ uint64) {
				switch num {
				case 1:
					m.Name = string(v)
				case 2:
					m.Operation = string(v)
				case 3:
					m.APIVersion = string(v)
				case 4:
					m.Time = protoTime(v)
				case 8:
					m.Subresource = string(v)
				}
			})
			h.addManager(m, len(v))
		}
	})
}

// appliedVersion is the apiVersion of an object as kubectl wrote it down:
// fields are sorted, so it comes first.
func appliedVersion(text string) string {
	rest, ok := strings.CutPrefix(text, `{"apiVersion":"`)
	v, _, end := strings.Cut(rest, `"`)
	if !ok || !end || len(v) > 256 {
		return ""
	}
	return v
}

func mapEntry(b []byte) (k, v []byte) {
	eachField(b, func(num protowire.Number, x []byte, _ uint64) {
		switch num {
		case 1:
			k = x
		case 2:
			v = x
		}
	})
	return k, v
}

func jsonHead(v []byte) (Head, error) {
	var m struct {
		Meta
		Generation    json.RawMessage   `json:"generation"`
		ManagedFields []json.RawMessage `json:"managedFields"`
	}
	meta, ok := member(v, "metadata")
	if !ok {
		return Head{}, errFormat
	}
	if meta != nil {
		if err := json.Unmarshal(meta, &m); err != nil {
			return Head{}, err
		}
	}
	typ, _ := member(v, "type")
	h := Head{Name: m.Name, Namespace: m.Namespace, UID: m.UID, Created: m.CreationTimestamp, Deleted: m.DeletionTimestamp,
		Finalizers: m.Finalizers, Labels: m.Labels, SecretType: strings.Trim(string(typ), `"`), LastApplied: len(m.Annotations[lastApplied]),
		AppliedVersion: appliedVersion(m.Annotations[lastApplied])}
	h.Generation, _ = strconv.ParseInt(string(m.Generation), 10, 64) // 0 without one
	if len(m.OwnerReferences) > 0 {
		h.Owner = m.OwnerReferences[0]
	}
	for _, a := range m.Annotations {
		h.Annotations += len(a)
	}
	for _, r := range m.ManagedFields {
		h.Managed += len(r)
		var e struct {
			Manager, Operation, APIVersion, Subresource string
			Time                                        time.Time
		}
		if json.Unmarshal(r, &e) == nil {
			h.addManager(Manager{e.Manager, e.Operation, e.APIVersion, e.Time, e.Subresource}, len(r))
		}
	}
	return h, nil
}

// Heads reads the metadata of the live objects of a type.
func (s *Set) Heads(typ, namespace string) List[Head] { return s.HeadsWhere(typ, namespace, nil) }

// HeadsWhere is Heads, and keeps only those that keep accepts (nil: all).
func (s *Set) HeadsWhere(typ, namespace string, keep func(*Head) bool) List[Head] {
	return heads(s, selection{Query: Query{Type: typ, Namespace: namespace, Whole: true}}, func(v []byte) (*Head, error) {
		h, err := ReadHead(v)
		if typ != "secrets" {
			h.SecretType = ""
		}
		return &h, err
	}, keep)
}

// HeadsWithin is Heads for the objects that are in one of some namespaces or in none, without the types of Secrets.
func (s *Set) HeadsWithin(typ string, namespaces []string) List[Head] {
	return heads(s, selection{Query: Query{Type: typ, Within: namespaces, Whole: true}}, func(v []byte) (*Head, error) {
		h, err := ReadHead(v)
		h.SecretType = ""
		return &h, err
	}, func(h *Head) bool { return h.Namespace == "" || slices.Contains(namespaces, h.Namespace) })
}

// HeadsNamed reads the metadata of the objects of a type whose names begin with a prefix.
func (s *Set) HeadsNamed(typ, prefix string) List[Head] {
	return heads(s, selection{Query: Query{Type: typ, Prefix: prefix}}, func(v []byte) (*Head, error) {
		h, err := ReadHead(v)
		return &h, err
	}, func(h *Head) bool { return strings.HasPrefix(h.Name, prefix) })
}

func heads(s *Set, sel selection, dec func([]byte) (*Head, error), keep func(*Head) bool) List[Head] {
	q := &question[Head]{dec: dec, keep: keep, head: true}
	ask(s, sel, q)
	return q.List
}

// Deleting are the heads of the objects of a type that are being deleted, without
// finalizers whose names were overwritten.
func (s *Set) Deleting(typ string) List[Head] {
	ending := selection{Query{Type: typ, Mentions: []string{"deletionTimestamp"}}, func() []etcdstore.Version {
		return s.Store.TypeInFile(typ, "", func(v etcdstore.Version) bool { return !v.Lasting })
	}}
	return heads(s, ending, func(v []byte) (*Head, error) {
		if len(v) > 0 && v[0] == '{' && !bytes.Contains(v, []byte("deletionTimestamp")) {
			return nil, nil
		}
		h, err := ReadHead(v)
		h.SecretType = ""
		h.Finalizers = slices.DeleteFunc(h.Finalizers, func(f string) bool { return kubevalue.IsFiller([]byte(f)) || strings.Trim(f, "x") == "" })
		return &h, err
	}, func(h *Head) bool { return h.Deleted != nil })
}
