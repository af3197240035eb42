package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/report/columns"
)

// getFromSource is get for objects that are not in an etcd database.
func (f *getFlags) getFromSource(e *env, g *globals, set *objects.Set, typ, name, input string) error {
	if f.rev > 0 || f.deleted {
		return usagef("use an etcd snapshot or a data directory", "--rev and --deleted need an etcd database, and %s has none", input)
	}
	t, candidates := set.FindType(typ)
	if len(candidates) > 0 {
		return usagef("specify one of: "+strings.Join(candidates, ", "), "resource type %q is ambiguous", typ)
	}
	if t == "" {
		var types []string
		for _, t := range set.Types() {
			types = append(types, etcdstore.Resource(t.Type))
		}
		slices.Sort(types)
		return &bundle.InputError{Path: input, What: fmt.Sprintf("no objects of type %q in the input", typ), Hint: "available types: " + strings.Join(slices.Compact(types), ", ")}
	}
	nameOf := func(it objects.Item) etcdstore.Name { return etcdstore.Classify(set.Prefix(), []byte(it.Key)) }
	query := objects.Query{Type: t, Name: name, Whole: f.output != "text" && f.output != "name"}
	set.Source().Each(objects.Query{Type: t}, func(it objects.Item) bool {
		if nameOf(it).Namespace != "" && !f.all {
			query.Namespace = cmp.Or(f.namespace, "default")
		}
		return false
	})
	dec, err := objects.NewDecoder()
	if err != nil {
		return err
	}
	var rows [][]any
	var items []any
	set.Source().Each(query, func(it objects.Item) bool {
		n := nameOf(it)
		if name != "" && n.Object != name {
			return true
		}
		h, _ := objects.ReadHead(it.Value)
		cells := []any{n.Namespace, n.Object, createdAt(h)}
		if f.output == "wide" {
			cells = append(cells, h.UID, lastWriter(h), it.Ref.String())
		}
		if rows = append(rows, cells); f.output == "json" || f.output == "yaml" {
			items = append(items, printable(dec, n, it.Value, it.Err))
		}
		return len(rows) < maxGetRows
	})
	if !g.quiet {
		what := etcdstore.Resource(t)
		if query.Namespace != "" {
			what += " in namespace " + query.Namespace
		}
		switch listed := set.Lists(t, query.Namespace); {
		case !listed && (name == "" || len(rows) == 0):
			fmt.Fprintf(e.err, "coldplane: the input does not list all %s, so the cluster may have others\n", visible(what))
		case len(rows) == 0 && name != "":
			fmt.Fprintf(e.err, "coldplane: no %q among the %s\n", name, visible(what))
		case len(rows) == 0:
			fmt.Fprintf(e.err, "coldplane: no %s\n", visible(what))
		}
	}
	if len(rows) == 0 {
		return nil
	}
	return f.to.write(e.out, func(w io.Writer) error {
		switch f.output {
		case "json", "yaml":
			return f.writeObjects(w, items)
		case "name":
			for _, cells := range rows {
				fmt.Fprintf(w, "%s/%s\n", visible(etcdstore.Resource(t)), visible(fmt.Sprint(cells[1])))
			}
			return nil
		}
		tw := columns.New(w, f.to.columns(e, f.output))
		row(tw, []any{"NAMESPACE", "NAME", "CREATED", "UID", "LAST WRITER", "FILE"}[:len(rows[0])]...)
		for _, cells := range rows {
			row(tw, cells...)
		}
		return tw.Flush()
	})
}
