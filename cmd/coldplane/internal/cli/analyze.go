package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/value"
	"coldplane/report"
	"coldplane/rules"
)

// analyzeFlags are the flags of analyze.
type analyzeFlags struct {
	output, out, config  string
	reports, rules, sets []string
	rulesDirs            []string
	narrowed             bool // options has left out some rules
	target, failOn       string
	periodFlags
	strict, noDigest, gate bool
	noChecksum             bool
	given                  func(flag string) bool
	baseline, domains      string
	second                 string
	source
	jobs int
	anon anonymizer
}

func (f *analyzeFlags) add(fs *pflag.FlagSet) {
	fs.StringVarP(&f.output, "output", "o", "text", "output format: "+formatHelp())
	fs.StringVar(&f.out, "out", "", "write the report to this file instead of stdout")
	fs.StringArrayVar(&f.reports, "report", nil, "also write the report to a file, as FORMAT=FILE (repeatable)")
	fs.StringVar(&f.asOf, "as-of", "", asOfHelp)
	fs.StringVar(&f.baseline, "baseline", "", "compare with an earlier JSON report, and exit 1 only on new findings")
	fs.StringVar(&f.target, "target", "", "check readiness for an upgrade to this Kubernetes version, e.g. v1.37, or next for the next minor version")
	fs.BoolVar(&f.gate, "gate", false, "with --target, exit by the result of the audit: 0 for READY, 1 for BLOCKED, 3 for INCOMPLETE")
	f.given = fs.Changed
	fs.StringSliceVar(&f.rules, "rules", nil, "rules to run, by ID prefix (a leading - excludes), e.g. CAP,PKI1,-PKI207")
	rulesDirFlag(fs, &f.rulesDirs)
	fs.StringVar(&f.failOn, "fail-on", "high", "exit 1 on a finding at or above this severity: critical, high, medium, low, info, none")
	fs.BoolVar(&f.strict, "strict", false, "exit 3 if the input is damaged or incomplete")
	fs.StringVar(&f.config, "config", "", "configuration file with rule parameters, waivers and failure domains")
	fs.StringVar(&f.domains, "domains", "", "YAML file that maps failure domains to nodes, e.g. rack-a: [cp1, cp2] (QRM104)")
	fs.StringArrayVar(&f.sets, "set", nil, "set a rule parameter, as RULE.NAME=VALUE (repeatable)")
	fs.BoolVar(&f.noDigest, "no-digest", false, "do not compute the SHA-256 of the inputs")
	fs.BoolVar(&f.noChecksum, "no-checksum", false, "as --no-digest, and do not check the SHA-256 at the end of a snapshot either")
	secondFlag(fs, &f.second)
	fs.IntVar(&f.jobs, "jobs", 0, "number of parallel workers (default: number of CPUs)")
}

func newAnalyze(e *env, g *globals) *cobra.Command {
	f := &analyzeFlags{}
	c := &cobra.Command{
		Use:   "analyze INPUT...",
		Short: "Find problems, their root cause and the fix",
		Long: `Analyze one or more inputs from the same cluster. Inputs are detected by content:

  - a bundle from coldplane collect
  - a node's root directory (/ or a mounted disk), or a directory of them
  - /etc/kubernetes or its pki directory
  - an etcd snapshot, database file or data directory
  - saved logs, from one node or several, also as a log viewer exports them
  - a pasted terminal, a ticket in Markdown, or a mail with its attachments
  - any of these in a tar or zip archive, also compressed or nested

Use - to read from a pipe. Inputs are never modified.

` + exitHelp + gateHelp,
		Example: `  coldplane analyze /
  coldplane analyze cp1.tar.zst cp2.tar.zst cp3.tar.zst
  coldplane analyze /mnt/dead-disk --report html=report.html
  coldplane analyze snapshot.db -o json
  kubectl get nodes 2>&1 | coldplane analyze -
  coldplane analyze cp1.tar.zst -o digest
  coldplane analyze cp1.tar.zst --anonymize --map names.csv
  coldplane analyze cp*.tar.zst --target next --gate`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return runAnalyze(c.Context(), e, g, f, args) },
	}
	f.add(c.Flags())
	c.Flags().StringVar(&f.since, "since", "", `tell only of incidents from this time on, e.g. 2h, 03:24 or "2026-01-31 08:00"`)
	c.Flags().StringVar(&f.until, "until", "", "tell only of incidents up to this time. The findings are always those of the whole input")
	f.registerZone(c)
	f.source.register(c)
	f.anon.register(c)
	return c
}

