package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/cmd/coldplane/internal/fleet"
)

func newFleet(e *env, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use: "fleet", Short: "Analyze many clusters, from a directory or S3", Args: unknownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(newFleetAnalyze(e, g), newFleetReport(e, g))
	return c
}

// storeError makes a usage error of a location that cannot be used.
func storeError(err error) error {
	var le *fleet.LocationError
	if errors.As(err, &le) {
		return usagef(le.Hint, "%s", le.Error())
	}
	return err
}

// fleetFlags are the flags of fleet analyze.
type fleetFlags struct {
	out, shard string
	jobs       int
	exitZero   bool
	analyze    analyzeFlags
	forwarded  []*pflag.Flag // the flags of analyze, which each cluster's analysis gets
}

var (
	// notPerCluster are the flags of analyze that fleet analyze lacks or redefines.
	notPerCluster = []string{"output", "out", "report", "baseline", "jobs"}
	// fileFlags are the flags of analyze that name what it reads beside the input.
	fileFlags = []string{"config", "domains", "identity", "rules-dir"}
)

func newFleetAnalyze(e *env, g *globals) *cobra.Command {
	f := &fleetFlags{}
	c := &cobra.Command{
		Use: "analyze SOURCE --out DEST", Short: "Write one JSON report per cluster", Args: cobra.ExactArgs(1),
		Long: `Analyze each cluster in SOURCE and write its report, or its error, to DEST/NAME.json.
SOURCE and DEST are directories or s3://BUCKET/PREFIX. Each entry directly in SOURCE
is one cluster: a bundle or other input of analyze, or a folder of them.

A cluster is skipped if DEST has its result for the same input, version and options,
so an interrupted run can be started again. S3 is configured with the usual AWS_*
variables and files, such as AWS_ENDPOINT_URL and AWS_PROFILE.

Exit codes, which also count skipped clusters (the highest applies):
  0    no findings at or above --fail-on (default high)
  1    findings at or above --fail-on
  2    invalid usage, a missing directory or bucket, or refused credentials
  3    a cluster could not be analyzed, or is incomplete with --strict
  4    a transfer failed, or coldplane did: run it again
  130  interrupted` + gateHelp,
		Example: `  coldplane fleet analyze bundles --out reports --target v1.37
  coldplane fleet analyze s3://support/bundles --out s3://support/reports --shard 0/3`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("shard") && f.shard == "" {
				return usagef("set a value or omit the flag", "--shard is empty")
			}
			return storeError(f.run(c.Context(), e, g, args[0]))
		},
	}
	var single cobra.Command
	f.analyze.add(single.Flags())
	f.analyze.source.register(&single)
	single.Flags().VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(notPerCluster, flag.Name) {
			c.Flags().AddFlag(flag)
			f.forwarded = append(f.forwarded, flag)
		}
	})
	addLimitFlag(c.Flags(), &g.limits)
	c.Flags().StringVar(&f.out, "out", "", "directory or s3:// prefix for the reports (required)")
	outShorthand(c, "json")
	c.Flags().StringVar(&f.shard, "shard", "", "analyze only part I of N, as I/N with I from 0, or as N with I from JOB_COMPLETION_INDEX")
	c.Flags().IntVar(&f.jobs, "jobs", 0, "number of clusters to analyze at once (default: number of CPUs)")
	c.Flags().BoolVar(&f.exitZero, "exit-zero", false, "exit 0 instead of 1 or 3, so that a Job fails only if work is left")
	return c
}

