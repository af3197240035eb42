package cli

import (
	"context"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/diff/statediff"
	"coldplane/report"
	"coldplane/report/formats"
	"coldplane/rules"
)

func newDiff(e *env, g *globals) *cobra.Command {
	f := &analyzeFlags{}
	c := &cobra.Command{
		Use: "diff A B", Short: "Show what changed between two states of a cluster", Args: cobra.ExactArgs(2),
		Long: `Compare two states of a cluster, such as before and after an upgrade, an incident
or a restore. The result lists:

  - new, resolved and changed findings
  - changes in versions, members, certificates, flags and sizes
  - on each node, changes in packages, configuration files, kernel settings, mounts,
    interfaces, routes, firewall rules, units, processes, timers and cron files
  - if both sides have an etcd database, the objects that are only in A, only in
    B, changed, or recreated with a new UID

A and B are inputs as for analyze. Separate several inputs with commas. A side can
also be a report saved with -o json, but then objects, flags and nodes are not
compared.

Exit codes:
  0    no new or more severe findings at or above --fail-on
  1    new or more severe findings at or above --fail-on
  2    invalid usage
  4    coldplane failed
  130  interrupted`,
		Example: `  coldplane diff before.tar.zst after.tar.zst
  coldplane diff cp1-old.tar.zst,cp2-old.tar.zst cp1.tar.zst,cp2.tar.zst -o json
  coldplane diff snapshot-monday.db snapshot-tuesday.db
  coldplane diff before.tar.zst after.tar.zst -o html --out changes.html`,
		RunE: func(c *cobra.Command, args []string) error { return runDiff(c.Context(), e, g, f, args[0], args[1]) },
	}
	f.addCommon(c)
	return c
}

// addCommon adds the flags that diff shares with analyze.
func (f *analyzeFlags) addCommon(c *cobra.Command) {
	fs := c.Flags()
	fs.StringVarP(&f.output, "output", "o", "text", "output format: "+strings.Join(diffFormats(), ", "))
	fs.StringVar(&f.out, "out", "", "write the output to this file instead of stdout")
	fs.StringVar(&f.asOf, "as-of", "", "reference time for expiry checks on both sides (default: each side's collection time)")
	fs.StringVar(&f.target, "target", "", "check readiness for an upgrade to this Kubernetes version, e.g. v1.37")
	fs.StringSliceVar(&f.rules, "rules", nil, "rules to run, by ID prefix (a leading - excludes)")
	rulesDirFlag(fs, &f.rulesDirs)
	fs.StringVar(&f.failOn, "fail-on", "high", "exit 1 on a new or more severe finding at or above this severity: critical, high, medium, low, info, none")
	fs.StringVar(&f.config, "config", "", "configuration file with rule parameters, waivers and failure domains")
	f.source.register(c)
}

// A side is one of the two states, with the evidence that it reads.
type side struct {
	state *statediff.State
	set   *bundle.Set // nil for a saved report
}

func runDiff(ctx context.Context, e *env, g *globals, f *analyzeFlags, a, b string) error {
	if err := checkFormat(&f.output, &f.out, diffFormats()); err != nil {
		return err
	}
	render := formats.Diffs()[f.output]
	reads := append(strings.Split(a, ","), strings.Split(b, ",")...)
	o, fail, err := f.options(e, g)
	if err != nil {
		return err
	}
	t, err := newTarget(f.out)
	if err != nil {
		return err
	}
	defer t.discard()
	if err := f.enter(e, g, reads, t); err != nil {
		return err
	}
	d, err := diffOf(ctx, e, g, f, o, a, b)
	if err != nil {
		return err
	}
	opts := report.Options{Width: e.width, Lang: g.lang.of(f.output)}
	if f.out != "" {
		opts.Width = 0
	} else {
		opts.Color = e.outTTY && e.getenv("NO_COLOR") == "" && e.getenv("TERM") != "dumb"
	}
	if err := t.write(e.out, func(w io.Writer) error { return render(w, d, opts) }); err != nil {
		return err
	}
	if fail != "" && statediff.Worse(d, fail) {
		return exitError(exitFindings)
	}
	return nil
}

// diffFormats are the names of the formats, sorted.
func diffFormats() []string { return slices.Sorted(maps.Keys(formats.Diffs())) }

// diffOf opens both sides at once and compares them.
func diffOf(ctx context.Context, e *env, g *globals, f *analyzeFlags, o rules.Options, a, b string) (*report.Diff, error) {
	both := *e
	both.err = &sharedWriter{w: e.err}
	sides := [2]side{}
	var group errgroup.Group
	for i, arg := range []string{a, b} {
		group.Go(func() (err error) {
			sides[i], err = openSide(ctx, &both, g, f, o, arg)
			return err
		})
	}
	err := group.Wait()
	for _, s := range sides {
		if s.set != nil {
			defer s.set.Close()
		}
	}
	if err != nil {
		return nil, err
	}
	d, err := statediff.Compare(ctx, sides[0].state, sides[1].state)
	if err != nil {
		return nil, err
	}
	d.A, d.B = a, b
	if sameFile(a, b) {
		d.Notes = append(d.Notes, "A and B are the same input")
	}
	return d, nil
}

// A sharedWriter takes one write after the other.
type sharedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (s *sharedWriter) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.w.Write(b)
}

func openSide(ctx context.Context, e *env, g *globals, f *analyzeFlags, o rules.Options, arg string) (side, error) {
	if fi, err := os.Stat(arg); strings.HasSuffix(arg, ".json") && (err != nil || fi.Mode().IsRegular()) {
		r, err := readReport(e, arg)
		if err != nil {
			return side{}, err
		}
		if f.narrowed {
			r.Findings = slices.DeleteFunc(r.Findings, func(f report.Finding) bool {
				return !slices.ContainsFunc(o.Rules, func(r *analyze.Rule) bool { return r.ID == f.Rule })
			})
		}
		return side{state: statediff.Saved(arg, r)}, nil
	}
	set, err := f.open(ctx, e, g, strings.Split(arg, ","))
	if err != nil {
		return side{}, err
	}
	if len(set.Problems) > 0 {
		set.Close()
		return side{}, usagef("diff needs every input to be readable. Fix or remove this one", "%s: %s", set.Problems[0].Evidence, set.Problems[0].Detail)
	}
	r, engine, err := rules.Evaluated(ctx, set, o)
	if err != nil {
		set.Close()
		return side{}, err
	}
	e.failedCustomRules(r)
	return side{statediff.Analyzed(arg, r, engine, hasBundle(set)), set}, nil
}
