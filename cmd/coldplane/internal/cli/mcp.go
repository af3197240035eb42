package cli

import (
	"context"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/etcd/etcdview"
	"coldplane/cmd/coldplane/internal/mcpserver"
	"coldplane/cmd/coldplane/internal/redacted"
	"coldplane/report"
	"coldplane/rules"
)

const mcpHelp = `Serve the inputs to an assistant, over the Model Context Protocol on standard input
and output. The assistant's client starts this command. Inputs are the same as for
analyze, and are read once.

The tools only read: digest, findings, logs, audit, timeline, objects, etcd,
certificates, list_files and read_file. They give only what a bundle with the default
options would hold, also from a raw snapshot or disk. Names, addresses and logs still
go to the assistant's provider. coldplane contains no model and connects to nothing.

Exit codes:
  0    the client closed the connection
  2    invalid usage, or an input does not exist
  4    coldplane failed
  130  interrupted`

func newMCP(e *env, g *globals) *cobra.Command {
	f := &analyzeFlags{failOn: "none"}
	c := &cobra.Command{
		Use:     "mcp INPUT...",
		Short:   "Let an assistant read the inputs, without their secrets",
		Long:    mcpHelp,
		Example: "  coldplane mcp /tickets/4711/cp1.tar.zst\n  coldplane mcp /backups/snapshot.db",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(c *cobra.Command, args []string) error { return runMCP(c.Context(), e, g, f, args) },
	}
	c.Flags().StringVar(&f.asOf, "as-of", "", asOfHelp)
	c.Flags().StringVar(&f.config, "config", "", "configuration file with rule parameters, waivers and failure domains")
	f.source.register(c)
	return c
}

func runMCP(ctx context.Context, e *env, g *globals, f *analyzeFlags, inputs []string) error {
	o, _, err := f.options(e, g)
	if err != nil {
		return err
	}
	for _, in := range inputs {
		if fi, err := os.Stat(in); err != nil {
			return usagef("use an absolute path, because the client chooses the working directory", "%s: %s", in, pathError(err))
		} else if !fi.IsDir() && !fi.Mode().IsRegular() {
			return usagef("save it to a file. Standard input carries the protocol", "%s is no file or directory", in)
		}
	}
	if err := f.enter(e, g, inputs); err != nil {
		return err
	}
	if e.outTTY {
		e.warn("waiting for an MCP client on standard input. To read the case yourself, use coldplane analyze -o digest")
	}
	server := mcpserver.New[*openCase](toolVersion(), func(err error) string {
		var text strings.Builder
		finish(&env{err: &text}, err)
		return withArguments(text.String())
	})
	addTools(server)
	var set *bundle.Set
	err = server.Run(ctx, e.in, e.out, func(ctx context.Context) (_ *openCase, err error) {
		if set, err = f.open(ctx, e, g, inputs); err != nil {
			return nil, err
		}
		return newOpenCase(ctx, e, g, set, o)
	})
	if set != nil {
		set.Close()
	}
	return err
}

// An openCase is the analyzed inputs of a server. Everything in it is read through the redacted view.
type openCase struct {
	*redacted.View
	report  *report.Report
	eng     *analyze.Engine
	stores  func() (*stores, error)
	files   []*bundle.File
	globals *globals
	now     func() time.Time
}

func newOpenCase(ctx context.Context, e *env, g *globals, set *bundle.Set, o rules.Options) (*openCase, error) {
	view, err := redacted.Open(ctx, set)
	if err != nil {
		return nil, err
	}
	o.CaseFile = true
	var eng *analyze.Engine
	r, drafted, err := view.Analyze(func() (r *report.Report, err error) {
		r, eng, err = rules.Evaluated(ctx, view.Set, o)
		return r, err
	})
	if err != nil {
		return nil, err
	}
	if drafted { // its facts hold lines that are not redacted
		eng = analyze.New(ctx, view.Set, o.Options)
	}
	databases := sync.OnceValues(func() (*stores, error) {
		dbs, err := etcdview.Databases(ctx, eng)
		return &stores{set: view.Set, eng: eng, dbs: dbs}, err
	})
	if !drafted { // the search for databases opens logs too, and would wait for their redaction
		_, err = databases()
	}
	return &openCase{View: view, report: r, eng: eng, stores: databases, files: view.Files(), globals: &globals{lang: g.lang, limits: g.limits}, now: e.now}, err
}

// env has a command write into an answer.
func (c *openCase) env(out mcpserver.Output) *env {
	return &env{out: out.Text, err: rewriter{out.Notes, withArguments}, now: c.now}
}
