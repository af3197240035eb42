package recovery

import (
	"cmp"
	"crypto/sha256"
	"encoding/pem"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// describeNodes gives a script what it needs to refuse another cluster, and a node that somebody else has changed.
func (s *script) describeNodes() (all []runbook.Node) {
	for _, n := range s.nodesInUse() {
		x := runbook.Node{Name: n.name, Hosts: strings.Fields(s.hostname(n)), AsCollected: s.sameCA(n)}
		for _, a := range ofType[setHostname](s.plan.actions) {
			if a.node == n && len(x.Hosts) > 0 {
				x.Hosts = append(x.Hosts, a.name)
			}
		}
		files, manifests := s.on(n).edited, kubeadmScript{s}.manifests(n)
		x.Watched = slices.Compact(slices.DeleteFunc(slices.Sorted(slices.Values(files)), func(file string) bool { return path.Dir(file) == manifests }))
		if s.Kubeadm { // k3s and RKE2 write manifests and rename data by themselves
			files, x.Watched, x.DataDir = slices.Concat(files, placed(n)), append(x.Watched, manifests), n.dataDir()
		}
		if len(x.Hosts) > 0 { // the files were read on the running node
			x.AsCollected = append(x.AsCollected, unchangedFiles(n, files)...)
		}
		if len(x.Hosts) > 0 && s.Kubeadm {
			x.AsCollected = append(x.AsCollected, s.nothingAdded(n, manifests))
		}
		all = append(all, x)
	}
	return all
}

// unchangedFiles gives only two bytes of each hash, from which no secret in a file can be guessed.
func unchangedFiles(n *node, files []string) (guards []string) {
	for _, file := range slices.Compact(slices.Sorted(slices.Values(files))) {
		if f, err := n.files.Stat(file); err == nil && !f.ModTime.IsZero() {
			guards = append(guards, fmt.Sprintf("unchanged %s %d %.2x", shell.Quote(file), f.ModTime.Unix(), sha256.Sum256([]byte(n.read(file)))))
		}
	}
	return guards
}

// sameCA is the guard that a node has the CA of the evidence, if that shows one. A control plane node that was not collected has that of the others.
func (s *script) sameCA(n *node) []string {
	if n.files == nil && slices.Contains(s.controlPlanes(), n) {
		n = s.controlPlanes()[0]
	}
	at := s.at(n)
	for _, file := range []string{at.PKIPath("ca.crt"), at.PKIPath("server-ca.crt"), at.DataDir + "/agent/server-ca.crt", at.PKIPath("etcd/ca.crt"), n.etcdSetting("trusted-ca-file")} {
		if s.isInDoubt(n, file) {
			continue
		}
		if block, _ := pem.Decode([]byte(n.read(file))); block != nil && block.Type == "CERTIFICATE" {
			return []string{fmt.Sprintf("same_ca %s %.16x", shell.Quote(file), sha256.Sum256(block.Bytes))}
		}
	}
	return nil
}

// isInDoubt reports a CA that does not match its key. The operator may put the right one back before running a script.
func (s *script) isInDoubt(n *node, file string) bool {
	return slices.ContainsFunc(s.findings(reason.KeyMismatch), func(f *report.Finding) bool { return s.where(f) == n && f.Args.Path == file })
}

// sameSnapshots are the guards that no backup job has replaced the snapshots among some files of a node, or one that the plan decompresses.
func (s *script) sameSnapshots(n *node, files []string) (guards []string) {
	for _, b := range n.data.Snapshots {
		read := slices.Contains(files, b.Path) || slices.ContainsFunc(s.plan.actions, func(a action) bool {
			d, _ := a.(decompress)
			u, _ := a.(unpack)
			return d.node == n && d.from == b.Path || u.node == n && u.backup.Path == b.Path
		})
		if read && s.hostname(n) != "" && !b.ModTime.IsZero() {
			guards = append(guards, runbook.Guard(fmt.Sprintf(`test "$(stat -L -c %%Y %s)" = %d`, shell.Quote(b.Path), b.ModTime.Unix()), b.Path+" has changed: collect again"))
		}
	}
	return guards
}

// nothingAdded is the guard against a new file in a directory, such as a copy of a manifest.
func (s *script) nothingAdded(n *node, dir string) string {
	since := cmp.Or(n.files.CollectedAt, *cmp.Or(s.report.AsOf, &time.Time{}))
	guard := fmt.Sprintf("nothing_added %s %d", shell.Quote(dir), since.Unix())
	for _, e := range n.pods.Entries {
		if path.Dir(e.File.Origin) == dir {
			guard += " " + shell.Quote(e.File.Name())
		}
	}
	return guard
}
