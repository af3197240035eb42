package recipe

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze/kubeadm"
	"coldplane/report"
)

// A SnapshotDir is a directory of the host that etcdctl can write to.
type SnapshotDir struct {
	Seen string // as etcdctl sees it, which may be inside the etcd container
	Host string
}

// Apply returns the steps with the snapshots that they save in kubeadm's default data
// directory saved in d instead.
func (d SnapshotDir) Apply(steps []report.Step) []report.Step {
	const save = "snapshot save "
	if d.Seen == "" {
		return steps
	}
	steps = slices.Clone(steps)
	for i, s := range steps {
		before, name, ok := strings.Cut(s.Command, save+kubeadm.DefaultDataDir+"/")
		if !ok {
			continue
		}
		steps[i].Command = before + save + Quote(path.Clean(d.Seen)) + "/" + name
		if path.Clean(d.Host) != path.Clean(d.Seen) {
			steps[i].Command += "\n# on the host, the file is in " + Quote(d.Host)
		}
	}
	return steps
}
