package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/cmd/coldplane/internal/audit/auditview"
	"coldplane/internal/model/audittrail"
)

type auditFlags struct {
	output, out, asOf, since, until, top string
	rows                                 int
	terms                                auditview.Terms
	source
}

func newAudit(e *env, g *globals) *cobra.Command {
	f := &auditFlags{}
	c := &cobra.Command{
		Use:   "audit INPUT...",
		Short: "Search and rank the requests in API server audit logs",
		Long: `Show who did what: the requests in the API server's audit logs, from all nodes in time
order. Each request is shown once, without its bodies. Times are in UTC.

An input is a bundle, a node's root, a must-gather, or audit logs themselves, also rotated
and compressed. Cut or damaged lines are counted and skipped.

A request must match every filter. A filter takes several values, repeated or separated by
commas, of which one must match. In --user, --name and --namespace, * stands for any text.
--since and --until take a time, or a duration before the reference time. That is --as-of,
else the collection time, else the time of the last event.

Exit codes:
  0    success, even if no requests match
  2    invalid usage, no audit log in the inputs, or an input is missing or not
       recognized (the other inputs are still read)
  3    a log could not be read to its end (the rest is still shown)
  4    coldplane failed
  130  interrupted`,
		Example: `  coldplane audit cp1.tar.zst cp2.tar.zst --verb delete --resource ns
  coldplane audit / --verb create --resource cm --since 2h --top user
  coldplane audit /var/log/kubernetes --user 'system:serviceaccount:ci:*' --code 4xx -o csv`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return runAudit(c.Context(), e, g, f, args) },
	}
	fs := c.Flags()
	fs.StringVarP(&f.output, "output", "o", "text", "output format: "+strings.Join(auditview.Formats(), ", "))
	fs.StringVar(&f.out, "out", "", "write the output to this file instead of stdout")
	fs.StringSliceVar(&f.terms.Verbs, "verb", nil, "show only these verbs, e.g. create,patch (delete includes deletecollection and evictions)")
	fs.StringSliceVar(&f.terms.Resources, "resource", nil, "show only these resources, e.g. ns, secret, deployments.apps, pods/exec")
	fs.StringSliceVar(&f.terms.Names, "name", nil, "show only objects with these names")
	fs.StringSliceVarP(&f.terms.Namespaces, "namespace", "n", nil, "show only these namespaces")
	fs.StringSliceVar(&f.terms.Users, "user", nil, "show only requests by these users, or impersonating them")
	fs.StringSliceVar(&f.terms.Codes, "code", nil, "show only these HTTP statuses, e.g. 403,5xx")
	fs.StringVar(&f.since, "since", "", `show requests from this time on, e.g. 2h, 2d, 03:24 or "2026-01-31 08:00"`)
	fs.StringVar(&f.until, "until", "", "show requests up to this time, in the same forms as --since")
	fs.StringVar(&f.asOf, "as-of", "", `reference time, e.g. "2026-01-31 08:00" or now`)
	fs.StringVar(&f.top, "top", "", "count the requests by: "+strings.Join(auditview.Rankings(), ", "))
	fs.IntVar(&f.rows, "rows", 20, "rows of --top (0 for all)")
	f.register(c)
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		for _, name := range []string{"verb", "resource", "name", "namespace", "user", "code", "top"} {
			if flag := fs.Lookup(name); flag.Changed && strings.Trim(flag.Value.String(), "[]") == "" {
				return usagef("set a value or omit the flag", "--%s is empty", name)
			}
		}
		if f.rows < 0 || fs.Changed("rows") && f.top == "" {
			return usagef("example: --top user --rows 50", "--rows needs --top and must not be negative")
		}
		return nil
	}
	return c
}

func runAudit(ctx context.Context, e *env, g *globals, f *auditFlags, inputs []string) error {
	if err := checkFormat(&f.output, &f.out, auditview.Formats()); err != nil {
		return err
	}
	if isNumber(f.top) {
		return usagef("--top is a field here: "+strings.Join(auditview.Rankings(), ", ")+". For the number of rows, add --rows "+f.top, "invalid value %q for --top", f.top)
	}
	filter, within, err := f.parse(e.now())
	if err != nil {
		return err
	}
	to, err := newTarget(f.out)
	if err != nil {
		return err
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
	if err := f.print(ctx, e, g, analyze.New(ctx, set, analyze.Options{}), filter, within, to); err != nil {
		return err
	}
	return allInputs(set, nil)
}

// parse checks the request. It reads no input.
func (f *auditFlags) parse(now time.Time) (*auditview.Filter, period, error) {
	if f.top != "" {
		if err := choose("--top", &f.top, auditview.Rankings()...); err != nil {
			return nil, period{}, err
		}
	}
	filter, err := f.terms.Compile()
	if te := (*auditview.TermError)(nil); errors.As(err, &te) {
		return nil, period{}, usagef(te.Hint, "%s", te.Problem)
	}
	within, err := periodFlags{asOf: f.asOf, since: f.since, until: f.until}.parse(now)
	return filter, within, err
}

// print answers a parsed request from open inputs.
func (f *auditFlags) print(ctx context.Context, e *env, g *globals, eng *analyze.Engine, filter *auditview.Filter, within period, to *target) error {
	trail, err := audittrail.Of(eng)
	if fe := (*audittrail.FormatError)(nil); errors.As(err, &fe) {
		return usagef("export the events as JSON with their own field names: on GKE with --format json, on AKS from the kube-audit category of a storage account", "%s", fe.Error())
	} else if err != nil {
		return usagef("to write one, start kube-apiserver with --audit-policy-file and --audit-log-path, and mount the log's directory from the host. "+
			"If the node has one, collect again as root without --skip audit and with a long enough --since, or pass the log itself", "%s", err.Error())
	}
	if filter.Since, filter.Until, err = within.resolve(func() time.Time { return trail.AsOf(ctx, e.now()) }); err != nil {
		return err
	}
	var sum auditview.Summary
	o := auditview.Output{Format: f.output, Width: to.columns(e, f.output)}
	err = to.write(e.out, func(w io.Writer) (err error) {
		if f.top != "" {
			sum, err = auditview.Top(ctx, w, trail, filter, f.top, f.rows, o)
		} else {
			sum, err = auditview.List(ctx, w, trail, filter, o)
		}
		return err
	})
	if err != nil {
		return err
	}
	if !g.quiet {
		fmt.Fprintln(e.err, "coldplane: "+sum.Scope())
	}
	for _, w := range sum.Warnings() {
		e.warn(visible(w))
	}
	if len(sum.Unread) > 0 {
		return exitError(exitIncomplete)
	}
	return nil
}