func (f *fleetFlags) run(ctx context.Context, e *env, g *globals, source string) (err error) {
	if f.out == "" {
		return usagef("example: --out reports", "--out is required")
	}
	if f.jobs < 0 {
		return usagef("use 1 or more, or omit the flag", "invalid --jobs %d: must not be negative", f.jobs)
	}
	r := fleet.Run{Jobs: cmp.Or(f.jobs, runtime.GOMAXPROCS(0))}
	if f.shard != "" {
		if r.Shard, err = fleet.ParseShard(f.shard, e.getenv("JOB_COMPLETION_INDEX")); err != nil {
			return usagef("use --shard 0/3, 1/3 and 2/3, or --shard 3 in an Indexed Job", "invalid --shard %q: %s", f.shard, err.Error())
		}
	}
	args, settings, err := f.perCluster(e, g)
	if err != nil {
		return err
	}
	exe, err := os.Executable()
	if err != nil {
		return err
	}
	r.Analyze, r.Settings = fleet.Command(exe, args), settings
	if r.TempDir, err = filepath.Abs(cmp.Or(f.analyze.spool, os.TempDir())); err != nil {
		return err
	}
	if r.Source, err = fleet.Open(source); err != nil {
		return err
	}
	if r.Dest, err = fleet.Open(f.out); err != nil {
		return err
	}
	t := &fleetTally{e: e, show: newProgress(e, g), quiet: g.quiet, gate: f.analyze.gate}
	r.Done = t.add
	t.show.step("analyzing clusters")
	err = r.Do(ctx)
	t.show.done()
	if err != nil {
		return err
	}
	totals := fmt.Sprintf("%d with findings, %d with errors", t.findings, t.errors)
	if t.gate {
		totals = fmt.Sprintf("%d blocked, %d incomplete or with errors", t.findings, t.errors)
	}
	fmt.Fprintf(e.out, "%s: %d analyzed, %d already done; %s\n", counted(t.clusters, "cluster"), t.clusters-t.skipped, t.skipped, totals)
	switch {
	case t.notFetched > 0:
		return fmt.Errorf("%s could not be fetched. Run the command again", counted(t.notFetched, "cluster"))
	case f.exitZero:
	case t.errors > 0:
		return exitError(exitIncomplete)
	case t.findings > 0:
		return exitError(exitFindings)
	}
	return nil
}

// perCluster checks the flags of analyze as it would. It returns them as arguments,
// and a digest of everything beside the input that decides a report.
func (f *fleetFlags) perCluster(e *env, g *globals) (args []string, settings string, err error) {
	o, _, err := f.analyze.options(e, g)
	if err != nil {
		return nil, "", err
	}
	if err := f.analyze.enter(e, g, nil); err != nil { // reads the keys; this process is not confined
		return nil, "", err
	}
	h := sha256.New()
	fmt.Fprintln(h, o.Version, o.AsOf.UTC().Format(time.DateOnly)) // --as-of now holds for a day
	// The configuration file may name custom rules too.
	for _, r := range o.Rules {
		if r.File != "" {
			if err := fleet.Digest(h, r.File); err != nil {
				return nil, "", err
			}
		}
	}
	for _, flag := range f.forwarded {
		if !flag.Changed || flag.Name == "spool" { // the child spools in its scratch directory
			continue
		}
		for _, v := range valuesOf(flag) {
			if fmt.Fprintln(h, flag.Name); !slices.Contains(fileFlags, flag.Name) || v == "" {
				fmt.Fprintf(h, "%q\n", v)
			} else if err := fleet.Digest(h, v); err != nil {
				return nil, "", usagef("use a file that can be read once per cluster", "--%s: %s", flag.Name, err.Error())
			} else if v, err = filepath.Abs(v); err != nil {
				return nil, "", err
			}
			args = append(args, "--"+flag.Name+"="+v)
		}
	}
	for _, l := range limitTable() {
		if v := *l.at(&g.limits); v != 0 {
			text := strconv.FormatInt(v, 10)
			if l.unit == duration {
				text = time.Duration(v).String()
			}
			args = append(args, "--limit="+l.name+"="+text)
			fmt.Fprintln(h, l.name, v)
		}
	}
	return args, string(h.Sum(nil)), nil
}

// A fleetTally counts and prints the clusters of a run as they finish.
type fleetTally struct {
	e     *env
	show  *progress
	quiet bool
	gate  bool // the exit codes are those of the audits

	clusters, skipped, findings, errors, notFetched int
}

func (t *fleetTally) add(r fleet.Result, total int) {
	t.clusters++
	outcome, failed := "analyzed", r.Error != "" || r.ExitCode > exitFindings
	switch {
	case failed:
		t.errors++
		outcome = "error: " + cmp.Or(r.Error, r.Flaws, "the report is incomplete")
	case r.ExitCode == exitFindings:
		t.findings++
		outcome = "analyzed, with findings"
	}
	if !failed && r.Verdict != "" {
		outcome = "analyzed: " + r.Verdict
	}
	if result := map[int]string{exitOK: "ready", exitFindings: "blocked", exitIncomplete: "incomplete"}[r.ExitCode]; t.gate && r.Error == "" && result != "" {
		outcome, failed = result, false
	}
	if r.Flaws != "" && !failed {
		outcome += "; warning: " + r.Flaws
	}
	if r.Skipped {
		t.skipped++
		outcome += " (already done)"
	}
	if r.NotFetched {
		t.notFetched++
	}
	if failed || r.Flaws != "" || !r.Skipped && !t.quiet {
		t.show.above(func() { fmt.Fprintf(t.e.out, "%s: %s\n", visible(r.Cluster), visible(outcome)) })
	}
	t.show.count("analyzing clusters", t.clusters, total)
}
