// Package cluster runs control planes that the real kubeadm has created. Each kind is
// created once and kept as a template, from a copy of which every cluster starts.
package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/lab/internal/command"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/programs"
)

//go:embed functions.sh
var functions string

// Script returns a script that can use the functions of functions.sh.
func Script(lines string) string { return ". /run/lab/functions.sh\n" + lines }

// A Cluster is a running control plane.
type Cluster struct {
	Nodes     []*node.Node // of the control plane
	Workers   []*node.Node
	EtcdNodes []*node.Node // that run nothing else

	site     *node.Site
	settings settings
	next     *programs.Release // what it can be upgraded to, or nil
}

// Start starts a cluster and waits until it is healthy. The program coldplane is installed on its nodes.
func Start(ctx context.Context, r *programs.Release, kind Kind, o Options, coldplane string) (_ *Cluster, err error) {
	if kind.Nodes() == nil {
		return nil, fmt.Errorf("there is no kind of cluster named %q", kind)
	}
	if err := errors.Join(o.Check(kind), o.checkHost()); err != nil {
		return nil, err
	}
	var next *programs.Release
	if o.PreviousMinor {
		next = r
		if r, err = r.Previous(ctx); err != nil {
			return nil, err
		}
	}
	c := &Cluster{settings: newSettings(r, kind, o), next: next}
	store, err := c.imageStore(ctx)
	if err != nil {
		return nil, err
	}
	virtual := kind == Virtual
	if virtual {
		kind = One
	}
	disks, err := c.template(ctx, kind, store)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close())
		}
	}()
	if virtual {
		return c, c.startVirtual(ctx, store, disks, coldplane)
	}
	if err := c.assemble(ctx, store, func(name string) string { return filepath.Join(disks, name) }); err != nil {
		return nil, err
	}
	err = c.EachWithWorkers(func(n *node.Node) error {
		if err := command.Run(ctx, "install", "-D", coldplane, n.Path("/usr/local/bin/coldplane")); err != nil || !o.LivedIn {
			return err
		}
		// All nodes get their traits before any starts etcd, or an API server would give up waiting for a quorum.
		return c.applyTraits(ctx, n)
	})
	if err != nil {
		return nil, err
	}
	if err := each(c.EtcdNodes, func(n *node.Node) error { return c.powerOn(ctx, n) }); err != nil {
		return nil, err
	}
	if err := c.Each(func(n *node.Node) error { return c.boot(ctx, n) }); err != nil {
		return nil, err
	}
	if o.LivedIn {
		return c, c.moveIn(ctx)
	}
	return c, c.awaitSettled(ctx)
}

// Close removes the cluster.
func (c *Cluster) Close() error {
	if c.site == nil {
		return nil
	}
	return c.site.Close()
}

// Shared returns where the lab finds a file of the directory that all nodes have as $shared.
func (c *Cluster) Shared(name string) string { return filepath.Join(c.site.Dir, "shared", name) }

// Lab returns where the nodes have the lab's own program.
func (c *Cluster) Lab() string {
	if c.Nodes[0].Machine != nil {
		return "/run/lab/shared/lab"
	}
	return "/run/lab/bin/lab"
}

// All returns the nodes of every role.
func (c *Cluster) All() []*node.Node { return slices.Concat(c.Nodes, c.Workers, c.EtcdNodes) }

// Node returns the node of that name, with or without its domain, or nil.
func (c *Cluster) Node(name string) *node.Node {
	for _, n := range c.All() {
		if short, _, _ := strings.Cut(name, "."); short == n.Name {
			return n
		}
	}
	return nil
}

// Live returns the control plane nodes that are powered on.
func (c *Cluster) Live() []*node.Node {
	var live []*node.Node
	for _, n := range c.Nodes {
		if n.On() {
			live = append(live, n)
		}
	}
	return live
}

// Each calls do for all control plane nodes at once.
func (c *Cluster) Each(do func(*node.Node) error) error { return each(c.Nodes, do) }

// EachWithWorkers calls do for all nodes at once.
func (c *Cluster) EachWithWorkers(do func(*node.Node) error) error {
	return each(c.All(), do)
}

func each(nodes []*node.Node, do func(*node.Node) error) error {
	var g errgroup.Group
	for _, n := range nodes {
		g.Go(func() error { return do(n) })
	}
	return g.Wait()
}

