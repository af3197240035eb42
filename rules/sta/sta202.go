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
	"coldplane/internal/blame"
	"coldplane/internal/layout"
	"coldplane/internal/lazyregexp"
	"coldplane/internal/reason"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA202", Name: "flag-names-missing-file", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High},
	Reason:     reason.FileUnreadable,
	Doc: analyze.Doc{
		Title: "A flag names a file that is not there, or that the container cannot see",
		Why: "The control-plane components open their certificates, keys, kubeconfigs and configuration files while they start and exit when one is missing. " +
			"A running process does not notice: the fault shows at the next restart. A file that exists on the host is still missing for the process when no volume " +
			"mounts it, and a hostPath of type FileOrCreate or DirectoryOrCreate puts an empty file or a directory where the real one should be.",
		Fix: "Restore the file, correct the flag, or mount the file in the pod. Copy a CA or a service account key from another control plane node or a backup. " +
			"Never generate a new one.",
		Links: []string{"https://kubernetes.io/docs/setup/best-practices/certificates/"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{staticpod.Manifests},
	Wants: []analyze.Need{pki.KeyIndex, logs.OnNode},
	Uses:  blame.Needs,
	Run:   missingFiles,
	Fallback: said.In(
		said.Line{IDs: []string{"etcd-flags-invalid"}, With: []string{"permission denied", "no such file"}, Subject: "a file a flag names", Severity: report.Critical,
			Says: "etcd ends at start because it cannot read a file"},
		said.Line{IDs: []string{"hostpath-check-failed"}, With: staticpod.Components(), Subject: "a path a volume names", Severity: report.Critical,
			Says: "a control-plane pod cannot start: what its volume mounts is not on the host, or is a directory instead of a file"},
		said.Line{IDs: []string{"client-ca-unreadable", "client-ca-reload-failed", "data-dir-inaccessible", "peer-certs-missing"}, Subject: "a file a flag names", Severity: report.Critical,
			Says: "a process ends at start for want of a file"},
	),
})

