package programs

import (
	"context"
	_ "embed"
	"path/filepath"
)

//go:embed app/main.go
var appSource []byte

// App returns the application of a lived-in cluster.
func App(ctx context.Context) (string, error) { return buildSource(ctx, "app", appSource) }

// CoreDNS returns the program, which stands in for the version that kubeadm names.
func CoreDNS(ctx context.Context) (string, error) {
	const version = "1.8.4"
	dir, err := fromCondaForge(ctx, "coredns-"+version, "coredns="+version)
	return filepath.Join(dir, "coredns"), err
}
