package resources

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"sort"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/report"
)

// database is the backend for etcd and kine.
type database struct{ *objects.Set }

func (database) namespaced(t etcdstore.TypeStats) bool {
	return slices.ContainsFunc(t.Namespaces, func(n etcdstore.NamespaceStats) bool { return n.Namespace != "" })
}

func (d database) name(key []byte) etcdstore.Name { return etcdstore.Classify(d.Store.Prefix, key) }

// entry describes a record. A tombstone gives an entry without a value.
func (d database) entry(v etcdstore.Version) Entry {
	n := d.name([]byte(v.Key))
	e := Entry{Type: n.Type, Namespace: n.Namespace, Name: n.Object, Key: v.Key, Source: d.Ref(v)}
	if !v.Tombstone {
		e.Revision, e.Size, e.version = v.Rev.Main, v.Len, v
	}
	return e
}

// liveKeys returns the keys of a query's type and namespace that follow its After.
func (d database) liveKeys(q Query) []etcdstore.Version {
	if q.After == "" {
		live, _ := d.Store.TypeKeys(q.Type.Key, q.Namespace, math.MaxInt)
		return live
	}
	// A namespace's keys are sorted for every call, those of the whole type only once.
	live, _ := d.Store.TypeKeys(q.Type.Key, "", math.MaxInt)
	prefix := d.Store.Prefix + "/" + q.Type.Key + "/"
	if q.Namespace != "" {
		prefix += q.Namespace + "/"
	}
	live = live[sort.Search(len(live), func(i int) bool { return live[i].Key > q.After && live[i].Key >= prefix }):]
	return live[:sort.Search(len(live), func(i int) bool { return !strings.HasPrefix(live[i].Key, prefix) })]
}

func (d database) list(ctx context.Context, q Query, p *past) (List, error) {
	live := d.liveKeys(q)
	var l List
	if p != nil {
		changed, err := p.changes(ctx, d)
		if err != nil {
			return List{}, err
		}
		l = changed.list(d, q)
		if p.Deleted {
			live = nil
		}
	}
	unchanged := 0
	for _, v := range live {
		if p != nil && v.Rev.Main > p.Revision || q.Name != "" && d.name([]byte(v.Key)).Object != q.Name {
			continue
		}
		l.Entries = append(l.Entries, d.entry(v))
		if unchanged++; q.Limit > 0 && unchanged > q.Limit {
			break
		}
	}
	if p != nil {
		slices.SortFunc(l.Entries, func(a, b Entry) int { return cmp.Compare(a.Key, b.Key) })
	}
	return l, nil
}

func (d database) read(entries []Entry, _ bool) iter.Seq[Value] {
	return func(yield func(Value) bool) {
		scrubbed := d.DB.Scrubbed()
		for _, e := range entries {
			value := Value{Entry: e, err: ErrCompacted, scrubbed: scrubbed}
			if e.Size > 0 {
				r, err := d.Store.Load(e.version, objects.MaxObject.Get())
				value.data, value.err, value.first = r.Value, err, r.CreateRev == e.Revision
			}
			if !yield(value) {
				return
			}
		}
	}
}

func (d database) notice(q Query, m Moment, l List) string {
	if len(l.Entries) > 0 {
		return ""
	}
	return report.Visible(d.whyEmpty(q, m), 0)
}

const sinceCompaction = " since the last compaction"

func (d database) whyEmpty(q Query, m Moment) string {
	what := q.Type.Resource
	if q.Name != "" {
		what = fmt.Sprintf("%s %q", what, q.Name)
	}
	what = inNamespace(what, q.Namespace)
	if m.Deleted {
		return "no deleted " + what + sinceCompaction
	}
	if m.Revision > 0 {
		return fmt.Sprintf("no %s at revision %d", what, m.Revision)
	}
	similarIn := func(namespace string) func([]byte) bool {
		match := d.Store.MatchType(q.Type.Key, namespace)
		return func(key []byte) bool { return match(key) && strings.HasPrefix(d.name(key).Object, q.Name) }
	}
	if gone, _ := d.Store.Dead(1, similarIn(q.Namespace)); len(gone) > 0 {
		return fmt.Sprintf("no %s. %s was deleted at revision %d. Use --deleted to show it", what, d.entry(gone[0]).Name, gone[0].Rev.Main)
	}
	near, _ := d.Store.Select(1, similarIn(""))
	if len(near) == 0 && q.Name == "" {
		return ""
	}
	if len(near) == 0 {
		return "no " + what
	}
	e := d.entry(near[0])
	if e.Namespace == "" {
		return fmt.Sprintf("no %s. Did you mean %s?", what, e.Name)
	}
	return fmt.Sprintf("no %s. Found %s in namespace %s. Use -n NAMESPACE or -A", what, e.Name, e.Namespace)
}
