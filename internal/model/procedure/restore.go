package procedure

import (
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

// restored finds a restore that has never served, on a node where somebody has stopped the control plane for it.
func restored(s *Scene) []Trace {
	d := s.data.PendingRestore()
	if d == nil || s.data.Manifest == nil || !s.dated {
		return nil
	}
	if named, _ := etcddir.HostPaths(s.data.Manifest); named == "" {
		return nil
	}
	if s.health.Of(component.Etcd).Now().State == health.Up && s.parked[staticpod.APIServer] == nil {
		return nil
	}
	return []Trace{{Text: msg.Sprintf("A snapshot was restored into %s", d.Path), Node: s.node, Target: d.Path, Time: d.DB.ModTime,
		Evidence: analyze.Context(d.DB.Ref(), "restored, and has never served")}}
}

func usesOtherData(s *Scene, begun Trace) []Trace {
	pod := s.data.Manifest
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