func runAnalyze(ctx context.Context, e *env, g *globals, f *analyzeFlags, inputs []string) error {
	outs, err := outputs(f.output, f.out, f.reports)
	if err != nil {
		return err
	}
	o, fail, err := f.options(e, g)
	if err != nil {
		return err
	}
	within, err := f.parse(e.now())
	if err != nil {
		return err
	}
	g.zone = within.zone
	targets, err := openTargets(outs)
	if err != nil {
		return err
	}
	defer discardAll(targets)
	if err := f.anon.open(e, inputs, targets...); err != nil {
		return err
	}
	defer f.anon.close()
	show := newProgress(e, g)
	defer show.done()
	reads := inputs
	if f.baseline != "" {
		reads = append(slices.Clone(inputs), f.baseline)
	}
	if err := f.enter(e, g, reads, append(targets, f.anon.mapTo)...); err != nil {
		return err
	}
	e.paceGC()
	preloadSignatures(inputs)
	from := f.source.options(e, g)
	f.noDigest = f.noDigest || f.noChecksum
	from.Digest, from.Progress = !f.noDigest, show.input
	from.Stdin, from.Now = e.in, e.now()
	set, err := bundle.Open(ctx, inputs, from)
	if err != nil {
		return err
	}
	defer set.Close()
	if slices.ContainsFunc(set.Nodes, func(n *bundle.Node) bool { return n.Live }) {
		defer mentionRecorded(e, g)
	}
	o.Progress, o.Reading = show.question, show.reading
	o.NoContext = !f.anon.on && !hasFormat(outs, "html", "json", "yaml") // pseudonyms must be the same in all formats
	r, safe, err := evaluate(ctx, set, o, outs)
	if err != nil {
		return err
	}
	if err := selectIncidents(e, g, r, within); err != nil {
		return err
	}
	if safe.Report != nil && safe.Report != r {
		if err := selectIncidents(e, &globals{quiet: true}, safe.Report, within); err != nil {
			return err
		}
	}
	if f.baseline != "" {
		old, err := readReport(e, f.baseline)
		if err != nil {
			return err
		}
		if old.Anonymized != "" {
			return usagef("use a report that was saved without --anonymize", "the baseline %s holds pseudonyms, so no finding would match it", f.baseline)
		}
		r.Baseline = r.Against(old)
	}
	if !f.noDigest {
		show.step("computing checksums")
		rules.FillDigests(set, r)
	}
	show.done()
	if !slices.Contains(inputs, "-") {
		r.Arguments = slices.Sorted(slices.Values(inputs))
	}
	if err := f.anon.writeReport(e, g, r, safe, outs, targets); err != nil {
		return err
	}
	for _, p := range set.Problems {
		fmt.Fprintf(e.err, "coldplane: %s: %s (the other inputs were analyzed)\n", visible(p.Evidence), visible(p.Detail))
	}
	if f.noChecksum && !g.quiet {
		fmt.Fprintln(e.err, "coldplane: --no-checksum: a snapshot's SHA-256 was not checked. Run coldplane verify before you rely on it")
	}
	e.denied(g, r)
	e.failedCustomRules(r)
	e.unusedWaivers(g, o.Waivers, r)
	switch {
	case f.gate && r.Plan.State == report.PlanBlocked:
		return exitError(exitFindings)
	case f.gate && r.Plan.State == report.PlanUnknown:
		return exitError(exitIncomplete)
	}
	if f.strict && incomplete(r) {
		fmt.Fprintln(e.err, "coldplane: --strict: "+strictReason(r))
	}
	return allInputs(set, exitCode(r, fail, f.strict))
}

// selectIncidents leaves a report only the incidents of a period. The latest of them is the one that it tells.
func selectIncidents(e *env, g *globals, r *report.Report, within period) error {
	if within.since == nil && within.until == nil {
		return nil
	}
	since, until, err := within.resolve(func() time.Time { return *cmp.Or(r.AsOf, &time.Time{}) })
	if err != nil {
		return err
	}
	notes := within.notes(since, until)
	all := slices.DeleteFunc(r.Incidents(), func(o report.Outage) bool { return !o.Overlaps(since, until) })
	if r.Facts[report.FactIncidents] = all; len(all) == 0 {
		delete(r.Facts, report.FactIncidents)
		notes = append(notes, "no incident was found in that period. To list all: coldplane timeline --summary -o markdown")
	}
	for _, text := range notes {
		if !g.quiet {
			fmt.Fprintln(e.err, "coldplane: "+text)
		}
	}
	return nil
}

// denied says once that evidence is there and was not allowed to be read.
func (e *env) denied(g *globals, r *report.Report) {
	places := map[string]bool{}
	for _, x := range r.Results {
		for _, gap := range x.Gaps {
			if gap.Reason == string(bundle.Unreadable) && strings.HasSuffix(gap.Detail, "permission denied") {
				places[gap.Node+" "+gap.Detail] = true
			}
		}
	}
	if len(places) > 0 && !g.quiet {
		e.warn("permission denied for " + counted(len(places), "path") + ", so some checks were skipped. Run as root, or analyze a bundle from sudo coldplane collect")
	}
}

