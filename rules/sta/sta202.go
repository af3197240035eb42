package sta

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA202", Name: "flag-names-missing-file", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High},
	Reason:     reason.FileUnreadable,
	Doc: analyze.Doc{
		Title: "A flag refers to a file that is missing or not mounted",
		Why: "Control plane components open their certificates, keys, kubeconfigs and configuration files at startup, and exit if one is missing. A " +
			"running process is not affected until its next restart. A file on the host is not visible in the container unless a volume mounts it. A " +
			"hostPath of type FileOrCreate or DirectoryOrCreate creates an empty file or a directory in place of a missing file.",
		Fix: "Restore the file, correct the flag, or mount the file in the pod. Copy a CA or a service account key from another control plane node or a backup. " +
			"Never generate a new one.",
		Links: []string{"https://kubernetes.io/docs/setup/best-practices/certificates/"},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{staticpod.Manifests},
	Wants:    []analyze.Need{pki.KeyIndex, logs.OnNode},
	Uses:     blame.Needs,
	Run:      missingFiles,
	Fallback: said.Doubted(),
})

func missingFiles(p *analyze.Pass) error {
	d, _ := staticpod.Manifests.In(p)
	for _, pod := range d.Pods() {
		volumes(p, pod)
		astray := misled(p, pod)
		readOnlyData(p, pod)
		readOnlyLog(p, pod)
		done := map[string]bool{}
		for _, u := range pod.Files() {
			if !done[u.Path] && !astray[u.Mount.Volume] {
				done[u.Path] = true
				judgeFile(p, pod, u)
			}
		}
	}
	for _, e := range d.Entries {
		if e.Err != nil && isComponentFile(d, e) {
			p.UnknownErr(bundle.KindManifests, p.Node(), e.Err)
		}
	}
	return nil
}

// judgeFile looks for one file a flag names, where the container would see it.
func judgeFile(p *analyze.Pass, pod *staticpod.Pod, u staticpod.FileUse) {
	n, m := p.Node(), u.Mount
	evidence := []analyze.Evidence{analyze.See(u.Flag.Ref, u.Flag.Text())}
	for _, other := range pod.Files() {
		if other.Path == u.Path && other.Flag.Ref != u.Flag.Ref {
			evidence = append(evidence, analyze.Context(other.Flag.Ref, other.Flag.Text()))
		}
	}
	var (
		what, more msg.Text
		args       report.Args
		broken     any
	)
	switch m.Kind {
	case staticpod.None:
		if len(pod.Spec.Volumes) == 0 { // somebody cut the manifest off: none of kubeadm's is without
			p.Unknown(bundle.KindManifests, n, bundle.Truncated, "the manifest of "+pod.Name+" has no volumes and seems to be truncated")
			return
		}
		what = msg.Sprintf("no volume mounts %s", u.Path)
		if f, err := n.Stat(u.Path); err == nil {
			more = msg.Text("The file exists on the host.")
			evidence = append(evidence, analyze.Context(f.Ref(), bundle.FormatBytes(f.Size)))
		}
		broken = defect.NotMounted{Path: u.Path, Manifest: u.Flag.Ref}
	case staticpod.NoVolume:
		return // volumes says it
	case staticpod.Host:
		evidence = append(evidence, analyze.Context(m.VolumeRef, "hostPath: "+hostPathOf(m, u)))
		f, err := n.Stat(m.HostPath)
		switch {
		case err == nil && f.Mode.IsDir():
			what, more = msg.Sprintf("%s is a directory", m.HostPath), madeBy(m, u)
		case err == nil && f.Size == 0 && f.Mode.IsRegular():
			what, more = msg.Sprintf("%s is empty", m.HostPath), madeBy(m, u)
		case err == nil:
			return
		case bundle.IsAbsent(err):
			if u.Key {
				if known, exists := keyExists(p, m.HostPath); exists {
					return
				} else if !known {
					p.Unknown(bundle.KindPKI, n, bundle.NotCollected, m.HostPath+": the input has no private keys from that directory")
					return
				}
			}
			if !listed(n, m.HostPath) || !u.Key && leftOut(p, m.HostPath) {
				p.Unknown(bundle.KindFiles, n, bundle.NotCollected, m.HostPath)
				return
			}
			what = msg.Sprintf("%s does not exist", m.HostPath)
			if gone := (*bundle.MissingError)(nil); errors.As(err, &gone) && gone.Detail != "" {
				more = msg.Sprintf("The path cannot be resolved (%s).", gone.Detail)
			} else if near := similar(n, m.HostPath); near != "" {
				more = msg.Sprintf("The directory contains %s.", near)
			}
		default:
			p.UnknownErr(bundle.KindFiles, n, err)
			return
		}
		broken, args.Path = defect.FileLost{Path: m.HostPath, Directory: err == nil && f.Mode.IsDir()}, m.HostPath
	default:
		return // made inside the pod
	}
	if args.Change = blame.Revert(p, n, pod.Component(), u.Flag.Name); args.Change.Op != "" {
		broken = defect.Flag{Of: pod.Component(), Name: "--" + u.Flag.Name, At: u.Flag.Ref, Right: args.Change.Value}
	}
	sev, effect := report.High, msg.Sprintf("%s cannot read a file because %s.", pod.Component(), what)
	if u.Start {
		sev, effect = report.Critical, msg.Sprintf("%s cannot start because %s.", pod.Component(), what)
	}
	p.Report(analyze.Finding{
		Subject: pod.Component() + " --" + u.Flag.Name, Severity: sev,
		Text:     msg.Sentences(effect, whereSet(u.Flag), more),
		Evidence: evidence, Args: args, Defect: broken,
	})
}

