package main

import (
	"context"
	"encoding/json"
	"os"
	"time"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/inventory"
)

// inventoryCommand is for the runner, which runs it on a node.
func inventoryCommand() *cobra.Command {
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:    "inventory [FILE...]",
		Short:  "Print how this node is configured, with some more files",
		Hidden: true,
		RunE: func(cmd *cobra.Command, files []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
			defer cancel()
			return json.NewEncoder(os.Stdout).Encode(inventory.Take(ctx, files))
		},
	}
	cmd.Flags().DurationVar(&timeout, "timeout", time.Minute, "how long to wait for the runtime and the API server")
	return cmd
}
