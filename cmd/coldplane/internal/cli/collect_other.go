//go:build !linux

package cli

import (
	"runtime"

	"github.com/spf13/cobra"
)

// newCollect answers where there is no collector: it reads /proc, opens files
// with openat2 and knows Linux's mounts. Everything else works everywhere.
func newCollect(*env, *globals) *cobra.Command {
	return &cobra.Command{
		Use:                "collect",
		Short:              "Collect a diagnostic bundle from a node, without secrets (Linux only)",
		DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return usagef("run it on the node, for example: ssh cp1 sudo coldplane collect -o - > cp1.tar.zst", "collect requires Linux and is not available on %s", runtime.GOOS)
		},
	}
}