// hostPathOf is the hostPath as the manifest has it.
func hostPathOf(m staticpod.Mount, u staticpod.FileUse) string {
	return strings.TrimSuffix(m.HostPath, strings.TrimPrefix(u.Path, m.MountPath))
}

// madeBy says that the kubelet may have made what lies at a volume's own path; what
// lies below it was made by somebody else.
func madeBy(m staticpod.Mount, u staticpod.FileUse) msg.Text {
	if t := m.HostType; m.MountPath == u.Path && (t == corev1.HostPathFileOrCreate || t == corev1.HostPathDirectoryOrCreate) {
		return createdFor(t)
	}
	return ""
}

func createdFor(t corev1.HostPathType) msg.Text {
	return msg.Sprintf("With hostPath type %s, the kubelet creates it if the path is missing.", t)
}

// listed reports whether a directory was collected with its files, and not
// only passed through on the way to a sub-directory.
func listed(n *bundle.Node, file string) bool {
	fs, err := n.ReadDir(path.Dir(file))
	if err != nil || len(fs) == 0 || n.OfWholeDisk() {
		return true
	}
	return slices.ContainsFunc(fs, func(f *bundle.File) bool { return !f.Mode.IsDir() })
}

// keyExists looks for a private key that is not among the files. Keys are
// left out of evidence on purpose, so its absence counts only where other
// keys are known: in its directory, or on a whole disk in those of the certificates.
func keyExists(p *analyze.Pass, file string) (known, exists bool) {
	n, dirs := p.Node(), []string{path.Dir(file)}
	if l := layout.Of(n); n.OfWholeDisk() {
		dirs = append(append(dirs, l.PKIDir), l.MorePKI...)
	}
	if k, err := pki.KeyIndex.Try(p, n); err == nil {
		for _, r := range k.Records {
			if r.Path == file {
				return true, true
			}
			known = known || slices.Contains(dirs, path.Dir(r.Path)) && r.User == ""
		}
	}
	return known || slices.ContainsFunc(dirs, func(dir string) bool {
		fs, _ := n.ReadDir(dir) // a directory that cannot be listed shows no key
		return slices.ContainsFunc(fs, func(f *bundle.File) bool { return sortOf(f.Name()) == "key" })
	}), false
}

