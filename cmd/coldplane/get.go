package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/report/columns"
	"coldplane/report/jsonfmt"
)

type getFlags struct {
	storeFlags
	namespace string
	all       bool
	rev       int64
	deleted   bool
}

const (
	maxGetObject = 4 << 20
	maxGetRows   = 100000
)

func newGet(e *env, g *globals) *cobra.Command {
	f := &getFlags{}
	c := &cobra.Command{
		Use:   "get TYPE [NAME] INPUT | get TYPE/NAME INPUT",
		Short: "Read Kubernetes objects from a snapshot, a data directory or a support bundle",
		Long: `Read Kubernetes objects from an etcd database: their latest state, their state at
a revision (--rev), or deleted objects that are not yet compacted (--deleted).
TYPE is the same as in kubectl: pods, po, deployments, applications.argoproj.io.

Without a database, objects are read from the YAML and JSON in the input: a support
bundle, a must-gather, a cluster-info dump or the output of kubectl get. These
have no revisions, and often only some types and namespaces.

Secret values are never shown.

` + etcdExitHelp,
		Example: "  coldplane get pods snapshot.db -A\n  coldplane get cm kubeadm-config snapshot.db -n kube-system -o yaml\n  coldplane get deploy snapshot.db -n shop --deleted",
		Args:    cobra.RangeArgs(2, 3),
		RunE: func(c *cobra.Command, args []string) error {
			typ, name, both := strings.Cut(args[0], "/")
			if len(args) == 3 {
				if both {
					return usagef("use TYPE NAME or TYPE/NAME", "more than one name: %q and %q", name, args[1])
				}
				name = args[1]
			}
			return runGet(c.Context(), e, g, f, typ, name, args[len(args)-1])
		},
	}
	f.register(c, "text, wide, name, json, yaml")
	fs := c.Flags()
	fs.StringVarP(&f.namespace, "namespace", "n", "", `namespace to list (default "default")`)
	fs.BoolVarP(&f.all, "all-namespaces", "A", false, "list objects in all namespaces")
	fs.Int64Var(&f.rev, "rev", 0, "show objects as of this etcd revision (default: the latest)")
	fs.BoolVar(&f.deleted, "deleted", false, "show objects deleted since the last compaction")
	return c
}

// A found is one object that get answers with.
type found struct {
	name    etcdstore.Name
	version etcdstore.Version  // of the value; zero when nothing is left of it
	gone    *etcdstore.Version // the tombstone of a deleted object
}

func runGet(ctx context.Context, e *env, g *globals, f *getFlags, typ, name, input string) error {
	if f.rev < 0 {
		return usagef("revisions start at 1. Omit the flag for the latest", "invalid --rev %d: must not be negative", f.rev)
	}
	if strings.Contains(typ, ",") || strings.EqualFold(typ, "all") {
		return usagef("run coldplane etcd top to list the types", "%q is not supported: specify one type at a time", typ)
	}
	if f.all && f.namespace != "" {
		return usagef("use only one of them", "--namespace and --all-namespaces cannot be used together")
	}
	f.anySource = true
	s, err := openStores(ctx, e, g, &f.storeFlags, []string{input})
	if err != nil {
		return err
	}
	defer s.close()
	if len(s.dbs) == 0 {
		set, err := objects.Any.Get(s.eng.Ctx(nil))
		if err != nil {
			return &bundle.InputError{Path: input, What: "no etcd database or saved objects found", Hint: "use a snapshot, a data directory, a node root, a bundle or the output of kubectl get -o yaml"}
		}
		return f.getFromSource(e, g, set, typ, name, input)
	}
	set, err := s.chosen(e)
	if err != nil {
		return err
	}
	if !g.quiet && len(s.dbs) > 1 {
		fmt.Fprintf(e.err, "coldplane: read from %s, one of %d databases\n", visible(dbName(set.DB)), len(s.dbs))
	}
	t, candidates := set.FindType(typ)
	if t == "" && len(candidates) == 0 && !set.Store.Whole() {
		return &damagedError{fmt.Sprintf("%s: no readable objects of type %q (the database is damaged, so some may have existed)", input, typ), "run coldplane etcd status to see the damage"}
	}
	if t == "" {
		if len(candidates) > 0 {
			return usagef("specify one of: "+strings.Join(candidates, ", "), "resource type %q is ambiguous", typ)
		}
		return &bundle.InputError{Path: input, What: fmt.Sprintf("the etcd database has no objects of type %q", typ), Hint: "run coldplane etcd top to list the types"}
	}
	ns := f.namespace
	if ns == "" && !f.all && namespaced(set, t) {
		ns = "default"
	}
	list, err := f.find(ctx, set, t, ns, name)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		if !g.quiet {
			fmt.Fprintln(e.err, "coldplane: "+visible(f.nothing(set, t, ns, name)))
		}
		return nil
	}
	return f.to.write(e.out, func(w io.Writer) error { return f.write(w, f.to.columns(e, f.output), set, list) })
}

