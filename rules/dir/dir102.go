package dir

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/host"
	"coldplane/analyze/provenance"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/partly"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "DIR102", Name: "etcd-data-dir-not-in-kubeadm-config", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.Etcd, Reason: reason.DataDirMismatch, Latent: true,
	Kubeadm: true,
	Doc: analyze.Doc{
		Title: "etcd's data directory differs from the one in kubeadm-config",
		Why: "kubeadm upgrade regenerates the etcd manifest from kubeadm-config, after it copies the configured directory to /etc/kubernetes/tmp. If a restore or a " +
			"manual change updated only the manifest, the next upgrade starts etcd on the directory from kubeadm-config. The result is old data, a new empty " +
			"cluster, or a failed upgrade if the directory does not exist.",
		Fix: "Set etcd.local.dataDir in the kubeadm-config ConfigMap to the directory that etcd uses, before any kubeadm upgrade. The value applies to all nodes. " +
			"Then archive the unused directory.",
		Links: []string{"https://github.com/kubernetes/kubeadm/issues/3044"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{staticpod.Manifests, running.Config},
	Wants: []analyze.Need{etcddir.OnNode, etcddb.OnNode, provenance.OfNode, host.Mounts},
	Uses:  []analyze.Need{etcddata.OnNode},
	Run:   dataDirMismatch,
})

func dataDirMismatch(p *analyze.Pass) error {
	m, _ := staticpod.Manifests.In(p)
	cfg, _ := running.Config.In(p)
	if cfg.External() {
		return p.NotApplicable("kubeadm-config specifies an external etcd")
	}
	pod := m.Component(staticpod.Etcd)
	if pod == nil {
		return config.Absent(p, staticpod.Etcd)
	}
	m.JudgesOne(p, staticpod.Etcd)
	pod = cmp.Or(etcddata.Of(p).Manifest, pod)
	if partly.EtcdSettings(p, pod.Setting) {
		return nil
	}
	dd, ok := pod.Setting("data-dir")
	if !ok {
		return p.NotApplicable("etcd has no --data-dir")
	}
	mount := pod.Resolve(pod.Main(), dd.Value)
	if mount.Kind != staticpod.Host {
		return p.NotApplicable("the data directory is not on a hostPath volume")
	}
	live, want := mount.HostPath, cfg.DataDir()
	if strings.Contains(live+want, masked.Unknown) {
		p.Unknown(bundle.KindManifests, p.Node(), bundle.Redacted, "etcd's data directory is masked")
		return nil
	}
	if live == want || sameDirectory(p, live, want) {
		return nil
	}
	sev, what := report.Medium, msg.Sprintf("The next kubeadm upgrade will start etcd on %s.", want)
	fix := []report.Step{
		look.Do(msg.Sprintf("Set etcd.local.dataDir to %s in kubeadm-config. The path must be the same on every control plane node. Do not run kubeadm upgrade before that.", live)),
		look.Do(msg.Sprintf("Archive %s off the node, so that etcd cannot be started on it by accident.", want)),
	}
	dirs, err := etcddir.OnNode.Try(p, p.Node())
	remembered := dirs.At(want)
	_, noMember := p.Node().Stat(want + "/member")
	switch {
	case err != nil || remembered == nil:
	case remembered.Err == nil && remembered.DB != nil:
		sev = report.Critical
		what = msg.Sprintf("%s still holds etcd data (%s), so the next kubeadm upgrade will start etcd on that data.", want, bundle.FormatBytes(remembered.Bytes()))
		if data := etcddata.Of(p); slices.Contains(data.Stranded, data.At(want)) {
			what = msg.Sprintf("%s has data that %s lacks, so either of the two may be the wrong one.", want, live)
			fix = []report.Step{
				look.Do(msg.Sprintf("Copy both %s and %s off the node. Do not delete either.", want, live)),
				look.Host("Compare them, and name the one to keep in both the manifest and kubeadm-config.", "coldplane diff "+shell.Quote(want)+" "+shell.Quote(live)),
			}
		} else if old := data.At(want); old != nil && old.GivenUp {
			what = msg.Sprintf("%s was restored from a snapshot. The next kubeadm upgrade will undo that restore, and start etcd on the old data in %s.", live, want)
		} else if d := dirs.At(live); d == nil || d.DB == nil {
			fix = slices.Insert(fix, 0, look.Host(msg.Sprintf("Check that %s has etcd's data. If it has none, set the hostPath of the volume %s back to %s, and skip the other steps.", live, mount.Volume, want),
				"ls -l "+shell.Quote(live+"/member/snap/db")))
		}
	case !bundle.IsAbsent(remembered.Err) && bundle.IsAbsent(noMember):
		sev = report.Critical
		what = msg.Sprintf("%s has no etcd data, so the next kubeadm upgrade will start etcd without any.", want)
	case bundle.IsAbsent(remembered.Err):
		sev = report.Critical
		what = msg.Sprintf("%s does not exist, so the next kubeadm upgrade will fail when it backs up that directory.", want)
	}
	if p.Target() != "" && sev == report.Medium {
		sev = report.High
	}
	evidence := []analyze.Evidence{
		analyze.See(mount.VolumeRef, "hostPath: "+live),
		analyze.Expect(cfg.Ref("/etcd/local/dataDir"), "dataDir: "+want),
		analyze.Context(dd.Ref, dd.Text()),
	}
	if live := dirs.At(live); live != nil && live.DB != nil {
		evidence = append(evidence, analyze.Context(live.DB.Ref(), sizeAndTime(p, live.DB)))
	}
	if remembered != nil && remembered.DB != nil {
		evidence = append(evidence, analyze.Context(remembered.DB.Ref(), sizeAndTime(p, remembered.DB)))
	}
	p.Report(analyze.Finding{
		Subject:  "etcd data directory",
		Severity: sev,
		Text:     msg.Sentences(msg.Sprintf("etcd uses the host directory %s, but kubeadm-config specifies %s.", live, want), what),
		Evidence: evidence,
		Fix:      fix,
	})
	return nil
}

// sameDirectory reports whether two host paths lead to one directory through
// symbolic links or bind mounts.
func sameDirectory(p *analyze.Pass, a, b string) bool {
	a, b = resolved(p.Node(), a), resolved(p.Node(), b)
	if a == b {
		return true
	}
	mounts, err := host.Mounts.Try(p, p.Node())
	if err != nil {
		return false
	}
	placeA, okA := place(mounts, a)
	placeB, okB := place(mounts, b)
	return okA && okB && placeA == placeB
}

// resolved follows symbolic links as far as the input holds the path.
func resolved(n *bundle.Node, file string) string {
	f, err := n.Stat(file)
	if err != nil {
		return file
	}
	return f.Resolved
}

// place is where a path lies: its file system, and the path from the top of it.
func place(mounts *host.List[hostfacts.Mount], file string) (string, bool) {
	m, _, ok := host.Covering(mounts, file)
	if !ok || m.DevNumber == "" {
		return "", false
	}
	return m.DevNumber + " " + path.Join("/", m.Root, strings.TrimPrefix(file, strings.TrimSuffix(m.MountPoint, "/"))), true
}
