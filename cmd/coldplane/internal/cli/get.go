package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/kubeget"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/report/jsonfmt"
)

type getFlags struct {
	newestFirst bool // of a history
	storeFlags
	viewFlags
	request kubeget.Request
	table   kubeget.Table
	sortBy  string
	history bool

	combined *history.History // set by recovered
}

const maxGetRows = 100000

const getHelp = `Read Kubernetes objects from an etcd or kine database, with the arguments, columns
and formats of kubectl get. The inputs come last or first, and must be of one
cluster. Write a directory with a slash (cp1/) where it could be taken for a name.

TYPE is as in kubectl: pods, po, applications.argoproj.io, several (pods,svc) or a
category (all). Custom resources have the columns of their CRD. Events are in time
order. Ages count from the input's reference time: when it was collected, or else
its last write. Secret values are never shown. A listing ends after 100,000
objects of a type, with a warning.

Formats:
  text, wide               kubectl's tables. --show-storage adds each object's
                           revision, creation time, size, UID, last writer and key
  name                     TYPE/NAME
  json, yaml               the only object, or else a List. --show-storage keeps
                           the API version that the database holds
  jsonpath=TEMPLATE        sees a List, unless one name is given. Control
                           characters are escaped only on a terminal
  jsonpath-as-json=TEMPLATE
  custom-columns=HEADER:PATH,...

The past:
  --rev N      the objects as they were at a revision. Ages count from then
  --at TIME    the same for a time, or a duration before the reference time. etcd
               stores no times, so this is the last revision that a Lease renewal
               or a creation shows to be written by then. It is named on stderr
  --deleted    deleted objects with their last values, from all databases
  --history    each revision of one object: its time, its field manager and a diff
               of its YAML without managedFields. A time is "about" if it is
               estimated from other writes. Deletions record no manager

--rev and --at reach back to the last compaction. --deleted and --history also read
the write-ahead log, free pages and snapshots, except with --database and for kine,
a scrubbed database, a running etcd or databases of different histories. To create
deleted objects again, use coldplane undelete.

Of several databases in the input, get reads the one in use with the highest
revision and lists the others on stderr. --database chooses another. What collect or
scrub has overwritten shows as <redacted>.

Without a database, objects are read from the YAML and JSON in the input: a support
bundle, a must-gather, a cluster-info dump or the output of kubectl get. These
have no revisions, and often only some types and namespaces.

Finding no object is not an error.

`

func newGet(e *env, g *globals) *cobra.Command {
	f := &getFlags{request: kubeget.Request{Limit: maxGetRows}}
	c := &cobra.Command{
		Use:   "get TYPE[,TYPE...] [NAME...] INPUT... | get TYPE/NAME... INPUT...",
		Short: "Read Kubernetes objects from a snapshot, a data directory or a support bundle",
		Long:  getHelp + etcdExitHelp,
		Example: `  coldplane get pods snapshot.db -A -o wide
  coldplane get events bundles/*.tar.zst -n shop
  coldplane get all snapshot.db -n shop -l app=web --at "2026-01-31 08:00"
  coldplane get pods snapshot.db -A --field-selector status.phase!=Running
  coldplane get nodes snapshot.db -o jsonpath='{.items[*].metadata.name}'
  coldplane get cm kubeadm-config snapshot.db -n kube-system -o yaml
  coldplane get deploy web snapshot.db -n shop --history
  coldplane get deploy snapshot.db -n shop --deleted`,
		Args: cobra.MinimumNArgs(2), ValidArgsFunction: completeTypes,
		RunE: func(c *cobra.Command, args []string) error {
			targets, inputs := splitGetArgs(args)
			return runGet(c.Context(), e, g, f, targets, inputs)
		},
	}
	f.storeFlags.register(c, "text, wide, name, json, yaml, jsonpath=TEMPLATE, jsonpath-as-json=TEMPLATE, custom-columns=SPEC")
	f.viewFlags.register(c)
	fs := c.Flags()
	fs.StringVarP(&f.request.Namespace, "namespace", "n", "", `namespace to list (default "default")`)
	fs.BoolVarP(&f.request.AllNamespaces, "all-namespaces", "A", false, "list objects in all namespaces")
	fs.StringVarP(&f.request.Labels, "selector", "l", "", "label selector, e.g. app=web,tier!=db")
	fs.StringVar(&f.request.Fields, "field-selector", "", "field selector, e.g. spec.nodeName=w1, with the fields that the API server supports")
	fs.StringVar(&f.sortBy, "sort-by", "", "sort by this JSONPath expression, e.g. .metadata.creationTimestamp")
	fs.BoolVar(&f.table.NoHeaders, "no-headers", false, "omit the headers of tables")
	fs.BoolVar(&f.table.ShowLabels, "show-labels", false, "add a column with all labels")
	fs.StringSliceVarP(&f.table.LabelColumns, "label-columns", "L", nil, "add a column for each of these labels (repeatable or comma-separated)")
	fs.BoolVar(&f.table.ShowStorage, "show-storage", false, "show how objects are stored: revision, size, last writer and key")
	fs.BoolVar(&f.deleted, "deleted", false, "show deleted objects, also from the write-ahead log, free pages and snapshots")
	fs.BoolVar(&f.history, "history", false, "show each known revision of one object, with its time, field manager and diff")
	return c
}

