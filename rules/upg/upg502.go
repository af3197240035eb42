package upg

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/host"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG502", Name: "no-room-for-upgrade", Scope: analyze.PerNode, Audit: true,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Kubeadm,
	Latent:     true, Kubeadm: true,
	Doc: analyze.Doc{
		Title: "Not enough disk space for kubeadm's etcd backup",
		Why: "kubeadm upgrade first copies the whole etcd data directory to /etc/kubernetes/tmp. If the file system fills up, the upgrade fails " +
			"halfway. If etcd uses the same file system, etcd fails too. kubeadm does not delete the backups of earlier upgrades.",
		Fix: "Move old kubeadm-backup-* directories off the node, or free other disk space. A copy of the data directory is not a cluster backup, so also take a snapshot and store it elsewhere.",
		Links: []string{
			"https://github.com/kubernetes/kubernetes/blob/master/cmd/kubeadm/app/phases/upgrade/staticpods.go",
		},
		Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "factor", Default: 1.2, Unit: "times the data directory", Source: "the size of the copy, plus a margin for growth"}},
	Wants:    []analyze.Need{etcddir.OnNode, host.Mounts, running.Config},
	Uses:     []analyze.Need{function.IsWorker},
	Run:      upgradeRoom,
	Fallback: behind(refusedBy("backup"), said.Reports()),
})

func upgradeRoom(p *analyze.Pass) error {
	if cfg, err := running.Config.Try(p, nil); err == nil && cfg.External() {
		return p.NotApplicable("kubeadm does not upgrade an external etcd")
	}
	dirs, err := etcddir.OnNode.Try(p, p.Node())
	if isWorker(p) {
		return p.NotApplicable("a worker has no etcd")
	} else if err != nil {
		p.UnknownErr(bundle.KindDataDir, p.Node(), err)
		return nil
	}
	d := dirs.InUse()
	if d == nil {
		return p.NotApplicable("no etcd data directory is in use on this node")
	}
	size := d.Bytes()
	if d.Err != nil || size == 0 {
		p.Unknown(bundle.KindDataDir, p.Node(), bundle.NotCollected, "the size of the etcd data directory is unknown")
		return nil
	}
	l, err := host.Mounts.Try(p, p.Node())
	if err != nil {
		p.UnknownErr(bundle.KindHost, p.Node(), err)
		return nil
	}
	m, ref, ok := host.Covering(l, "/etc/kubernetes/tmp")
	if !ok || m.Size == 0 {
		p.Unknown(bundle.KindHost, p.Node(), bundle.NotCollected, "the free space in /etc/kubernetes is unknown")
		return nil
	}
	var old int64
	backups := p.Node().Glob("/etc/kubernetes/tmp/kubeadm-backup-etcd-*/*/member/*/*")
	for _, f := range backups {
		if f.Mode.IsRegular() {
			old += f.Size
		}
	}
	room := fmt.Sprintf("%s has %s free", m.MountPoint, bundle.FormatBytes(m.Available))
	ev := []analyze.Evidence{analyze.See(ref, room), analyze.Context(p.Node().Ref(d.Path), "data directory: "+bundle.FormatBytes(size))}
	switch {
	case float64(m.Available) < p.Param("factor")*float64(size):
		text := msg.Sprintf("/etc/kubernetes/tmp has too little space for kubeadm's etcd backup. The data directory is %s, and %s has %s free.", bundle.FormatBytes(size), m.MountPoint, bundle.FormatBytes(m.Available))
		if old > 0 {
			text = msg.Sentences(text, msg.Sprintf("Backups from earlier upgrades use %s there.", bundle.FormatBytes(old)))
		}
		p.Report(analyze.Finding{Subject: "room in /etc/kubernetes", Severity: report.High, Text: text, Evidence: ev})
	case old > 0 && old >= m.Available:
		p.Report(analyze.Finding{Subject: "room in /etc/kubernetes", Severity: report.Medium, Evidence: ev,
			Text: msg.Sprintf("Backups from earlier upgrades use %s in /etc/kubernetes/tmp. Only %s is free on %s.", bundle.FormatBytes(old), bundle.FormatBytes(m.Available), m.MountPoint)})
	}
	return nil
}