// namespaced tells by the keys whether objects of a type live in namespaces.
func namespaced(s *objects.Set, typ string) bool {
	for _, t := range s.Store.Types {
		if t.Type == typ {
			return slices.ContainsFunc(t.Namespaces, func(n etcdstore.NamespaceStats) bool { return n.Namespace != "" })
		}
	}
	return false
}

// nothing words an empty answer, and says where the objects are.
func (f *getFlags) nothing(set *objects.Set, typ, ns, name string) string {
	what := etcdstore.Resource(typ)
	if name != "" {
		what = fmt.Sprintf("%s %q", what, name)
	}
	if ns != "" {
		what += " in namespace " + ns
	}
	if f.deleted {
		return "no deleted " + what + " since the last compaction"
	}
	if f.rev > 0 {
		return fmt.Sprintf("no %s at revision %d", what, f.rev)
	}
	st := set.Store
	in := func(ns string) func([]byte) bool {
		match := st.MatchType(typ, ns)
		return func(key []byte) bool {
			return match(key) && (name == "" || strings.HasPrefix(etcdstore.Classify(st.Prefix, key).Object, name))
		}
	}
	if gone, _ := st.Dead(1, in(ns)); len(gone) > 0 {
		return fmt.Sprintf("no %s. %s was deleted at revision %d. Use --deleted to show it", what, etcdstore.Classify(st.Prefix, []byte(gone[0].Key)).Object, gone[0].Rev.Main)
	}
	near, _ := st.Select(1, in(""))
	if len(near) == 0 {
		return "no " + what
	}
	n := etcdstore.Classify(st.Prefix, []byte(near[0].Key))
	if n.Namespace == "" {
		return fmt.Sprintf("no %s. Did you mean %s?", what, n.Object)
	}
	return fmt.Sprintf("no %s. Found %s in namespace %s. Use -n NAMESPACE or -A", what, n.Object, n.Namespace)
}

func (f *getFlags) find(ctx context.Context, set *objects.Set, typ, ns, name string) ([]found, error) {
	st := set.Store
	match := st.MatchType(typ, ns)
	if name != "" {
		inner := match
		match = func(key []byte) bool { return inner(key) && etcdstore.Classify(st.Prefix, key).Object == name }
	}
	at := func(v etcdstore.Version) etcdstore.Name { return etcdstore.Classify(st.Prefix, []byte(v.Key)) }
	var out []found
	if f.rev == 0 && !f.deleted {
		list, _ := st.Select(maxGetRows, match)
		for _, v := range list {
			out = append(out, found{name: at(v), version: v})
		}
		return out, nil
	}
	if f.rev > st.MaxRev {
		return nil, usagef(fmt.Sprintf("the latest revision is %d", st.MaxRev), "revision %d is newer than this database", f.rev)
	}
	if f.rev > 0 && f.rev < st.Compacted() {
		return nil, usagef(fmt.Sprintf("the oldest available revision is %d", st.Compacted()), "revision %d has been compacted", f.rev)
	}
	revs, _, err := st.Revisions(ctx, 1<<20, match)
	if err != nil {
		return nil, err
	}
	last := map[string]*found{}
	for _, v := range revs {
		if f.rev > 0 && v.Rev.Main > f.rev {
			break
		}
		x := last[v.Key]
		if x == nil {
			x = &found{name: at(v)}
			last[v.Key] = x
		}
		if v.Tombstone {
			tomb := v
			x.gone = &tomb
		} else {
			x.version, x.gone = v, nil
		}
	}
	for _, x := range last {
		if (x.gone != nil) == f.deleted {
			out = append(out, *x)
		}
	}
	sortBy(out, func(a, b found) bool {
		return a.name.Namespace < b.name.Namespace || a.name.Namespace == b.name.Namespace && a.name.Object < b.name.Object
	})
	return out, nil
}

