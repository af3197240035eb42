package main

import (
	"context"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/series"
	"coldplane/lab/internal/walks"
)

func walksCommand() *cobra.Command {
	var o walks.Options
	cmd := &cobra.Command{Use: "walks", Short: "Do what an operator might in a random order, and check every report and the advice at the end"}
	f := cmd.Flags()
	run := func(ctx context.Context, c series.Settings) error { return walks.Run(ctx, c, o) }
	judge := func(ctx context.Context, coldplane, dir string) (walks.Results, error) {
		return walks.Judge(ctx, coldplane, dir, f.Changed("reanalyze"))
	}
	seriesCommand(cmd, 40, 0, run, judge)
	f.Lookup("max-delay").Hidden = true // it collects as soon as the cluster has settled
	f.Lookup("count").Usage = "walks to take; every fifth has three nodes"
	f.Lookup("only").Usage = "take only the walks whose line in --list matches this regular expression"
	f.BoolVar(&o.List, "list", false, "print the walks of the seed, and take none")
	f.IntSliceVar(&o.Replay, "replay", nil, "take only the walks with these numbers, and replace their results")
	f.StringSliceVar(&o.Actions, "actions", nil, "take one walk with these actions, as number 0")
	f.BoolVar(&o.Three, "three", false, "give the walk of --actions three nodes")
	cmd.MarkFlagsMutuallyExclusive("replay", "actions", "reanalyze")
	return cmd
}
