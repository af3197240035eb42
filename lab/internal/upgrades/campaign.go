package upgrades

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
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
	Stuck      []string `json:"stuck"`      // the namespaces of pods that a drain could not evict

	upgraded string // the node that came back last
}

// Run makes the upgrades that the campaign's directory lacks.
func Run(ctx context.Context, c series.Settings) error {
	pairs, err := pairsUpTo(ctx, c.Release)
	if err != nil {
		return err
	}
	return series.Run(ctx, c, plan(ctx, c, pairs), func(ctx context.Context, s series.Series[step]) (int, error) {
		if err := take(ctx, c, s.Steps[0], s.Traits); err != nil {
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

func take(ctx context.Context, c series.Settings, st step, traits []cluster.Trait) (err error) {
	began, dir := time.Now(), filepath.Join(c.Dir, st.Dir())
	transcript, err := series.Begin(dir)
	if err != nil {
		return err
	}
	defer transcript.Close()
	running, err := cluster.Start(ctx, st.to.Release, cluster.Three, cluster.Options{PreviousMinor: true, LivedIn: true, Traits: traits}, c.Coldplane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Close()) }()

	t, r := trial{st, running, transcript}, record{Target: "v" + st.to.Version, Ways: st.ways}
	var untouched, before, after settings
	var printed audit
	err = inOrder(
		func() error { return t.read(&untouched) },
		func() error { return t.customize(ctx) },
		func() error { return series.Sleep(ctx, st.delay) },
		func() error { return runner.Collect(ctx, running, dir) },
		func() error { return t.read(&before) },
		func() (err error) { printed, err = auditOf(ctx, c.Coldplane, dir, r.Target); return err },
		func() error { t.follow(ctx, printed, &r); return ctx.Err() },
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

// run runs a script on a node, and keeps its output in the transcript.
func (t trial) run(ctx context.Context, n *node.Node, script string) (string, error) {
	began := time.Now()
	out, err := n.Run(ctx, cluster.Script(". $shared/upgrades.sh\n"+script))
	fmt.Fprintf(t.transcript, "%s# %s (%.0fs)\n%s", n.Name, script, time.Since(began).Seconds(), out)
	return out, err
}

// until runs a script until it succeeds or the time is up.
func (t trial) until(ctx context.Context, n *node.Node, limit time.Duration, script string) error {
	return node.Retry(ctx, limit, 8*time.Second, func() error {
		_, err := t.run(ctx, n, script)
		return err
	})
}

// onEach runs a script on all control plane nodes.
func (t trial) onEach(ctx context.Context, script string) error {
	return t.cluster.Each(func(n *node.Node) error { return t.until(ctx, n, 0, script) })
}

func (t trial) customize(ctx context.Context) error {
	first := t.cluster.Nodes[0]
	allWork := func() error {
		return t.cluster.Each(func(n *node.Node) error { return t.until(ctx, n, patience, "works") })
	}
	return inOrder(
		func() error { return os.WriteFile(t.cluster.Shared("upgrades.sh"), functions, 0o644) },
		func() error { return t.until(ctx, first, 0, "download") },
		func() error { return t.onEach(ctx, "systemctl stop kubelet") },
		func() error { return t.apply(ctx, prepared, proper) },
		func() error {
			if !slices.ContainsFunc(t.edits, func(e edit) bool { return e.stage == proper && e.component != kubelet }) {
				return nil
			}
			return t.onEach(ctx, "regenerate")
		},
		func() error { return t.apply(ctx, stale, manual) },
		func() error {
			return t.until(ctx, first, 0, "upload kubeadm-config ClusterConfiguration; upload kubelet-config kubelet")
		},
		func() error { return t.onEach(ctx, "systemctl start kubelet; sleep 15") },
		allWork,
		func() error {
			return t.until(ctx, first, patience, "kubectl create secret generic marker --from-literal a=b")
		},
		func() error { return t.apply(ctx, finally) },
		func() error { return series.Sleep(ctx, 5*time.Second) },
		allWork)
}

func (t trial) apply(ctx context.Context, stages ...stage) (err error) {
	for _, at := range stages {
		for _, e := range t.edits {
			switch {
			case e.stage != at:
			case e.change != nil:
				err = errors.Join(err, t.change(e))
			case at == prepared:
				err = errors.Join(err, t.onEach(ctx, e.text))
			default:
				err = errors.Join(err, t.until(ctx, t.cluster.Nodes[0], patience, e.text)) // the one before may have restarted the API server
			}
		}
	}
	return err
}

func (t trial) change(e edit) error {
	fmt.Fprintf(t.transcript, "# %s, %s: %s\n", e.stage, e.component, e.text)
	var files []string
	if e.stage != manual {
		files = []string{t.cluster.Shared("ClusterConfiguration")}
		if e.component == kubelet {
			files[0] = t.cluster.Shared(kubelet)
		}
	}
	for _, n := range t.cluster.Nodes {
		if e.stage == manual || e.stage == proper && e.component == kubelet {
			files = append(files, fileOf(n, e.component))
		}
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

func fileOf(n *node.Node, component string) string {
	if component == kubelet {
		return n.Path("/var/lib/kubelet/config.yaml")
	}
	return n.Path("/etc/kubernetes/manifests/" + component + ".yaml")
}

// read takes the settings of the first node.
func (t trial) read(into *settings) error {
	*into = settings{}
	for component := range sections {
		pod, err := load(fileOf(t.cluster.Nodes[0], component))
		if err != nil {
			return err
		}
		into.addPod(component, pod)
	}
	config, err := load(fileOf(t.cluster.Nodes[0], kubelet))
	into.addFields(kubelet+" ", config)
	return err
}
