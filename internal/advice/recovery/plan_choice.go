package recovery

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// The plans that start etcd on one of several data directories.
const (
	finishRestorePlan = "finish-restore"
	returnDataPlan    = "return-data"
	useDataPlan       = "use-data-dir"
)

// A dataset has, for each member of one cluster, the directory with its data.
type dataset map[*node]*etcddata.Dir

// misplaced are the reasons that say that etcd is not on the directory which it should be on.
var misplaced = []report.Reason{reason.RestoreUnfinished, reason.DataDirEmpty, reason.DataOutsideHostPath, reason.SeveralDataDirs, reason.StaleCopy}

// mostOptions bounds a choice, because each option is compared with all others and has steps for every node.
// A larger one is left to the steps of the findings: a part of the options would read as advice.
const mostOptions = 10

// chooseData has a plan for each dataset with which the cluster might go on.
func chooseData(c *cluster, root *report.Finding) *plan {
	if root.Confidence == report.Possible || len(c.uncollected()) > 0 || !c.dataInQuestion(root) {
		return nil
	}
	sets := c.datasets()
	intended := slices.IndexFunc(sets, c.isIntended)
	if broken, _ := c.broken(); len(broken) > 0 && c.healthyMember(broken) != nil && (intended < 0 || len(sets[intended]) == 1) {
		return nil // a majority works, from which the others are replaced
	}
	if len(sets) > mostOptions {
		return &plan{withheld: true}
	}
	var options []*plan
	for i, set := range sets {
		p := c.goOnWith(set, sets)
		if p == nil {
			return nil
		}
		if i == intended {
			options = slices.Insert(options, 0, p)
		} else {
			options = append(options, p)
		}
	}
	if len(options) == 0 || len(options) == 1 && len(ofType[useData](options[0].actions)) == 0 {
		return nil
	}
	options[0].alternatives, options[0].undecided = options[1:], intended < 0 && len(options) > 1
	return options[0]
}

// dataInQuestion reports whether a root cause raises the question which directory etcd is to use.
func (c *cluster) dataInQuestion(root *report.Finding) bool {
	ofEtcd := root.Component == component.Etcd || root.Component == component.EtcdCluster
	if len(c.findings(reason.RestoreUnfinished)) > 0 && (slices.Contains(lostData, root.Reason) || isParked(root)) {
		return true
	}
	n := c.where(root)
	if n == nil {
		return false
	}
	if _, half := root.Defect.(defect.DataLost); half || root.Defect == any(defect.DataRefilled) {
		return false
	}
	switch data := &n.data; root.Reason {
	case reason.DataOutsideHostPath:
		return inContainer(n) || data.Used == nil && n.pods.Rival(staticpod.Etcd) != nil
	case reason.DuplicateManifest:
		return ofEtcd && n.pod(component.Etcd) != nil && !sameData(data.Manifest, n.pod(component.Etcd))
	case reason.ManifestInvalid:
		return isParked(root) && !data.Settled()
	case reason.StartFailed: // a restore also needs new API servers
		return root.Defect == any(defect.MirrorPodHangs) && (!data.Settled() || data.Used.Pending())
	case reason.StaleContainer:
		return ofEtcd && data.Running != nil && data.Running != data.Used
	case reason.DataDirMismatch:
		return len(data.Stranded) > 0 || slices.Contains(data.Contenders, data.At(data.Kubeadm))
	case reason.ClusterSplit, reason.RestoredWithDefaultIdentity:
		return len(c.filter(c.hasEtcd)) > 1 && c.first(func(n *node) bool { return n.data.Used.Restored() }) != nil
	}
	return slices.Contains(misplaced, root.Reason)
}

// contenders are the directories of a node on which a plan may start etcd. ok is false if better data may be elsewhere.
func (c *cluster) contenders(n *node) (dirs []*etcddata.Dir, ok bool) {
	dirs = n.data.Contenders
	for _, f := range c.findings(reason.DataDirEmpty) {
		if d, empty := f.Defect.(defect.DataDirEmpty); empty && c.where(f) == n {
			if dirs = n.data.Spares; d.Moved == "" {
				return nil, true
			}
		}
	}
	usable := slices.DeleteFunc(slices.Clone(dirs), func(d *etcddata.Dir) bool {
		if d == n.data.Meant { // the operator has chosen it
			return d.Damaged()
		}
		return !d.Startable()
	})
	if slices.Contains(usable, n.data.PendingRestore()) || slices.Contains(usable, n.data.Meant) {
		return usable, true
	}
	if len(usable) < len(dirs) {
		return nil, false
	}
	if len(usable) == 0 || slices.Contains(usable, n.data.Used) {
		return usable, true
	}
	if b, saved := c.bestBackup(); saved && !slices.ContainsFunc(usable, func(d *etcddata.Dir) bool { return !b.NewerThanFiles(d) }) {
		return nil, false
	}
	return usable, !c.servesFromContainer(n) || c.streamed(n).EmptyBeside(usable[0].Content)
}

