package recovery

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/walframe"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Actions that finish a restore or a move of etcd's data.
type (
	// placeManifest puts a component's manifest into the kubelet's directory, from wherever it is. A dir makes etcd use that one.
	placeManifest struct {
		node      *node
		component report.ComponentName
		dir       string
	}
	// copyMember follows stop. It starts etcd on a copy of a member directory that was moved away.
	copyMember struct {
		node *node
		from string
	}
)

// withParked lets later steps see the manifests that were moved away as the node's own, and returns their components.
func (c *cluster) withParked(n *node) (parked []report.ComponentName) {
	if n.files == nil {
		return nil
	}
	copies := known(staticpod.Parked.Get(c.engine.Ctx(n.files)))
	pods := *n.pods
	pods.Entries = slices.Clone(pods.Entries)
	for _, name := range []report.ComponentName{component.Etcd, component.APIServer, component.ControllerManager, component.Scheduler} {
		if pod := copies[string(name)]; pod != nil {
			if parked = append(parked, name); n.pod(name) == nil {
				pods.Entries = append(pods.Entries, &staticpod.Entry{File: pod.File(), Pod: pod})
			}
		}
	}
	n.pods = &pods
	return parked
}

// orNothing lets a planner call withParked, and takes that back unless there is a plan.
func (c *cluster) orNothing(make func() *plan) *plan {
	before := map[*node]*staticpod.Dir{}
	for _, n := range c.nodes {
		before[n] = n.pods
	}
	p := make()
	if p == nil || p.missing != nil {
		for n, pods := range before {
			n.pods = pods
		}
	}
	return p
}

// returnManifests moves the parked manifests of all nodes back, if they fit the cluster as it is now.
func returnManifests(c *cluster, root *report.Finding) *plan {
	if lost, ok := root.Defect.(defect.ManifestLost); !ok || lost.Copy == "" || !c.Kubeadm || len(c.findings(lostData...)) > 0 {
		return nil
	}
	return c.orNothing(func() *plan {
		p := &plan{title: msg.Text("Move the manifests back into the kubelet's directory")}
		parked := map[*node][]report.ComponentName{}
		for _, n := range c.nodes {
			version := c.version(n)
			parked[n] = c.withParked(n)
			for _, name := range parked[n] {
				if name == component.Etcd && !n.namesNewestData() || name != component.Etcd && version != "" && n.pod(name).ImageTag() != version {
					return nil
				}
			}
		}
		p.fixes = slices.DeleteFunc(c.findings(reason.ManifestInvalid), func(f *report.Finding) bool { return !slices.Contains(parked[c.where(f)], f.Component) })
		if p.actions = c.startParked(parked, nil); !slices.Contains(p.fixes, root) {
			return nil
		}
		return c.thenWake(p)
	})
}

// namesNewestData reports that etcd's manifest names a member's data, and that no other data on the node is newer.
func (n *node) namesNewestData() bool {
	own := n.dirs.At(n.dataDir())
	return own != nil && own.Member() && !slices.ContainsFunc(n.dirs, func(d *etcddir.Dir) bool {
		return d.Member() && !d.OfPlan() && d.UsedBy == "" && d.Newest().After(own.Newest())
	})
}

// startParked places every etcd before it waits for one, because they need each other. dirs has the data that each is to use.
func (c *cluster) startParked(parked map[*node][]report.ComponentName, dirs map[*node]string) []action {
	var etcds, waits, others []action
	for _, n := range c.nodes {
		if dirs[n] != "" && n.dirs.At(dirs[n]) != n.dirs.At(n.dataDir()) {
			etcds, waits = append(etcds, placeManifest{n, component.Etcd, dirs[n]}), append(waits, await{n, component.Etcd})
		} else if slices.Contains(parked[n], component.Etcd) {
			etcds, waits = append(etcds, placeManifest{node: n, component: component.Etcd}), append(waits, await{n, component.Etcd})
		}
		for _, name := range parked[n] {
			if name != component.Etcd {
				others = append(others, placeManifest{node: n, component: name})
			}
		}
	}
	return slices.Concat(etcds, waits, others)
}

