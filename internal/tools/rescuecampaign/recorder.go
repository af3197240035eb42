package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	smallQuota = 8 << 20
	// shortTTL leaves the judge time to read the lease's keys from a restored server.
	shortTTL = 4
	// maxBloat bounds the writes that fill a quota or a segment of the log.
	maxBloat = 1000
)

// A recorder takes one cluster through its life, and copies its files at each of several ends.
type recorder struct {
	*workload
	dir        string
	auth       bool // whether to enable authentication
	history    history
	compacted  int64
	shortLease clientv3.LeaseID
	logFrom    int64
	purged     bool
	snapshots  []snapshot
	recordings []*recording
}

type step func(context.Context) error

func record(ctx context.Context, etcd Programs, dir string, members int, auth bool, rng *rand.Rand) ([]*recording, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Minute)
	defer cancel()
	live := filepath.Join(dir, "live")
	if err := os.MkdirAll(live, 0o700); err != nil {
		return nil, err
	}
	c, err := newCluster(etcd.Server, live, members)
	if err != nil {
		return nil, err
	}
	defer c.close()
	c.flags = []string{fmt.Sprintf("--quota-backend-bytes=%d", smallQuota)}
	r := &recorder{workload: &workload{rng: rng, cluster: c, revs: map[string]int64{}}, dir: dir, auth: auth}
	steps := []step{
		r.start, r.grantShortLease, r.populate, r.work(200), r.addUsers, r.saveSnapshot, r.compact, r.work(100),
		r.exceedQuota, r.awaitExpiry, r.changeLeader, r.saveSnapshot,
		r.end("whole-stopped", false), r.end("whole-killed", true),
		r.fillSegment, r.work(200), r.saveSnapshot,
	}
	if members == 1 {
		steps = append(steps, r.end("two-segments-stopped", false))
	}
	steps = append(steps, r.purge, r.end("purged-stopped", false), c.defragment, r.end("purged-killed", true))
	for i, step := range steps {
		if err := step(ctx); err != nil {
			return nil, fmt.Errorf("recording %s, step %d: %w", dir, i+1, err)
		}
	}
	if err := end(os.Kill, c.servers...); err != nil {
		return nil, err
	}
	return r.recordings, os.RemoveAll(live)
}

func sequence(ctx context.Context, steps ...step) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *recorder) start(ctx context.Context) error {
	return r.cluster.start(ctx, r.cluster.servers...)
}

func (r *recorder) requests(n int) step {
	return func(ctx context.Context) error { return r.run(ctx, n) }
}

func (r *recorder) work(n int) step {
	return func(ctx context.Context) error { return sequence(ctx, r.rotateLeases, r.requests(n)) }
}

func (r *recorder) grantShortLease(ctx context.Context) error {
	lease, err := r.cluster.client.Grant(ctx, shortTTL)
	if err != nil {
		return err
	}
	r.shortLease = lease.ID
	for range 5 {
		if err := r.event(ctx, lease.ID); err != nil {
			return err
		}
	}
	return nil
}

// awaitExpiry keeps an expiry from changing the truth after an end.
func (r *recorder) awaitExpiry(ctx context.Context) error {
	return await(ctx, func(ctx context.Context) error {
		resp, err := r.cluster.client.Leases(ctx)
		if err == nil && slices.Contains(resp.Leases, clientv3.LeaseStatus{ID: r.shortLease}) {
			return errors.New("the lease does not expire")
		}
		return err
	})
}

func errorOf[T any](_ T, err error) error { return err }

// addUsers adds root, and a tenant who may write only some keys and tries others too.
func (r *recorder) addUsers(ctx context.Context) error {
	c, allowed := r.cluster.client, configMaps+"team-1/"
	err := errors.Join(
		errorOf(c.RoleAdd(ctx, "root")), errorOf(c.UserAdd(ctx, "root", password)), errorOf(c.UserGrantRole(ctx, "root", "root")),
		errorOf(c.RoleAdd(ctx, "team")), errorOf(c.UserAdd(ctx, "tenant", password)), errorOf(c.UserGrantRole(ctx, "tenant", "team")),
		errorOf(c.RoleGrantPermission(ctx, "team", allowed, clientv3.GetPrefixRangeEnd(allowed), clientv3.PermissionType(clientv3.PermReadWrite))),
		errorOf(c.UserAdd(ctx, "former", password)), errorOf(c.UserDelete(ctx, "former")))
	if err != nil || !r.auth {
		return err
	}
	if _, err := c.AuthEnable(ctx); err != nil {
		return err
	}
	if err := r.cluster.start(ctx); err != nil { // logs in
		return err
	}
	return r.trespass(ctx)
}