// servesFromContainer reports an etcd whose data ends with its container.
func (c *cluster) servesFromContainer(n *node) bool {
	return inContainer(n) && n.data.Running == nil && !n.is(component.Etcd, health.Down) && !n.health.Of(component.Etcd).Restarting
}

// streamed is what the running etcd of a node gave the collector.
func (c *cluster) streamed(n *node) etcddata.Content {
	dbs := known(etcddb.OnNode.Get(c.engine.Ctx(n.files)))
	if i := slices.IndexFunc(dbs, (*etcddb.DB).Streamed); i >= 0 {
		return etcddata.ContentOf(dbs[i])
	}
	return etcddata.Content{}
}

// datasets are those that the contenders of the nodes belong to, and that have a directory for every voter.
func (c *cluster) datasets() (sets []dataset) {
	nodes := c.filter(c.hasEtcd)
	for _, n := range nodes {
		dirs, ok := c.contenders(n)
		if !ok || c.Kubeadm && n.pod(component.Etcd) == nil {
			return nil
		}
		for _, d := range dirs {
			if slices.ContainsFunc(sets, func(s dataset) bool { return s[n] == d }) {
				continue
			}
			voters := len(slices.DeleteFunc(slices.Clone(d.Members()), func(m etcdstore.Member) bool { return m.Learner }))
			voters = cmp.Or(voters, max(len(nodes), strings.Count(n.etcdSetting("initial-cluster"), ",")+1))
			set := dataset{n: d}
			for _, o := range nodes {
				if fellow := o.data.FellowOf(d); o != n && fellow != nil {
					set[o] = fellow
				}
			}
			if len(set) == voters && (voters == 1 || voters == len(nodes)) {
				sets = append(sets, set)
			}
		}
	}
	return sets
}

// isIntended reports a dataset that somebody has begun to put into use.
func (c *cluster) isIntended(set dataset) bool {
	for n, d := range set {
		stopped := len(c.findings(reason.RestoreUnfinished)) > 0 || !slices.Contains(n.data.Contenders, n.data.Used)
		if d == n.data.PendingRestore() && (stopped || d.InUse || d == n.data.Meant) || d == n.data.Meant && d.Restored() {
			return true
		}
		for _, other := range set { // some members are on the restored data, and others are yet to follow
			if d.InUse && other.Pending() && !other.InUse {
				return true
			}
		}
	}
	return false
}

// goOnWith is the plan that keeps one of all datasets.
func (c *cluster) goOnWith(set dataset, all []dataset) *plan {
	nodes := c.filter(func(n *node) bool { return set[n] != nil })
	first, kept := nodes[0], set[nodes[0]]
	p := &plan{name: useDataPlan, title: msg.Sprintf("Start etcd on the data in %s", kept.Path), keeps: &report.DataDir{Node: first.name, Path: kept.Path},
		loses: c.losses(first, set, all), fixes: c.findings(slices.Concat(lostData, misplaced)...)}
	switch {
	case c.root().Reason == reason.DataOutsideHostPath:
	case kept.Pending():
		p.name, p.title = finishRestorePlan, msg.Sprintf("Finish the restore into %s", kept.Path)
	case c.root().Reason == reason.DataDirEmpty:
		p.name = returnDataPlan
	}
	for _, n := range c.filter(c.servesFromContainer) {
		p.actions = append(p.actions, saveSnapshot{n, false})
	}
	if len(nodes) < len(c.filter(c.hasEtcd)) {
		return c.spread(p, first, kept)
	}
	var stops, starts, waits, resumes []action
	homes := map[string]bool{}
	for _, n := range nodes {
		use := n.using(set[n], set[n].Path)
		if set[n].MemberDir() == set[n].Path || !fitsOnALine(set[n].Path) {
			use = n.using(set[n], cmp.Or(n.dataDir(), c.EtcdDir))
		}
		if homes[use.to] = true; !n.runsOn(set[n]) {
			stops, starts = append(stops, stop{n}), append(starts, use)
			waits, resumes = append(append(waits, await{n, component.Etcd}), n.ownPeerURL(set[n])...), append(resumes, resume{n})
		} else if len(use.retired) > 0 {
			starts = append(starts, retire{n, use.retired})
		}
	}
	if p.actions = slices.Concat(p.actions, stops, starts, waits, resumes); stops == nil {
		p.title = msg.Sprintf("Keep the data in %s, which etcd uses now", kept.Path)
	}
	for home := range homes {
		// The ConfigMap is part of the data, so another directory may have another one.
		if stored := cmp.Or(first.data.Kubeadm, c.EtcdDir); len(homes) == 1 && (home != stored || !kept.InUse) {
			p.actions, p.fixes = append(p.actions, storeConfig{first, configEdit{dataDir: home}}), append(p.fixes, c.findings(reason.DataDirMismatch)...)
		}
	}
	return p
}

