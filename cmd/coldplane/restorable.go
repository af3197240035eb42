package main

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/facts"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/distro"
	"coldplane/internal/recovery"
	"coldplane/rules/recipe"
)

// sayRestorable says whether a database file restores, and the exact steps; run
// prints a command.
func sayRestorable(say func(name, format string, a ...any), run func(command string), p string, s *etcdstore.Store, state string) {
	skip := ""
	switch {
	case state == "intact":
		say("restorable", "yes")
	case state == "unsealed":
		skip = " --skip-hash-check"
		say("restorable", "yes, with --skip-hash-check. A raw copy may lack writes that are only in the write-ahead log, so keep member/wal too.")
	case s.Clean() && s.Rest() != "" && s.Undecoded+s.Strange+s.Malformed+s.MissingTotal == 0:
		skip = " --skip-hash-check"
		say("restorable", "yes, with --skip-hash-check. All pages are present, but there is no checksum to confirm their content.")
	case spareMetaLost(s):
		skip = " --skip-hash-check"
		say("restorable", "yes, with --skip-hash-check. etcd uses the remaining meta page, so the last transaction may be missing.")
	case s.Scrubbed():
		say("restorable", "no. Restore the original instead.")
		return
	default:
		say("restorable", "no")
		say("instead", "Take a snapshot from a running member with etcdctl snapshot save FILE. If no member is running, verify an older snapshot and the member/snap/db of every other node.")
		if s.Trailer == etcdstore.TrailerMismatch && s.Clean() {
			say("last resort", "The pages are consistent, so --skip-hash-check would restore it, including the unknown changes.")
		}
		say("objects", "Export the readable objects one type at a time: coldplane get TYPE %s -A -o yaml", recipe.Quote(p))
		return
	}
	if d := distro.Named(cmp.Or(facts.DistributionOf(objectsOf(p, s)), distributionAt(p))); d != nil && !d.Kubeadm {
		for i, step := range recovery.RestoreWith(d, p) {
			say(fmt.Sprintf("step %d", i+1), "%s", step.Text)
			for _, line := range step.CommandLines() {
				run(line)
			}
		}
		return
	}
	say("step 1", "On every control plane node, move the manifests out of the static pod directory: first kube-apiserver.yaml, then kube-controller-manager.yaml and kube-scheduler.yaml, then etcd.yaml.")
	say("step 2", "Wait until crictl ps shows none of these containers. Then rename the old data directory on each node. Do not delete it.")
	say("step 3", "Copy this file to each node below and restore it with %s.", etcdutl(s))
	how := recipe.Restore{File: recipe.Quote(p), Flags: skip, DataDir: dataDir(p, s), Token: fmt.Sprintf("restored-%d", s.MaxRev)}
	if minorOf(s) == "3.4" {
		how.Program = "etcdctl"
	}
	for _, c := range how.Commands(s.Members) {
		on := "on " + c.Node
		if c.Node == "" {
			on = "on each node, with its own name and address"
		}
		say("", "%s:", on)
		run(c.Command)
	}
	for _, m := range s.Members {
		if m.Learner {
			say("note", "%s was a learner and is not restored. Empty its data directory, and add it again when the other members are running.", cmp.Or(m.Name, etcdstore.MemberID(m.ID)))
		}
	}
	say("step 4", "Move etcd.yaml back on all nodes and run etcdctl alarm list. Disarm the alarms only if all of them are NOSPACE.")
	say("step 5", "Move kube-apiserver.yaml back, then the other manifests. Restart all kubelets, kube-proxy and operators.")
}

// distributionAt names the distribution in whose data directory a file is, "" for none.
func distributionAt(file string) string {
	abs, _ := filepath.Abs(file)
	for _, d := range distro.All {
		if d.DataDir != "" && strings.Contains(filepath.ToSlash(abs), d.DataDir+"/") {
			return d.Name
		}
	}
	return ""
}

// etcdutl says which one fits a database: a newer one writes files that the
// cluster's etcd may refuse, and old ones do not know --bump-revision.
func etcdutl(s *etcdstore.Store) string {
	switch v := minorOf(s); v {
	case "":
		return "the etcdutl that matches the cluster's etcd version"
	case "3.4":
		return "etcdctl 3.4.27 or a later 3.4 patch (3.4 has no etcdutl)"
	case "3.5":
		return "etcdutl 3.5.10 or a later 3.5 patch"
	default:
		return "etcdutl " + v
	}
}

// minorOf is the version a database was written for, as "3.5"; "" when it says none.
func minorOf(s *etcdstore.Store) string {
	v := strings.Split(cmp.Or(s.Meta.StorageVersion, s.Meta.ClusterVersion), ".")
	if len(v) < 2 {
		return ""
	}
	return v[0] + "." + v[1]
}

// spareMetaLost reports a file whose only fault is one meta page that bbolt passes
// over.
func spareMetaLost(s *etcdstore.Store) bool {
	return s.Trailer == etcdstore.TrailerNone && len(s.Damage) == 1 && s.DamageDropped == 0 && s.Damage[0].Class == boltpage.MetaLost && s.Damage[0].Lost == "" &&
		!s.RootLost() && s.Undecoded+s.Strange+s.Malformed+s.MissingTotal == 0
}

// dataDir is the data directory that the snapshot's own kubeadm-config names, or
// kubeadm's default.
func dataDir(p string, s *etcdstore.Store) string {
	const standard = "/var/lib/etcd"
	cm, err := objectsOf(p, s).ConfigMap("kube-system", "kubeadm-config")
	if err != nil {
		return standard
	}
	f, err := yamldoc.Parse([]byte(cm.Value.Data["ClusterConfiguration"]))
	if err != nil || len(f.Docs) == 0 {
		return standard
	}
	if d := f.Docs[0].String("/etcd/local/dataDir"); path.IsAbs(d) {
		return d
	}
	return standard
}
