package cli

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/cmd/coldplane/internal/fleet"
	"coldplane/cmd/coldplane/internal/fleet/fleetreport"
	"coldplane/internal/metrics"
	"coldplane/report"
	"coldplane/report/jsonfmt"
	"coldplane/rules"
)

var fleetFormats = []string{"csv", "html", "json", metrics.Format, "text"}

// fleetReportFlags are the flags of fleet report.
type fleetReportFlags struct {
	format, out, target, failOn string
	reports                     []string
	top                         int
	strict, exitZero, gate      bool
	given                       func(flag string) bool
}

func newFleetReport(e *env, g *globals) *cobra.Command {
	f := &fleetReportFlags{}
	c := &cobra.Command{
		Use: "report DEST", Short: "Summarize the reports of a fleet", Args: cobra.ExactArgs(1),
		Long: `Summarize the reports that fleet analyze wrote to DEST, a directory or s3://BUCKET/PREFIX:
ongoing incidents, unknown clusters, upgrade readiness, certificate expiries, database
quotas, the commonest findings and the versions in use.

An HTML page NAME.html links each cluster's report, which is written to the directory
NAME-clusters beside it. CSV and JSON have one row per cluster. Each Prometheus
series has the label cluster.

Exit codes (the highest applies):
  0    no findings at or above --fail-on (default high)
  1    findings at or above --fail-on; an incident or a blocked upgrade is at least high
  2    invalid usage, no reports in DEST, or none for --target
  3    a cluster has no report, or none for --target; see also --strict
  4    a transfer failed, or coldplane did
  130  interrupted` + gateHelp,
		Example: `  coldplane fleet report reports --target v1.37
  coldplane fleet report s3://support/reports --report html=fleet.html --report csv=fleet.csv`,
		RunE: func(c *cobra.Command, args []string) error { return storeError(f.run(c.Context(), e, g, args[0])) },
	}
	flags := c.Flags()
	flags.StringVarP(&f.format, "output", "o", "text", "output format: "+strings.Join(fleetFormats, ", "))
	flags.StringVar(&f.out, "out", "", "write the output to this file instead of stdout")
	flags.StringArrayVar(&f.reports, "report", nil, "also write the summary to a file, as FORMAT=FILE (repeatable)")
	flags.StringVar(&f.target, "target", "", "require that the clusters were analyzed with this --target, e.g. v1.37 or next")
	flags.BoolVar(&f.gate, "gate", false, "with --target, exit by the audits: 0 if all are READY, 3 if one is INCOMPLETE, else 1")
	f.given = flags.Changed
	flags.IntVar(&f.top, "top", 3, "rows in each section of the text; 0 shows all")
	flags.StringVar(&f.failOn, "fail-on", "high", "exit 1 on a finding at or above this severity: critical, high, medium, low, info, none")
	flags.BoolVar(&f.strict, "strict", false, "exit 3 if a cluster's state is unknown or its upgrade audit is incomplete")
	flags.BoolVar(&f.exitZero, "exit-zero", false, "exit 0 instead of 1 or 3")
	return c
}

func (f *fleetReportFlags) run(ctx context.Context, e *env, g *globals, dest string) error {
	if f.top < 0 {
		return usagef("use 0 to show all rows", "invalid --top %d: must not be negative", f.top)
	}
	o, fail, err := (&analyzeFlags{target: f.target, failOn: f.failOn, gate: f.gate, given: f.given}).options(e, g)
	if err != nil {
		return err
	}
	outs, err := f.outputs(dest)
	if err != nil {
		return err
	}
	targets, err := openTargets(outs)
	if err != nil {
		return err
	}
	defer discardAll(targets)
	pages := make([]string, len(outs)) // the directory that each output links, if any
	for i, out := range outs {
		if out.format == "html" && targets[i].tmp != "" {
			pages[i] = fleetreport.PagesDir(out.file)
		} else if out.format == "html" && !g.quiet {
			e.warn("the page has no links to the clusters' reports. To get them, write it with --out fleet.html")
		}
	}
	var series *metrics.Set
	if slices.ContainsFunc(outs, func(o output) bool { return o.format == metrics.Format }) {
		series = &metrics.Set{}
	}
	s, err := summarizeFleet(ctx, newProgress(e, g), dest, o.Target, g.lang.code, pages, series)
	if err != nil {
		return err
	}
	for i, out := range outs {
		err := targets[i].write(e.out, func(w io.Writer) error {
			switch out.format {
			case "csv":
				return s.CSV(w)
			case "html":
				return s.HTML(w, pages[i])
			case metrics.Format:
				s.AddMetrics(series)
				return series.Write(w)
			case "json":
				return jsonfmt.WriteJSON(w, s)
			}
			return s.Text(w, targets[i].columns(e, out.format), f.top)
		})
		if err != nil {
			return err
		}
	}
	switch {
	case f.exitZero:
	case s.Incomplete(f.strict), f.gate && s.Has(fleetreport.Incomplete):
		return exitError(exitIncomplete)
	case fail != "" && s.Worst().AtLeast(fail), f.gate && s.Has(fleetreport.Blocked):
		return exitError(exitFindings)
	}
	return nil
}

// outputs refuses a file that is not local, or that would be a record of dest.
func (f *fleetReportFlags) outputs(dest string) ([]output, error) {
	outs, err := outputsOf(fleetFormats, f.format, f.out, f.reports)
	for _, o := range outs {
		if strings.Contains(o.file, "://") {
			return nil, usagef("write a local file, then upload it", "output %s: not a local file", o.file)
		}
		if filepath.Ext(o.file) == ".json" && sameFile(dirOf(o.file), dest) {
			return nil, usagef("choose a location outside it", "%s would be taken for a cluster's report in %s", o.file, dest)
		}
	}
	return outs, err
}

// summarizeFleet reads dest once, and renders each report into the directories in pages.
// It adds the metrics of each to series, unless that is nil.
func summarizeFleet(ctx context.Context, show *progress, dest, target, lang string, pages []string, series *metrics.Set) (*fleetreport.Summary, error) {
	store, err := fleet.Open(dest)
	if err != nil {
		return nil, err
	}
	show.step("reading reports")
	defer show.done()
	opts := report.Options{Lang: lang, Rules: rules.Docs(rules.All())}
	in := &fleetreport.Translation{Options: opts}
	s, err := fleetreport.Summarize(fleetreport.Records(ctx, store), target, func(rec fleet.Record) error {
		in.Learn(rec)
		if series != nil {
			series.Cluster(rec.Cluster).Report(rec.Report)
		}
		for _, dir := range pages {
			if dir == "" {
				continue
			}
			if err := fleetreport.WritePage(ctx, dir, rec, opts); err != nil {
				return err
			}
		}
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case len(s.Clusters) == 0:
		return nil, usagef("create them with: coldplane fleet analyze SOURCE --out DEST", "%s: no reports found", dest)
	}
	s.In = in
	audited := s.Targets()
	if target == "" || s.Has(fleetreport.Ready, fleetreport.Blocked, fleetreport.Incomplete) {
		return s, nil
	}
	hint := "run fleet analyze with --target " + target + " first"
	if len(audited) > 0 {
		hint += ", or omit --target to see the results for " + strings.Join(audited, ", ")
	}
	return nil, usagef(hint, "no cluster in %s was analyzed with --target %s", dest, target)
}