// finishRestore starts the cluster on restored data that all of its members have.
func finishRestore(c *cluster, root *report.Finding) *plan {
	unfinished := c.findings(reason.RestoreUnfinished)
	if len(unfinished) == 0 || !c.Kubeadm || !slices.Contains(append(lostData, reason.RestoreUnfinished, reason.ManifestInvalid), root.Reason) {
		return nil
	}
	return c.orNothing(func() *plan {
		parked, dirs := map[*node][]report.ComponentName{}, map[*node]string{}
		for _, n := range c.nodes {
			parked[n] = c.withParked(n)
			if d := c.restoredOn(n); d != nil && n.pod(component.Etcd) != nil {
				dirs[n] = d.Path
			}
		}
		first := c.where(unfinished[0])
		if dirs[first] == "" || !c.restoredTogether(dirs) {
			return nil
		}
		p := &plan{title: msg.Text("Finish the restore"), actions: c.startParked(parked, dirs),
			fixes: c.findings(append(lostData, reason.RestoreUnfinished, reason.ManifestInvalid, reason.SeveralDataDirs)...),
			loses: msg.Sprintf("Changes that are not in %s are lost. The old data stays where it is.", dirs[first])}
		for _, n := range c.filter(func(n *node) bool { return n.pods.ControlPlane() }) {
			stale := slices.DeleteFunc(n.components(), func(name report.ComponentName) bool {
				return name == component.Etcd || slices.Contains(parked[n], name)
			})
			p.actions = append(p.actions, restartOf(n, stale...))
		}
		if !slices.ContainsFunc(c.nodes, func(n *node) bool { return dirs[n] != "" && dirs[n] != dirs[first] }) && (c.config == nil || c.config.DataDir() != dirs[first]) {
			p.actions = append(p.actions, storeConfig{first, configEdit{dataDir: dirs[first]}})
		}
		return p
	})
}

// restoredOn returns the node's only directory that was restored and has never served, or nil.
func (c *cluster) restoredOn(n *node) *etcddir.Dir {
	if n.files == nil {
		return nil
	}
	dbs := known(etcddb.OnNode.Get(c.engine.Ctx(n.files)))
	if all := slices.DeleteFunc(slices.Clone(n.dirs), func(d *etcddir.Dir) bool { return !d.Member() || d.OfPlan() || !dbs.Of(d).Unserved() }); len(all) == 1 {
		return all[0]
	}
	return nil
}

// restoredTogether reports that some directories are one cluster: the same snapshot, with one member for each node at its own address.
func (c *cluster) restoredTogether(dirs map[*node]string) bool {
	revisions, clusters := map[int64]bool{}, map[uint64]bool{}
	for _, n := range c.filter(c.hasEtcd) {
		if dirs[n] == "" {
			return false
		}
	}
	for n, dir := range dirs {
		ctx := c.engine.Ctx(n.files)
		store, logs := known(etcddb.OnNode.Get(ctx)).Of(n.dirs.At(dir)).Store, known(etcdwal.OnNode.Get(ctx))
		i := slices.IndexFunc(logs, func(d *etcdwal.Dir) bool { return d.Path == dir && d.Log != nil })
		if i < 0 || !store.Clean() || len(store.Members) != len(dirs) {
			return false
		}
		for _, m := range store.Members {
			if own := sameItems(strings.Join(m.PeerURLs, ","), n.etcdSetting("initial-advertise-peer-urls")); own != (m.ID == logs[i].Log.Identity.Node) {
				return false
			}
		}
		revisions[store.Current()], clusters[logs[i].Log.Identity.Cluster] = true, true
	}
	return len(revisions) == 1 && len(clusters) == 1
}

