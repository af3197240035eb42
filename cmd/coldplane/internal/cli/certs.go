package cli

import (
	"context"
	"io"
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
		Short: "List certificates with their expiry, trust chain, key and usage",
		Long: `List all certificates in the inputs: control plane and kubelet certificates, CA
bundles, certificates in kubeconfigs (also in home directories) and unused files.
Expiry is checked against --as-of, else the time of the input, else today.

CHAIN shows whether the certificate is trusted by the CA that its peer is
configured with. KEY shows whether the private key matches. ? means unknown.

Findings and fixes follow the table and set the exit code. They cover the PKI
rules and flags that refer to missing files.

` + exitHelp,
		Example: `  coldplane certs /
  coldplane certs cp1.tar.zst cp2.tar.zst cp3.tar.zst --sort node
  coldplane certs /mnt/dead-disk -o html --out certs.html`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return runCerts(c.Context(), e, g, f, args) },
	}
	fs := c.Flags()
	fs.StringVarP(&f.output, "output", "o", "text", "output format: "+strings.Join(certtable.Names(), ", "))
	fs.StringVar(&f.out, "out", "", "write the output to this file instead of stdout")
	fs.StringVar(&f.sort, "sort", "expires", "sort by: "+strings.Join(certtable.Sorts(), ", "))
	fs.StringVar(&f.asOf, "as-of", "", asOfHelp)
	fs.StringVar(&f.failOn, "fail-on", "high", "exit 1 on a finding at or above this severity: critical, high, medium, low, info, none")
	fs.BoolVar(&f.strict, "strict", false, "exit 3 if a certificate, key or kubeconfig in the input cannot be read")
	f.register(c)
	return c
}

func runCerts(ctx context.Context, e *env, g *globals, f *certsFlags, inputs []string) error {
	if err := checkFormat(&f.output, &f.out, certtable.Names()); err != nil {
		return err
	}
	write := certtable.Formats()[f.output]
	if err := choose("--sort", &f.sort, certtable.Sorts()...); err != nil {
		return err
	}
	a := &analyzeFlags{periodFlags: periodFlags{asOf: f.asOf}, failOn: f.failOn, rules: []string{"PKI", "STA202"}}
	o, fail, err := a.options(e, g)
	if err != nil {
		return err
	}
	to, err := output{f.output, f.out}.open()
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
	lang := g.lang.of(f.output)
	t := certtable.New(translated(r, lang))
	if err := t.Sort(f.sort); err != nil {
		return err
	}
	opts := report.Options{Width: e.width, Lang: lang, Color: f.out == "" && e.outTTY && e.getenv("NO_COLOR") == "" && e.getenv("TERM") != "dumb"}
	if err := to.write(e.out, func(w io.Writer) error { return write(w, t, opts) }); err != nil {
		return err
	}
	e.denied(g, r)
	if f.strict && len(t.Gaps) > 0 {
		return exitError(exitIncomplete)
	}
	return allInputs(set, exitCode(r, fail, false))
}
