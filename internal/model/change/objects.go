package change

import (
	"bytes"
	"cmp"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/activity"
	"coldplane/internal/model/component"
	"coldplane/report"
)

const (
	sourceStore = "etcd"
	// SourceAudit is the source of the changes that an audit log shows.
	SourceAudit = "audit"

	// maxRead is how many objects of a type are read: those that were written last.
	maxRead = 200
	// sameWrite is how far the audit log and the database may disagree about the time of a write.
	sameWrite = time.Minute
)

// InCluster are the writes and deletions of the objects that the control plane depends on, the
// oldest first. It makes a pass only over a small database, and is always there.
var InCluster = &analyze.Fact[[]Change]{
	Name: "change.cluster", Scope: analyze.PerCluster, Ambient: true,
	Needs: []analyze.Need{objects.Any, activity.Changes},
	Compute: func(c *analyze.Ctx) ([]Change, error) {
		k := &cluster{namespaces: []string{systemNamespace}, created: firstInstalled(c)}
		var stored []Change
		if s, err := objects.Any.Get(c); err == nil {
			k.set, k.namespaces = s, vitalNamespaces(s)
			if ns, err := s.Namespace(systemNamespace); err == nil {
				k.created = ns.Value.CreationTimestamp.Time
				stored = []Change{{Changed: report.Changed{Type: Installation}, Time: k.created, Source: sourceStore, Component: component.Cluster, Ref: ns.Ref}}
			}
			stored = slices.Concat(stored, k.writes(), k.deletions())
		}
		all := merged(k.requests(c), stored)
		if k.set != nil {
			addEdits(c.Context(), k.set, all)
		}
		return sorted(all), nil
	},
}

type cluster struct {
	set        *objects.Set
	namespaces []string  // see vitalNamespaces
	created    time.Time // zero when not known
}

// firstInstalled is when the oldest node was installed, or zero.
func firstInstalled(c *analyze.Ctx) (first time.Time) {
	for _, n := range c.Nodes() {
		if t, _ := FileTimes.Of(c, n); t.first != nil && (first.IsZero() || t.installed.Before(first)) {
			first = t.installed
		}
	}
	return first
}

func (k *cluster) vital(namespace string) bool {
	return namespace == "" || slices.Contains(k.namespaces, namespace)
}

// installing reports whether a client's write is a part of the cluster's installation.
func (k *cluster) installing(client string, at time.Time) bool {
	return !k.created.IsZero() && at.Sub(k.created) <= installTime && installer.MatchString(client)
}

func (t objectType) change(action, namespace, name string, at time.Time, ref bundle.Ref) Change {
	return Change{Changed: report.Changed{Type: Object, Action: action, Kind: t.kind, Names: []string{path.Join(namespace, name)}},
		Time: at, Component: t.component, Source: sourceStore, Ref: ref}
}

// writes are what the metadata of the live objects shows.
func (k *cluster) writes() (out []Change) {
	for _, t := range objectTypes {
		for _, o := range k.heads(t) {
			out = append(out, k.writesOf(t, o.Value, o.Ref)...)
		}
	}
	return out
}

func (k *cluster) heads(t objectType) (out []objects.Object[objects.Head]) {
	switch {
	case k.set.Count(t.key) == 0:
		return nil
	case t.writers == nobody:
		return k.set.Deleting(t.key).Items
	case k.set.Store == nil:
		return k.set.HeadsWithin(t.key, k.namespaces).Items
	}
	keys := k.set.Store.TypeInFile(t.key, "", func(v etcdstore.Version) bool {
		namespace, _, namespaced := strings.Cut(v.Key[min(len(v.Key), len(k.set.Prefix())+len(t.key)+2):], "/")
		return !v.Encrypted && (!namespaced || k.vital(namespace))
	})
	slices.SortStableFunc(keys, func(a, b etcdstore.Version) int { return cmp.Compare(b.Rev.Main, a.Rev.Main) })
	for _, v := range keys[:min(len(keys), maxRead)] {
		if h, _, err := k.set.HeadOf(v); err == nil {
			out = append(out, objects.Object[objects.Head]{Ref: k.set.Ref(v), Value: &h})
		}
	}
	return out
}

