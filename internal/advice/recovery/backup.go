package recovery

import (
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/planfiles"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A backup is an etcd snapshot on the disk of a member.
type backup struct {
	etcddata.Snapshot
	node   *node
	report string // the file with the report of the rescue that writes it, as a shell word
}

// backupAt is a database that no listing has.
func backupAt(n *node, file string) backup {
	b := backup{node: n}
	b.Path = file
	return b
}

// sameRound is how far apart the servers of k3s and RKE2 may finish one scheduled snapshot.
const sameRound = 5 * time.Minute

// backups are the snapshots on the nodes that can restore one.
func (c *cluster) backups() (all []backup) {
	for _, n := range c.nodes {
		if n.files == nil || c.Kubeadm && n.etcdFile() == "" || c.isAgent(n) {
			continue
		}
		for _, b := range n.data.Snapshots {
			setAside := c.Rancher() && strings.HasPrefix(b.Path, c.at(n).EtcdDir+"/")
			// A plan's drafts are younger than their data, and a rescued one needs the review that its plan has.
			draft := planfiles.Of(b.Path) != "" && slices.Contains([]string{planfiles.Rescued, planfiles.Decompressed}, path.Base(b.Path))
			if !setAside && !draft && (!b.Compressed || decompressors[path.Ext(b.Path)] != "") {
				all = append(all, backup{Snapshot: *b, node: n})
			}
		}
	}
	return all
}

// bestBackup is the first of all nodes' snapshots by etcddata.BestFirst.
func (c *cluster) bestBackup() (best backup, ok bool) {
	all := slices.DeleteFunc(c.backups(), c.ofEmptyCluster)
	if len(all) == 0 {
		return best, false
	}
	slices.SortStableFunc(all, func(a, b backup) int { return etcddata.BestFirst(&a.Snapshot, &b.Snapshot) })
	for _, b := range all { // the other servers already join through the first one
		if c.Rancher() && b.Trust() == all[0].Trust() && all[0].Taken().Sub(b.Taken()) <= sameRound && layout.Of(b.node.files).Setting("server") == "" {
			return b, true
		}
	}
	return all[0], true
}

// ofEmptyCluster reports a backup that was saved after its node's etcd had started empty. A file that somebody has
// brought since looks the same if its data has no time, and then counts as that only where the node has older data.
func (c *cluster) ofEmptyCluster(b backup) bool {
	return slices.ContainsFunc(c.findings(reason.DataDirEmpty), func(f *report.Finding) bool {
		d, _ := f.Defect.(defect.DataDirEmpty)
		return d.Started && (d.Moved != "" || !b.LastWrite.IsZero()) && c.where(f) == b.node && f.ObservedAt != nil && b.Taken().After(*f.ObservedAt)
	})
}

// decompress is an action that writes the content of a compressed backup to a file in the work directory.
type decompress struct {
	node     *node
	from, to string
}

// decompressed returns a backup as etcd's tools can read it, and adds to a plan what that takes.
func (c *cluster) decompressed(p *plan, b backup) backup {
	if b.Compressed {
		to := newScript(c).work + "/" + planfiles.Decompressed
		p.actions, b.Path = append(p.actions, decompress{b.node, b.Path, to}), to
	}
	return b
}

// decompressors write the content of a file to standard output.
var decompressors = map[string]string{".zip": "unzip -p", ".gz": "gzip -dc", ".zst": "zstd -dc", ".xz": "xz -dc", ".bz2": "bzip2 -dc"}

func (a decompress) command() string {
	from := shell.Quote(a.from)
	read := decompressors[path.Ext(a.from)] + " " + from
	if path.Ext(a.from) == ".zip" { // many hosts lack unzip, and gzip reads a zip that holds one file
		read = "if type -P unzip >/dev/null; then " + read + "; else gzip -dc < " + from + "; fi"
	}
	return read + " > " + shell.Quote(a.to)
}

func (s *script) decompress(a decompress) bool {
	return s.add(a.node, msg.Text("Decompress the snapshot."), exists(a.to), s.mkdir(a.node), a.command())
}