func missingFiles(p *analyze.Pass) error {
	d, _ := staticpod.Manifests.In(p)
	for _, pod := range d.Pods() {
		volumes(p, pod)
		astray := misled(p, pod)
		readOnlyData(p, pod)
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
	what, fix := "", []report.Step(nil)
	var args report.Args
	switch m.Kind {
	case staticpod.None:
		if len(pod.Spec.Volumes) == 0 { // somebody cut the manifest off: none of kubeadm's is without
			p.Unknown(bundle.KindManifests, n, bundle.Truncated, "the manifest of "+pod.Name+" has no volumes at all: it is not whole")
			return
		}
		what = fmt.Sprintf("no volume of the pod mounts %s, so the process cannot see it", u.Path)
		if f, err := n.Stat(u.Path); err == nil {
			what += " (the host has such a file)"
			evidence = append(evidence, analyze.Context(f.Ref(), bundle.FormatBytes(f.Size)))
		}
		fix = blame.Edit(u.Flag.Ref, fmt.Sprintf("Mount %s in the pod as a read-only hostPath volume, or correct %s.", path.Dir(u.Path), "--"+u.Flag.Name))
	case staticpod.NoVolume:
		return // volumes says it
	case staticpod.Host:
		evidence = append(evidence, analyze.Context(m.VolumeRef, "hostPath: "+hostPathOf(m, u)))
		f, err := n.Stat(m.HostPath)
		switch {
		case err == nil && f.Mode.IsDir():
			what = fmt.Sprintf("%s on the host is a directory%s", m.HostPath, madeBy(m, u))
		case err == nil && f.Size == 0 && f.Mode.IsRegular():
			what = fmt.Sprintf("%s on the host is empty%s", m.HostPath, madeBy(m, u))
		case err == nil:
			return
		case bundle.IsAbsent(err):
			if u.Key {
				if known, exists := keyExists(p, m.HostPath); exists {
					return
				} else if !known {
					p.Unknown(bundle.KindPKI, n, bundle.NotCollected, m.HostPath+": no private key of that directory is in the input")
					return
				}
			}
			if !listed(n, m.HostPath) || !u.Key && leftOut(p, m.HostPath) {
				p.Unknown(bundle.KindFiles, n, bundle.NotCollected, m.HostPath)
				return
			}
			what = fmt.Sprintf("%s does not exist on the host", m.HostPath)
			if gone := (*bundle.MissingError)(nil); errors.As(err, &gone) && gone.Detail != "" {
				what += ": " + gone.Detail
			} else if near := similar(n, m.HostPath); near != "" {
				what += "; the directory has " + near
			}
		default:
			p.UnknownErr(bundle.KindFiles, n, err)
			return
		}
		fix, args.Path = putBack(u), m.HostPath
	default:
		return // made inside the pod
	}
	if args.Change = blame.Revert(p, n, pod.Component(), u.Flag.Name); args.Change.Op != "" {
		fix = blame.Edit(u.Flag.Ref, fmt.Sprintf("Set %s for %s.", "--"+u.Flag.Name+"="+args.Change.Value, pod.Component()))
	}
	sev, effect := report.High, ""
	if u.Start {
		sev, effect = report.Critical, fmt.Sprintf("; %s does not start without it", pod.Component())
	}
	p.Report(analyze.Finding{
		Subject: pod.Component() + " --" + u.Flag.Name, Severity: sev,
		Message:  fmt.Sprintf("%s: %s%s", u.Flag.Text(), what, effect),
		Evidence: evidence, Fix: fix, Args: args,
	})
}

// hostPathOf is the hostPath as the manifest has it.
func hostPathOf(m staticpod.Mount, u staticpod.FileUse) string {
	return strings.TrimSuffix(m.HostPath, strings.TrimPrefix(u.Path, m.MountPath))
}

// madeBy says that the kubelet may have made what lies at a volume's own path; what
// lies below it was made by somebody else.
func madeBy(m staticpod.Mount, u staticpod.FileUse) string {
	if t := m.HostType; m.MountPath == u.Path && (t == corev1.HostPathFileOrCreate || t == corev1.HostPathDirectoryOrCreate) {
		return fmt.Sprintf(", as hostPath type %s makes one where nothing was", t)
	}
	return ""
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
func similar(n *bundle.Node, file string) string {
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
	return strings.Join(out, ", ")
}

// putBack tells where a missing file comes from.
func putBack(u staticpod.FileUse) []report.Step {
	file := u.Mount.HostPath
	switch {
	case shared.MatchString(path.Base(file)):
		return []report.Step{{Text: fmt.Sprintf("Copy %s from another control plane node or a backup. Do not generate a new one, because everything that it signed would become invalid.", file)}}
	case sortOf(file) != "":
		return []report.Step{{Text: fmt.Sprintf("Restore %s from a backup of this node, or issue it again. If the path is wrong, correct %s instead.", file, "--"+u.Flag.Name)}}
	}
	return []report.Step{{Text: fmt.Sprintf("Restore %s from another control plane node or a backup. If the path is wrong, correct %s instead.", file, "--"+u.Flag.Name)}}
}

// shared matches the names of CAs and service account keys, which are the same on every control-plane node.
var shared = lazyregexp.New(`(?:^|-)ca(?:-key)?\.|^(?:sa|service)\.`)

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
				Message:  fmt.Sprintf("the container %s mounts the volume %s at %s, but the pod declares no such volume: the kubelet refuses the manifest", c.Name, m.Name, m.MountPath),
				Evidence: []analyze.Evidence{analyze.See(pod.Ref(fmt.Sprintf("/spec/containers/%d/volumeMounts/%d/name", i, j)), "name: "+m.Name)},
				Fix:      blame.Edit(pod.File().Ref(), fmt.Sprintf("Declare the volume %s under spec.volumes, or remove its mount.", m.Name)),
			})
		}
	}
	for i, v := range pod.Spec.Volumes {
		if v.HostPath == nil || v.HostPath.Type == nil {
			continue
		}
		f, err := p.Node().Stat(v.HostPath.Path)
		what := ""
		switch t := *v.HostPath.Type; {
		case t == corev1.HostPathFile && bundle.IsAbsent(err) && listed(p.Node(), v.HostPath.Path) && !strings.HasSuffix(v.HostPath.Path, ".key") && !leftOut(p, v.HostPath.Path):
			what = "does not exist, and a hostPath of type File keeps the pod from starting"
		case t == corev1.HostPathFile && err == nil && f.Mode.IsDir():
			what = "is a directory, and a hostPath of type File keeps the pod from starting"
		case t == corev1.HostPathFileOrCreate && err == nil && f.Mode.IsRegular() && f.Size == 0 && !namedByFlag(pod, v.HostPath.Path):
			what = "is empty, as hostPath type FileOrCreate makes one where nothing was"
		default:
			continue
		}
		p.Report(analyze.Finding{
			Subject: name + " volume " + v.Name, Severity: sev,
			Message:  fmt.Sprintf("%s, which the pod %s mounts, %s", v.HostPath.Path, pod.Name, what),
			Evidence: []analyze.Evidence{analyze.See(pod.Ref(fmt.Sprintf("/spec/volumes/%d/hostPath/path", i)), "path: "+v.HostPath.Path)},
			Fix:      []report.Step{{Text: fmt.Sprintf("Restore %s from a backup.", v.HostPath.Path)}},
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
			Message:  fmt.Sprintf("the volume %s shows %s of the host at %s, and %s is not in it; %s of the host has it", m.Volume, dir, m.MountPath, path.Base(u.Path), m.MountPath),
			Evidence: []analyze.Evidence{analyze.See(m.VolumeRef, "path: "+dir), analyze.Context(u.Flag.Ref, u.Flag.Text()), analyze.Expect(there.Ref(), bundle.FormatBytes(there.Size))},
			Fix:      blame.Edit(m.VolumeRef, fmt.Sprintf("Set the hostPath of the volume %s to %s.", m.Volume, m.MountPath)),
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
			Message:  fmt.Sprintf("%s is mounted read-only, and etcd keeps its data there: it ends at its next start", m.MountPath),
			Evidence: []analyze.Evidence{analyze.See(m.MountRef, "mountPath: "+m.MountPath), analyze.Context(dir.Ref, dir.Text())},
			Fix:      blame.Edit(m.MountRef, "Remove readOnly: true from the volumeMount of the data directory.")})
	}
}

func namedByFlag(pod *staticpod.Pod, host string) bool {
	return slices.ContainsFunc(pod.Files(), func(u staticpod.FileUse) bool { return u.Mount.HostPath == host })
}