// assemble makes the nodes, powered off, with copies of the directories that disk names.
func (c *Cluster) assemble(ctx context.Context, store imageStore, disk func(name string) string) (err error) {
	if c.site, err = node.NewSite(ctx); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	shared, script := c.Shared(""), filepath.Join(c.site.Dir, "functions.sh")
	if err := errors.Join(os.Mkdir(shared, 0o755), os.WriteFile(script, []byte(c.settings.functions()), 0o644)); err != nil {
		return err
	}
	own := map[string]string{
		"/run/lab/bin/lab":      self,
		"/run/lab/etcd":         c.settings.Etcd,
		"/run/lab/functions.sh": script,
		"/run/lab/shared":       shared,
	}
	mounts, err := store.mounts()
	if err != nil {
		return err
	}
	maps.Copy(mounts, own)
	mounts[c.settings.crictlPath()] = c.settings.Crictl
	for _, name := range programs.HostPrograms {
		mounts["/usr/bin/"+name] = filepath.Join(c.settings.Kubernetes, name)
	}
	if c.settings.Has(Containerd2) {
		dir, err := programs.Containerd(ctx)
		if err != nil {
			return err
		}
		for _, name := range programs.ContainerdPrograms {
			mounts["/usr/bin/"+name] = filepath.Join(dir, name)
		}
	}
	if c.next != nil {
		mounts["/run/lab/next"] = c.next.Kubernetes
	}
	for _, h := range c.settings.AllNodes() {
		n, err := c.site.Add(ctx, h.Name, h.Address(), disk(h.Name))
		if err != nil {
			return err
		}
		n.Mounts, n.Domain = maps.Clone(mounts), c.settings.Domain()
		if c.settings.SpareDisk {
			if n.Mounts["/run/lab/spare"], err = n.AddDisk(ctx); err != nil {
				return err
			}
		}
		switch h.Name {
		case Worker:
			c.Workers = append(c.Workers, n)
		case EtcdNode:
			n.Mounts, c.EtcdNodes = own, append(c.EtcdNodes, n)
		default:
			c.Nodes = append(c.Nodes, n)
		}
	}
	return nil
}

// boot starts a node of a template. The API server's clients start only when it is ready:
// on a busy host they would give up waiting, and leave an incident in their logs.
func (c *Cluster) boot(ctx context.Context, n *node.Node) error {
	const manifests = "/etc/kubernetes/manifests"
	moveClients := func(from, to string) (err error) {
		for _, name := range []string{"/kube-controller-manager.yaml", "/kube-scheduler.yaml"} {
			err = errors.Join(err, os.Rename(n.Path(from+name), n.Path(to+name)))
		}
		return err
	}
	if err := moveClients(manifests, "/tmp"); err != nil {
		return err
	}
	start := c.powerOn
	if c.settings.LivedIn {
		start = func(ctx context.Context, n *node.Node) error { return run(ctx, n, release) }
	}
	if err := start(ctx, n); err != nil {
		return err
	}
	if err := await(ctx, n, "api_ready"); err != nil {
		return err
	}
	return moveClients("/tmp", manifests)
}

func (c *Cluster) powerOn(ctx context.Context, n *node.Node) error {
	if c.settings.runsEtcdService(n.Name) {
		if err := command.Run(ctx, "sh", "-c", `install -D -t "$1" "$0"/*`, c.settings.Etcd, n.Path("/usr/local/bin")); err != nil {
			return err
		}
	}
	return n.PowerOn(ctx)
}

func (c *Cluster) awaitSettled(ctx context.Context) error {
	return c.Each(func(n *node.Node) error { return await(ctx, n, "serves 10257 /healthz && settled && healthy") })
}

func await(ctx context.Context, n *node.Node, condition string) error {
	err := node.Retry(ctx, n.Stretch(5*time.Minute), time.Second, func() error {
		_, err := n.Run(ctx, Script(condition))
		return err
	})
	return withJournal(ctx, n, err)
}

// withJournal adds to an error what the node has logged last.
func withJournal(ctx context.Context, n *node.Node, err error) error {
	if err == nil {
		return nil
	}
	journal, _ := n.Run(ctx, "journalctl -n 25 | cut -c-400; PATH=$PATH:/run/lab/bin crictl ps -a")
	return fmt.Errorf("%w\n%s", err, journal)
}
