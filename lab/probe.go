package main

import (
	"os"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/probe"
)

// probeCommand is for the incident campaign, which runs it on each control plane node.
func probeCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "probe NODE ADDRESS KUBECONFIG ETCD-CERT ETCD-KEY",
		Short:  "Print when each function of this node begins to fail, and when it works again",
		Hidden: true,
		Args:   cobra.ExactArgs(5),
		RunE: func(cmd *cobra.Command, args []string) error {
			return probe.Run(cmd.Context(), probe.Node{Name: args[0], Address: args[1], Kubeconfig: args[2], EtcdCert: args[3], EtcdKey: args[4]}, os.Stdout)
		},
	}
}
