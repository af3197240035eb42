package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/kubeget"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/undelete"
	"coldplane/cmd/coldplane/value"
)

type undeleteFlags struct {
	source
	history    historyFlags
	request    kubeget.Request
	since, out string
	secrets    bool
	previous   bool
	fromBackup bool
}

const undeleteHelp = `Print deleted Kubernetes objects as YAML for kubectl create -f. They are read from
etcd's database, its free pages, its write-ahead log and older snapshots, so they
are found after a compaction too. Copy the data directory first: a running etcd
overwrites what is left of them.

INPUT is a data directory, a node root, a snapshot or an archive of them. Leading
arguments that are not paths are types and names, as in get.

Each object is its last version from before the deletion, without the fields that
the cluster sets. A comment says how old it is and where it was found. Namespaces
and CRDs come first, also those that were not asked for and are needed. Quotas and
webhooks come last. Left out and named are:
  - objects that the cluster recreates, such as the pods of a Deployment
  - Jobs and Pods that had finished, unless a name asks for them
  - objects that were already deleted when the deletion of their namespace or CRD
    began, unless --since or a name asks for them
  - with -A, namespaces that are still terminating
  - Secrets, unless --include-secrets is given
  - objects that were created again, unless --previous asks for their earlier content

With --from-backup, it exports the objects that exist in a backup instead.

Recreated objects have new UIDs. Comments say how to bind a claim to its retained
volume. The data of a deleted volume does not come back.

Exit codes:
  0    all that was asked for and found is exported, or nothing was found
  1    an object is lost, outdated or not readable, or may have been deleted;
       objects may be missing after a range deletion; a checksum does not match;
       or a name needs --previous
  2    invalid usage, or an input is missing or refused
  3    the inputs are too damaged to read
  4    coldplane failed
  130  interrupted`

func newUndelete(e *env, g *globals) *cobra.Command {
	f := &undeleteFlags{}
	c := &cobra.Command{
		Use:   "undelete [TYPE[,TYPE...] [NAME...] | TYPE/NAME...] INPUT... (-n NAMESPACE | -A)",
		Short: "Print deleted Kubernetes objects as YAML for kubectl create",
		Long:  undeleteHelp,
		Example: `  coldplane undelete etcd-copy -n shop > shop.yaml
  coldplane undelete deploy web etcd-copy -n shop
  coldplane undelete etcd-copy backup.db -A --since 2h
  coldplane undelete cm settings etcd-copy -n shop --previous
  coldplane undelete deploy/web svc/web backup.db -n shop --from-backup
  coldplane undelete etcd-copy -n shop --include-secrets --out shop.yaml --encryption-config enc.yaml`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return runUndelete(c.Context(), e, g, f, args) },
	}
	fs := c.Flags()
	fs.StringVarP(&f.request.Namespace, "namespace", "n", "", "namespace whose objects are wanted")
	fs.BoolVarP(&f.request.AllNamespaces, "all-namespaces", "A", false, "objects of all namespaces, and cluster-scoped ones")
	fs.StringVar(&f.since, "since", "", `only objects deleted since this time, e.g. "2026-01-31 08:00", or 2h before the input's reference time`)
	fs.StringVar(&f.out, "out", "", "write the YAML to this new file (mode 0600) instead of stdout")
	outShorthand(c, "yaml")
	fs.BoolVar(&f.secrets, "include-secrets", false, "export Secrets too (needs --out)")
	fs.BoolVar(&f.previous, "previous", false, "export the earlier content of objects that were deleted and created again")
	fs.BoolVar(&f.fromBackup, "from-backup", false, "export the objects that exist in the input, a backup from before the deletion")
	f.history.register(fs)
	f.source.register(c)
	return c
}

// parse checks the command line and returns its inputs. It reads none of them.
func (f *undeleteFlags) parse(args []string) (inputs []string, err error) {
	switch r := f.request; {
	case r.AllNamespaces && r.Namespace != "":
		return nil, usagef("use only one of them", "--namespace and --all-namespaces cannot be used together")
	case !r.AllNamespaces && r.Namespace == "":
		return nil, usagef("use -n NAMESPACE, or -A for all namespaces and cluster-scoped objects", "no namespace given")
	case f.fromBackup && (f.previous || f.since != ""):
		return nil, usagef("choose the objects by type and name", "--from-backup cannot be used with --previous or --since, because a backup does not show the deletion")
	case f.secrets && f.out == "":
		return nil, usagef("add --out FILE, which is created with mode 0600", "--include-secrets never writes to stdout")
	}
	targets, inputs := splitUndeleteArgs(args)
	if err := checkUndeletePaths(targets, inputs); err != nil || len(targets) == 0 {
		return inputs, err
	}
	if f.request.Targets, err = kubeget.ParseTargets(targets); err != nil {
		return nil, usagef("use TYPE[,TYPE...] [NAME...] or TYPE/NAME..., and then the paths of the inputs", "%v, which is not a path either", err)
	}
	return inputs, nil
}

