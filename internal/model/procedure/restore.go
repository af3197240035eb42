package procedure

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// restore follows https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/#restoring-an-etcd-cluster.
var restore = &Procedure{
	Name: "restore", Reason: reason.RestoreUnfinished, Component: component.Etcd, Begun: restored,
	Steps: []Step{
		{ID: defect.UseRestoredData, Undone: usesOtherData, Harm: report.Critical},
		{ID: defect.ReturnManifest, Undone: staysParked, Harm: report.Critical},
	},
}

// etcdPod returns etcd's manifest, in the kubelet's directory or else where it was moved to, or nil.
func (s *Scene) etcdPod() *staticpod.Pod {
	if s.manifests == nil {
		return nil
	}
	return cmp.Or(s.manifests.Component(staticpod.Etcd), s.parked[staticpod.Etcd])
}

// restored finds, on a node whose etcd does not work, a restored directory that has never served and that is newer than the data
// which the manifest names. An older one may be left from a test of the backup.
func restored(s *Scene) []Trace {
	pod := s.etcdPod()
	if pod == nil || !s.dated || s.health.Of(component.Etcd).Now().State == health.Up {
		return nil
	}
	unserved := slices.DeleteFunc(slices.Clone(s.dirs), func(d *etcddir.Dir) bool { return !d.Member() || d.OfPlan() || !s.databases.Of(d).Unserved() })
	if len(unserved) == 0 {
		return nil
	}
	d := slices.MaxFunc(unserved, func(a, b *etcddir.Dir) int { return a.DB.ModTime.Compare(b.DB.ModTime) })
	named, _ := etcddir.HostPaths(pod)
	if used := s.dirs.At(named); named == "" || used != nil && used.DB != nil && used.DB.ModTime.Sub(d.DB.ModTime) > time.Minute {
		return nil
	}
	return []Trace{{Text: msg.Sprintf("A snapshot was restored into %s", d.Path), Node: s.node, Target: d.Path, Time: d.DB.ModTime,
		Evidence: analyze.Context(d.DB.Ref(), "restored, and has never served")}}
}

func usesOtherData(s *Scene, begun Trace) []Trace {
	pod := s.etcdPod()
	named, _ := etcddir.HostPaths(pod)
	if s.dirs.At(named) == s.dirs.At(begun.Target) {
		return nil
	}
	flag, _ := pod.Setting("data-dir")
	return []Trace{{Text: msg.Sprintf("etcd's manifest on %s still mounts %s", s.node.Name, named), Node: s.node, Target: begun.Target,
		Evidence: analyze.See(pod.Resolve(pod.Main(), flag.Value).VolumeRef, "hostPath: "+named)}}
}

func staysParked(s *Scene, _ Trace) (out []Trace) {
	for _, name := range []string{staticpod.Etcd, staticpod.APIServer, staticpod.ControllerManager, staticpod.Scheduler} {
		if pod := s.parked[name]; pod != nil {
			out = append(out, Trace{Text: msg.Sprintf("the manifest of %s on %s is still outside the kubelet's directory", name, s.node.Name), Node: s.node,
				Target: pod.File().Origin, Evidence: analyze.See(pod.File().Ref(), "not in "+s.manifests.Path)})
		}
	}
	return out
}
