package dir

import (
	"fmt"
	"path"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/objects"
	"coldplane/analyze/provenance"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/look"
	"coldplane/internal/reason"
	"coldplane/internal/shell"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "DIR104", Name: "several-etcd-data-dirs", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium, report.Info},
	Component:  component.Etcd, Reason: reason.SeveralDataDirs,
	Doc: analyze.Doc{
		Title: "The node holds several etcd data directories",
		Why: "Only one of them is the cluster. After a restore into a new directory the manifest must mount that one, or the restore has no effect; and a " +
			"directory that is newer than the one in use may be the real cluster. A copy that nobody knows waits for an upgrade or an edit to be started again.",
		Fix: "Compare the revision and the last write of the directories before anything restarts. Point etcd at the one that holds the cluster's data, and archive " +
			"the others off the node.",
		Links: []string{"https://github.com/kubernetes/website/issues/28989", "https://etcd.io/docs/latest/op-guide/recovery/"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{staticpod.Manifests},
	Wants: []analyze.Need{etcddir.OnNode, etcddb.OnNode, objects.LastWrites, provenance.OfNode},
	Run:   severalDirs,
})

func severalDirs(p *analyze.Pass) error {
	m, _ := staticpod.Manifests.In(p)
	pod := m.Component(staticpod.Etcd)
	if pod == nil {
		return noEtcd(p, m)
	}
	ds, err := etcddir.OnNode.Try(p, p.Node())
	if err != nil {
		p.UnknownErr(bundle.KindDataDir, p.Node(), err)
		return nil
	}
	used := ds.InUse()
	if used == nil {
		return p.NotApplicable("the data directory is not on a hostPath (DIR101)")
	}
	dbs, err := etcddb.OnNode.Try(p, p.Node())
	known := false
	for _, d := range ds {
		known = known || d.Err == nil
		if d == used || d.DB == nil || d.UsedBy != "" || strings.HasPrefix(d.Path, "/etc/kubernetes/tmp/") {
			continue // kubeadm's own copies lie in /etc/kubernetes/tmp
		}
		other(p, pod, used, d, dbs)
	}
	if !known {
		p.UnknownErr(bundle.KindDataDir, p.Node(), used.Err)
	} else if err != nil && len(ds) > 1 {
		p.UnknownErr(bundle.KindStore, p.Node(), err)
	}
	return nil
}

func other(p *analyze.Pass, pod *staticpod.Pod, used, d *etcddir.Dir, dbs etcddb.DBs) {
	mine, its := storeOf(dbs, used), storeOf(dbs, d)
	sev := report.Info
	msg := fmt.Sprintf("%s holds another etcd member (%s) besides %s, which etcd uses", d.Path, about(p, d, its), used.Path)
	first := fmt.Sprintf("Find out what %s holds. Do not start etcd on it before you know.", d.Path)
	last := []report.Step{{Text: "Archive the unused directory off the node. It holds every Secret."}}
	switch {
	case its != nil && its.Store != nil && fresh(its):
		sev = report.Medium
		msg = fmt.Sprintf("a snapshot was restored into %s (%s) and etcd does not use it: the manifest mounts %s (%s)", d.Path, about(p, d, its), used.Path, about(p, used, mine))
		first = fmt.Sprintf("If the restore is wanted: stop the API servers and etcd on every node, point the hostPath of etcd-data at %s, and write the same into etcd.local.dataDir of kubeadm-config.", d.Path)
	case ahead(its, mine):
		msg = fmt.Sprintf("%s (%s) is ahead of %s (%s), which etcd uses", d.Path, about(p, d, its), used.Path, about(p, used, mine))
		if wrote, ended, ok := later(p, used, d); ok {
			msg += fmt.Sprintf("; %s was written until %s, %s only until %s, as after a restore: what was written between the snapshot and the restore is only in the latter",
				used.Path, wrote.Format(stamp), d.Path, ended.Format(stamp))
			break
		}
		sev = report.High
		first = "Do not restart etcd or delete anything. The unused directory has the newer data."
		last = []report.Step{{Text: "Copy both directories off the node. Then point etcd at the one that holds the cluster's data."}, keepDataDir}
	}
	flag, _ := pod.Setting("data-dir")
	mount := pod.Resolve(pod.Main(), flag.Value)
	evidence := []analyze.Evidence{analyze.See(d.DB.Ref(), about(p, d, its)), analyze.Expect(mount.VolumeRef, "hostPath: "+mount.HostPath)}
	if used.DB != nil {
		evidence = append(evidence, analyze.Context(used.DB.Ref(), about(p, used, mine)))
	}
	p.Report(analyze.Finding{
		Subject: "etcd data directory " + d.Path, Severity: sev, Message: msg, Evidence: evidence,
		Fix: append([]report.Step{look.Host(first, "ls -l --time-style=full-iso "+shell.Quote(snapDir(d))+" "+shell.Quote(snapDir(used)))}, last...),
	})
}

// later returns the last writes of the directory in use and of another one,
// when the one in use went on longer.
func later(p *analyze.Pass, used, d *etcddir.Dir) (wrote, ended time.Time, ok bool) {
	last, err := objects.LastWrites.Try(p, p.Node())
	if err != nil {
		return wrote, ended, false
	}
	wrote, ok1 := last[used.Path]
	ended, ok2 := last[d.Path]
	return wrote.UTC(), ended.UTC(), ok1 && ok2 && wrote.After(ended)
}

func snapDir(d *etcddir.Dir) string {
	if d.DB != nil {
		return path.Dir(d.DB.Origin)
	}
	return d.Path + "/member/snap"
}

func storeOf(dbs etcddb.DBs, d *etcddir.Dir) *etcddb.DB {
	if len(dbs) == 0 {
		return nil
	}
	return dbs.Of(d)
}

// fresh reports whether a directory was restored and never run: etcd gives its
// members client URLs when they start.
func fresh(db *etcddb.DB) bool {
	if !db.Store.Restored() || len(db.Store.Members) == 0 {
		return false
	}
	for _, m := range db.Store.Members {
		if len(m.ClientURLs) > 0 {
			return false
		}
	}
	return true
}

// ahead reports a database that knows more than the one in use, other than by a
// restore.
func ahead(its, used *etcddb.DB) bool {
	return its != nil && its.Store != nil && used != nil && used.Store != nil && its.Store.Current() > used.Store.Current() && !lately(used)
}

// lately reports a directory that was restored and has hardly been used since:
// far fewer raft entries than revisions. That it is behind is what a restore is.
func lately(db *etcddb.DB) bool {
	const started = 100 // entries: etcd's own at its start, and the first writes
	s := db.Store
	return s.Restored() || s.Meta.HasConsistentIndex && len(s.Members) > 0 && s.Meta.ConsistentIndex <= started && int64(s.Meta.ConsistentIndex) < s.Current()
}

// about describes a directory in a few words.
func about(p *analyze.Pass, d *etcddir.Dir, db *etcddb.DB) string {
	var s []string
	if db != nil && db.Store != nil {
		s = append(s, fmt.Sprintf("revision %d", db.Store.Current()))
		if n := len(db.Store.Members); n == 1 {
			s = append(s, fmt.Sprintf("member %x", db.Store.Members[0].ID))
		} else if n > 0 {
			s = append(s, fmt.Sprintf("%d members", n))
		}
	}
	if d.DB != nil {
		s = append(s, bundle.FormatBytes(d.DB.Size))
	}
	if t := modified(p, d.Newest()); t != "" {
		s = append(s, t)
	}
	if len(s) == 0 {
		return "nothing known of it"
	}
	return strings.Join(s, ", ")
}
