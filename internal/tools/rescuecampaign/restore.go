package rescuecampaign

import (
	"context"
	"fmt"
	"os/exec"
)

// restore does with a snapshot what an operator does, and returns what etcd then serves.
// It fails unless etcd also accepts a write.
func restore(ctx context.Context, etcd Programs, snapshot, dir string) (state, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*patience)
	defer cancel()
	s, err := newServer(etcd.Server, dir, "restored")
	if err != nil {
		return state{}, err
	}
	defer s.close()
	if err := etcd.restore(ctx, snapshot, s.identity(s.initial())); err != nil {
		return state{}, err
	}
	if err := s.start(ctx, s.initial(), "--heartbeat-interval=5", "--election-timeout=25"); err != nil {
		return state{}, err
	}
	client, err := s.ready(ctx)
	if err != nil {
		return state{}, err
	}
	defer client.Close()
	served, err := readState(ctx, s, client)
	if err != nil {
		return state{}, fmt.Errorf("reading from etcd: %w", err)
	}
	if _, err := client.Put(ctx, "probe", "written"); err != nil {
		return state{}, fmt.Errorf("writing to etcd: %w", err)
	}
	return served, nil
}

// restore runs the restore tool.
func (p Programs) restore(ctx context.Context, snapshot string, flags []string) error {
	cmd := exec.CommandContext(ctx, p.Restore, append([]string{"snapshot", "restore", snapshot}, flags...)...)
	cmd.Env = []string{"ETCDCTL_API=3"}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", cmd, err, out[max(0, len(out)-600):])
	}
	return nil
}
