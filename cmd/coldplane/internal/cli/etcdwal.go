package cli

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/etcd/etcdview"
)

type walFlags struct {
	output, out string
	source
}

func newEtcdWAL(e *env, g *globals) *cobra.Command {
	f := &walFlags{}
	c := &cobra.Command{
		Use:   "wal INPUT...",
		Short: "Show the write-ahead log and raft snapshots of each data directory",
		Long: `Show the write-ahead log (WAL) of each etcd data directory: member and cluster ID,
hard state, entries by kind and key prefix, membership changes, alarms and raft
snapshots. Report any damage, and how etcd would handle it at its next start.
Stored values are never shown. With several nodes, also show the quorum and how
many more members can fail.

Exit codes:
  0    success
  2    invalid usage, or an input is missing or has no write-ahead log (the other
       inputs are still read)
  4    coldplane failed
  130  interrupted`,
		Example: "  coldplane etcd wal /var/lib/etcd\n  coldplane etcd wal cp1.tar.zst cp2.tar.zst cp3.tar.zst -o json",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(c *cobra.Command, args []string) error { return runEtcdWAL(c.Context(), e, g, f, args) },
	}
	fs := c.Flags()
	fs.StringVarP(&f.output, "output", "o", "text", "output format: text, wide, json")
	fs.StringVar(&f.out, "out", "", "write the output to this file instead of stdout")
	f.register(c)
	return c
}

func runEtcdWAL(ctx context.Context, e *env, g *globals, f *walFlags, inputs []string) error {
	if err := checkFormat(&f.output, &f.out, []string{"text", "wide", "json"}); err != nil {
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
	wal, err := etcdview.WALOf(ctx, analyze.New(ctx, set, analyze.Options{Now: e.now()}))
	if err != nil {
		return err
	}
	if len(wal.Directories) == 0 {
		return &bundle.InputError{Path: strings.Join(inputs, " "), What: "no write-ahead log found", Hint: "use an etcd data directory, a node root or a bundle that contains member/wal"}
	}
	return allInputs(set, printView(e, to, f.output, wal))
}