// similar names files beside a missing one whose names begin alike.
func similar(n *bundle.Node, file string) msg.Text {
	fs, err := n.ReadDir(path.Dir(file))
	if err != nil {
		return ""
	}
	base := path.Base(file)
	stem := base[:len(base)-len(path.Ext(base))]
	var out []string
	for _, f := range fs {
		name := f.Name()
		have := name[:len(name)-len(path.Ext(name))]
		if !f.Mode.IsDir() && path.Ext(name) == path.Ext(base) && (strings.HasPrefix(stem, have) || strings.HasPrefix(have, stem) || len(stem) > 6 && strings.HasPrefix(have, stem[:len(stem)/2])) {
			out = append(out, name)
		}
	}
	if len(out) > 3 {
		out = out[:3]
	}
	return msg.List(out, 0)
}

// volumes looks at what keeps the kubelet from starting the pod at all.
func volumes(p *analyze.Pass, pod *staticpod.Pod) {
	sev := report.High
	name := pod.Name
	if c := pod.Component(); c != "" {
		sev, name = report.Critical, c
	}
	declared := map[string]bool{}
	for _, v := range pod.Spec.Volumes {
		declared[v.Name] = true
	}
	for i, c := range pod.Spec.Containers {
		for j, m := range c.VolumeMounts {
			if declared[m.Name] {
				continue
			}
			p.Report(analyze.Finding{
				Subject: name + " volume " + m.Name, Severity: sev,
				Text:     msg.Sprintf("The kubelet rejects pod %s because volume %s is not declared. Container %s mounts it at %s.", pod.Name, m.Name, c.Name, m.MountPath),
				Evidence: []analyze.Evidence{analyze.See(pod.Ref(fmt.Sprintf("/spec/containers/%d/volumeMounts/%d/name", i, j)), "name: "+m.Name)},
				Defect:   defect.Misconfigured{At: pod.File().Ref(), Edit: msg.Sprintf("Declare the volume %s under spec.volumes, or remove its mount.", m.Name)},
			})
		}
	}
	for i, v := range pod.Spec.Volumes {
		if v.HostPath == nil || v.HostPath.Type == nil {
			continue
		}
		f, err := p.Node().Stat(v.HostPath.Path)
		what := msg.Text("")
		switch t := *v.HostPath.Type; {
		case t == corev1.HostPathFile && bundle.IsAbsent(err) && listed(p.Node(), v.HostPath.Path) && !strings.HasSuffix(v.HostPath.Path, ".key") && !leftOut(p, v.HostPath.Path):
			what = msg.Sprintf("Pod %s cannot start because %s does not exist. It is mounted as a hostPath of type File.", pod.Name, v.HostPath.Path)
		case t == corev1.HostPathDirectory && bundle.IsAbsent(err) && listed(p.Node(), v.HostPath.Path) && !leftOut(p, v.HostPath.Path):
			what = msg.Sprintf("Pod %s cannot start because %s does not exist. It is mounted as a hostPath of type Directory.", pod.Name, v.HostPath.Path)
		case (t == corev1.HostPathDirectory || t == corev1.HostPathFile) && err != nil && pod.Component() != "":
			p.Unknown(bundle.KindFiles, p.Node(), bundle.NotCollected, v.HostPath.Path)
			continue
		case t == corev1.HostPathFile && err == nil && f.Mode.IsDir():
			what = msg.Sprintf("Pod %s cannot start because %s is a directory. It is mounted as a hostPath of type File.", pod.Name, v.HostPath.Path)
		case t == corev1.HostPathFileOrCreate && err == nil && f.Mode.IsRegular() && f.Size == 0 && !namedByFlag(pod, v.HostPath.Path):
			what = msg.Sentences(msg.Sprintf("Pod %s mounts %s, which is empty.", pod.Name, v.HostPath.Path), createdFor(t))
		default:
			continue
		}
		p.Report(analyze.Finding{
			Subject: name + " volume " + v.Name, Severity: sev,
			Text:     what,
			Evidence: []analyze.Evidence{analyze.See(pod.Ref(fmt.Sprintf("/spec/volumes/%d/hostPath/path", i)), "path: "+v.HostPath.Path)},
			Defect:   defect.FileLost{Path: v.HostPath.Path, Directory: err == nil && f.Mode.IsDir()},
			Args:     report.Args{Path: v.HostPath.Path},
		})
	}
}

