package main

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/programs"
)

func programsCommand() *cobra.Command {
	var etcd, servers bool
	cmd := &cobra.Command{
		Use:   "programs",
		Short: "Install the new version's kubeadm, kubectl and crictl, and print their paths",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if etcd {
				dirs, err := programs.Etcds(cmd.Context())
				for _, dir := range dirs {
					fmt.Fprintln(cmd.OutOrStdout(), dir)
				}
				return err
			}
			r, err := programs.Get(cmd.Context(), "new", "")
			if err != nil {
				return err
			}
			if servers {
				_, err := fmt.Fprintln(cmd.OutOrStdout(), r.Kubernetes, r.Etcd)
				return err
			}
			for _, path := range []string{filepath.Join(r.Kubernetes, "kubeadm"), filepath.Join(r.Kubernetes, "kubectl"), r.Crictl} {
				fmt.Fprintln(cmd.OutOrStdout(), path)
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&etcd, "etcd", false, "install each minor version of etcd instead, and print their directories")
	cmd.Flags().BoolVar(&servers, "servers", false, "print the directories of Kubernetes and etcd instead, for coldplane rehearse")
	return cmd
}
