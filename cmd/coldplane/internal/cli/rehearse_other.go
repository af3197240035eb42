//go:build !linux

package cli

import (
	"runtime"

	"github.com/spf13/cobra"
)

// newRehearse answers where there is no sandbox.
func newRehearse(*env, *globals) *cobra.Command {
	return &cobra.Command{
		Use:                "rehearse",
		Short:              "Try a restore, an edit or an upgrade with the real programs (Linux only)",
		DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return usagef("run it on a Linux machine that has bubblewrap", "rehearse requires Linux and is not available on %s", runtime.GOOS)
		},
	}
}
