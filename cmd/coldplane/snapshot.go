package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

func newSnapshot(e *env) *cobra.Command {
	c := &cobra.Command{Use: "snapshot", Short: "Restore an etcd snapshot on a node that has no etcdutl", Args: unknownCommand}
	c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	c.AddCommand(newSnapshotRestore(e))
	wrapArgs(c.Commands()[0])
	return c
}

func newSnapshotRestore(e *env) *cobra.Command {
	var config snapshot.RestoreConfig
	c := &cobra.Command{
		Use:   "restore SNAPSHOT",
		Short: "Make a new data directory from an etcd snapshot",
		Long: `Make a new data directory from an etcd snapshot, for etcd 3.4 to 3.7.

This is the code of etcdutl snapshot restore, with the same flags. Recovery plans
use it because not every node or etcd image has etcdutl. It starts and stops
nothing, and does not change the snapshot.

Exit codes:
  0    success
  2    invalid usage, the directory exists, or the snapshot cannot be restored`,
		Example: `  coldplane snapshot restore backup.db --data-dir /var/lib/etcd/new --name cp1 \
    --initial-cluster cp1=https://10.0.0.11:2380 \
    --initial-advertise-peer-urls https://10.0.0.11:2380 \
    --bump-revision 1000000000 --mark-compacted`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			config.SnapshotPath = args[0]
			if err := restoreSnapshot(config); err != nil {
				return err
			}
			_, err := fmt.Fprintf(e.out, "Restored %s into %s\n", visible(args[0]), visible(config.OutputDataDir))
			return err
		},
	}
	fs := c.Flags()
	fs.StringVar(&config.OutputDataDir, "data-dir", "", "the directory to create (required)")
	fs.StringVar(&config.Name, "name", "", "the member's name (required)")
	fs.StringVar(&config.InitialCluster, "initial-cluster", "", "all members of the new cluster, as NAME=PEER_URL,... (required)")
	fs.StringSliceVar(&config.PeerURLs, "initial-advertise-peer-urls", nil, "the member's peer URLs (required)")
	fs.StringVar(&config.InitialClusterToken, "initial-cluster-token", "etcd-cluster", "the token from which the new cluster's ID is computed")
	fs.Uint64Var(&config.RevisionBump, "bump-revision", 0, "add this to the revision, so that clients drop their caches")
	fs.BoolVar(&config.MarkCompacted, "mark-compacted", false, "mark the new revision as compacted; goes with --bump-revision")
	fs.BoolVar(&config.SkipHashCheck, "skip-hash-check", false, "accept a copy of a database, which has no checksum")
	return c
}

// restoreSnapshot leaves either the whole directory or nothing.
func restoreSnapshot(config snapshot.RestoreConfig) (err error) {
	dir := filepath.Clean(config.OutputDataDir)
	switch _, statErr := os.Lstat(dir); {
	case config.OutputDataDir == "" || config.Name == "" || config.InitialCluster == "" || len(config.PeerURLs) == 0:
		return usagef("take the values from etcd's manifest or unit. With defaults, the member would form a cluster that nothing can join",
			"--data-dir, --name, --initial-cluster and --initial-advertise-peer-urls are required")
	case config.MarkCompacted != (config.RevisionBump > 0):
		return usagef("give both or neither", "--bump-revision and --mark-compacted go together")
	case !errors.Is(statErr, fs.ErrNotExist):
		return usagef("name a directory that does not exist yet", "--data-dir %s exists, or cannot be reached", dir)
	}
	if config.OutputDataDir, err = os.MkdirTemp(filepath.Dir(dir), filepath.Base(dir)+".*.partial"); err != nil {
		return usagef("create its parent directory", "--data-dir %s: %s", dir, pathError(err))
	}
	defer os.RemoveAll(config.OutputDataDir)
	failed := func(why any) error {
		return usagef("check the flags, and check the file with coldplane verify. coldplane rescue reads a damaged one", "cannot restore %s: %v", config.SnapshotPath, why)
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil { // etcd's way to refuse a damaged database
			err = failed(r)
		}
	}()
	if err := snapshot.NewV3(zap.NewNop().WithOptions(zap.WithFatalHook(zapcore.WriteThenPanic))).Restore(config); err != nil {
		return failed(err)
	}
	return os.Rename(config.OutputDataDir, dir)
}
