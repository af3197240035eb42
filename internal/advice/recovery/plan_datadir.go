package recovery

import (
	"slices"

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

// inContainer reports whether a node's etcd pod has its data directory on no volume of the host.
func inContainer(n *node) bool {
	pod := n.pod(component.Etcd)
	return pod != nil && n.etcdSetting("data-dir") != "" && pod.Resolve(pod.Main(), n.etcdSetting("data-dir")).Kind == staticpod.None
}

// alignDataDir gives the members and kubeadm-config, which has one value for all nodes, the same directory.
func alignDataDir(c *cluster, root *report.Finding) *plan {
	n, nodes := c.where(root), c.controlPlanes()
	if n == nil || n.store == nil || slices.ContainsFunc(nodes, func(x *node) bool {
		return x.dataDir() == "" || x.data.Used == nil || x.data.Used.DB == nil || len(x.data.Stranded) > 0
	}) {
		return nil
	}
	users := func(x *node) int { return len(c.filter(func(o *node) bool { return o.dataDir() == x.dataDir() })) }
	dir := slices.MaxFunc(nodes, func(a, b *node) int { return users(a) - users(b) }).dataDir()
	others := slices.DeleteFunc(slices.Clone(nodes), func(x *node) bool { return x.dataDir() == dir })
	p := &plan{title: msg.Sprintf("Set etcd.local.dataDir to %s in kubeadm-config", dir), fixes: c.findings(reason.DataDirMismatch)}
	for _, x := range others {
		via := c.healthyMember([]*node{x})
		if via == nil || len(c.grave()) > 0 || !x.data.Used.Startable() {
			return nil
		}
		p.title = msg.Sprintf("Move etcd's data on %s to %s, where the other members have it", names(others), dir)
		p.actions = append(p.actions, saveSnapshot{via, true}, stop{x}, x.using(x.data.Used, dir), await{x, component.Etcd}, resume{x})
	}
	if n.is(component.APIServer, health.Down, health.Failing) {
		return nil
	}
	if dir != n.data.Kubeadm {
		p.actions = append(p.actions, storeConfig{n, configEdit{dataDir: dir}})
	}
	return p
}

// restartAfterRestore restarts what still has objects from before a restore in its caches.
func restartAfterRestore(c *cluster, root *report.Finding) *plan {
	if !c.Kubeadm && root.Reason == reason.StaleAfterRestore {
		return restartStale(c, root)
	}
	p := &plan{fixes: c.findings(reason.StaleAfterRestore, reason.RevisionWentBack)}
	var nodes []*node
	for _, n := range c.filter(func(n *node) bool { return n.pods.ControlPlane() }) {
		fresh := func(name report.ComponentName) bool {
			return !slices.ContainsFunc(p.fixes, func(f *report.Finding) bool {
				ofAllClients := f.Reason == reason.RevisionWentBack && f.Component == component.EtcdCluster && f.Severity.AtLeast(report.High)
				return c.where(f) == n && f.Component == name || ofAllClients && name != component.Etcd
			})
		}
		if stale := slices.DeleteFunc(n.components(), fresh); len(stale) > 0 { // that restarts the kubelet too
			nodes, p.actions = append(nodes, n), append(p.actions, restart{n, stale, kubeconfigs})
		} else if !fresh(component.Kubelet) {
			nodes, p.actions = append(nodes, n), append(p.actions, wake{node: n})
		}
	}
	if p.title = msg.Sprintf("Restart what has run on %s since before the restore", names(nodes)); nodes == nil {
		return nil
	}
	return p
}

// afterRestore does all that is left of a restore which etcd serves, whichever part the root cause is.
func afterRestore(c *cluster, root *report.Finding) *plan {
	var all plan
	var also []msg.Text
	for _, part := range []planner{ // an API server with stale caches cannot update a ConfigMap
		{reasons: []report.Reason{reason.RestoredWithDefaultIdentity}, make: updatePeerURL},
		{reasons: []report.Reason{reason.StaleAfterRestore, reason.RevisionWentBack}, make: restartAfterRestore},
		{reasons: []report.Reason{reason.DataDirMismatch}, make: alignDataDir},
	} {
		found, isRoot := c.findings(part.reasons...), slices.Contains(part.reasons, root.Reason)
		if isRoot {
			found = slices.Insert(found, 0, root)
		}
		if len(found) == 0 {
			continue
		}
		if p := part.make(c, found[0]); p != nil {
			if all.actions, all.fixes = append(all.actions, p.actions...), append(all.fixes, found...); isRoot {
				all.title = p.title
			} else {
				also = append(also, p.title)
			}
		}
	}
	if all.title == "" {
		return nil
	}
	all.title = msg.Join(append([]msg.Text{all.title}, also...), ". ")
	return &all
}
