package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

func (r *lifeRecorder) note(name, member string, acknowledged int64) *saved {
	s := &saved{
		position: position{r.branch(), r.history.latest()}, Name: fmt.Sprintf("p%02d-%s", r.point, name),
		Member: member, Point: r.point, Voters: len(r.cluster.servers), Acknowledged: acknowledged,
	}
	r.life.Saved = append(r.life.Saved, s)
	return s
}

func (r *lifeRecorder) backUp(ctx context.Context) error {
	if err := sequence(ctx, r.observe, r.saveSnapshot); err != nil {
		return err
	}
	r.point++
	return os.Rename(filepath.Join(r.dir, r.snapshots[len(r.snapshots)-1].Name), r.life.path(r.note("backup.db", "", r.history.latest())))
}

// copyEnded saves servers that have ended since the last observe.
func (r *lifeRecorder) copyEnded(how string, acknowledged int64, servers ...*server) (err error) {
	r.point++
	for _, s := range servers {
		err = errors.Join(err, copyTree(s.dir, r.life.path(r.note(s.name+"-"+how, s.name, acknowledged)), copySparse))
	}
	return err
}

// copyAll saves every member, and starts the cluster again.
func (r *lifeRecorder) copyAll(ctx context.Context) error {
	return pick(r.rng, []step{r.copyStopped, r.copyKilled})(ctx)
}

func (r *lifeRecorder) stopAndCopy(ctx context.Context) error {
	if err := sequence(ctx, r.observe, r.cluster.stop); err != nil {
		return err
	}
	return r.copyEnded("stopped", r.history.latest(), r.cluster.servers...)
}

func (r *lifeRecorder) copyStopped(ctx context.Context) error {
	return sequence(ctx, r.stopAndCopy, r.start, r.observe)
}

// copyKilled kills the cluster under load, or between two requests.
func (r *lifeRecorder) copyKilled(ctx context.Context) error {
	kill := func(ctx context.Context) error {
		return errors.Join(r.run(ctx, 10), end(os.Kill, r.cluster.servers...))
	}
	r.acked = nil
	if err := sequence(ctx, r.observe, pick(r.rng, []step{kill, r.killUnderLoad})); err != nil {
		return err
	}
	acknowledged := r.history.latest()
	for _, w := range r.acked {
		acknowledged = max(acknowledged, w.revision)
	}
	if err := r.copyEnded("killed", acknowledged, r.cluster.servers...); err != nil {
		return err
	}
	return sequence(ctx, r.start, r.observe)
}
