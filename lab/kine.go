package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/kine"
)

func kineCommand() *cobra.Command {
	var coldplane, dir string
	var recheck bool
	cmd := &cobra.Command{
		Use:   "kine",
		Short: "Run a kube-apiserver on kine, stall its compaction, and check what coldplane reads from the files",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for _, program := range []string{"sqlite3", "jq", "zstd", coldplane} {
				if _, err := exec.LookPath(program); err != nil {
					return fmt.Errorf("install or build %s: %w", program, err)
				}
			}
			coldplane, err1 := filepath.Abs(coldplane)
			dir, err2 := filepath.Abs(filepath.Join(dir, kine.Name))
			err := errors.Join(err1, err2)
			if err == nil && !recheck {
				err = kine.Record(cmd.Context(), dir)
			}
			if err != nil {
				return err
			}
			return kine.Check(cmd.Context(), os.Stdout, coldplane, dir)
		},
	}
	cmd.Flags().StringVar(&coldplane, "coldplane", "bin/coldplane", "the program under test")
	cmd.Flags().StringVar(&dir, "out", "bin/kine-results", "the databases and logs go below this directory")
	cmd.Flags().BoolVar(&recheck, "recheck", false, "start nothing, and check the last record again")
	return cmd
}
