package upgrades

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
)

//go:embed functions.sh
var functions []byte

// patience is how long a cluster may take to work after a change. A kubelet of another minor
// version starts all static pods anew, which takes up to three minutes on a busy host.
const patience = 5 * time.Minute

// A record says what was done to a cluster, and how its upgrade went.
type record struct {
	Target     string   `json:"target"`
	Ways       []string `json:"ways"`
	Failure    string   `json:"failure"`    // "" if the cluster works in the new version
	Customized []string `json:"customized"` // the settings that the untouched node did not have
	Lost       []string `json:"lost"`       // the settings that the upgrade changed or removed
}

// Run makes the upgrades that the campaign's directory lacks.
func Run(ctx context.Context, c series.Settings) error {
	if _, err := os.Stat("/usr/lib/cni/ptp"); err != nil {
		return fmt.Errorf("install the package containernetworking-plugins: %w", err)
	}
	pairs, err := pairsUpTo(ctx, c.Release)
	if err != nil {
		return err
	}
	return series.Run(ctx, c, plan(ctx, c, pairs), func(ctx context.Context, s series.Series[step]) (int, error) {
		if err := take(ctx, c, s.Steps[0]); err != nil {
			fmt.Fprintf(c.Progress, "%-32s was not upgraded\n", s.Steps[0].Dir())
			return 1, fmt.Errorf("%s: %w", s.Steps[0].Dir(), err)
		}
		return 1, nil
	})
}

// A trial is a step on its running cluster.
type trial struct {
	step
	cluster    *cluster.Cluster
	transcript io.Writer
}

func take(ctx context.Context, c series.Settings, st step) (err error) {
	began, dir := time.Now(), filepath.Join(c.Dir, st.Dir())
	transcript, err := series.Begin(dir)
	if err != nil {
		return err
	}
	defer transcript.Close()
	running, err := cluster.Start(ctx, st.to.Release, cluster.One, cluster.Options{PreviousMinor: true}, c.Coldplane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Close()) }()

	t, r := trial{st, running, transcript}, record{Target: "v" + st.to.Version, Ways: st.ways}
	var untouched, before, after settings
	err = inOrder(
		func() error { return t.read(&untouched) },
		func() error { return t.customize(ctx) },
		func() error { return series.Sleep(ctx, st.delay) },
		func() error { return runner.Collect(ctx, running, dir) },
		func() error { return t.read(&before) },
		func() error { r.Failure = t.upgrade(ctx, r.Target); return ctx.Err() },
		func() error { return t.read(&after) })
	if err != nil {
		return err
	}
	r.Customized, r.Lost = before.changedIn(untouched), before.changedIn(after)
	fmt.Fprintf(c.Progress, "%-32s %4.0fs %s\n", st.Dir(), time.Since(began).Seconds(), r.Failure)
	return series.Finish(dir, r)
}

func inOrder(steps ...func() error) error {
	for _, do := range steps {
		if err := do(); err != nil {
			return err
		}
	}
	return nil
}

// until runs a script until it succeeds or the time is up.
func (t trial) until(ctx context.Context, limit time.Duration, script string) error {
	var out string
	began := time.Now()
	err := node.Retry(ctx, limit, 8*time.Second, func() (err error) {
		out, err = t.cluster.Nodes[0].Run(ctx, cluster.Script(". $shared/upgrades.sh\n"+script))
		return err
	})
	fmt.Fprintf(t.transcript, "# %s (%.0fs)\n%s", script, time.Since(began).Seconds(), out)
	return err
}

func (t trial) once(ctx context.Context, script string) error { return t.until(ctx, 0, script) }

func (t trial) customize(ctx context.Context) error {
	return inOrder(
		func() error { return os.WriteFile(t.cluster.Shared("upgrades.sh"), functions, 0o644) },
		func() error { return t.once(ctx, "complete_cluster; systemctl stop kubelet") },
		func() error { return t.apply(ctx, prepared, proper) },
		func() error { return t.once(ctx, "regenerate") },
		func() error { return t.apply(ctx, stale, manual) },
		func() error {
			return t.once(ctx, "upload kubeadm-config ClusterConfiguration; upload kubelet-config kubelet; systemctl start kubelet; sleep 15")
		},
		func() error {
			return t.until(ctx, patience, "works && kubectl create secret generic marker --from-literal a=b")
		},
		func() error { return t.apply(ctx, finally) },
		func() error { return t.until(ctx, patience, "sleep 5; works") })
}

func (t trial) apply(ctx context.Context, stages ...stage) (err error) {
	for _, at := range stages {
		for _, e := range t.edits {
			switch {
			case e.stage != at:
			case e.change == nil:
				err = errors.Join(err, t.until(ctx, patience, e.text)) // the one before may have restarted the API server
			default:
				err = errors.Join(err, t.change(e))
			}
		}
	}
	return err
}

func (t trial) change(e edit) error {
	fmt.Fprintf(t.transcript, "# %s, %s: %s\n", e.stage, e.component, e.text)
	files := []string{t.cluster.Shared("ClusterConfiguration")}
	switch {
	case e.stage == manual:
		files = []string{t.fileOf(e.component)}
	case e.component == kubelet && e.stage == proper:
		files = []string{t.cluster.Shared(kubelet), t.fileOf(kubelet)}
	case e.component == kubelet:
		files = []string{t.cluster.Shared(kubelet)}
	}
	for _, file := range files {
		doc, err := load(file)
		if err != nil {
			return err
		}
		e.change(doc)
		if err := doc.save(file); err != nil {
			return err
		}
	}
	return nil
}

func (t trial) fileOf(component string) string {
	if component == kubelet {
		return t.cluster.Nodes[0].Path("/var/lib/kubelet/config.yaml")
	}
	return t.cluster.Nodes[0].Path("/etc/kubernetes/manifests/" + component + ".yaml")
}

func (t trial) read(into *settings) error {
	*into = settings{}
	for component := range sections {
		pod, err := load(t.fileOf(component))
		if err != nil {
			return err
		}
		into.addPod(component, pod)
	}
	config, err := load(t.fileOf(kubelet))
	into.addFields(kubelet+" ", config)
	return err
}

// upgrade returns how the upgrade failed, or "".
func (t trial) upgrade(ctx context.Context, version string) (failure string) {
	switch {
	case t.once(ctx, "trap 'cat $shared/said' EXIT; upgrade "+version) != nil:
		failure = "kubeadm failed"
	case t.until(ctx, patience, "upgraded "+version) != nil:
		failure = "broken afterwards"
	default:
		return ""
	}
	_ = t.once(ctx, "{ journalctl -n 5 -u kubelet; tail -n 2 /var/log/pods/*-cp1_*/*/*.log; } | cut -c-400") // for the transcript
	return failure
}
