package main

import (
	"time"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/expire"
)

// expireCommand is for scenarios, which run it on a node.
func expireCommand() *cobra.Command {
	const pki = "/etc/kubernetes/pki/"
	return &cobra.Command{
		Use:    "expire FILE...",
		Short:  "Sign certificates and kubeconfigs again so that they have just expired",
		Hidden: true,
		Args:   cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, files []string) error {
			authorities := []string{pki + "ca.crt", pki + "front-proxy-ca.crt", pki + "etcd/ca.crt"}
			for _, file := range files {
				if err := expire.File(file, time.Now().Add(-time.Second), authorities); err != nil {
					return err
				}
			}
			return nil
		},
	}
}
