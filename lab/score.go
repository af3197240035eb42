package main

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/cases"
)

func scoreCommand() *cobra.Command {
	var coldplane string
	cmd := &cobra.Command{
		Use:   "score testdata/public | testdata/sealed.tar.zst",
		Short: "Grade coldplane on the public cases, or print its totals on the sealed set",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			program, err := filepath.Abs(coldplane)
			if err == nil {
				_, err = os.Stat(program)
			}
			if err != nil {
				return err
			}
			if info, err := os.Stat(args[0]); err == nil && info.IsDir() {
				return cases.Public(cmd.Context(), cmd.OutOrStdout(), program, args[0])
			}
			return cases.Sealed(cmd.Context(), cmd.OutOrStdout(), program, args[0])
		},
	}
	cmd.Flags().StringVar(&coldplane, "coldplane", "bin/coldplane", "the program to grade")
	return cmd
}