// parse completes the request and returns its format. It reads no input.
func (f *getFlags) parse(e *env, args []string) (format kubeget.Format, err error) {
	r := &f.request
	if r.AllNamespaces && r.Namespace != "" {
		return nil, usagef("use only one of them", "--namespace and --all-namespaces cannot be used together")
	}
	if err := f.viewFlags.check(e); err != nil {
		return nil, err
	}
	if r.Targets, err = kubeget.ParseTargets(args); err != nil {
		return nil, err
	}
	if f.sortBy != "" {
		if r.SortBy, err = kubeget.ParsePath(f.sortBy); err != nil {
			return nil, err
		}
	}
	if format, err = f.format(e); err != nil {
		return nil, err
	}
	_, table := format.(*kubeget.Table)
	_, document := format.(kubeget.Document)
	r.AsStored = f.table.ShowStorage && !table
	switch {
	case !f.history:
	case !r.NamesOne():
		return nil, usagef("example: coldplane get deploy web snapshot.db -n shop --history", "--history needs one type and one name")
	case !table && !document:
		return nil, usagef("valid formats: text, json, yaml", "--history cannot be shown in this output format")
	case f.deleted || r.Labels != "" || r.Fields != "" || r.SortBy != nil:
		return nil, usagef("omit them. A history includes the deletion", "--history cannot be used with --deleted, selectors or --sort-by")
	}
	return format, nil
}

// format parses -o. It leaves in f.output a name that storeFlags accepts.
func (f *getFlags) format(e *env) (kubeget.Format, error) {
	switch name, arg, _ := strings.Cut(f.output, "="); name {
	case "jsonpath", "jsonpath-as-json":
		f.output = "text"
		return kubeget.Template(arg, name != "jsonpath", e.outTTY && f.out == "" || strings.HasPrefix(f.out, "/dev/"))
	case "custom-columns":
		f.output = "text"
		return kubeget.CustomColumns(arg, f.table.NoHeaders)
	}
	if err := f.storeFlags.check(); err != nil {
		return nil, err
	}
	switch f.output {
	case "name":
		return kubeget.Names{}, nil
	case "json":
		return kubeget.Document(jsonfmt.WriteJSON), nil
	case "yaml":
		return kubeget.Document(jsonfmt.WriteYAML), nil
	}
	f.table.Wide = f.output == "wide"
	return &f.table, nil
}

func runGet(ctx context.Context, e *env, g *globals, f *getFlags, args, inputs []string) error {
	input := strings.Join(inputs, " ")
	format, err := f.parse(e, args)
	if err != nil {
		return getError(err, input, false)
	}
	s, err := f.openCluster(ctx, e, g, &f.storeFlags, inputs)
	if err != nil {
		return err
	}
	defer s.close()
	if err = f.print(ctx, e, g, s, input, format); len(inputs) > 1 {
		return allInputs(s.set, err)
	}
	return err
}

// print answers a parsed request from open inputs.
func (f *getFlags) print(ctx context.Context, e *env, g *globals, s *stores, input string, format kubeget.Format) error {
	recovered, err := f.recovered(ctx, e, g, s)
	if err != nil {
		return err
	}
	var sources []kubeget.Source
	if recovered != nil {
		sources, err = f.recoveredSources(e, g, s, input, recovered)
	} else {
		sources, err = f.sources(e, g, s, input)
	}
	if err != nil {
		return err
	}
	if f.history {
		err = f.printHistory(ctx, e, g, sources[0].View, format)
	} else {
		err = f.printObjects(ctx, e, g, sources, format)
	}
	return getError(err, input, len(s.dbs) > 0)
}