// spread completes a plan that makes the data of a single member that of all nodes.
func (c *cluster) spread(p *plan, seed *node, d *etcddata.Dir) *plan {
	p.title = msg.Sprintf("Rebuild the whole cluster from the data in %s on %s", d.Path, seed.name)
	home := cmp.Or(seed.data.Kubeadm, c.EtcdDir) // where the others join
	if !c.Kubeadm || c.rebuild(p, seed, nil, seed.using(d, home)) == nil {
		return nil
	}
	started := slices.IndexFunc(p.actions, isType[useData])
	p.actions = slices.Insert(p.actions, started+1, append([]action{await{seed, component.Etcd}}, seed.ownPeerURL(d)...)...)
	p.actions = append(p.actions, storeConfig{seed, configEdit{dataDir: home}})
	return p
}

// using is the action that has etcd use some data in a directory, and retires all that competes with it.
func (n *node) using(d *etcddata.Dir, home string) useData {
	return useData{n, d, home, slices.DeleteFunc(slices.Clone(n.data.Dirs), func(o *etcddata.Dir) bool {
		if o == d {
			return home == d.Path || !d.InUse && !d.Pending()
		}
		return o.DB == nil || !o.InUse && !slices.Contains(n.data.Contenders, o)
	})}
}

// runsOn reports that the node's etcd works on a directory, and that all its manifests name that one.
func (n *node) runsOn(d *etcddata.Dir) bool {
	return n.is(component.Etcd, health.Up) && d.InUse && cmp.Or(n.data.Running, d) == d && n.data.At(n.dataDir()) == d
}

// ownPeerURL corrects the only member of a restore without options.
func (n *node) ownPeerURL(d *etcddata.Dir) []action {
	own, ok := n.peer()
	if members := d.Members(); ok && d.Restored() && len(members) == 1 && !slices.Equal(members[0].PeerURLs, own.urls) {
		return []action{setPeerURL{n, members[0].ID}}
	}
	return nil
}

// losses says what going on with a dataset gives up of the others. at is one of its nodes.
func (c *cluster) losses(at *node, set dataset, all []dataset) (text msg.Text) {
	kept := set[at]
	for _, other := range all {
		holders := c.filter(func(n *node) bool { return other[n] != nil && other[n] != set[n] })
		if len(holders) == 0 {
			continue
		}
		n := slices.MaxFunc(holders, func(a, b *node) int { return etcddata.ByProgress(other[a].Content, other[b].Content) })
		where := msg.Plain(other[n].Path)
		if len(c.filter(c.hasEtcd)) > 1 {
			where = msg.Sprintf("%s on %s", where, n.name)
		}
		switch diff := other[n].Beyond(kept); {
		case other[n].RestoredAfter(kept):
			if text = msg.Sentences(text, msg.Sprintf("This gives up the restore in %s.", where)); diff.Objects > 0 {
				text = msg.Sentences(text, msg.Sprintf("Only %s has %s.", where, diff.Describe()))
			}
		case diff.Objects > 0:
			text = msg.Sentences(text, msg.Sprintf("This loses what only %s has: %s.", where, diff.Describe()))
		case diff.Counted:
			text = msg.Sentences(text, msg.Sprintf("No change to an object was found that only %s has.", where))
		default:
			text = msg.Sentences(text, msg.Sprintf("This loses the changes that only %s has.", where))
		}
	}
	if now := c.report.AsOf; text != "" && now != nil && kept != cmp.Or(at.data.Running, at.data.Used) && at.is(component.Etcd, health.Up) {
		text = msg.Sentences(text, msg.Sprintf("What the cluster has written since %s is lost as well.", bundle.FormatTime(*now)))
	}
	switch {
	case c.first(inContainer) != nil:
		return msg.Sentences(msg.Sprintf("Changes that are not in %s are lost, such as those that etcd wrote inside its container.", kept.Path), text)
	case text != "", at.runsOn(kept):
	case kept.Pending():
		text = msg.Text("Changes that are not in the restored snapshot are lost.")
	default:
		text = msg.Sentences(text, msg.Sprintf("What was written after %s is not carried over.", bundle.FormatTime(cmp.Or(kept.LastWrite(), kept.Newest()))))
	}
	return msg.Sentences(text, msg.Text("No data is deleted from the disk."))
}
