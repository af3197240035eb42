package recovery

import (
	"time"

	"coldplane/analyze/etcddb"
)

// A backup is an etcd snapshot on the disk of a member.
type backup struct {
	node   *node
	path   string
	time   time.Time
	sealed bool // it ends in a checksum; a copy of a database file does not
}

// newestBackup is the newest snapshot on a node that can restore it.
func (c *cluster) newestBackup() (newest backup, ok bool) {
	for _, n := range c.nodes {
		if n.files == nil || c.Kubeadm && n.etcdFile() == "" {
			continue
		}
		for _, b := range known(etcddb.Restorables.Get(c.engine.Ctx(n.files))) {
			if !ok || b.ModTime.After(newest.time) {
				newest, ok = backup{n, b.Path, b.ModTime, b.Sealed}, true
			}
		}
	}
	return newest, ok
}
