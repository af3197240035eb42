package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func (r *lifeRecorder) defragment(ctx context.Context) error {
	r.tell("an expired lease, compaction and defragmentation")
	return sequence(ctx, r.grantShortLease, r.traffic(20), r.awaitExpiry, r.compact, r.cluster.defragment)
}

// purgeLog saves nothing while the files are large.
func (r *lifeRecorder) purgeLog(ctx context.Context) error {
	r.tell("the log is purged")
	shrink := func(ctx context.Context) error {
		return r.plain(ctx, clientv3.OpDelete(configMaps+"team-0/large-", clientv3.WithPrefix()))
	}
	defer func() { r.cluster.flags = nil }()
	return sequence(ctx, r.fillSegment, shrink, r.traffic(10), r.compactAll, r.cluster.defragment, r.backUp, r.traffic(200), r.purge)
}

func (r *lifeRecorder) upgrade(ctx context.Context) error {
	if r.life.Release == len(r.releases)-1 {
		return nil
	}
	r.life.Release++
	version, err := r.etcd().version(ctx)
	if err != nil {
		return err
	}
	r.tell("upgrade to etcd %s", version)
	for _, s := range r.machines {
		s.program = r.etcd().Server
	}
	return sequence(ctx, r.cluster.stop, r.start)
}

// restore takes the newest backup, or any.
func (r *lifeRecorder) restore(ctx context.Context, otherID bool, bump int64) error {
	backups := filter(r.life.Saved, (*saved).backup)
	from := pick(r.rng, []*saved{backups[len(backups)-1], pick(r.rng, backups)})
	cause := "restore of " + from.Name + " with the same cluster ID"
	if otherID {
		r.newToken()
		cause = "restore of " + from.Name + " with another cluster ID"
	}
	if filepath.Base(r.etcd().Restore) == "etcdctl" {
		bump = 0 // etcd 3.4.16 has no such flag
	}
	flags := []string{r.token}
	if bump > 0 {
		flags = append(flags, fmt.Sprint("--bump-revision=", bump), "--mark-compacted")
	}
	if err := end(os.Kill, r.machines...); err != nil {
		return err
	}
	r.cluster.servers = slices.Clone(r.machines)
	for _, s := range r.machines {
		if err := errors.Join(os.RemoveAll(s.dir), r.etcd().restore(ctx, r.life.path(from), append(s.identity(r.cluster.initial()), flags...))); err != nil {
			return err
		}
	}
	if err := r.start(ctx); err != nil {
		return err
	}
	return r.begin(ctx, from.Branch, bump, cause)
}

// removeLog starts a single member on its database alone. etcd then skips the entries up to
// its old consistent index, so these requests are in the log and are never answered.
func (r *lifeRecorder) removeLog(ctx context.Context) error {
	// From 3.6 on, etcd also skips the request that announces the member, and so does not serve.
	if version, err := r.etcd().version(ctx); err != nil || !strings.HasPrefix(version, "3.4.") && !strings.HasPrefix(version, "3.5.") {
		return err
	}
	// The old .snap files have higher terms, so etcd would purge the new ones.
	r.cluster.always = append(r.cluster.always, "--max-snapshots=0")
	remove := func(context.Context) error { return os.RemoveAll(filepath.Join(r.machines[0].dir, logPath)) }
	if err := sequence(ctx, r.cluster.stop, remove, r.start); err != nil {
		return err
	}
	if err := r.begin(ctx, r.branch(), 0, "the wal directory is removed"); err != nil {
		return err
	}
	// A copy in which the log has only skipped writes.
	_ = r.burst(ctx)
	if err := r.copyStopped(ctx); err != nil {
		return err
	}
	return await(ctx, r.burst)
}

// burst sends many writes at once, and succeeds if one is answered soon.
func (r *lifeRecorder) burst(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 250*time.Millisecond)
	defer cancel()
	var done sync.WaitGroup
	errs := make([]error, 80)
	for i := range errs {
		key := r.oldKey()
		txn := r.cluster.client.Txn(ctx).If(modIs(key, r.revs[key])).Then(clientv3.OpPut(key, object(r.rng, key, 20))).Else(clientv3.OpGet(key))
		done.Go(func() { errs[i] = errorOf(txn.Commit()) })
	}
	done.Wait()
	if slices.Contains(errs, nil) {
		return nil
	}
	return errs[0]
}