// misled reports volumes that bring another directory of the host into the container than
// the one that has the files asked for there, and names them: each of their files is missing.
func misled(p *analyze.Pass, pod *staticpod.Pod) map[string]bool {
	out := map[string]bool{}
	for _, u := range pod.Files() {
		m := u.Mount
		if m.Kind != staticpod.Host || out[m.Volume] || u.Key || m.HostPath == u.Path || m.MountPath == u.Path { // a file of its own is judged as one
			continue
		}
		dir := strings.TrimSuffix(m.HostPath, strings.TrimPrefix(u.Path, m.MountPath))
		_, err := p.Node().Stat(m.HostPath)
		_, above := p.Node().ReadDir(path.Dir(dir))
		there, ferr := p.Node().Stat(u.Path)
		if err == nil || above != nil || !listed(p.Node(), dir) || ferr != nil || !there.Mode.IsRegular() {
			continue
		}
		out[m.Volume] = true
		p.Report(analyze.Finding{
			Subject: pod.Component() + " volume " + m.Volume, Severity: report.Critical,
			Text: msg.Sprintf("%s cannot find %s because volume %s has the wrong hostPath. The volume mounts %s at %s. On the host, the file is in %s.",
				pod.Component(), path.Base(u.Path), m.Volume, dir, m.MountPath, m.MountPath),
			Evidence: []analyze.Evidence{analyze.See(m.VolumeRef, "path: "+dir), analyze.Context(u.Flag.Ref, u.Flag.Text()), analyze.Expect(there.Ref(), bundle.FormatBytes(there.Size))},
			Defect:   defect.WrongHostPath{Volume: m.Volume, MountPath: m.MountPath, Manifest: m.VolumeRef},
		})
	}
	return out
}

// readOnlyData reports an etcd that may not write where its data lie.
func readOnlyData(p *analyze.Pass, pod *staticpod.Pod) {
	dir, ok := pod.Setting("data-dir")
	if pod.Component() != staticpod.Etcd || !ok || dir.Dynamic {
		return
	}
	if m := pod.Resolve(pod.Main(), dir.Value); m.ReadOnly {
		p.Report(analyze.Finding{Subject: "etcd volume " + m.Volume, Severity: report.Critical,
			Text:     msg.Sprintf("etcd cannot start because its data volume %s is mounted read-only.", m.MountPath),
			Evidence: []analyze.Evidence{analyze.See(m.MountRef, "mountPath: "+m.MountPath), analyze.Context(dir.Ref, dir.Text())},
			Defect:   defect.ReadOnlyMount{MountPath: m.MountPath, Manifest: m.MountRef}})
	}
}

// readOnlyLog reports an API server that will not be able to open its audit log.
func readOnlyLog(p *analyze.Pass, pod *staticpod.Pod) {
	log, _ := pod.Flag("audit-log-path")
	if !path.IsAbs(log.Value) || log.Dynamic || pod.Component() != staticpod.APIServer || isBroken(p, staticpod.APIServer) {
		return
	}
	if m := pod.Resolve(pod.Main(), log.Value); m.ReadOnly {
		p.Report(analyze.Finding{Subject: "kube-apiserver --audit-log-path", Severity: report.High,
			Text:     msg.Sprintf("kube-apiserver cannot start because its audit log is in %s, which is mounted read-only.", m.MountPath),
			Evidence: []analyze.Evidence{analyze.See(log.Ref, log.Text()), analyze.Context(m.MountRef, "mountPath: "+m.MountPath)},
			Defect:   defect.Misconfigured{At: log.Ref, Edit: msg.Sprintf("Correct %s.", "--"+log.Name)}})
	}
}

func namedByFlag(pod *staticpod.Pod, host string) bool {
	return slices.ContainsFunc(pod.Files(), func(u staticpod.FileUse) bool { return u.Mount.HostPath == host })
}
