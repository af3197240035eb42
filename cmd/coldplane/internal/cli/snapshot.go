package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/cmd/coldplane/internal/snapshot"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/evidence/kine"
	"coldplane/internal/text/msg"
)

func newSnapshot(e *env) *cobra.Command {
	c := &cobra.Command{Use: "snapshot", Short: "Restore an etcd snapshot on a node that has no etcdutl", Args: unknownCommand}
	c.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	c.AddCommand(newSnapshotRestore(e))
	wrapArgs(c.Commands()[0])
	return c
}

func newSnapshotRestore(e *env) *cobra.Command {
	var config snapshot.Config
	c := &cobra.Command{
		Use:   "restore SNAPSHOT",
		Short: "Make a new data directory from an etcd snapshot",
		Long: `Make a new data directory from an etcd snapshot, for etcd 3.4 to 3.7.

This is the code of etcdutl snapshot restore, with the same flags. Recovery plans
use it because not every node or etcd image has etcdutl. It starts and stops
nothing, and does not change the snapshot.

Unlike etcdutl, it has no defaults for the member's identity, and it refuses a file
that coldplane verify does not call restorable, even with --skip-hash-check.

Exit codes:
  0    success
  2    invalid usage, a directory is not empty, or the snapshot cannot be restored`,
		Example: `  coldplane snapshot restore backup.db --data-dir /var/lib/etcd/new --name cp1 \
    --initial-cluster cp1=https://10.0.0.11:2380 \
    --initial-advertise-peer-urls https://10.0.0.11:2380 \
    --bump-revision 1000000000 --mark-compacted`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			config.SnapshotPath = args[0]
			if err := restoreSnapshot(c.Context(), config); err != nil {
				return err
			}
			_, err := fmt.Fprintf(e.out, "Restored %s into %s\n", visible(args[0]), visible(config.OutputDataDir))
			return err
		},
	}
	fs := c.Flags()
	fs.StringVar(&config.OutputDataDir, "data-dir", "", "a new or empty directory for the data (required)")
	fs.StringVar(&config.OutputWALDir, "wal-dir", "", "a new or empty directory for the write-ahead log (default: member/wal in --data-dir)")
	fs.Uint64Var(&config.InitialMmapSize, "initial-memory-map-size", 0, "initial size of the database's memory map, in bytes")
	fs.StringVar(&config.Name, "name", "", "the member's name (required)")
	fs.StringVar(&config.InitialCluster, "initial-cluster", "", "all members of the new cluster, as NAME=PEER_URL,... (required)")
	fs.StringSliceVar(&config.PeerURLs, "initial-advertise-peer-urls", nil, "the member's peer URLs (required)")
	fs.StringVar(&config.InitialClusterToken, "initial-cluster-token", "etcd-cluster", "the token from which the new cluster's ID is computed")
	fs.Uint64Var(&config.RevisionBump, "bump-revision", 0, "add this to the revision, so that clients drop their caches")
	fs.BoolVar(&config.MarkCompacted, "mark-compacted", false, "mark the new revision as compacted; goes with --bump-revision")
	fs.BoolVar(&config.SkipHashCheck, "skip-hash-check", false, "accept a copy of a database, which has no checksum")
	return c
}

func restoreSnapshot(ctx context.Context, config snapshot.Config) error {
	switch {
	case config.OutputDataDir == "" || config.Name == "" || config.InitialCluster == "" || len(config.PeerURLs) == 0:
		return usagef("take the values from etcd's manifest or unit. With defaults, the member would form a cluster that nothing can join",
			"--data-dir, --name, --initial-cluster and --initial-advertise-peer-urls are required")
	case config.MarkCompacted != (config.RevisionBump > 0):
		return usagef("give both or neither", "--bump-revision and --mark-compacted go together")
	}
	file := config.SnapshotPath
	f, size, err := openInput(file)
	if err != nil {
		return err
	}
	defer f.Close()
	before := bundle.StampOf(f)
	unchanged := func() error {
		if bundle.StampOf(f) != before {
			return changedWhileRead(file)
		}
		return ctx.Err()
	}
	var refusal error
	if !sandbox.Inside() { // a rehearsal has judged its copy, which may be scrubbed
		refusal = checkRestorable(ctx, f, size, config.SkipHashCheck)
	}
	if err := cmp.Or(unchanged(), refusal); err != nil {
		return err
	}
	switch err = snapshot.Restore(config, unchanged); {
	case err == nil:
		return nil
	case errors.As(err, new(*snapshot.DirError)):
		return usagef("name a new or empty directory, or move this one aside", "%v", err)
	}
	return cmp.Or(unchanged(), usagef("check the flags and the free space", "cannot restore %s: %v", file, err))
}

// checkRestorable refuses what verify does not call restorable.
func checkRestorable(ctx context.Context, f *os.File, size int64, skipHashCheck bool) error {
	refuse := func(why msg.Text, hint string) error {
		return usagef(hint, "cannot restore %s: %s", f.Name(), why.String())
	}
	if kine.IsSQLite(f) {
		return kineRefusal(f.Name())
	} else if bundle.Sniff(f, size) == bundle.FormatArchive {
		return refuse("it is compressed or an archive", "extract the snapshot first")
	}
	switch v, err := dbcheck.Check(ctx, f, size); {
	case err != nil:
		return err
	case v.Restorability == dbcheck.Scrubbed:
		return refuse(v.Problems()[0], "restore the original instead")
	case !v.Restorability.Possible():
		return refuse(v.Problems()[0], "use another snapshot, or make one of all that can be read: coldplane rescue "+shell.Quote(f.Name())+" --out rescued.db")
	case v.Restorability != dbcheck.Restorable && !skipHashCheck:
		return refuse("it has no SHA-256 checksum", "add --skip-hash-check if it is a copy of member/snap/db")
	}
	return nil
}
