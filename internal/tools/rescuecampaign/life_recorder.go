package rescuecampaign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A lifeRecorder takes a cluster through incidents, and saves its files between them.
type lifeRecorder struct {
	*recorder
	life     *life
	releases []Programs
	machines []*server // the members, and the servers that are not members now
	token    string    // decides the cluster ID
	rival    *workload // a second writer, whose revisions go stale
	repeats  []clientv3.Op
	point    int
}

func recordLife(ctx context.Context, releases []Programs, p lifePlan, dir string, rng *rand.Rand) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	live := filepath.Join(dir, "live")
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(live, 0o700)); err != nil {
		return err
	}
	c, err := newCluster(releases[p.release].Server, live, p.members)
	if err != nil {
		return err
	}
	for _, s := range c.servers {
		s.noLogin = true
	}
	r := &lifeRecorder{
		recorder: &recorder{workload: &workload{rng: rng, cluster: c, revs: map[string]int64{}, undated: p.undated}, dir: dir},
		life:     &life{Branches: []*branch{{}}, Release: p.release, dir: dir},
		releases: releases, machines: slices.Clone(c.servers),
	}
	defer func() {
		c.servers = r.machines
		c.close()
	}()
	if err := sequence(ctx, r.found, r.routine); err != nil {
		return err
	}
	for _, x := range p.shuffled(rng) {
		incident := func(ctx context.Context) error { return x.run(r, ctx) }
		if err := sequence(ctx, incident, r.routine); err != nil {
			return fmt.Errorf("%s, in the life %q: %w", x.name, r.life.Story, err)
		}
	}
	if err := errors.Join(end(os.Kill, r.machines...), os.RemoveAll(live)); err != nil {
		return err
	}
	return writeFile(filepath.Join(dir, lifeFile), must(json.Marshal(r.life)))
}

func (r *lifeRecorder) etcd() Programs { return r.releases[r.life.Release] }
func (r *lifeRecorder) branch() int    { return len(r.life.Branches) - 1 }

func (r *lifeRecorder) tell(format string, args ...any) {
	r.life.Story = append(r.life.Story, fmt.Sprintf("before point %d: ", r.point+1)+fmt.Sprintf(format, args...))
}

func (r *lifeRecorder) newToken() {
	r.token = fmt.Sprintf("--initial-cluster-token=%x", r.rng.Uint32())
	// The strict check refuses a change of members for five seconds after each start.
	r.cluster.always = []string{r.token, "--strict-reconfig-check=false"}
}

func (r *lifeRecorder) found(ctx context.Context) error {
	version, err := r.etcd().version(ctx)
	if err != nil {
		return err
	}
	r.tell("history 0 begins on etcd %s, members: %d", version, len(r.machines))
	r.newToken()
	for i := range 6 {
		key := fmt.Sprintf("%steam-0/repeated-%d", configMaps, i/2)
		r.repeats = append(r.repeats, clientv3.OpPut(key, object(r.rng, key, 100)))
	}
	return sequence(ctx, r.start, r.populate, r.work(30), r.traffic(20), r.backUp)
}

// traffic is about n requests of two writers, some with a value that was written before.
func (r *lifeRecorder) traffic(n int) step {
	return func(ctx context.Context) error {
		// A restore may have lost the oldest lease.
		if err := await(ctx, r.rotateLeases); err != nil {
			return err
		}
		if r.rival == nil || r.rng.IntN(3) == 0 {
			r.rival = r.fork()
		}
		r.failures, r.rival.failures = 0, 0
		for range n / 10 {
			op := pick(r.rng, r.repeats)
			repeat := func(ctx context.Context) error { return r.change(ctx, op) }
			if err := errors.Join(await(ctx, repeat), r.run(ctx, 7), r.rival.run(ctx, 2)); err != nil {
				return err
			}
		}
		return nil
	}
}

// routine is the time between two incidents.
func (r *lifeRecorder) routine(ctx context.Context) error {
	steps := []step{r.traffic(10 + r.rng.IntN(40))}
	if r.rng.IntN(2) == 0 {
		steps = append(steps, r.copyAll, r.traffic(20))
	}
	steps = append(steps, r.backUp, r.traffic(10+r.rng.IntN(60)))
	if r.rng.IntN(3) > 0 {
		steps = append(steps, r.compact, r.traffic(20))
	}
	return sequence(ctx, append(steps, r.copyAll)...)
}

// observe brings the truth up to date, and checks it against a read from every member.
func (r *lifeRecorder) observe(ctx context.Context) error {
	return await(ctx, func(ctx context.Context) error {
		if err := r.history.catchUp(ctx, r.cluster.client); err != nil {
			return err
		}
		r.life.Branches[r.branch()].History = r.history
		return r.cluster.each(ctx, func(s *server, c *clientv3.Client) error {
			st, err := readKeys(ctx, c)
			if err == nil && (st.Revision != r.history.latest() || !maps.Equal(st.Keys, r.history.at(st.Revision))) {
				return fmt.Errorf("the watch and %s disagree", s.name)
			}
			return err
		})
	})
}

// begin notes that the running cluster is a new history, which has not been written to.
func (r *lifeRecorder) begin(ctx context.Context, parent int, bump int64, cause string) error {
	start, err := revision(ctx, r.cluster.client)
	if err != nil {
		return err
	}
	b := &branch{Parent: parent, Fork: start - bump, Start: start}
	r.history = slices.DeleteFunc(slices.Clone(r.life.Branches[parent].History), func(e event) bool { return e.Version.Revision > b.Fork })
	if bump > 0 {
		r.history = append(r.history, event{Deleted: true, Version: version{Revision: start}}) // changes only the revision
	}
	r.life.Branches, r.compacted = append(r.life.Branches, b), start
	r.tell("history %d begins at revision %d, from history %d at %d: %s", r.branch(), start, parent, b.Fork, cause)
	if r.rng.IntN(2) == 0 {
		return r.copyStopped(ctx)
	}
	return r.observe(ctx)
}