// allInputs is the exit of a command that answered without an input it was given.
func allInputs(set *bundle.Set, err error) error {
	if err == nil && len(set.Problems) > 0 {
		return exitError(exitUsage)
	}
	return err
}

// exitCode decides how the command ends.
func exitCode(r *report.Report, fail report.Severity, strict bool) error {
	if strict && incomplete(r) {
		return exitError(exitIncomplete)
	}
	if fail == "" {
		return nil
	}
	for _, x := range r.Findings {
		if r.Baseline != nil && !slices.Contains(r.Baseline.New, x.ID) {
			continue
		}
		if x.Severity.AtLeast(fail) && x.Rule != mixedInputs {
			return exitError(exitFindings)
		}
	}
	if n := r.Outcomes()[report.Errored]; n > 0 && len(r.CustomRules) > 0 {
		return fmt.Errorf("%s could not run. The other checks ran normally", counted(n, "check"))
	} else if n > 0 {
		return fmt.Errorf("%s failed with an internal error (see the report). The other checks ran normally", counted(n, "check"))
	}
	return nil
}

// mixedInputs is the rule about inputs of several clusters: what was given, not
// what is wrong with a cluster, so it does not decide the exit code.
const mixedInputs = "BUN102"

// incomplete reports whether evidence was damaged, unusable or missing.
func incomplete(r *report.Report) bool {
	for _, in := range r.Inputs {
		if in.State != "read" && in.State != "intact" || len(in.Refused) > 0 ||
			slices.ContainsFunc(in.NotRead, func(f report.NotRead) bool { return bundle.Reason(f.Reason).Flawed() }) {
			return true
		}
	}
	oc := r.Outcomes()
	return oc[report.Unknown] > 0 || oc[report.Errored] > 0
}

// options checks the flags and turns them into what Evaluate takes.
func (f *analyzeFlags) options(e *env, g *globals) (o rules.Options, fail report.Severity, err error) {
	if err := choose("--fail-on", &f.failOn, "critical", "high", "medium", "low", "info", "none"); err != nil {
		return o, "", err
	}
	if f.failOn != "none" && (!f.gate || f.given("fail-on")) {
		fail = report.Severity(f.failOn)
	}
	cfg, err := readConfig(f.config, f.rulesDirs...)
	if err != nil {
		return o, "", err
	}
	if err := cfg.setParams(f.sets); err != nil {
		return o, "", err
	}
	if o.Waivers, err = cfg.waivers(f.config); err != nil {
		return o, "", err
	}
	if f.domains != "" {
		if cfg.Domains, err = readDomains(f.domains); err != nil {
			return o, "", err
		}
	}
	sel := strings.Split(strings.Join(cfg.Rules, ","), ",")
	if len(f.rules) > 0 {
		sel = f.rules
	}
	if o.Rules, err = rules.Select(cfg.catalogue, sel); err != nil {
		return o, "", usagef(rulesHint, "--rules: %s", err.Error())
	}
	f.narrowed = len(o.Rules) < len(cfg.catalogue)
	for _, r := range cfg.catalogue {
		if f.gate && r.File == "" && slices.Contains(r.Severities, report.Critical) && !slices.Contains(o.Rules, r) {
			return o, "", usagef("run all rules, and accept a finding with a waiver in --config", "--gate: the selection of rules leaves out %s, which can block an upgrade", r.ID)
		}
	}
	if f.asOf != "" || f.zone != "" {
		within, err := f.parse(e.now())
		if err != nil {
			return o, "", err
		}
		o.AsOf, o.Zone = within.asOf, within.chosenZone()
	}
	if strings.EqualFold(strings.TrimSpace(f.target), report.NextMinor) {
		o.Target = report.NextMinor
	} else if f.target != "" {
		var ok bool
		if o.Target, ok = value.Version(f.target); !ok {
			return o, "", usagef("examples: 1.38, v1.38.2, next", "invalid Kubernetes version %q for --target", f.target)
		}
	}
	if f.gate && o.Target != report.NextMinor && !strings.HasPrefix(o.Target, "v1.") {
		return o, "", usagef("example: --target next --gate", "--gate needs --target, with a 1.x version or next")
	}
	if f.jobs < 0 {
		return o, "", usagef("use 1 or more, or omit the flag", "invalid --jobs %d: must not be negative", f.jobs)
	}
	log := g.logger(e)
	helper, err := e.helper(cmp.Or(f.second, "off"))
	if err != nil {
		return o, "", err
	}
	o.Options = analyze.Options{
		Helper: helper,
		AsOf:   o.AsOf, Zone: o.Zone, Target: o.Target, LatestPatch: strings.Count(f.target, ".") == 1, Now: e.now(), Params: cfg.Params, Domains: cfg.Domains, Jobs: f.jobs,
		Defect: func(what string, stack []byte) { log.Error(what, "stack", string(stack)) },
	}
	o.Version, o.SkipHashCheck = toolVersion(), f.noChecksum
	return o, fail, nil
}
