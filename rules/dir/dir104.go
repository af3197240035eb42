package dir

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/provenance"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "DIR104", Name: "several-etcd-data-dirs", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium, report.Info},
	Component:  component.Etcd, Reason: reason.SeveralDataDirs,
	Doc: analyze.Doc{
		Title: "The node has more than one etcd data directory",
		Why: "etcd uses only one of them. After a restore into a new directory, the manifest must mount that directory, or the restore has no effect. A directory " +
			"that is newer than the one in use may hold the real cluster data. An upgrade or a manual change can also start etcd on a forgotten copy.",
		Fix: "Compare the revision and the last write of the directories before anything restarts. Point etcd at the one that holds the cluster's data, and archive " +
			"the others off the node.",
		Links: []string{"https://github.com/kubernetes/website/issues/28989", "https://etcd.io/docs/latest/op-guide/recovery/"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{config.ControlPlane},
	Wants: []analyze.Need{etcddir.OnNode, etcddb.OnNode, provenance.OfNode},
	Uses:  []analyze.Need{etcddata.OnNode},
	Run:   severalDirs,
})

func severalDirs(p *analyze.Pass) error {
	etcd := config.Of(p, p.Node(), staticpod.Etcd)
	if etcd == nil {
		return config.Absent(p, staticpod.Etcd)
	}
	ds, err := etcddir.OnNode.Try(p, p.Node())
	if err != nil {
		p.UnknownErr(bundle.KindDataDir, p.Node(), err)
		return nil
	}
	used := ds.InUse()
	if used == nil {
		return p.NotApplicable("the data directory is not on a hostPath volume")
	}
	_, err = etcddb.OnNode.Try(p, p.Node())
	data := etcddata.Of(p)
	known, uncompared := false, ""
	for _, d := range data.Dirs {
		known = known || d.Err == nil
		if d.InUse || d.DB == nil || d.UsedBy != "" || strings.HasPrefix(d.Path, "/etc/kubernetes/tmp/") {
			continue // kubeadm's own copies lie in /etc/kubernetes/tmp
		}
		if other(p, etcd, data, d); data.Uncompared(d) {
			uncompared = d.Path
		}
	}
	if !known {
		p.UnknownErr(bundle.KindDataDir, p.Node(), used.Err)
	} else if err != nil && len(ds) > 1 {
		p.UnknownErr(bundle.KindStore, p.Node(), err)
	} else if uncompared != "" {
		p.Unknown(bundle.KindStore, p.Node(), bundle.Undecided, "the database in "+uncompared+" was not compared with the one in use")
	}
	return nil
}

func other(p *analyze.Pass, etcd *config.Component, data *etcddata.Account, d *etcddata.Dir) {
	used, unused := data.Used, defect.UnusedData{Dir: d.Path, Used: data.Used.Path}
	f := analyze.Finding{Subject: "etcd data directory " + d.Path, Severity: report.Info,
		Text: msg.Sprintf("%s is an unused etcd data directory. It holds another copy of etcd's data (%s), while etcd uses %s.", d.Path, about(p, d), used.Path)}
	switch {
	case d.OfPlan():
		f.Text = msg.Sprintf("%s is left from a recovery plan. etcd uses %s.", d.Path, used.Path)
	case d.GivenUp:
		f.Text = msg.Sprintf("%s holds the data from before a restore (%s). etcd uses the restored data in %s.", d.Path, about(p, d), used.Path)
	case d.Pending():
		f.Severity, unused.Restored = report.Medium, true
		f.Text = msg.Sprintf("A snapshot was restored into %s, but etcd does not use it. The manifest mounts %s (%s) instead of the restored data (%s).", d.Path, used.Path, about(p, used), about(p, d))
	case slices.Contains(data.Stranded, d) && d.ToUsed.CopiedAt == 0: // RST102 reports the other
		f.Severity, f.Text, unused.Newer = report.High, stranded(data, d), true
	case data.Uncompared(d):
		f.Text = msg.Sentences(f.Text, msg.Text("The databases were not compared, so it may have changes that the cluster lacks."))
	}
	if f.Severity == report.Info && d.HasNewerObjects() && !d.OfPlan() && !slices.Contains(data.Stranded, d) {
		f.Reason, unused.LeftBehind = reason.NewerDataUnused, true
		f.Text = msg.Sentences(leftBehind(d), f.Text, msg.Sprintf("Only %s has %s.", d.Path, d.ToUsed.Describe()))
	}
	f.Evidence = append([]analyze.Evidence{analyze.See(d.DB.Ref(), about(p, d).String())}, dataDirSetting(p, etcd, analyze.Expect)...)
	if used.DB != nil {
		f.Evidence = append(f.Evidence, analyze.Context(used.DB.Ref(), about(p, used).String()))
	}
	if f.Defect = unused; d.OfPlan() {
		f.Defect = defect.LeftByPlan
	}
	p.Report(f)
}

// leftBehind is the line that the default report has for newer data which may have been given up on purpose.
func leftBehind(d *etcddata.Dir) msg.Text {
	if d.GivenUp {
		return msg.Count(d.ToUsed.Objects, "The restore left a change to %d object behind in %s.", "The restore left changes to %d objects behind in %s.", d.Path)
	}
	return msg.Count(d.ToUsed.Objects, "A change to %d object is only in the unused directory %s.", "Changes to %d objects are only in the unused directory %s.", d.Path)
}

// stranded says what the cluster lacks of an unused directory.
func stranded(data *etcddata.Account, d *etcddata.Dir) (text msg.Text) {
	switch used := data.Used; {
	case d == data.Running:
		text = msg.Sprintf("etcd still runs on the data in %s, but its next start will use %s.", d.Path, used.Path)
	case used.EmptyBeside(d.Content):
		return msg.Sprintf("etcd has a new, empty cluster in %s, and does not use the data in %s.", used.Path, d.Path)
	case data.Undone(d):
		text = msg.Sprintf("etcd has left the restored data in %s, and uses the older directory %s again.", d.Path, used.Path)
	default:
		text = msg.Sprintf("etcd uses %s, which lacks writes that are in the unused directory %s.", used.Path, d.Path)
	}
	if d.ToUsed.Objects > 0 {
		text = msg.Sentences(text, msg.Sprintf("Only %s has %s.", d.Path, d.ToUsed.Describe()))
	}
	if data.At(data.Kubeadm) == data.Used && d.MemberDir() != d.Path {
		text = msg.Sentences(text, msg.Sprintf("kubeadm-config specifies %s, so kubeadm puts that directory back whenever it writes the manifest.", data.Kubeadm))
	}
	return text
}

// about describes a directory in a few words.
func about(p *analyze.Pass, d *etcddata.Dir) msg.Text {
	var s []msg.Text
	if d.Store != nil {
		s = append(s, msg.Sprintf("revision %d", d.Revision))
		if n := len(d.Store.Members); n == 1 {
			s = append(s, msg.Sprintf("member %s", fmt.Sprintf("%x", d.Store.Members[0].ID)))
		} else if n > 0 {
			s = append(s, msg.Sprintf("%d members", n))
		}
	}
	if d.DB != nil {
		s = append(s, msg.Plain(bundle.FormatBytes(d.DB.Size)))
	}
	if t := modified(p, d.Newest()); t != "" {
		s = append(s, t)
	}
	if len(s) == 0 {
		return msg.Text("no details available")
	}
	return msg.Join(s, ", ")
}
