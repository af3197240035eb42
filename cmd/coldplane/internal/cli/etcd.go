package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/etcd/etcdview"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/report/columns"
	"coldplane/report/jsonfmt"
)

// storeFlags are what the commands over etcd databases share.
type storeFlags struct {
	anySource   bool // only objects are wanted: an input without a database is not an error, and no checksum is verified
	noChecksum  bool // the view does not tell whether a snapshot can be restored
	output, out string
	source
	formats    string
	jobs, rows int
	second     string  // --second-opinion; "" is off
	to         *target // what out names, opened by openStores
	// saved makes the view of an input without a database from etcdctl's output. It may be nil.
	saved func(*analyze.Engine) (v view, ok bool)
}

func (f *storeFlags) register(c *cobra.Command, formats string) {
	f.formats = formats
	fs := c.Flags()
	fs.StringVarP(&f.output, "output", "o", "text", "output format: "+formats)
	fs.StringVar(&f.out, "out", "", "write the output to this file instead of stdout")
	fs.IntVar(&f.jobs, "jobs", 0, "number of parallel workers (default: number of CPUs)")
	f.source.register(c)
}

// rowsFlag is for commands that print tables of many rows.
func (f *storeFlags) rowsFlag(c *cobra.Command) {
	c.Flags().IntVarP(&f.rows, "rows", "n", 20, "rows per table (at most 50 in tables of keys)")
}

// check finds what is wrong with the flags before anything is read.
func (f *storeFlags) check() error {
	if err := checkFormat(&f.output, &f.out, strings.Split(f.formats, ", ")); err != nil {
		return err
	}
	switch {
	case f.jobs < 0:
		return usagef("use 1 or more, or omit the flag", "invalid --jobs %d: must not be negative", f.jobs)
	case f.rows < 0:
		return usagef("use 0 or more, or omit the flag", "invalid --rows %d: must not be negative", f.rows)
	}
	return nil
}

const etcdExitHelp = `Exit codes:
  0    success
  2    invalid usage, or an input is missing or has no etcd database (the other
       inputs are still read)
  3    the database is too damaged to read
  4    coldplane failed
  130  interrupted`

func newEtcd(e *env, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "etcd",
		Short: "Inspect etcd databases: status, space usage, members, history",
		Long: `Inspect the etcd databases in snapshots, data directories, node roots and bundles.
Supports etcd 3.4 to 3.7, including damaged files. Files are never modified or
locked. status, top and history also read the SQLite datastore (kine) of k3s
and k0s.

` + etcdExitHelp,
	}
	c.AddCommand(newEtcdStatus(e, g), newEtcdTop(e, g), newEtcdMembers(e, g), newEtcdHistory(e, g), newEtcdWAL(e, g))
	for _, s := range c.Commands() {
		wrapArgs(s)
	}
	c.Args = unknownCommand
	c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	return c
}

// A stores is the opened inputs with their databases.
type stores struct {
	set   *bundle.Set
	eng   *analyze.Engine
	dbs   []*etcddb.DB
	to    *target
	saved view // set if it stands in for the databases
}

func (s *stores) close() {
	s.set.Close()
	s.to.discard()
}