// trespass puts a request into the log that authorization then refuses.
func (r *recorder) trespass(ctx context.Context) error {
	if !r.auth {
		return nil
	}
	tenant, err := dial("tenant", r.cluster.servers...)
	if err != nil {
		return err
	}
	defer tenant.Close()
	if _, err := tenant.Do(ctx, r.put(r.newKey(secrets, "refused"))); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		return fmt.Errorf("a forbidden write was not refused: %v", err)
	}
	return errorOf(tenant.Do(ctx, r.put(fmt.Sprintf("%steam-1/tenant-%d", configMaps, r.rng.IntN(3)))))
}

func (r *recorder) saveSnapshot(ctx context.Context) error {
	c, err := pick(r.rng, r.cluster.servers).ready(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	stream, err := c.Snapshot(ctx)
	if err != nil {
		return err
	}
	defer stream.Close()
	content, err := io.ReadAll(stream)
	if err != nil {
		return err
	}
	s := snapshot{Name: fmt.Sprintf("snapshot-%d.db", len(r.snapshots)+1)}
	if s.Revision, err = revision(ctx, c); err != nil {
		return err
	}
	r.snapshots = append(r.snapshots, s)
	return writeFile(filepath.Join(r.dir, s.Name), content)
}

// compact keeps a seeded part of the history, as kube-apiserver keeps five minutes.
func (r *recorder) compact(ctx context.Context) error {
	if _, err := r.cluster.client.Put(ctx, "compact_rev_key", fmt.Sprint(r.compacted)); err != nil {
		return err
	}
	return r.compactBehind(ctx, r.rng.Int64N(80))
}

func (r *recorder) compactBehind(ctx context.Context, kept int64) error {
	if err := r.history.catchUp(ctx, r.cluster.client); err != nil {
		return err
	}
	rev := r.history.latest() - kept
	if rev <= r.compacted {
		return nil
	}
	r.compacted = rev
	return errorOf(r.cluster.client.Compact(ctx, rev, clientv3.WithCompactPhysical()))
}

func (r *recorder) compactAll(ctx context.Context) error { return r.compactBehind(ctx, 0) }

// exceedQuota raises a NOSPACE alarm and ends it as an operator does. Requests go on meanwhile:
// once the file is small again, they reach the log and the alarm alone refuses them.
func (r *recorder) exceedQuota(ctx context.Context) error {
	var err error
	for i := 0; i < maxBloat && err == nil; i++ {
		err = r.bloat(ctx)
	}
	if !errors.Is(err, rpctypes.ErrNoSpace) {
		return fmt.Errorf("the quota was not exceeded: %v", err)
	}
	r.cluster.flags = nil // the default quota, from the next start on
	disarm := func(ctx context.Context) error {
		return errorOf(r.cluster.client.AlarmDisarm(ctx, &clientv3.AlarmMember{}))
	}
	return sequence(ctx, r.requests(30), r.compactAll, r.cluster.defragment, r.requests(30), disarm, r.work(50))
}

// changeLeader restarts the leader. Other members go on without it.
func (r *recorder) changeLeader(ctx context.Context) error {
	leader, followers, err := r.cluster.roles(ctx)
	if err != nil {
		return err
	}
	r.cluster.client.Close()
	if err := end(syscall.SIGTERM, leader); err != nil {
		return err
	}
	if len(followers) > 0 {
		if err := r.cluster.connect(followers...); err != nil {
			return err
		}
		if err := r.run(ctx, 50); err != nil {
			return err
		}
	}
	return r.cluster.start(ctx, leader)
}

// fillSegment writes until every log has a second segment, and keeps the database small.
func (r *recorder) fillSegment(ctx context.Context) error {
	for i := range maxBloat {
		if !slices.ContainsFunc(r.cluster.servers, func(s *server) bool { return len(segments(s.dir)) < 2 }) {
			err := r.compactAll(ctx)
			r.logFrom = r.history.latest()
			return err
		}
		steps := []step{r.bloat, r.requests(1)}
		if i%20 == 19 {
			steps = append(steps, r.compactAll)
		}
		if err := sequence(ctx, steps...); err != nil {
			return err
		}
	}
	return errors.New("the log has no second segment")
}

// purge has etcd delete the first segment, which it does when it starts.
func (r *recorder) purge(ctx context.Context) error {
	r.cluster.flags, r.purged = []string{"--max-wals=1"}, true
	if err := sequence(ctx, r.cluster.stop, r.start); err != nil {
		return err
	}
	return await(ctx, func(context.Context) error {
		if slices.ContainsFunc(r.cluster.servers, func(s *server) bool { return len(segments(s.dir)) > 1 }) {
			return errors.New("the log is not purged")
		}
		return nil
	})
}

// end stops or kills the cluster and copies its files. It then starts the cluster again, to
// learn what the files hold.
func (r *recorder) end(name string, kill bool) step {
	return func(ctx context.Context) error {
		rec := &recording{Name: name, Members: len(r.cluster.servers), Killed: kill, Snapshots: slices.Clone(r.snapshots), dir: r.dir}
		if r.purged {
			rec.LogFrom = r.logFrom
		}
		copyEach := func(from string, to func(member int) string) step {
			return func(context.Context) (err error) {
				for i, s := range r.cluster.servers {
					err = errors.Join(err, copyTree(filepath.Join(s.dir, from), to(i), copyFile))
				}
				return err
			}
		}
		steps := []step{r.work(80), r.trespass, copyEach(databasePath, rec.earlierDatabase), r.requests(40), r.compact, r.requests(80)}
		if oneStopped(rec) {
			steps = append(steps, r.keepMoments(rec))
		}
		if r.rng.IntN(4) == 0 {
			steps = append(steps, r.compactAll)
		}
		if err := sequence(ctx, steps...); err != nil {
			return err
		}
		var err error
		if rec.Acknowledged, err = revision(ctx, r.cluster.client); err != nil {
			return err
		}
		stop := r.cluster.stop
		if kill {
			stop = r.killUnderLoad
		}
		if err := sequence(ctx, stop, copyEach("", rec.dataDir), r.start); err != nil {
			return err
		}
		r.recordings = append(r.recordings, rec)
		return r.readTruth(ctx, rec)
	}
}

func (r *recorder) killUnderLoad(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var busy, done sync.WaitGroup
	var writers []*workload
	for range 8 {
		w, before := r.fork(), 10+r.rng.IntN(20)
		writers = append(writers, w)
		busy.Add(1)
		done.Go(func() {
			// The requests fail once the servers are gone.
			_ = w.run(ctx, before)
			busy.Done()
			_ = w.run(ctx, 1000)
		})
	}
	busy.Wait()
	err := end(os.Kill, r.cluster.servers...)
	cancel()
	done.Wait()
	for _, w := range writers {
		r.acked = append(r.acked, w.acked...)
	}
	return err
}

// readTruth completes a recording, and checks the watch against a read and the responses.
func (r *recorder) readTruth(ctx context.Context, rec *recording) (err error) {
	if err := r.history.catchUp(ctx, r.cluster.client); err != nil {
		return err
	}
	if rec.Final, err = readState(ctx, r.cluster.servers[0], r.cluster.client); err != nil {
		return err
	}
	rec.History = slices.Clone(r.history)
	if rec.Final.Revision != r.history.latest() || !maps.Equal(rec.Final.Keys, r.history.at(rec.Final.Revision)) {
		return errors.New("the watch and a read disagree")
	}
	seen := map[write]bool{}
	for _, e := range r.history {
		seen[write{e.Key, e.Version.Revision}] = true
	}
	for _, w := range r.acked {
		if !seen[w] {
			return fmt.Errorf("etcd lost the write of %s at revision %d", w.key, w.revision)
		}
		rec.Acknowledged = max(rec.Acknowledged, w.revision)
	}
	if !rec.Killed && rec.Acknowledged != rec.Final.Revision {
		return fmt.Errorf("etcd stopped at revision %d and started at %d", rec.Acknowledged, rec.Final.Revision)
	}
	return nil
}