func (f *getFlags) write(w io.Writer, width int, set *objects.Set, list []found) error {
	switch f.output {
	case "name":
		for _, x := range list {
			fmt.Fprintf(w, "%s/%s\n", visible(etcdstore.Resource(x.name.Type)), visible(x.name.Object))
		}
		return nil
	case "json", "yaml":
		return f.objects(w, set, list)
	}
	tw := columns.New(w, width)
	head := []any{"NAMESPACE", "NAME", "REVISION", "CREATED", "SIZE"}
	if f.output == "wide" {
		head = append(head, "UID", "LAST WRITER", "KEY")
	}
	if f.deleted {
		head = append(head, "DELETED AT REVISION", "DELETED AT")
	}
	row(tw, head...)
	clock := set.Clock()
	for _, x := range list {
		var h objects.Head
		size := ""
		if x.version.Len > 0 {
			if r, err := set.Store.Load(x.version, maxGetObject); err == nil {
				h, _ = objects.ReadHead(r.Value)
				size = bundle.FormatBytes(int64(len(r.Value)))
			}
		}
		cells := []any{x.name.Namespace, x.name.Object, x.version.Rev.Main, createdAt(h), size}
		if f.output == "wide" {
			cells = append(cells, h.UID, lastWriter(h), x.version.Key)
		}
		if x.gone != nil {
			when := ""
			if t, ok := clock.At(x.gone.Rev.Main); ok {
				when = "about " + bundle.FormatTime(t)
			}
			cells = append(cells, x.gone.Rev.Main, when)
		}
		row(tw, cells...)
	}
	return tw.Flush()
}

// objects writes whole objects: one, or a List.
func (f *getFlags) objects(w io.Writer, set *objects.Set, list []found) error {
	dec, err := objects.NewDecoder()
	if err != nil {
		return err
	}
	var items []any
	for _, x := range list {
		if x.version.Len == 0 {
			items = append(items, map[string]any{"metadata": map[string]any{"name": x.name.Object, "namespace": x.name.Namespace}, "coldplane": "deleted, and its last value is compacted"})
			continue
		}
		r, err := set.Store.Load(x.version, maxGetObject)
		items = append(items, printable(dec, x.name, r.Value, err))
	}
	return f.writeObjects(w, items)
}

// printable is an object without the values of Secrets, or a note on why it cannot be read.
func printable(dec *objects.Decoder, n etcdstore.Name, value []byte, err error) map[string]any {
	if err == nil {
		var o map[string]any
		if o, err = dec.Object(n.Type, value); err == nil {
			return o
		}
	}
	return map[string]any{"metadata": map[string]any{"name": n.Object, "namespace": n.Namespace}, "coldplane": "not readable: " + err.Error()}
}

func createdAt(h objects.Head) string {
	if h.Created.IsZero() {
		return ""
	}
	return bundle.FormatTime(h.Created)
}

func lastWriter(h objects.Head) string {
	if len(h.Managers) == 0 {
		return ""
	}
	return h.Managers[len(h.Managers)-1].Name
}

func (f *getFlags) writeObjects(w io.Writer, items []any) error {
	var v any = map[string]any{"apiVersion": "v1", "kind": "List", "items": items}
	if len(items) == 1 {
		v = items[0]
	}
	if f.output == "yaml" {
		return jsonfmt.WriteYAML(w, v)
	}
	return jsonfmt.WriteJSON(w, v)
}

// sortBy sorts a slice by a less function, keeping equal elements in order.
func sortBy[T any](s []T, less func(a, b T) bool) {
	slices.SortStableFunc(s, func(a, b T) int {
		switch {
		case less(a, b):
			return -1
		case less(b, a):
			return 1
		}
		return 0
	})
}
