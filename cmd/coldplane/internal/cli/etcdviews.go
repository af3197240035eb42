package cli

import (
	"context"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/cmd/coldplane/internal/etcd/etcdview"
)

func newEtcdStatus(e *env, g *globals) *cobra.Command {
	f := &storeFlags{saved: func(eng *analyze.Engine) (view, bool) {
		status := etcdview.SavedStatusOf(eng)
		return status, len(status.Endpoints) > 0
	}}
	c := &cobra.Command{
		Use:   "status INPUT...",
		Short: "Show size, revision, alarms and damage, and compare members",
		Long: `Show each database's size, quota, revision, compaction, raft index and term,
alarms and damaged pages, and check the SHA-256 of a snapshot.

With databases from several members, compare their KV hashes and report the first
revision that differs. The hashes are computed at the highest revision that most
members share, with the same compaction. A database that shares no revision with
the others is not compared.

For a node, also list each data directory and snapshot: where it came from, how it
compares with the directory that etcd is configured with, and who uses it.

` + etcdExitHelp,
		Example: "  coldplane etcd status snapshot.db\n  coldplane etcd status cp1.tar.zst cp2.tar.zst cp3.tar.zst",
		Args:    cobra.MinimumNArgs(1),
		RunE: f.runView(e, g, func(ctx context.Context, s *stores) (view, error) {
			return etcdview.StatusOf(ctx, s.eng, s.dbs)
		}),
	}
	f.register(c, "text, wide, json")
	secondFlag(c.Flags(), &f.second)
	return c
}

func newEtcdTop(e *env, g *globals) *cobra.Command {
	f := &storeFlags{noChecksum: true}
	c := &cobra.Command{
		Use:   "top INPUT...",
		Short: "Show space usage by resource type, namespace and key",
		Long: `Show what uses the space in each database: bytes and objects by resource type and
namespace (current and history), the largest objects and the most written keys.
If etcd is full or one type takes most of it, the second line names the writer.

` + etcdExitHelp,
		Example: "  coldplane etcd top snapshot.db\n  coldplane etcd top /var/lib/etcd -n 50",
		Args:    cobra.MinimumNArgs(1),
		RunE: f.runView(e, g, func(_ context.Context, s *stores) (view, error) {
			return etcdview.TopOf(s.eng, s.dbs, f.rows), s.readable()
		}),
	}
	f.register(c, "text, wide, json")
	f.rowsFlag(c)
	return c
}

func newEtcdMembers(e *env, g *globals) *cobra.Command {
	f := &storeFlags{saved: func(eng *analyze.Engine) (view, bool) {
		lists := etcdview.SavedMemberships(eng)
		return lists, len(lists) > 0
	}}
	c := &cobra.Command{
		Use:   "members INPUT...",
		Short: "Show the member list stored in each database",
		Long: `Show the member list stored in each database, including learners, members that
never started and removed members. The lists can differ between databases. To
check quorum, run coldplane analyze (QRM rules).

` + etcdExitHelp,
		Example: "  coldplane etcd members snapshot.db",
		Args:    cobra.MinimumNArgs(1),
		RunE: f.runView(e, g, func(_ context.Context, s *stores) (view, error) {
			return etcdview.MembershipsOf(s.dbs), s.readable()
		}),
	}
	f.register(c, "text, wide, json")
	return c
}

func newEtcdHistory(e *env, g *globals) *cobra.Command {
	f := &storeFlags{}
	c := &cobra.Command{
		Use:   "history INPUT...",
		Short: "Show writes and deletions since the last compaction",
		Long: `Show the history since the last compaction in the most recent database: the time
it covers, writes by type and key, and deleted objects. etcd does not store the
time of a write, so times are estimated from timestamps in the objects.

` + etcdExitHelp,
		Example: "  coldplane etcd history snapshot.db",
		Args:    cobra.MinimumNArgs(1),
		RunE: f.runView(e, g, func(_ context.Context, s *stores) (view, error) {
			set, err := s.chosen(e)
			if err != nil {
				return nil, err
			}
			return etcdview.HistoryOf(set, f.rows), nil
		}),
	}
	f.register(c, "text, wide, json")
	f.rowsFlag(c)
	return c
}
