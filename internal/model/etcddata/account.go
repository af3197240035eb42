// Package etcddata is the account of etcd's data on a node: where each directory came from, how it stands to the
// others, and who uses which. Rules, plans and checklists read it, and compare no directories themselves.
package etcddata

import (
	"cmp"
	"path"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/provenance"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
)

// An Account describes the data directories and snapshots of a node.
type Account struct {
	Dirs      []*Dir // the one in use first
	Snapshots []*Snapshot

	// Used is the directory that etcd is configured with. It may have no data, and is nil if the host has no such place.
	Used *Dir
	// Running is the directory of the process; nil if there is none, or the input does not show it.
	Running *Dir
	// Manifest is the one that etcd was last started from, and Picked the one that the kubelet's next scan
	// takes. They may differ beside a copy. One that was moved away counts, and without any both are nil.
	Manifest, Picked *staticpod.Pod
	// Meant is another directory that an edit without effect names, such as one of a manifest that a copy hides; or nil.
	Meant *Dir
	// Kubeadm is the path in kubeadm-config, "" if that is not known.
	Kubeadm string

	// Contenders are the directories with which the cluster might go on, because no other makes them obsolete.
	Contenders []*Dir
	// Spares are the contenders once Used is ruled out, Meant first and then the last modified.
	Spares []*Dir
	// Stranded are the unused directories with data that the cluster has had, lacks now, and did not give up by a restore.
	Stranded []*Dir
	// Displaced is the sound directory with newer data whose place a restore has taken, as long as no
	// API server has run on that restore; else nil. Going back to it loses nothing.
	Displaced *Dir

	clientURLs []string // that the node's etcd advertises
}

// OnNode is always there. Without evidence the account is empty.
var OnNode = &analyze.Fact[*Account]{
	Name: "etcddata.account", Ambient: true,
	Needs: []analyze.Need{etcddir.OnNode, etcddb.OnNode, etcddb.CollectedOn, etcddb.Backups, etcddb.Restorables, etcdwal.OnNode, provenance.OfNode,
		staticpod.Manifests, staticpod.Parked, running.Config, cri.OnNode, etcdservice.OnNode},
	Compute: func(c *analyze.Ctx) (*Account, error) {
		a := &Account{}
		dbs, dated := optional(etcddb.OnNode, c), optional(provenance.OfNode, c).Times == ""
		for _, wal := range optional(etcdwal.OnNode, c) {
			d := newDir(wal, dbs.Of(wal.Dir), dated)
			if a.Dirs = append(a.Dirs, d); d.InUse {
				a.Used = d
			}
		}
		a.Snapshots = snapshotsOn(c)
		a.findUsers(c)
		a.rank()
		return a, nil
	},
}

// Of returns the account of a rule's node.
func Of(p *analyze.Pass) *Account { return On(p, p.Node()) }

// On returns the account of any node.
func On(p *analyze.Pass, n *bundle.Node) *Account {
	a, _ := OnNode.Try(p, n)
	return cmp.Or(a, &Account{})
}

func optional[T any](f *analyze.Fact[T], c *analyze.Ctx) (none T) {
	if v, err := f.Get(c); err == nil {
		return v
	}
	return none
}

// At returns the directory of a host path, or nil.
func (a *Account) At(hostPath string) *Dir {
	hostPath = path.Clean(hostPath)
	return first(a.Dirs, func(d *Dir) bool { return d.Path == hostPath || d.Resolved == hostPath })
}

func first(dirs []*Dir, ok func(*Dir) bool) *Dir {
	if i := slices.IndexFunc(dirs, ok); i >= 0 {
		return dirs[i]
	}
	return nil
}
