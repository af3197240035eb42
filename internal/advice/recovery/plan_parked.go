package recovery

import (
	"path"
	"slices"

	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// placeManifests is an action that moves manifests back into the kubelet's directory. It waits for no pod, because they need each other.
type placeManifests struct {
	node       *node
	components []report.ComponentName
}

// withParked lets later steps see the manifests that were moved away as the node's own, and returns their components.
func (c *cluster) withParked(n *node) (parked []report.ComponentName) {
	if n.files == nil {
		return nil
	}
	copies := known(staticpod.Parked.Get(c.engine.Ctx(n.files)))
	n.pods = n.pods.With(copies)
	return slices.DeleteFunc(n.components(), func(name report.ComponentName) bool { return copies[string(name)] == nil })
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

// seeingParked has a planner see the manifests that were moved away on any node.
func seeingParked(planner func(*cluster, *report.Finding) *plan) func(*cluster, *report.Finding) *plan {
	return func(c *cluster, root *report.Finding) *plan {
		return c.orNothing(func() *plan {
			for _, n := range c.nodes {
				c.withParked(n)
			}
			return planner(c, root)
		})
	}
}

// returnManifests moves the parked manifests of all nodes back, if they fit the cluster as it is now.
func returnManifests(c *cluster, root *report.Finding) *plan {
	if !isParked(root) || !c.Kubeadm || len(c.grave(lostData...)) > 0 {
		return nil
	}
	return c.orNothing(func() *plan {
		p := &plan{title: msg.Text("Move the manifests back into the kubelet's directory")}
		var waits []action
		for _, n := range c.nodes {
			place, ok := c.returnable(n)
			if !ok {
				return nil
			}
			if place.dropsMembers() {
				p.title = msg.Text("Remove --force-new-cluster, and move the manifests back into the kubelet's directory")
				p.actions = append(p.actions, ahead{editFile{n, component.Etcd, []report.Change{n.dropForce()}}})
			}
			if len(place.components) > 0 {
				p.actions, waits = append(p.actions, place), append(waits, await{n, place.components[0]})
			}
		}
		p.actions = append(p.actions, waits...)
		if p.fixes = slices.DeleteFunc(c.findings(reason.ManifestInvalid), func(f *report.Finding) bool { return !isParked(f) }); len(waits) == 0 {
			return nil
		}
		return p
	})
}

// dropsMembers reports that etcd's manifest has --force-new-cluster, which is not known to have had its effect.
// Nobody has confirmed that the other members are gone.
func (a placeManifests) dropsMembers() bool {
	n := a.node
	return slices.Contains(a.components, component.Etcd) && n.forcesNewCluster() && (n.data.Used == nil || len(n.data.Used.Members()) != 1)
}

func isParked(f *report.Finding) bool {
	lost, _ := f.Defect.(defect.ManifestLost)
	return lost.Copy != ""
}

// returnable calls withParked. ok is false if a manifest is of another version, or would start etcd on the wrong data.
func (c *cluster) returnable(n *node) (a placeManifests, ok bool) {
	version := c.version(n)
	a = placeManifests{n, c.withParked(n)}
	return a, !slices.ContainsFunc(a.components, func(name report.ComponentName) bool {
		if name == component.Etcd {
			return !n.data.Settled()
		}
		return version != "" && n.pod(name).ImageTag() != version
	})
}

func (s kubeadmScript) placeManifests(a placeManifests) bool {
	var files, moves []string
	var to string
	for _, c := range a.components {
		from := a.node.pod(c).File().Origin
		to = path.Join(s.manifests(a.node), string(c)+".yaml")
		s.require(a.node, runbook.Guard("test -O "+shell.Quote(from)+" && test ! -e "+shell.Quote(to), "a file has changed: collect again"))
		files, moves = append(files, from), append(moves, "mv -nT "+shell.Quote(from)+" "+shell.Quote(to))
		s.place(a.node, to, a.node.read(from))
	}
	if !s.early {
		moves = append(moves, restartKubelet)
	}
	return s.add(a.node, msg.Sprintf("Move %s back into the kubelet's directory. Check first that nobody is still working on this node.", msg.List(files, 0)),
		exists(to), moves...)
}

// releaseKubelet restarts a kubelet that waits for the API before it starts etcd. A new one knows of no mirror pod.
func releaseKubelet(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || root.Defect != any(defect.MirrorPodHangs) || !n.data.Settled() {
		return nil
	}
	p := &plan{title: msg.Sprintf("Restart the kubelet on %s, so that it starts etcd now", n.name), actions: []action{wake{node: n}}}
	for _, f := range c.findings(reason.StartFailed) { // one etcd alone may have no quorum
		if o := c.where(f); o != nil && o != n && f.Defect == root.Defect && o.data.Settled() {
			p.actions, p.fixes = append(p.actions, wake{node: o}), append(p.fixes, f)
		}
	}
	p.actions = append(p.actions, await{n, component.Etcd})
	return p
}
