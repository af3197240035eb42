package objects

import (
	"bytes"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
)

// Any are the objects of the cluster from the best source there is: Cluster, else those
// saved as YAML or JSON. A list that an export does not have in full is not Complete,
// and keeps the rule that asks for it from passing.
var Any = &analyze.Fact[*Set]{
	Name:  "objects.any",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{Cluster},
	View:  (*Set).Telling,
	Compute: func(c *analyze.Ctx) (*Set, error) {
		s, err := Cluster.Get(c)
		if err == nil {
			omitUnread(c, s.DB)
			return s, nil
		}
		if e := c.Set().Export(); e != nil {
			return From(newExport(e)), nil
		}
		return nil, err
	},
}

// Exported reports whether the objects were saved through an API server, and so may be
// only a part of the cluster's.
func (s *Set) Exported() bool {
	_, ok := s.source.(*export)
	return ok
}

// export is the Source of objects that were saved as YAML or JSON.
type export struct {
	*bundle.Export
	types []etcdstore.TypeStats
}

func newExport(e *bundle.Export) *export {
	x := &export{Export: e}
	for _, typ := range e.Types() {
		list := e.Objects(typ, "")
		format := etcdstore.FormatStats{Live: int64(len(list))}
		format.APIVersion, format.Kind = list[0].Kind()
		x.types = append(x.types, etcdstore.TypeStats{Type: typ, Live: format.Live, Formats: []etcdstore.FormatStats{format}})
	}
	return x
}

func (x *export) Types() []etcdstore.TypeStats { return x.types }

// Ref points at the Nodes, or at the first file.
func (x *export) Ref() bundle.Ref {
	list := x.Objects("minions", "")
	if len(list) == 0 {
		list = x.Objects(x.types[0].Type, "")
	}
	return list[0].File().Ref()
}

func (x *export) Each(q Query, f func(Item) bool) {
	list := x.Objects(q.Type, q.Namespace)
	if q.Name != "" || q.Sample > 0 && len(list) > q.Sample {
		var some []bundle.Object
		for i, o := range list {
			if q.Name != "" && o.Name == q.Name || q.Name == "" && i*q.Sample/len(list) == len(some) {
				some = append(some, o)
			}
		}
		list = some
	}
	if q.AtLeast > 0 || q.Prefix != "" {
		list = slices.DeleteFunc(slices.Clone(list), func(o bundle.Object) bool { return o.Size() < q.AtLeast || !strings.HasPrefix(o.Name, q.Prefix) })
	}
	if q.Within != nil {
		list = slices.DeleteFunc(slices.Clone(list), func(o bundle.Object) bool { return o.Namespace != "" && !slices.Contains(q.Within, o.Namespace) })
	}
	key := func(o bundle.Object) string {
		return path.Join(etcdstore.DefaultPrefix, q.Type, o.Namespace) + "/" + o.Name
	}
	if q.Keys != nil {
		list = slices.DeleteFunc(slices.Clone(list), func(o bundle.Object) bool { return !q.Keys[key(o)] })
	}
	if q.KeysOnly {
		for _, o := range list {
			if !f(Item{Key: key(o), Ref: o.Ref()}) {
				break
			}
		}
		return
	}
	bundle.ReadObjects(list, func(o bundle.Object, text []byte, err error) bool {
		if err == nil && len(q.Mentions) > 0 && !slices.ContainsFunc(q.Mentions, func(w string) bool { return bytes.Contains(text, []byte(w)) }) {
			return true
		}
		it := Item{Key: key(o), Ref: o.Ref(), Err: err}
		if err == nil {
			it.Value, it.Err = o.JSON(text, q.Whole, q.Without...)
		}
		if kind, ok := member(it.Value, "kind"); ok && kind == nil {
			it.Value = withKind(o, it.Value)
		}
		return f(it)
	})
}

// withKind adds the apiVersion and kind that the items of a typed list leave out.
func withKind(o bundle.Object, v []byte) []byte {
	apiVersion, kind := o.Kind()
	head, _ := json.Marshal(map[string]string{"apiVersion": apiVersion, "kind": kind})
	head[len(head)-1] = ','
	return append(head, v[1:]...)
}

// fieldIs returns the ways in which YAML and JSON write a field with a value.
func fieldIs(name, value string) []string {
	return []string{name + ": " + value, name + `: "` + value, name + `": "` + value, name + `":"` + value}
}
