package procedure

import (
	"path"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/planfiles"
	"coldplane/internal/model/component"
	"coldplane/report"
)

// A Hold is a component that a recovery plan keeps stopped.
type Hold struct {
	Component report.ComponentName
	File      *bundle.File // its manifest in the plan's directory, or the plan's drop-in for its unit
}

func (h Hold) stamp() planfiles.Stamp { return planfiles.Of(h.File.Origin) }

// PlanState is how far an unfinished recovery plan has got on one node. Paths are "" until the plan has made them.
type PlanState struct {
	Holds        []Hold
	Aside        string // the member's old data. From then on, the plan is not undone.
	Staged       string // restored data that is not in place yet
	RescueReport string
}

// HoldsEtcd reports whether the plan keeps the node's member stopped.
func (s PlanState) HoldsEtcd() bool {
	return slices.ContainsFunc(s.Holds, func(h Hold) bool { return h.Component == component.Etcd || h.Component == component.Server })
}

// OpenPlan is the state of each node while a recovery plan keeps something stopped on any of them, and else empty.
// It is read from the files that the steps move, so it stays true after a reboot and after steps that were done manually.
var OpenPlan = &analyze.Fact[map[*bundle.Node]PlanState]{
	Name: "procedure.open-plan", Scope: analyze.PerCluster, Kinds: []bundle.Kind{bundle.KindHost}, Ambient: true,
	Needs: []analyze.Need{staticpod.Manifests, etcddir.OnNode, etcdservice.OnNode},
	Compute: func(c *analyze.Ctx) (map[*bundle.Node]PlanState, error) {
		states := map[*bundle.Node]PlanState{}
		var stamps []planfiles.Stamp
		for _, n := range c.Set().Nodes {
			states[n] = PlanState{Holds: holdsOn(c, n)}
			for _, h := range states[n].Holds {
				stamps = append(stamps, h.stamp())
			}
		}
		if stamps == nil {
			return nil, nil
		}
		for n, s := range states {
			s.findFiles(n, dataDirs(c, n), slices.Min(stamps))
			states[n] = s
		}
		return states, nil
	},
}

// findFiles ignores what is older than the first hold in the cluster, which is left from plans that were finished.
func (s *PlanState) findFiles(n *bundle.Node, dataDirs []string, began planfiles.Stamp) {
	newest := func(pattern string, since planfiles.Stamp) (file string) {
		for _, f := range n.Glob(pattern) {
			if planfiles.Of(f.Origin) >= since {
				file = max(file, f.Origin)
			}
		}
		return file
	}
	stopped := began
	if s.HoldsEtcd() { // a later plan may have stopped it again
		stopped = s.Holds[0].stamp()
	}
	for _, dir := range dataDirs {
		s.Aside = max(s.Aside, newest(planfiles.Any.Aside(dir), stopped), newest(planfiles.Any.Aside(dir+"/member"), stopped))
		if segment := newest(planfiles.Any.Staged(dir)+"/member/wal/*.wal", began); segment != "" {
			s.Staged = planfiles.Of(segment).Staged(dir)
		}
	}
	s.RescueReport = newest(path.Join(planfiles.Any.Dir(), planfiles.RescueReport), began)
}

// holdsOn returns the holds of a node, that of etcd first.
func holdsOn(c *analyze.Ctx, n *bundle.Node) (holds []Hold) {
	of, unit := component.Etcd, "etcd"
	if l := layout.Of(n); !l.Kubeadm && len(l.Units) > 0 {
		of, unit = component.Server, l.Units[0]
	}
	for _, f := range n.Glob(planfiles.Any.Hold(unit)) {
		if planfiles.Of(f.Origin) != "" {
			holds = []Hold{{of, f}}
		}
	}
	manifests := optional(staticpod.Manifests, c, n)
	for _, name := range []string{staticpod.Etcd, staticpod.APIServer, staticpod.ControllerManager, staticpod.Scheduler} {
		if manifests != nil && manifests.Held(name) {
			holds = append(holds, Hold{report.ComponentName(name), manifests.Component(name).File()})
		}
	}
	return holds
}

// dataDirs are the directories in which a plan may replace a node's data. They need not have any.
func dataDirs(c *analyze.Ctx, n *bundle.Node) []string {
	dirs := []string{layout.Of(n).EtcdDir}
	if service := optional(etcdservice.OnNode, c, n); service != nil {
		dirs = append(dirs, service.Value("data-dir"))
	}
	for _, d := range optional(etcddir.OnNode, c, n) {
		if d.InUse || d.Known {
			dirs = append(dirs, d.Path)
		}
	}
	return slices.DeleteFunc(dirs, func(dir string) bool { return !path.IsAbs(dir) })
}