// returnData starts a single member, which has come up empty, on the data that it had before.
func returnData(c *cluster, root *report.Finding) *plan {
	d, ok := root.Defect.(defect.DataDirEmpty)
	n := c.where(root)
	if !ok || d.Moved == "" || n == nil || !c.Rancher() && (n.pod(component.Etcd) == nil || d.Dir != n.dataDir()) || len(c.controlPlanes()) > 1 || strings.Contains(n.etcdSetting("initial-cluster"), ",") {
		return nil
	}
	old := n.dirs.At(d.Moved)
	if b, ok := c.bestBackup(); old == nil || !old.Member() || !c.logOpens(n, old) || ok && b.time.After(old.Newest()) {
		return nil
	}
	p := &plan{title: msg.Sprintf("Start etcd on the data in %s", old.Path),
		loses: msg.Sprintf("What was written after %s is not carried over.", bundle.FormatTime(old.Newest()))}
	dir := old.Path
	if path.Dir(path.Dir(old.DB.Origin)) == old.Path { // it is a member directory under another name
		dir, p.actions = d.Dir, []action{stop{n}, copyMember{n, old.Path}, resume{n}}
	} else {
		p.actions = []action{stop{n}, useData{n, dir}, resume{n}}
	}
	if c.config != nil && c.config.DataDir() != dir || c.config == nil && dir != c.EtcdDir {
		p.actions = append(p.actions, storeConfig{n, configEdit{dataDir: dir}})
	}
	return p
}

// logOpens reports that the log of a directory was read, and that etcd can start with all of it.
func (c *cluster) logOpens(n *node, d *etcddir.Dir) bool {
	return slices.ContainsFunc(known(etcdwal.OnNode.Get(c.engine.Ctx(n.files))), func(l *etcdwal.Dir) bool {
		return l.Dir == d && l.Log != nil && (l.Log.Start == walframe.StartOpens || l.Log.Start == walframe.StartRepairs)
	})
}

func (s kubeadmScript) renderRestore(a action) bool {
	switch a := a.(type) {
	case placeManifest:
		return s.placeManifest(a)
	case copyMember:
		from, dir := shell.Quote(a.from), a.node.dataDir()
		return s.startEtcd(a.node, msg.Sprintf("Set the empty cluster's data aside, copy %s into its place, and start etcd.", a.from), nil,
			"test -s "+from+"/snap/db", s.stopped(a.node), s.setAside(dir), "cp -aT "+from+" "+shell.Quote(dir+"/member"))
	}
	return false
}

func (s kubeadmScript) placeManifest(a placeManifest) bool {
	n := a.node
	from, to := n.pod(a.component).File().Origin, path.Join(s.manifests(n), string(a.component)+".yaml")
	text, changes, ok := msg.Sprintf("Move %s back into the kubelet's directory. Check first that nobody is still working on this node.", from), []report.Change(nil), true
	if a.dir != "" {
		text = msg.Sprintf("Mount %s into the etcd pod and start it. Check first that nobody is still working on this node.", a.dir)
		changes, ok = moveTo(n, a.dir)
	}
	e, editable := edited(n, from, changes...)
	if !ok || !editable {
		return false
	}
	draft := s.kept(string(a.component) + ".new")
	commands := []string{s.mkdir(n), s.keep(from), "cp " + shell.Quote(from) + " " + draft}
	if len(e.script) > 0 {
		commands[2] = e.sed("", from) + " > " + draft
	}
	if path.Dir(from) == s.manifests(n) {
		commands = append(commands, "cp "+draft+" "+shell.Quote(from))
		to = from
	} else {
		s.require(n, precondition("test -O "+shell.Quote(from)+" && test ! -e "+shell.Quote(to), "a file has changed: collect again"))
		commands = append(commands, "install -m 600 "+draft+" "+shell.Quote(to), "rm "+shell.Quote(from))
	}
	if commands = append(commands, s.replacePod(n, a.component)...); a.component == component.Etcd { // it is not healthy before the other members run
		return s.add(n, text, exists(to), commands...) && s.show(n, from, e)
	}
	return s.serves(n, a.component, text, commands...)
}
