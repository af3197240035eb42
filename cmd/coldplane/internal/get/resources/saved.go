package resources

import (
	"context"
	"fmt"
	"iter"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/report"
)

// saved is the backend for an objects.Source, such as the YAML in a support bundle.
type saved struct{ *objects.Set }

func (s saved) entry(typ string, it objects.Item) Entry {
	n := etcdstore.Classify(s.Prefix(), []byte(it.Key))
	return Entry{Type: typ, Namespace: n.Namespace, Name: n.Object, Key: it.Key, Source: it.Ref}
}

func (s saved) namespaced(t etcdstore.TypeStats) (yes bool) {
	s.Source().Each(objects.Query{Type: t.Type, KeysOnly: true}, func(it objects.Item) bool {
		yes = s.entry(t.Type, it).Namespace != ""
		return false
	})
	return yes
}

func (s saved) list(ctx context.Context, q Query, _ *past) (List, error) {
	var l List
	skip := q.After != ""
	s.Source().Each(objects.Query{Type: q.Type.Key, Namespace: q.Namespace, Name: q.Name, KeysOnly: true}, func(it objects.Item) bool {
		if skip {
			skip = it.Key != q.After
		} else if e := s.entry(q.Type.Key, it); q.Name == "" || e.Name == q.Name {
			l.Entries = append(l.Entries, e)
		}
		return q.Limit == 0 || len(l.Entries) <= q.Limit
	})
	return l, ctx.Err()
}

// read makes one pass over the source, which opens each file once.
func (s saved) read(entries []Entry, whole bool) iter.Seq[Value] {
	return func(yield func(Value) bool) {
		if len(entries) == 0 {
			return
		}
		q := objects.Query{Type: entries[0].Type, Keys: map[string]bool{}, Whole: whole}
		for _, e := range entries {
			q.Keys[e.Key] = true
		}
		s.Source().Each(q, func(it objects.Item) bool {
			return !q.Keys[it.Key] || yield(Value{Entry: s.entry(q.Type, it), data: it.Value, err: it.Err})
		})
	}
}

func (s saved) notice(q Query, _ Moment, l List) string {
	what := report.Visible(inNamespace(q.Type.Resource, q.Namespace), 0)
	switch found := len(l.Entries) > 0; {
	case !s.Lists(q.Type.Key, q.Namespace) && (q.Name == "" || !found):
		return fmt.Sprintf("the input does not list all %s, so the cluster may have others", what)
	case found:
		return ""
	case q.Name != "":
		return fmt.Sprintf("no %q among the %s", q.Name, what)
	}
	return ""
}
