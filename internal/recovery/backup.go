package recovery

import (
	"encoding/json"
	"time"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/bundle/hostfacts"
)

// A backup is an etcd snapshot on the disk of a member.
type backup struct {
	node   *node
	path   string
	time   time.Time
	sealed bool // it ends in a checksum; a copy of a database file does not
}

// newestBackup looks at the snapshots that the collector listed, and at those on a node's disk.
func (c *cluster) newestBackup() (newest backup, ok bool) {
	for _, n := range c.nodes {
		if n.files == nil || c.Kubeadm && n.etcdFile() == "" {
			continue
		}
		var listed []hostfacts.Backup
		if json.Unmarshal([]byte(n.read(hostfacts.BackupsPath)), &listed) != nil {
			for _, db := range known(etcddb.Backups.Get(c.engine.Ctx(n.files))) {
				listed = append(listed, onDisk(db)...)
			}
		}
		for _, b := range listed {
			if !ok || b.ModTime.After(newest.time) {
				newest, ok = backup{n, b.Path, b.ModTime, b.Sealed}, true
			}
		}
	}
	return newest, ok
}

func onDisk(db *etcddb.DB) []hostfacts.Backup {
	if db.Store == nil || !db.Store.Clean() || db.Scrubbed() || db.Store.Trailer == etcdstore.TrailerMismatch {
		return nil
	}
	return []hostfacts.Backup{{Path: db.File.Origin, ModTime: db.File.ModTime, Sealed: db.Store.Trailer != etcdstore.TrailerNone}}
}