func runUndelete(ctx context.Context, e *env, g *globals, f *undeleteFlags, args []string) error {
	inputs, err := f.parse(args)
	if err != nil {
		return err
	}
	since, err := parseMoment("--since", f.since, e.now())
	if err != nil {
		return err
	}
	if err := f.history.load(); err != nil {
		return err
	}
	to := &target{}
	if f.out != "" {
		if to, err = newSecretTarget(f.out); err != nil {
			return err
		}
	}
	defer to.discard()
	if err := f.enter(e, g, inputs, to); err != nil {
		return err
	}
	f.every = true
	set, err := f.open(ctx, e, g, inputs)
	if err != nil {
		return err
	}
	defer set.Close()
	export, err := f.find(ctx, e, g, set, since)
	if err != nil {
		return err
	}
	if !export.Empty() {
		if err := to.write(e.out, export.WriteYAML); err != nil {
			return err
		}
	}
	printUndeleteSummary(e, g, export)
	if !export.Complete() {
		return exitError(exitFindings)
	}
	return allInputs(set, nil)
}

func (f *undeleteFlags) find(ctx context.Context, e *env, g *globals, set *bundle.Set, since *value.Moment) (*undelete.Export, error) {
	show := newProgress(e, g)
	defer show.done()
	eng := analyze.New(ctx, set, analyze.Options{Now: e.now(), Reading: show.reading})
	h, err := readHistory(ctx, e, g, set, eng, f.history.options(), e.warn)
	if err != nil {
		return nil, err
	}
	show.step("finding deleted objects")
	prefix := h.Prefix()
	view, err := historyView(ctx, h, set, undelete.Samples(h, prefix))
	if err != nil {
		return nil, err
	}
	view = view.WithReference(eng.AsOf(nil).Time)
	request := undelete.Request{Namespace: f.request.Namespace, Secrets: f.secrets, Previous: f.previous, FromBackup: f.fromBackup}
	if request.Queries, err = f.queries(view); err != nil {
		return nil, err
	}
	if request.Since, err = sinceTime(since, view); err != nil {
		return nil, err
	}
	return undelete.Find(ctx, undelete.Cluster{History: h, Sources: h.Findings, Prefix: prefix, View: view, Keys: f.history.keys}, request)
}

// queries resolves the types and names of the command line.
func (f *undeleteFlags) queries(v *resources.View) (all []resources.Query, err error) {
	for _, target := range f.request.Targets {
		queries, _, err := f.request.Queries(v, target)
		if _, unknown := errors.AsType[*resources.UnknownTypeError](err); unknown {
			hint := "check the path, or omit the type to find objects of all types"
			if near := resources.Misspelled(target.Type); near != "" {
				hint = "did you mean " + near + "?"
			}
			return nil, usagef(hint, "%q is neither a path nor a resource type in the input", target.Type)
		}
		if err != nil {
			return nil, getError(err, "", true)
		}
		all = append(all, queries...)
	}
	return all, nil
}

// sinceTime returns the time that --since means, or the zero time without the flag.
func sinceTime(since *value.Moment, v *resources.View) (time.Time, error) {
	// The last writes may carry no time, so the input can be a little newer than it shows.
	const undated = time.Minute
	switch reference := v.Reference(); {
	case since == nil:
		return time.Time{}, nil
	case reference.IsZero():
		return time.Time{}, usagef("omit --since, and choose objects by type and name", "%v", resources.ErrNoClock)
	case since.Time.IsZero():
		return since.At(reference), nil
	case since.Time.After(reference.Add(undated)):
		return time.Time{}, usagef("use an earlier time, or a newer copy of the data directory",
			"--since %s is after the end of the input, %s", bundle.FormatTime(since.Time), bundle.FormatTime(reference))
	}
	return since.Time, nil
}

func printUndeleteSummary(e *env, g *globals, export *undelete.Export) {
	lines := export.Warnings()
	if !g.quiet {
		lines = append(export.Notices(), lines...)
	}
	for _, line := range lines {
		if !strings.HasPrefix(line, " ") { // a command is left ready to copy
			line = "coldplane: " + line
		}
		fmt.Fprintln(e.err, line)
	}
}
