package recovery

import (
	"errors"
	"path"
	"slices"

	"coldplane/analyze/etcdctl"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A database is that of a data directory on a node.
type database struct {
	node *node
	dir  *etcddata.Dir
}

// database returns the database of a directory of a node's host, if it has one that is not known to be unreadable.
func (c *cluster) database(n *node, dir string) []database {
	d := n.data.At(dir)
	if dir == "" || d == nil || d.DB == nil {
		return nil
	}
	db := d.Database
	if db == nil {
		return []database{{n, d}}
	}
	if e, ok := errors.AsType[*bundle.MissingError](db.Err); ok && (e.Reason == bundle.Damaged || e.Reason == bundle.Truncated) {
		return nil
	}
	return []database{{n, d}}
}

// restoreDatabase starts the cluster again from a database on which no member can start as it is:
// one without its write-ahead log, or one in a directory that etcd does not see.
func restoreDatabase(c *cluster, root *report.Finding) *plan {
	broken, findings := c.broken()
	n, unmounted := c.where(root), root.Reason == reason.DataOutsideHostPath
	if !c.Kubeadm || n == nil || unmounted && !inContainer(n) || c.etcd != nil && len(broken) > 0 && c.healthyMember(broken) != nil {
		return nil
	}
	if nodes := c.uncollected(); len(nodes) > 0 {
		return withoutNodes(nodes, msg.Text("The plan depends on which members still have their data."))
	}
	candidates := c.withoutLog()
	if unmounted {
		candidates = c.unmounted()
	}
	if len(candidates) == 0 {
		return nil
	}
	if nodes := c.filter(func(n *node) bool {
		return inContainer(n) && c.revision(n) == 0 && !n.is(component.Etcd, health.Down, health.Failing)
	}); len(nodes) > 0 {
		return withoutNodes(nodes, msg.Text("Only the running etcd can tell whether its container holds newer data than the host."))
	}
	var unread []*node
	for _, d := range candidates {
		if d.dir.Store == nil {
			unread = append(unread, d.node)
		}
	}
	// Every committed write is on most members. On a node whose etcd runs, collect takes that one's database and no other.
	if 2*len(unread) >= len(candidates) {
		return withoutDatabases(unread, msg.Text("If it is intact, it can be restored, and it may be newer than any snapshot."))
	}
	candidates = slices.DeleteFunc(candidates, func(d database) bool { return !d.dir.Whole() })
	if len(candidates) == 0 {
		return nil
	}
	from := slices.MaxFunc(candidates, func(a, b database) int { return etcddata.ByProgress(a.dir.Content, b.dir.Content) })
	if unmounted && from.dir.InUse && c.etcd != nil && from.node.is(component.Etcd, health.Up) && c.etcd.Sum().Alive >= max(2, c.etcd.Sum().Quorum) {
		return nil // the cluster works on this data
	}
	if b, ok := c.bestBackup(); ok && !unmounted && b.NewerThanDatabase(from.dir.Content) {
		return nil
	}
	p := &plan{title: msg.Sprintf("Restore etcd from the database in %s on %s", from.dir.Path, from.node.name), fixes: findings,
		loses: msg.Sprintf("Changes that are not in this database are lost. It is at revision %d.", from.dir.Revision)}
	if written := from.dir.LastWrite(); !written.IsZero() {
		p.loses = msg.Sprintf("Changes that are not in this database are lost. Its last write is from %s.", bundle.FormatTime(written))
	}
	for _, n := range c.filter(inContainer) {
		if c.revision(n) > 0 && !n.is(component.Etcd, health.Down) { // stopping the container deletes its data
			p.actions = append(p.actions, saveSnapshot{n, false})
		}
	}
	b := backupAt(from.node, from.dir.DB.Origin)
	b.Content = from.dir.Content
	if from.dir.InUse {
		return c.rebuild(p, from.node, nil, restoreOwn{from.node, b})
	}
	return c.rebuild(p, from.node, unpack{from.node, b}, restore{from.node, b})
}

// withoutLog are the databases that have lost their write-ahead log, if no member has all of its data.
func (c *cluster) withoutLog() (out []database) {
	findings := c.findings(lostData...)
	for _, n := range c.filter(c.hasEtcd) {
		own := slices.DeleteFunc(slices.Clone(findings), func(f *report.Finding) bool { return c.where(f) != n })
		if len(own) == 0 {
			return nil
		}
		dir := n.data.At(n.dataDir())
		if dir == nil {
			continue
		}
		// A finding names the database that it knows to be left, also from a log alone.
		named := slices.ContainsFunc(own, func(f *report.Finding) bool {
			return f.Severity.AtLeast(report.High) && f.Args.Path == path.Join(dir.Path, "member/snap/db")
		})
		if named && dir.DB == nil {
			out = append(out, database{n, dir})
		}
		for _, d := range c.database(n, dir.Path) {
			if named || d.dir.Store == nil && dir.Segments() == 0 && slices.ContainsFunc(own, func(f *report.Finding) bool { return f.Reason == reason.DataDirEmpty }) {
				out = append(out, d)
			}
		}
	}
	return out
}

// unmounted are the databases on the hosts of a cluster whose members write into their containers:
// those that --data-dir was meant to name, else those that the members used before.
// A database that is older than what a container holds is left out.
func (c *cluster) unmounted() (out []database) {
	var running int64
	for _, n := range c.filter(inContainer) {
		out, running = append(out, c.database(n, n.etcdSetting("data-dir"))...), max(running, c.revision(n))
	}
	if len(out) == 0 {
		for _, n := range c.filter(c.hasEtcd) {
			out = append(out, c.database(n, n.data.Volume().Host)...)
		}
	}
	return slices.DeleteFunc(out, func(d database) bool { return d.dir.Store != nil && d.dir.Revision < running })
}

// revision is the highest that etcd reported when it was asked on a node, 0 without an answer.
func (c *cluster) revision(n *node) (rev int64) {
	if s := known(etcdctl.OnNode.Get(c.engine.Ctx(n.files))); s != nil {
		for _, x := range s.Status {
			rev = max(rev, x.Revision)
		}
	}
	return rev
}
