package recovery

import (
	"path"
	"slices"
	"time"

	"coldplane/analyze/etcddb"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/planfiles"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// rescueData starts the cluster again from what coldplane rescue can read of all members' files.
func rescueData(c *cluster, root *report.Finding) *plan {
	if !c.Kubeadm {
		return nil
	}
	b, saved := c.bestBackup()
	sources := c.filter(func(n *node) bool { return c.remains(n) != nil })
	if len(sources) == 0 {
		return nil
	}
	if saved && !slices.ContainsFunc(sources, func(n *node) bool { return !b.supersedes(c.remains(n)) }) {
		return nil
	}
	p := c.withoutUsableData(root, msg.Text("Writes that no member's files still hold are lost. An object may come back in an older version, or although it was deleted. "+
		"The plan shows what is affected before it restores anything."), b)
	if p == nil || p.missing != nil {
		return p
	}
	// An external etcd has its clients on other nodes, where the controllers must wait too.
	clients := slices.DeleteFunc(c.controlPlanes(), c.hasEtcd)
	why := msg.Text("The plan keeps the controllers from deleting objects whose owners are lost.")
	if len(c.controlPlanes()) == 0 {
		return &plan{missing: &missing{what: msg.Text("every control plane node"), why: why, all: true}}
	} else if unseen := slices.DeleteFunc(slices.Clone(clients), func(n *node) bool { return n.files != nil }); len(unseen) > 0 {
		return withoutNodes(unseen, why)
	}

	r := rescue{node: sources[0], sources: sources}
	if saved {
		r.node, r.backup = b.node, b
	}
	p.title, p.actions = msg.Sprintf("Rescue the data from the damaged etcd files on %s", names(sources)), []action{checkRescue(r)}
	if saved {
		r.backup = c.decompressed(p, b)
	}
	for _, n := range clients {
		p.actions = append(p.actions, stopClients{n})
	}
	var hold []action
	for _, n := range c.controlPlanes() {
		hold = append(hold, resumeAPIServer{n})
	}
	if c.rebuild(p, r.node, nil, r, append(hold, reviewDeletions{node: r.node})...) == nil {
		return nil
	}
	for _, n := range clients {
		p.actions = append(p.actions, resume{n})
	}
	return p
}

// supersedes reports that a rescue would add nothing to a backup: it is newer than the damaged files, or was rescued from them.
func (b backup) supersedes(d *etcddata.Dir) bool {
	if path.Base(b.Path) == planfiles.Rescued {
		b.LastWrite = time.Time{}
	}
	return b.NewerThanFiles(d)
}

// rescueHint says how to keep what damaged files may have beyond a backup, for a distribution without the plan for that.
func (c *cluster) rescueHint(b backup) msg.Text {
	for _, n := range c.nodes {
		if d := c.remains(n); d != nil && !b.supersedes(d) {
			return msg.Sprintf("The damaged files on %s may still hold later changes. To keep them, stop the server, run %s, and collect and analyze again.",
				n.name, "coldplane rescue "+shell.Quote(d.Path)+" --out "+shell.Quote(path.Join(path.Dir(b.Path), planfiles.Rescued)))
		}
	}
	return ""
}

// remains returns the data directory of a node if it is damaged and may still hold some of the
// cluster's data. A file that is listed and was not read may.
func (c *cluster) remains(n *node) *etcddata.Dir {
	d := n.data.Used
	if n.dataDir() != "" {
		d = n.data.At(n.dataDir())
	}
	if d == nil || c.Kubeadm && n.dataDir() == "" || !slices.ContainsFunc(c.findings(reason.DataCorrupt, reason.RaftLogBehind, reason.DataDirEmpty), func(f *report.Finding) bool {
		// An emptied directory that is complete again belongs to a new cluster.
		return c.where(f) == n && f.Severity.AtLeast(report.High) && (f.Reason != reason.DataDirEmpty || !d.Member())
	}) {
		return nil
	}
	if d.Segments() > 0 && (d.Log == nil || d.Log.Entries > 0) {
		return d
	}
	for _, db := range c.database(n, d.Path) {
		if d.DB.Size > 0 && (db.dir.Store == nil && !c.collectedEmpty(n, d) || db.dir.Store != nil && db.dir.Store.Records > 0) {
			return d
		}
	}
	return nil
}

// collectedEmpty reports whether collect found no record in the database of a directory. Such a file may not be in the bundle.
func (c *cluster) collectedEmpty(n *node, d *etcddata.Dir) bool {
	seen := known(etcddb.CollectedOn.Get(c.engine.Ctx(n.files)))
	return seen != nil && slices.ContainsFunc(seen.Files, func(f hostfacts.EtcdFacts) bool { return f.Origin == d.Path && f.Records == 0 })
}
