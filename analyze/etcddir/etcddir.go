// Package etcddir holds facts about etcd data directories by their listing:
// which there are on a node, which one etcd uses, and what lies in them. It
// does not read the files.
package etcddir

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/bound"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/planfiles"
)

// A Dir is one etcd data directory on a node's host.
type Dir struct {
	Path     string // host path, as configured or found
	Resolved string // after following links; Path when it does not exist
	InUse    bool   // that of the manifest which the kubelet runs, or of one that was moved away to stop etcd
	Known    bool   // the directory kubeadm remembers
	UsedBy   string // the server or another static pod whose data it is, as of an etcd for Events
	Err      error  // why it cannot be listed; nil when it can
	WALDir   string // where the WAL should be: member/wal, or --wal-dir on the host

	Top  []*bundle.File // the directory's own entries
	Snap []*bundle.File // entries of member/snap
	WAL  []*bundle.File // entries of the WAL directory
	DB   *bundle.File   // member/snap/db; nil when it is not there

	SnapErr, WALErr error // why member/snap or the WAL cannot be listed
}

// Member reports whether the directory holds member data: a backend file and
// at least one WAL segment.
func (d *Dir) Member() bool { return d.DB != nil && d.Segments() > 0 }

// OfPlan reports a directory that a recovery plan has set aside, copied or prepared, and that etcd does not use.
func (d *Dir) OfPlan() bool { return !d.InUse && planfiles.Of(d.Path) != "" }

// Segments counts WAL segments.
func (d *Dir) Segments() int {
	n := 0
	for _, f := range d.WAL {
		if strings.HasSuffix(f.Name(), ".wal") {
			n++
		}
	}
	return n
}

// Bytes is the size of the files listed.
func (d *Dir) Bytes() int64 {
	var n int64
	for _, f := range slices.Concat(d.Snap, d.WAL) {
		if f.Mode.IsRegular() {
			n += f.Size
		}
	}
	return n
}

// Newest is the newest modification time of member files.
func (d *Dir) Newest() time.Time {
	var t time.Time
	for _, f := range slices.Concat(d.Snap, d.WAL) {
		if f.ModTime.After(t) {
			t = f.ModTime
		}
	}
	return t
}

// Dirs are the data directories of one node, the one in use first.
type Dirs []*Dir

// InUse returns the directory that the node's etcd is configured with, or nil.
func (ds Dirs) InUse() *Dir {
	for _, d := range ds {
		if d.InUse {
			return d
		}
	}
	return nil
}

// At returns the directory of a host path, or nil.
func (ds Dirs) At(p string) *Dir {
	p = path.Clean(p)
	for _, d := range ds {
		if d.Path == p || d.Resolved == p {
			return d
		}
	}
	return nil
}

// parents are directories whose children may be etcd data directories.
var parents = []string{"/var/lib", "/data", "/opt", "/backup", "/srv", "/mnt", "/var/backups", "/root", "/etc/kubernetes/tmp", "/"}

// MaxDirs bounds the data directories looked at on one node.
var MaxDirs = bound.New("etcd-directories", 32, "etcd data directories of one node")

// OnNode finds the data directories of a node: the manifest's, kubeadm's, and
// every directory with member/ in the usual places.
var OnNode = &analyze.Fact[Dirs]{
	Name:  "etcddir.dirs",
	Kinds: []bundle.Kind{bundle.KindDataDir},
	Needs: []analyze.Need{staticpod.Manifests, staticpod.Parked, cri.OnNode, kubeadm.Cluster, etcdservice.OnNode},
	Compute: func(c *analyze.Ctx) (Dirs, error) {
		n := c.Node()
		var out Dirs
		add := func(p string) *Dir {
			p = path.Clean("/" + p)
			if d := out.At(p); d != nil {
				return d
			}
			d := list(n, p)
			if old := out.At(d.Resolved); old != nil && d.Err == nil {
				return old
			}
			out = append(out, d)
			return d
		}
		if m, err := staticpod.Manifests.Get(c); err == nil {
			if pod := inEffect(c, m); pod != nil {
				if hp, wal := HostPaths(pod); hp != "" {
					d := add(hp)
					d.InUse = true
					if wal != "" {
						d.WALDir = wal
						d.WAL, d.WALErr = n.ReadDir(wal)
					}
				}
			}
		}
		if cfg, err := kubeadm.Cluster.Get(c); err == nil && !cfg.External() && len(out) > 0 {
			add(cfg.DataDir()).Known = true
		}
		l := layout.Of(n)
		if p := configured(c, l); out.InUse() == nil && p != "" && n.HasDir(p+"/member") {
			add(p).InUse = true
		}
		if parked, _ := staticpod.Parked.Get(c); out.InUse() == nil && parked[staticpod.Etcd] != nil {
			if p, wal := HostPaths(parked[staticpod.Etcd]); p != "" && wal == "" && n.HasDir(p+"/member") {
				add(p).InUse = true
			}
		}
		if n.StoreOnly {
			add("/")
		}
		var found []string
		for _, d := range out { // member/ under another name, moved aside
			for _, f := range d.Top {
				if f.Mode.IsDir() && f.Name() != "member" && n.HasDir(f.Origin+"/snap") && n.HasDir(f.Origin+"/wal") {
					found = append(found, f.Origin)
				}
			}
		}
		search := parents
		if l.DataDir != "" {
			search = append([]string{path.Dir(l.EtcdDir)}, parents...)
		}
		for _, parent := range search {
			fs, err := n.ReadDir(parent)
			if err != nil {
				continue
			}
			for _, f := range fs {
				if f.Mode.IsDir() && (n.HasDir(f.Origin+"/member/snap") || n.HasDir(f.Origin+"/member/wal") || f.Name() != "member" && n.HasDir(f.Origin+"/snap") && n.HasDir(f.Origin+"/wal")) {
					found = append(found, f.Origin)
				} else if f.Mode.IsDir() && parent != "/" {
					for _, m := range n.Glob(f.Origin + "/*/member/snap") {
						found = append(found, path.Dir(path.Dir(m.Origin)))
					}
				}
			}
		}
		for i, p := range found {
			if len(out) >= MaxDirs.Get() {
				c.Beyond(MaxDirs, fmt.Sprintf("%d more not read, starting with %s", len(found)-i, p))
				break
			}
			add(p)
		}
		out = slices.DeleteFunc(out, func(d *Dir) bool { return d.Err != nil && !d.InUse && !d.Known })
		if m, err := staticpod.Manifests.Get(c); err == nil {
			out.otherPods(m)
		}
		if d := out.At(l.EtcdDir + "-tmp"); d != nil && l.HasServer() { // the copy from which each start reads the bootstrap data
			d.UsedBy = l.Name
		}
		if len(out) == 0 {
			return nil, analyze.Missing(bundle.KindDataDir, n.Name, bundle.NotCollected, "no etcd data directory in the input")
		}
		return out, nil
	},
}

