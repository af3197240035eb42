package recovery

import (
	"slices"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

func sameData(a, b *staticpod.Pod) bool {
	x, _ := etcddir.HostPaths(a)
	y, _ := etcddir.HostPaths(b)
	return x == y
}

// alignDataDir tells kubeadm-config the directory that every member uses.
func alignDataDir(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || n.store == nil || n.is(component.APIServer, health.Down, health.Failing) {
		return nil
	}
	dir := n.dataDir()
	if slices.ContainsFunc(c.controlPlanes(), func(x *node) bool { return x.dataDir() != dir }) { // it has one value for all nodes
		return nil
	}
	dbs := known(etcddb.OnNode.Get(c.engine.Ctx(n.files)))
	if old := n.dirs.At(c.config.DataDir()); old != nil && dbs.Store(old) != nil && (dbs.Store(old) == n.store || dbs.Store(old).Current() > n.store.Current()) {
		return nil // the manifest may be what is wrong
	}
	return &plan{title: msg.Sprintf("Set etcd.local.dataDir to %s in kubeadm-config", dir), fixes: c.findings(root.Reason), actions: []action{storeConfig{n, configEdit{dataDir: dir}}}}
}

// inContainer reports whether a node's etcd pod has its data directory on no volume of the host.
func inContainer(n *node) bool {
	pod := n.pod(component.Etcd)
	return pod != nil && n.etcdSetting("data-dir") != "" && pod.Resolve(pod.Main(), n.etcdSetting("data-dir")).Kind == staticpod.None
}

// useDataDir finishes a restore whose directory --data-dir names and no volume mounts.
func useDataDir(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || n.pod(component.Etcd) == nil || n.dataDir() != "" || len(c.controlPlanes()) > 1 {
		return nil
	}
	dir := n.etcdSetting("data-dir")
	if d := n.dirs.At(dir); d == nil || !d.Member() { // the only copy is inside the container, and stopping it would lose that
		return nil
	}
	p := &plan{title: msg.Sprintf("Start etcd on the data in %s", dir),
		loses: msg.Sprintf("Changes that are not in %s are lost, such as those that etcd wrote inside its container.", dir)}
	if !n.is(component.Etcd, health.Down, health.Failing) {
		p.actions = append(p.actions, saveSnapshot{n, false})
	}
	p.actions = append(p.actions, stop{n}, useData{n, dir}, resume{n})
	if c.config == nil || c.config.DataDir() != dir {
		p.actions = append(p.actions, storeConfig{n, configEdit{dataDir: dir}})
	}
	return p
}

// endangered returns the finding about data that only a running container holds, if a plan for
// another cause would end that container.
func (c *cluster) endangered(p *plan, root *report.Finding) *report.Finding {
	for _, f := range c.findings(reason.DataOutsideHostPath) {
		n := c.where(f)
		if n == nil || !inContainer(n) || n.is(component.Etcd, health.Down) || f.Reason == root.Reason || slices.Contains(p.fixes, f) {
			continue
		}
		if slices.ContainsFunc(p.actions, func(a action) bool { return endsEtcd(a, n) }) {
			return f
		}
	}
	return nil
}

// endsEtcd reports whether an action replaces or stops the etcd container of a node.
func endsEtcd(a action, n *node) bool {
	switch a := a.(type) {
	case editFile:
		return a.node == n && a.component == component.Etcd
	case rewrite:
		return a.node == n && a.component == component.Etcd
	case recreatePods:
		return a.node == n && slices.Contains(a.components, component.Etcd)
	case restart:
		return a.node == n && slices.Contains(a.components, component.Etcd)
	case upgradeNode:
		return a.node == n
	case stop:
		return a.node == n
	}
	return false
}

// rescueFirst puts the steps that save endangered data in the place of the root cause's.
func rescueFirst(r *report.Report, root, endangered *report.Finding) {
	root.Fix = slices.Concat(endangered.Fix, []report.Step{{Text: "Collect and analyze again to get the plan for the root cause."}})
	r.Verdict.Do, r.Verdict.DoNot = root.Fix, nil
}
