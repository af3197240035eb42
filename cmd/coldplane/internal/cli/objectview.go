package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/identity"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/value"
)

// viewFlags choose a database of the input and a moment in its history.
type viewFlags struct {
	rev          int64
	at, database string
	deleted      bool          // a flag of get alone
	bound        *value.Moment // at, parsed by check
}

func (f *viewFlags) register(c *cobra.Command) {
	fs := c.Flags()
	fs.Int64Var(&f.rev, "rev", 0, "show objects as of this etcd revision (default: the latest)")
	fs.StringVar(&f.at, "at", "", `show objects as of this time, e.g. "2026-01-31 08:00", or 10m before the input's reference time`)
	fs.StringVar(&f.database, "database", "", "which of several databases in the input to read: its number or a part of its path (default: the one in use with the highest revision)")
}

// check finds what is wrong with the flags before anything is read.
func (f *viewFlags) check(e *env) (err error) {
	switch {
	case f.rev < 0:
		return usagef("revisions start at 1. Omit the flag for the latest", "invalid --rev %d: must not be negative", f.rev)
	case f.rev > 0 && f.at != "":
		return usagef("use only one of them", "--rev and --at cannot be used together")
	}
	f.bound, err = parseMoment("--at", f.at, e.now())
	return err
}

// openCluster opens inputs that need not have a database. Revisions of different clusters cannot
// be compared, so those are refused. One input may still hold the snapshots of any clusters.
func (f *viewFlags) openCluster(ctx context.Context, e *env, g *globals, store *storeFlags, inputs []string) (*stores, error) {
	store.anySource, store.every = true, f.database != ""
	s, err := openStores(ctx, e, g, store, inputs)
	if err != nil || len(s.set.Nodes) < 2 || len(inputs) == 1 && (f.database != "" || !hasBundle(s.set)) {
		return s, err
	}
	clusters, _ := identity.OfSet.Get(s.eng.Ctx(nil)) // without it, none are known to differ
	if !clusters.Several() {
		return s, nil
	}
	defer s.close()
	var groups []string
	for _, cluster := range clusters {
		var names []string
		for _, n := range cluster {
			for _, in := range n.Node.Inputs() {
				names = append(names, fmt.Sprintf("%s (%s)", n.Node.Machine(), in.Path))
			}
		}
		groups = append(groups, strings.Join(names, ", "))
	}
	hint := "give the inputs of one cluster"
	if len(inputs) == 1 {
		hint += ", or choose a database with --database"
	}
	return nil, usagef(hint, "the inputs are from %d different clusters: %s", len(clusters), strings.Join(groups, "; "))
}

// openView returns the objects of the chosen database, or else those saved in the input,
// at the chosen moment. It says on stderr what it chose.
func (f *viewFlags) openView(e *env, g *globals, s *stores, input string) (*resources.View, error) {
	if len(s.dbs) == 0 {
		return f.savedView(s, input)
	}
	set, err := f.chooseDatabase(e, s)
	if err != nil {
		return nil, err
	}
	if !g.quiet && len(s.dbs) > 1 && f.database == "" {
		fmt.Fprintf(e.err, "coldplane: read from %s, one of %d databases. Choose another with --database NUMBER:\n", visible(dbName(set.DB)), len(s.dbs))
		for i := range s.dbs {
			fmt.Fprintln(e.err, "  "+visible(s.describe(i)))
		}
	} else if !g.quiet && len(s.dbs) > 1 {
		fmt.Fprintf(e.err, "coldplane: read from %s\n", visible(dbName(set.DB)))
	}
	if !g.quiet && set.DB.Scrubbed() {
		e.warn("the database is scrubbed, so fields that are not known to be harmless show as <redacted>")
	}
	v, note, err := f.moment(s, set)
	if note != "" && !g.quiet {
		fmt.Fprintln(e.err, "coldplane: "+note)
	}
	return v, err
}

func (f *viewFlags) savedView(s *stores, input string) (*resources.View, error) {
	set, err := objects.Any.Get(s.eng.Ctx(nil))
	if err != nil {
		return nil, &bundle.InputError{Path: input, What: "no etcd database or saved objects found", Hint: "use a snapshot, a data directory, a node root, a bundle or the output of kubectl get -o yaml"}
	}
	if f.rev > 0 || f.at != "" || f.deleted || f.database != "" {
		return nil, usagef("use an etcd snapshot or a data directory", "--rev, --at, --deleted and --database need an etcd database, and %s has none", input)
	}
	return resources.New(set).WithReference(s.eng.AsOf(nil).Time), nil
}

// describe is a line in the list that --database chooses from.
func (s *stores) describe(i int) string {
	d := s.dbs[i]
	if d.Store == nil {
		return fmt.Sprintf("%d  %s (not readable)", i+1, dbName(d))
	}
	return fmt.Sprintf("%d  %s (revisions %d to %d)", i+1, dbName(d), max(d.Store.Compacted(), 1), d.Store.MaxRev)
}

func (f *viewFlags) chooseDatabase(e *env, s *stores) (*objects.Set, error) {
	if f.database == "" {
		return s.chosen(e)
	}
	found := slices.DeleteFunc(slices.Clone(s.dbs), func(d *etcddb.DB) bool { return !strings.Contains(dbName(d), f.database) })
	if n, err := strconv.Atoi(f.database); err == nil && n >= 1 && n <= len(s.dbs) {
		found = s.dbs[n-1 : n]
	} else if i := slices.IndexFunc(found, func(d *etcddb.DB) bool { return dbName(d) == f.database }); i >= 0 {
		found = found[i : i+1]
	}
	if len(found) != 1 {
		var all []string
		for i := range s.dbs {
			all = append(all, s.describe(i))
		}
		return nil, usagef("use one of these numbers: "+strings.Join(all, "; "), "--database %q matches %d databases", f.database, len(found))
	}
	d := found[0]
	if d.Store == nil {
		return nil, (&stores{dbs: found}).unreadable(d.Err)
	}
	warnIfDamaged(e, d)
	return objects.New(d), nil
}

// moment returns the view of a database that the flags ask for, and what --at was taken to mean.
func (f *viewFlags) moment(s *stores, set *objects.Set) (v *resources.View, note string, err error) {
	return f.momentOf(resources.New(set).WithReference(s.eng.AsOf(set.DB.File.Node).Time))
}

// momentOf is moment for the view of a latest state.
func (f *viewFlags) momentOf(v *resources.View) (_ *resources.View, note string, err error) {
	if f.bound == nil {
		v, err = v.At(resources.Moment{Revision: f.rev, Deleted: f.deleted})
		return v, "", momentError(err)
	}
	t := f.bound.At(v.Reference())
	v, r, err := v.AtTime(t, f.deleted)
	if err != nil {
		return nil, "", momentError(err)
	}
	return v, fmt.Sprintf("%s is %s", bundle.FormatTime(t), r), nil
}

// momentError gives an error about a revision or a time its exit code and hint.
func momentError(err error) error {
	if e, ok := errors.AsType[*resources.RevisionError](err); ok {
		if e.Compacted() {
			return usagef(fmt.Sprintf("the oldest available revision is %d", e.Oldest), "%v", e)
		}
		return usagef(fmt.Sprintf("the latest revision is %d", e.Latest), "%v", e)
	}
	if e, ok := errors.AsType[*resources.TimeError](err); ok {
		return usagef("use a time in that range, or another snapshot", "%v", e)
	}
	if errors.Is(err, resources.ErrNoClock) {
		return usagef("use --rev instead of --at", "%v", err)
	}
	return err
}
