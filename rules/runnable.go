package rules

import (
	"coldplane/analyze"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/report"
	"coldplane/rules/recipe"
)

// runnable lets the commands of remedies run as they are written.
func runnable(e *analyze.Engine, server *recipe.Server, fs []report.Finding) {
	cfg, err := running.Config.Get(e.Ctx(nil))
	if err != nil {
		cfg = nil
	}
	s := service(e)
	var dir recipe.SnapshotDir
	switch {
	case server != nil:
	case s != nil || cfg != nil && cfg.External(): // etcdctl runs on the host
		dir = recipe.SnapshotDir{Seen: "/root", Host: "/root"}
	default:
		dir = mountedDataDir(e)
	}
	for i := range fs {
		fs[i].Fix = recipe.Runnable(dir.Apply(fs[i].Fix), cfg, s, server)
	}
}

// mountedDataDir is the data directory that most etcd pods mount from their host.
func mountedDataDir(e *analyze.Engine) (best recipe.SnapshotDir) {
	count := map[recipe.SnapshotDir]int{}
	for _, n := range e.Set().Nodes {
		d, err := staticpod.Manifests.Get(e.Ctx(n))
		if err != nil || d.Component(staticpod.Etcd) == nil {
			continue
		}
		pod := d.Component(staticpod.Etcd)
		f, ok := pod.Setting("data-dir")
		if m := pod.Resolve(pod.Main(), f.Value); ok && m.Kind == staticpod.Host {
			dir := recipe.SnapshotDir{Seen: f.Value, Host: m.HostPath}
			if count[dir]++; count[dir] > count[best] {
				best = dir
			}
		}
	}
	return best
}

// service is the etcd of a cluster whose members systemd runs, nil where a static
// pod does or nothing is known.
func service(e *analyze.Engine) (s *etcdservice.Service) {
	for _, n := range e.Set().Nodes {
		if d, err := staticpod.Manifests.Get(e.Ctx(n)); err == nil && d.Component(staticpod.Etcd) != nil {
			return nil
		}
		if x, err := etcdservice.OnNode.Get(e.Ctx(n)); err == nil && x != nil && s == nil {
			s = x
		}
	}
	return s
}
