package main

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/bloat"
)

func bloatCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "bloat", Short: "Fill etcd, and check that coldplane names the writer and that its plan leaves room"}
	seriesCommand(cmd, 24, 0, bloat.Run, bloat.Judge)
	cmd.Flags().Lookup("max-delay").Hidden = true // it collects as soon as etcd is full
	return cmd
}

// fillCommand is for the bloat campaign, which runs it on a control plane node.
func fillCommand() *cobra.Command {
	var tenth bool
	cmd := &cobra.Command{
		Use:    "fill LOAD",
		Short:  "Write objects through this node's API server until etcd is full",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var load bloat.Load
			if err := json.Unmarshal([]byte(args[0]), &load); err != nil {
				return fmt.Errorf("LOAD must be the JSON of a trial's event.json: %w", err)
			}
			if tenth {
				return bloat.WriteTenth(cmd.Context(), load)
			}
			return bloat.Fill(cmd.Context(), load)
		},
	}
	cmd.Flags().BoolVar(&tenth, "tenth", false, "write a tenth of the quota, and fail if etcd refuses")
	return cmd
}
