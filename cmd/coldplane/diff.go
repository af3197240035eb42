package main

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
	"coldplane/analyze/objectdiff"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/redact"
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
  - if both sides have an etcd database, the objects that are only in A, only in
    B, changed, or recreated with a new UID

A and B are inputs as for analyze. Separate several inputs with commas. A side can
also be a report saved with -o json, but then objects and flags are not compared.

Exit codes:
  0    no new findings at or above --fail-on
  1    new findings at or above --fail-on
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
	langFlag(fs, &f.lang)
	fs.StringVar(&f.asOf, "as-of", "", "reference time for expiry checks on both sides (default: each side's collection time)")
	fs.StringVar(&f.target, "target", "", "check readiness for an upgrade to this Kubernetes version, e.g. v1.38")
	fs.StringSliceVar(&f.rules, "rules", nil, "rules to run, by ID prefix (a leading - excludes)")
	fs.StringVar(&f.failOn, "fail-on", "high", "exit 1 on a new finding at or above this severity: critical, high, medium, low, info, none")
	fs.StringVar(&f.config, "config", "", "configuration file with rule parameters, waivers and failure domains")
	f.source.register(c)
}

// A side is one of the two states.
type side struct {
	report   *report.Report
	objects  *objects.Set
	flags    map[string]map[string]map[string]string // nil for a saved report
	why      string                                  // why there are no objects
	redacted bool
	close    func()
}

func runDiff(ctx context.Context, e *env, g *globals, f *analyzeFlags, a, b string) error {
	if err := checkFormat(&f.output, &f.out, diffFormats()); err != nil {
		return err
	}
	render := formats.Diffs()[f.output]
	if err := checkLang(&f.lang); err != nil {
		return err
	}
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
	opts := report.Options{Width: e.width, Lang: f.lang}
	if f.out != "" {
		opts.Width = 0
	} else {
		opts.Color = e.outTTY && e.getenv("NO_COLOR") == "" && e.getenv("TERM") != "dumb"
	}
	if err := t.write(e.out, func(w io.Writer) error { return render(w, d, opts) }); err != nil {
		return err
	}
	for _, n := range d.New {
		if fail != "" && n.Severity.AtLeast(fail) {
			return exitError(exitFindings)
		}
	}
	return nil
}

// diffFormats are the names of the formats, sorted.
func diffFormats() []string { return slices.Sorted(maps.Keys(formats.Diffs())) }

// diffOf opens both sides at once and compares them.
func diffOf(ctx context.Context, e *env, g *globals, f *analyzeFlags, o rules.Options, a, b string) (*report.Diff, error) {
	both := *e
	both.err = &sharedWriter{w: e.err}
	sides := [2]*side{}
	var group errgroup.Group
	for i, arg := range []string{a, b} {
		group.Go(func() (err error) {
			sides[i], err = openSide(ctx, &both, g, f, o, arg)
			return err
		})
	}
	err := group.Wait()
	for _, s := range sides {
		if s != nil {
			defer s.close()
		}
	}
	if err != nil {
		return nil, err
	}
	d, err := compareSides(ctx, sides[0], sides[1])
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

func openSide(ctx context.Context, e *env, g *globals, f *analyzeFlags, o rules.Options, arg string) (*side, error) {
	if fi, err := os.Stat(arg); strings.HasSuffix(arg, ".json") && (err != nil || fi.Mode().IsRegular()) {
		r, err := readReport(e, arg)
		if err != nil {
			return nil, err
		}
		if len(o.Rules) < len(rules.All()) {
			r.Findings = slices.DeleteFunc(r.Findings, func(f report.Finding) bool { return !slices.Contains(o.Rules, rules.Find(f.Rule)) })
		}
		return &side{report: r, why: arg + " is a report", close: func() {}}, nil
	}
	set, err := f.open(ctx, e, g, strings.Split(arg, ","))
	if err != nil {
		return nil, err
	}
	if len(set.Problems) > 0 {
		set.Close()
		return nil, usagef("diff needs every input to be readable. Fix or remove this one", "%s: %s", set.Problems[0].Evidence, set.Problems[0].Detail)
	}
	r, engine, err := rules.Evaluated(ctx, set, o)
	if err != nil {
		set.Close()
		return nil, err
	}
	s := &side{report: r, flags: flagsOf(engine), close: func() { set.Close() }}
	s.objects, err = objects.Cluster.Get(engine.Ctx(nil))
	if err != nil {
		s.why = arg + ": " + err.Error()
	}
	s.redacted = redacted(set) || err == nil && s.objects.DB.Scrubbed()
	return s, nil
}

// compareSides compares what two states say, and what they hold.
func compareSides(ctx context.Context, x, y *side) (*report.Diff, error) {
	if x.flags != nil && y.flags != nil {
		if x.redacted != y.redacted {
			redactFlags(x.flags)
			redactFlags(y.flags)
		}
		x.report.Facts[factFlags], y.report.Facts[factFlags] = x.flags, y.flags
	}
	d := report.Compare(x.report, y.report)
	if x.redacted || y.redacted {
		d.Notes = append(d.Notes, "changes to redacted values in flags or objects may not be shown")
	}
	if x.objects == nil || y.objects == nil {
		d.NoObjects = strings.Trim(x.why+"; "+y.why, "; ")
		return d, nil
	}
	var err error
	d.Objects, err = objectdiff.Compare(ctx, x.objects, y.objects)
	return d, err
}

// factFlags are the command lines of the manifests, compared where both sides
// are evidence: node -> component -> flag -> value.
const factFlags = "flags"

// flagsOf reads the flags of every node's static pods.
func flagsOf(e *analyze.Engine) map[string]map[string]map[string]string {
	out := map[string]map[string]map[string]string{}
	for _, n := range e.Set().Nodes {
		d, err := staticpod.Manifests.Get(e.Ctx(n))
		if err != nil {
			continue
		}
		of := map[string]map[string]string{}
		for _, name := range staticpod.Components() {
			p := d.Component(name)
			if p == nil {
				continue
			}
			of[name] = map[string]string{}
			for _, f := range p.Flags {
				old, several := of[name]["--"+f.Name]
				if several {
					old += " "
				}
				of[name]["--"+f.Name] = old + f.Value
			}
		}
		out[n.Name] = of
	}
	return out
}

// redactFlags overwrites what a collector does, so that a node equals its bundle.
func redactFlags(nodes map[string]map[string]map[string]string) {
	for _, components := range nodes {
		for _, flags := range components {
			for name, value := range flags {
				flags[name] = redact.Args([]string{name + "=" + value})[0][len(name)+1:]
			}
		}
	}
}