// openStores reads every database of the inputs.
func openStores(ctx context.Context, e *env, g *globals, f *storeFlags, inputs []string) (*stores, error) {
	if err := f.check(); err != nil {
		return nil, err
	}
	// The key table is most of the memory and holds no pointers: collecting often is
	// cheap, and more than halves the peak.
	if e.alone {
		debug.SetGCPercent(40)
	}
	to, err := newTarget(f.out)
	if err != nil {
		return nil, err
	}
	f.to = to
	if err := f.enter(e, g, inputs, to); err != nil {
		to.discard()
		return nil, err
	}
	helper, err := e.helper(cmp.Or(f.second, "off"))
	if err != nil {
		to.discard()
		return nil, err
	}
	set, err := f.open(ctx, e, g, inputs)
	if err != nil {
		to.discard()
		return nil, err
	}
	show := newProgress(e, g)
	defer show.done()
	s := &stores{to: to, set: set, eng: analyze.New(ctx, set, analyze.Options{Now: e.now(), Jobs: f.jobs, Helper: helper, Reading: show.reading, NoChecksum: f.anySource || f.noChecksum})}
	if s.dbs, err = etcdview.Databases(ctx, s.eng); err != nil {
		s.close()
		return nil, err
	}
	if len(s.dbs) == 0 && f.anySource {
		return s, nil
	}
	if len(s.dbs) == 0 && f.saved != nil {
		if v, ok := f.saved(s.eng); ok {
			s.saved = v
			return s, nil
		}
	}
	if len(s.dbs) == 0 {
		s.close()
		return nil, &bundle.InputError{Path: strings.Join(inputs, " "), What: "no etcd database found", Hint: "use a snapshot, a member/snap/db file, a data directory, a node root or a bundle"}
	}
	if !g.quiet {
		for _, n := range set.Nodes {
			if !slices.ContainsFunc(s.dbs, func(d *etcddb.DB) bool { return d.File.Node == n }) {
				fmt.Fprintf(e.err, "coldplane: %s: no etcd database found (the other inputs were read)\n", visible(n.Name))
			}
		}
	}
	return s, nil
}

// dbName is a database in tables: its node and path.
func dbName(d *etcddb.DB) string { return etcdview.Name(d) }

// readable returns an error when not one of the databases could be read.
func (s *stores) readable() error {
	for _, d := range s.dbs {
		if d.Store != nil {
			return nil
		}
	}
	return s.unreadable(s.dbs[0].Err)
}

func (s *stores) unreadable(err error) error {
	d, why := s.dbs[0], err.Error()
	var m *bundle.MissingError
	if errors.As(err, &m) {
		why = cmp.Or(m.Detail, why)
	}
	return &damagedError{dbName(d) + ": " + strings.TrimPrefix(why, d.File.Origin+": "), "run coldplane etcd status to see the damage"}
}

// chosen is the database whose objects stand for the cluster. It warns of damage.
func (s *stores) chosen(e *env) (*objects.Set, error) {
	set, err := objects.Cluster.Get(s.eng.Ctx(nil))
	var m *bundle.MissingError
	if errors.As(err, &m) {
		return nil, s.unreadable(err)
	}
	if err == nil {
		warnIfDamaged(e, set.DB)
	}
	return set, err
}

func warnIfDamaged(e *env, d *etcddb.DB) {
	if !d.Store.Whole() {
		fmt.Fprintf(e.err, "coldplane: warning: %s is damaged, so objects may be missing or out of date\n", visible(dbName(d)))
	}
}

// A view is a result that marshals as JSON and can be written as text.
type view interface{ WriteText(io.Writer) }

// runView is a command that opens the databases of its inputs and prints one view of them.
func (f *storeFlags) runView(e *env, g *globals, build func(context.Context, *stores) (view, error)) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, inputs []string) error {
		f.every = true
		s, err := openStores(c.Context(), e, g, f, inputs)
		if err != nil {
			return err
		}
		defer s.close()
		v := s.saved
		if v == nil {
			if v, err = build(c.Context(), s); err != nil {
				return err
			}
		}
		return allInputs(s.set, printView(e, s.to, f.output, v))
	}
}

// printView writes a view as JSON or as text.
func printView(e *env, to *target, format string, v view) error {
	return to.write(e.out, func(w io.Writer) error {
		if format == "json" {
			return jsonfmt.WriteJSON(w, v)
		}
		tw := columns.New(w, to.columns(e, format))
		v.WriteText(tw)
		return tw.Flush()
	})
}

// text is where a command writes text for people.
func (e *env) text() *columns.Writer { return columns.New(e.out, e.width) }

// row writes cells, each cleaned for a terminal.
func row(w io.Writer, cells ...any) { plaintext.Row(w, cells...) }