// inEffect returns the manifest that etcd was last started from, or nil. Of two files for one pod, the kubelet
// picks the last by name at each scan and the edited one in between, so that only the traces of a start tell.
func inEffect(c *analyze.Ctx, m *staticpod.Dir) *staticpod.Pod {
	own, rival := m.Component(staticpod.Etcd), m.Rival(staticpod.Etcd)
	if rival == nil {
		return own
	}
	ownDir, _ := HostPaths(own)
	rivalDir, _ := HostPaths(rival)
	if runtime, err := cri.OnNode.Get(c); err == nil && ownDir != rivalDir {
		if last := runtime.Newest(staticpod.Etcd); last != nil && last.Inspected {
			if MountedBy(last) == rivalDir {
				return rival
			}
			return own
		}
	}
	if ownDir != "" && rivalDir != "" && list(c.Node(), rivalDir).Newest().Sub(list(c.Node(), ownDir).Newest()) > time.Minute {
		return rival
	}
	return own
}

// MountedBy is the host path behind --data-dir of a container, or "".
func MountedBy(c *cri.Container) string {
	for _, m := range c.Mounts {
		if slices.Contains(c.Command, "--data-dir="+m.Container) {
			return m.Host
		}
	}
	return ""
}

// configured returns the data directory of an etcd that no manifest describes: the
// distribution's own, or that of a systemd service.
func configured(c *analyze.Ctx, l *distro.Layout) string {
	if !l.Kubeadm {
		return l.EtcdDir
	}
	if s, err := etcdservice.OnNode.Get(c); err == nil && s != nil {
		if f, ok := s.Setting("data-dir"); ok && !f.Dynamic {
			return f.Value
		}
	}
	return ""
}

// otherPods notes which directories belong to other pods than the cluster's etcd. A
// second manifest of the same pod is a stray one, not another pod.
func (ds Dirs) otherPods(m *staticpod.Dir) {
	etcd := m.Component(staticpod.Etcd)
	for _, e := range m.Entries {
		if e.Pod == nil || etcd == nil || e.Pod.Name == etcd.Name || len(e.Pod.Spec.Containers) == 0 {
			continue
		}
		if hp, _ := HostPaths(e.Pod); hp != "" {
			if d := ds.At(hp); d != nil && !d.InUse {
				d.UsedBy = e.Pod.Name
			}
		}
	}
}

// HostPaths returns where an etcd pod's data directory and, when it is set
// apart, its WAL directory lie on the host; "" when they are not on a hostPath.
func HostPaths(pod *staticpod.Pod) (data, wal string) {
	dd, ok := pod.Setting("data-dir")
	if !ok {
		return "", ""
	}
	if m := pod.Resolve(pod.Main(), dd.Value); m.Kind == staticpod.Host {
		data = m.HostPath
	}
	if w, ok := pod.Setting("wal-dir"); ok && w.Value != "" {
		if m := pod.Resolve(pod.Main(), w.Value); m.Kind == staticpod.Host {
			wal = m.HostPath
		}
	}
	return data, wal
}

func list(n *bundle.Node, p string) *Dir {
	d := &Dir{Path: p, Resolved: p, WALDir: path.Join(p, "member/wal")}
	if f, err := n.Stat(p); err == nil {
		d.Resolved = f.Resolved
	}
	if d.Top, d.Err = n.ReadDir(p); d.Err != nil {
		return d
	}
	base := path.Join(p, "member")
	if !n.HasDir(base) && n.HasDir(path.Join(p, "snap")) && n.HasDir(path.Join(p, "wal")) {
		base = p // the member directory itself was given
		d.WALDir = path.Join(p, "wal")
	}
	d.Snap, d.SnapErr = n.ReadDir(path.Join(base, "snap"))
	d.WAL, d.WALErr = n.ReadDir(d.WALDir)
	for _, f := range d.Snap {
		if f.Name() != "db" {
			continue
		}
		if target, err := n.Stat(f.Origin); err == nil {
			f = target
		}
		if f.Mode.IsRegular() {
			d.DB = f
		}
	}
	return d
}