// sources returns the chosen view or, for --deleted, that of each database which has the moment.
func (f *getFlags) sources(e *env, g *globals, s *stores, input string) ([]kubeget.Source, error) {
	if !f.deleted || f.database != "" || len(s.dbs) < 2 {
		v, err := f.openView(e, g, s, input)
		return []kubeget.Source{{View: v}}, err
	}
	if err := s.readable(); err != nil {
		return nil, err
	}
	var sources []kubeget.Source
	var failed error
	for _, d := range s.dbs {
		if d.Store == nil {
			fmt.Fprintf(e.err, "coldplane: warning: %s cannot be read, so it was not searched\n", visible(dbName(d)))
			continue
		}
		warnIfDamaged(e, d)
		v, note, err := f.moment(s, objects.New(d))
		if err != nil {
			failed, note = err, "not searched: "+err.Error()
		} else {
			sources = append(sources, kubeget.Source{View: v, Name: dbName(d)})
		}
		if note != "" && !g.quiet {
			fmt.Fprintf(e.err, "coldplane: %s: %s\n", visible(dbName(d)), note)
		}
	}
	if len(sources) == 0 {
		return nil, failed
	}
	if !g.quiet {
		fmt.Fprintf(e.err, "coldplane: searched %d of %d databases\n", len(sources), len(s.dbs))
	}
	return sources, nil
}

func (f *getFlags) printObjects(ctx context.Context, e *env, g *globals, sources []kubeget.Source, format kubeget.Format) error {
	res, err := kubeget.Search(ctx, sources, f.request, format)
	if err != nil {
		return err
	}
	f.warnOfGaps(e, res.Keys)
	for _, warning := range res.Warnings {
		fmt.Fprintln(e.err, "coldplane: warning: "+warning)
	}
	if !g.quiet {
		if res.Empty() && (!f.request.NamesOne() || len(res.Notices) == 0) {
			fmt.Fprintln(e.err, res.NothingFound())
		}
		for _, notice := range res.Notices {
			fmt.Fprintln(e.err, "coldplane: "+notice)
		}
	}
	if res.Empty() && f.request.NamesOne() {
		return nil
	}
	return f.to.write(e.out, res.Write)
}

func (f *getFlags) printHistory(ctx context.Context, e *env, g *globals, v *resources.View, format kubeget.Format) error {
	h, err := kubeget.FindHistory(ctx, v, f.request)
	if err != nil {
		return err
	}
	f.warnOfGaps(e, func() []string { return []string{h.Key} })
	if h.Omitted > 0 {
		fmt.Fprintf(e.err, "coldplane: warning: only the newest %d of %d revisions are shown. Use --rev %d for those before\n",
			len(h.Revisions), len(h.Revisions)+h.Omitted, h.Revisions[0].Revision)
	}
	if len(h.Revisions) == 0 {
		if !g.quiet {
			fmt.Fprintln(e.err, "coldplane: "+h.Notice)
		}
		return nil
	}
	if f.newestFirst {
		slices.Reverse(h.Revisions)
	}
	if encode, ok := format.(kubeget.Document); ok {
		return f.to.write(e.out, func(w io.Writer) error { return encode(w, h) })
	}
	return f.to.write(e.out, h.WriteText)
}

// getError gives an error of a request its exit code and hint.
func getError(err error, input string, database bool) error {
	if e, ok := errors.AsType[*kubeget.RequestError](err); ok {
		return usagef(e.Hint, "%v", e)
	}
	if errors.Is(err, resources.ErrNoHistory) {
		return usagef("use an etcd snapshot or a data directory", "--history needs an etcd database, and %s has none", input)
	}
	if e, ok := errors.AsType[*resources.AmbiguousTypeError](err); ok {
		return usagef("specify one of: "+strings.Join(e.Candidates, ", "), "%v", e)
	}
	e, ok := errors.AsType[*resources.UnknownTypeError](err)
	switch {
	case !ok:
		return err
	case e.Damaged:
		return &damagedError{fmt.Sprintf("%s: no readable objects of type %q (the database is damaged, so some may have existed)", input, e.Name), "run coldplane etcd status to see the damage"}
	case database && resources.Misspelled(e.Name) != "":
		return &bundle.InputError{Path: input, What: "the etcd database has " + e.Error(), Hint: "did you mean " + resources.Misspelled(e.Name) + "?"}
	case database:
		return &bundle.InputError{Path: input, What: "the etcd database has " + e.Error(), Hint: "run coldplane etcd top to list the types"}
	}
	return &bundle.InputError{Path: input, What: e.Error() + " in the input", Hint: "available types: " + strings.Join(e.Available, ", ")}
}