// writesOf returns an object's creation, the last write of each field manager, and the start of its deletion.
func (k *cluster) writesOf(t objectType, h *objects.Head, ref bundle.Ref) (out []Change) {
	add := func(action, client string, at time.Time) {
		x := t.change(action, h.Namespace, h.Name, at, ref)
		x.Client = client
		out = append(out, x)
	}
	if h.Deleted != nil {
		add(deleted, "", *h.Deleted)
	}
	// A Node that joins is a change, although its kubelet creates it.
	if (len(h.Managers) == 0 && t.writers == anybody && !k.created.IsZero() || t.kind == "Node") && !k.installing("", h.Created) {
		add(created, "", h.Created)
	}
	const maxManagers = 32
	for _, m := range h.Managers[:min(len(h.Managers), maxManagers)] {
		switch {
		case t.routine(m.Name), k.installing(m.Name, m.Time):
		case t.kind == "Node" && installer.MatchString(m.Name) && m.Time.Sub(h.Created) <= installTime: // a part of its join
		case m.Time.Sub(h.Created) <= time.Second:
			add(created, m.Name, m.Time)
		default:
			add(written, m.Name, m.Time)
		}
	}
	return out
}

// deletions are the tombstones since etcd's last compaction, dated by the writes around them.
func (k *cluster) deletions() (out []Change) {
	db, types := k.set.Store, map[string]objectType{}
	var prefixes [][]byte
	for _, stats := range k.set.Types() {
		if i := slices.IndexFunc(objectTypes, func(t objectType) bool { return t.key == stats.Type }); i >= 0 && stats.Tombstones > 0 {
			types[stats.Type] = objectTypes[i]
			prefixes = append(prefixes, []byte(k.set.Prefix()+"/"+stats.Type+"/"))
		}
	}
	if db == nil || len(types) == 0 {
		return nil
	}
	dead, _ := db.Dead(math.MaxInt, func(key []byte) bool {
		return slices.ContainsFunc(prefixes, func(p []byte) bool { return bytes.HasPrefix(key, p) }) && k.vital(etcdstore.Classify(db.Prefix, key).Namespace)
	})
	for _, v := range dead {
		if at, ok := k.set.Clock().At(v.Rev.Main); ok {
			name := etcdstore.Classify(db.Prefix, []byte(v.Key))
			x := types[name.Type].change(deleted, name.Namespace, name.Object, at, k.set.Ref(v))
			x.Estimated = true
			out = append(out, x)
		}
	}
	return out
}

var actions = map[activity.Operation]string{activity.Created: created, activity.Updated: written, activity.Deleted: deleted}

// requests are the changes in the audit logs.
func (k *cluster) requests(c *analyze.Ctx) (out []Change) {
	h, err := activity.Changes.Get(c)
	if err != nil {
		return nil
	}
	add := func(r *activity.Change) {
		x := objectType{kind: r.Kind()}.change(actions[r.Operation], r.Object.Namespace, r.Object.Name, r.Time, r.Ref)
		x.Source, x.User, x.Client, x.request = SourceAudit, r.User, r.Agent, r.Text()
		x.Unconfirmed = !r.Confirmed && r.Operation != activity.Created
		out = append(out, x)
	}
	for _, r := range h.Changes {
		if r.Notable() || k.vital(r.Object.Namespace) && !k.installing(r.Agent, r.Time) {
			add(&r)
		}
		if r.Operation == activity.Deleted && r.Rival != nil {
			add(r.Rival)
		}
	}
	return out
}

// merged adds to the requests the stored changes that none of them accounts for.
func merged(requests, stored []Change) []Change {
	type write struct{ kind, name, action string }
	times := map[write][]time.Time{}
	for _, r := range requests {
		w := write{r.Kind, r.Names[0], r.Action}
		times[w] = append(times[w], r.Time)
	}
	return append(requests, slices.DeleteFunc(stored, func(x Change) bool {
		return x.Type == Object && slices.ContainsFunc(times[write{x.Kind, x.Names[0], x.Action}], func(at time.Time) bool {
			return at.Sub(x.Time).Abs() <= sameWrite || x.Estimated && at.Before(x.Time) // finalizers delay a tombstone
		})
	})...)
}
