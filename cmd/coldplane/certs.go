package main

import (
	"context"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/report"
	"coldplane/report/certtable"
	"coldplane/rules"
)

type certsFlags struct {
	output, out, sort, asOf, failOn string
	source
	strict bool
}

func newCerts(e *env, g *globals) *cobra.Command {
	f := &certsFlags{}
	c := &cobra.Command{
		Use:   "certs INPUT...",
		Short: "Show every certificate: expiry, trust, key, who uses it",
		Long: `Show every certificate of the inputs: the distribution's, those in kubeconfigs and
their copies in home directories, the kubelet's, CA bundles, and files nobody
uses. Dates are judged at the time of collection (or --as-of). CHAIN says
whether the CA that the verifier's own flag names accepts the certificate, KEY
whether the private key belongs to it; ? means that the evidence does not tell.

What is wrong follows the table, with what to do about it, and decides the exit
code: findings of the PKI rules, and flags that name files which are not there.

` + exitHelp,
		Example: `  coldplane certs /
  coldplane certs cp1.tar.zst cp2.tar.zst cp3.tar.zst --sort node
  coldplane certs /mnt/dead-disk -o html --out certs.html`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return runCerts(c.Context(), e, g, f, args) },
	}
	fs := c.Flags()
	fs.StringVarP(&f.output, "output", "o", "text", "format: "+strings.Join(certtable.Names(), ", "))
	fs.StringVar(&f.out, "out", "", "write to this file instead of stdout")
	fs.StringVar(&f.sort, "sort", "expires", "order: "+strings.Join(certtable.Sorts(), ", "))
	fs.StringVar(&f.asOf, "as-of", "", "time that judges dates, RFC 3339 or YYYY-MM-DD (default: the collection's own, else inferred)")
	fs.StringVar(&f.failOn, "fail-on", "high", "exit 1 when a finding is at or above this severity; none never fails")
	fs.BoolVar(&f.strict, "strict", false, "exit 3 when a certificate, key or kubeconfig is in the input and could not be used")
	f.register(c)
	return c
}

func runCerts(ctx context.Context, e *env, g *globals, f *certsFlags, inputs []string) error {
	if err := checkFormat(&f.output, &f.out, certtable.Names()); err != nil {
		return err
	}
	write := certtable.Formats()[f.output]
	if !slices.Contains(certtable.Sorts(), f.sort) {
		return usagef("orders are "+strings.Join(certtable.Sorts(), ", "), "unknown order %q", f.sort)
	}
	a := &analyzeFlags{asOf: f.asOf, failOn: f.failOn, rules: []string{"PKI", "STA202"}}
	o, fail, err := a.options(e, g)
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
	set, err := f.open(ctx, e, g, inputs)
	if err != nil {
		return err
	}
	defer set.Close()
	r, err := rules.Evaluate(ctx, set, o)
	if err != nil {
		return err
	}
	t := certtable.New(r)
	if err := t.Sort(f.sort); err != nil {
		return err
	}
	opts := report.Options{Width: e.width, Color: f.out == "" && e.outTTY && e.getenv("NO_COLOR") == "" && e.getenv("TERM") != "dumb"}
	if err := to.write(e.out, func(w io.Writer) error { return write(w, t, opts) }); err != nil {
		return err
	}
	e.denied(g, r)
	if f.strict && len(t.Gaps) > 0 {
		return exitError(exitIncomplete)
	}
	return allInputs(set, exitCode(r, fail, false))
}
