package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

func (r *lifeRecorder) startWith(ctx context.Context, s *server, flag string) error {
	r.cluster.flags = []string{flag}
	defer func() { r.cluster.flags = nil }()
	return r.cluster.start(ctx, s)
}

// grow adds each machine that is not a member, with an empty data directory.
func (r *lifeRecorder) grow(ctx context.Context) error {
	for _, s := range r.machines {
		if slices.Contains(r.cluster.servers, s) {
			continue
		}
		r.tell("%s joins as a new member", s.name)
		if err := errors.Join(os.RemoveAll(s.dir), errorOf(r.cluster.client.MemberAdd(ctx, []string{"http://" + s.peer}))); err != nil {
			return err
		}
		// The new member asks any other for the list. A single member now has no quorum to settle with.
		if len(r.cluster.servers) > 1 {
			if err := r.cluster.settle(ctx); err != nil {
				return err
			}
		}
		r.cluster.servers = append(r.cluster.servers, s)
		if err := r.startWith(ctx, s, "--initial-cluster-state=existing"); err != nil {
			return err
		}
	}
	return nil
}

// leaveBehind stops and saves a follower. The others go on for n requests.
func (r *lifeRecorder) leaveBehind(ctx context.Context, n int) (*server, error) {
	if err := sequence(ctx, r.grow, r.traffic(10), r.observe); err != nil {
		return nil, err
	}
	_, followers, err := r.cluster.roles(ctx)
	if err != nil {
		return nil, err
	}
	stale := pick(r.rng, followers)
	r.cluster.client.Close()
	if err := errors.Join(end(syscall.SIGTERM, stale), r.copyEnded("stale", r.history.latest(), stale)); err != nil {
		return nil, err
	}
	r.cluster.servers = without(r.cluster.servers, stale)
	if err := r.cluster.start(ctx); err != nil {
		return nil, err
	}
	return stale, r.traffic(n)(ctx)
}

func (r *lifeRecorder) replaceMember(ctx context.Context) error {
	old, err := r.leaveBehind(ctx, 20)
	if err != nil {
		return err
	}
	list, err := r.cluster.client.MemberList(ctx)
	if err != nil {
		return err
	}
	for _, m := range list.Members {
		if m.Name != old.name {
			continue
		}
		r.tell("%s is removed", old.name)
		if _, err := r.cluster.client.MemberRemove(ctx, m.ID); err != nil {
			return err
		}
	}
	return sequence(ctx, r.traffic(20), r.grow)
}

func (r *lifeRecorder) forceCurrent(ctx context.Context) error {
	if err := r.cluster.stop(ctx); err != nil {
		return err
	}
	return r.force(ctx, pick(r.rng, r.cluster.servers))
}

func (r *lifeRecorder) forceStale(ctx context.Context) error {
	stale, err := r.leaveBehind(ctx, 10+r.rng.IntN(60))
	if err != nil {
		return err
	}
	if err := r.stopAndCopy(ctx); err != nil {
		return err
	}
	r.tell("%s is stale", stale.name)
	return r.force(ctx, stale)
}

func (r *lifeRecorder) force(ctx context.Context, s *server) error {
	r.cluster.servers = []*server{s}
	if err := r.startWith(ctx, s, "--force-new-cluster"); err != nil {
		return err
	}
	return r.begin(ctx, r.branch(), 0, "--force-new-cluster on "+s.name)
}

// sendSnapshot has a follower receive a snapshot, and saves it while that is still a .snap.db file.
// After a restart the others have no entries before their last raft snapshot to send instead.
func (r *lifeRecorder) sendSnapshot(ctx context.Context) error {
	s, err := r.leaveBehind(ctx, 200)
	if err != nil {
		return err
	}
	if err := r.stopAndCopy(ctx); err != nil {
		return err
	}
	r.tell("%s is sent a snapshot", s.name)
	if err := r.crashBeforeRename(ctx, s); err != nil {
		return err
	}
	r.cluster.servers = append(r.cluster.servers, s)
	if err := r.copyEnded("pending", r.history.latest(), s); err != nil {
		return err
	}
	return r.cluster.start(ctx, s)
}

// crashBeforeRename starts s and then the others. A directory takes the place of its open
// database, so that it ends when it renames the snapshot that it has received.
func (r *lifeRecorder) crashBeforeRename(ctx context.Context, s *server) error {
	if err := r.cluster.launch(ctx, s); err != nil {
		return err
	}
	if err := await(ctx, s.answersPeers); err != nil {
		return err
	}
	db, aside := filepath.Join(s.dir, databasePath), s.dir+".db"
	if err := errors.Join(os.Rename(db, aside), os.Mkdir(db, 0o700), r.start(ctx), s.wait(), os.Remove(db), os.Rename(aside, db)); err != nil {
		return err
	}
	if pending, _ := filepath.Glob(filepath.Join(filepath.Dir(db), "*.snap.db")); len(pending) == 0 {
		return fmt.Errorf("etcd ended without a snapshot (see %s)", s.logFile())
	}
	return nil
}

// answersPeers succeeds once the server has opened its files. It needs no quorum.
func (s *server) answersPeers(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.peer+"/version", nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}
