package campaign

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
)

// A component is a program under trial.
type component struct {
	name    string
	probe   string         // the URL that the kubelet asks
	working *regexp.Regexp // what it logs when all of it has started
}

// components are in the order of their trials: none needs one that comes before it.
var components = []component{
	{"kube-scheduler", "https://127.0.0.1:10259/healthz", regexp.MustCompile(`(?i)successfully acquired lease`)},
	{"kube-controller-manager", "https://127.0.0.1:10257/healthz", regexp.MustCompile(`(?i)caches are synced.*(?:garbage collector|resource quota)`)},
	{"kube-apiserver", "https://127.0.0.1:6443/readyz", listening},
	{"etcd", "http://127.0.0.1:2381/health", listening},
}

// listening is what a component logs when it begins to answer.
var listening = regexp.MustCompile(`Serving securely|ready to serve client requests`)

// A bench is a node without a kubelet, on which components are started one at a time.
type bench struct {
	node *node.Node
	base tree // the configuration and the logs of the healthy node
}

func newBench(ctx context.Context, n *node.Node) (*bench, error) {
	b := &bench{node: n}
	var err error
	if b.base, err = readTree(n.Path("/"), "/etc/hostname", "/etc/hosts", "/etc/kubernetes", "/var/log/pods"); err != nil {
		return nil, err
	}
	return b, b.script(ctx, "systemctl stop kubelet; kill_pod kube-controller-manager kube-scheduler")
}

func (b *bench) script(ctx context.Context, lines string) error {
	_, err := b.node.Run(ctx, cluster.Script(lines))
	return err
}

// program returns the node's path of a component's program, which is in its image.
func (b *bench) program(c component) (string, error) {
	found, _ := filepath.Glob(b.node.Path("/var/lib/containerd/*overlayfs/snapshots/*/fs"))
	for _, dir := range found {
		// The images are mounted only in the node's namespace.
		name := strings.TrimPrefix(dir, b.node.Path("/")) + "/usr/local/bin/" + c.name
		if there, _ := filepath.Glob(fmt.Sprintf("/proc/%d/root%s", b.node.PID(), name)); len(there) > 0 {
			return name, nil
		}
	}
	return "", fmt.Errorf("no image has %s", c.name)
}

// vacate stops the healthy instance of a component, so that trials can have its ports and data.
func (b *bench) vacate(ctx context.Context, c component) error {
	if err := b.script(ctx, "kill_pod "+c.name); err != nil {
		return err
	}
	if c.name == "etcd" {
		return b.script(ctx, "cp -a --sparse=always /var/lib/etcd /var/backups/etcd")
	}
	return b.restore(ctx, c)
}

// restore undoes what a start of a component leaves for the next: its data or its lease.
func (b *bench) restore(ctx context.Context, c component) error {
	switch c.name {
	case "etcd":
		return b.script(ctx, "rm -rf /var/lib/etcd; cp -a /var/backups/etcd /var/lib/etcd")
	case "kube-apiserver":
		return nil
	}
	return b.script(ctx, "etcdctl del /registry/leases/kube-system/"+c.name)
}

// try runs a trial and returns its outcome and the node's files after it. A program that
// exits is started once more, as the kubelet would. Unless follow is set, one that has
// accepted its configuration is not given the time to serve.
func (b *bench) try(ctx context.Context, c component, program string, t Trial, follow bool) (Outcome, tree, error) {
	files, command, err := t.apply(b.base, time.Now())
	if err != nil {
		return "", nil, err
	}
	// A changed manifest is a new pod, and the logs of the old one are removed.
	logs := "/var/log/pods/kube-system_" + c.name + "-" + b.node.Name + "_"
	maps.DeleteFunc(files, func(name string, _ entry) bool { return strings.HasPrefix(name, logs) })
	if err := files.write(b.node.Path(trialDir)); err != nil {
		return "", nil, err
	}
	command[0] = program
	var outcome Outcome
	for attempt := range 2 {
		var out *podLog
		if outcome, out, err = b.start(ctx, c, command, follow || attempt > 0); err != nil {
			return "", nil, err
		}
		files[fmt.Sprintf("%s%032x/%s/%d.log", logs, 1, c.name, attempt)] = entry{out.bytes(), time.Now()}
		if outcome != Refused || out.has(beganWork) {
			if err := b.restore(ctx, c); err != nil {
				return "", nil, err
			}
		}
		if outcome != Refused {
			if attempt > 0 {
				outcome = Undecided
			}
			break
		}
	}
	return outcome, files, nil
}

// beganWork is in the log of a program that may have written to its lease or its data.
var beganWork = regexp.MustCompile(`(?i)acquire|opened backend db`)
