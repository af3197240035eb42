package need

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

func within(name, dir string) bool {
	return name == dir || strings.HasPrefix(name, strings.TrimSuffix(dir, "/")+"/")
}

// settingOf returns the setting that names a file, or else the directory that it is in; nil if none does.
func (c client) settingOf(name string) (found *config.Setting) {
	for _, s := range c.settings.Settings {
		if s.Source != config.Directive && strings.Count(s.Value, "/") > 1 && within(name, s.Value) && (found == nil || len(s.Value) > len(found.Value)) {
			found = s
		}
	}
	return found
}

// fileNeed is a file without which the component does not start or go on.
func (c client) fileNeed(f Failure) *Need {
	cannotWrite := f.Step == syserr.Writable || f.Step == syserr.Space
	if dir := layout.Of(c.Node).DataDir; c.name == component.Server && f.Step == syserr.Space && f.Path == "" && dir != "" {
		return &Need{Kind: report.NeedFile, Target: dir} // SQLite names no file, and goes on serving reads
	}
	hangsOnIt := cannotWrite && c.broken()
	if !f.Fatal() && !f.Starting() && !hangsOnIt {
		return nil
	}
	name := f.Path
	if !slices.Contains([]syserr.Step{syserr.Exists, syserr.Permission, syserr.Writable, syserr.Space, syserr.Device}, f.Step) || name == "" {
		name = c.emptyFile(f)
	}
	runtimesOwn := f.Starting() && f.Step == syserr.Exists && !strings.Contains(f.Text, "hostPath") && c.kubelet().settingOf(name) == nil
	if name == "" || runtimesOwn {
		return nil
	}
	n := &Need{Kind: report.NeedFile, Target: name}
	if f.Starting() {
		n.Setting = c.kubelet().settingOf(name)
		return n
	}
	if n.Setting = c.settingOf(name); n.Setting != nil && f.Step != syserr.Exists {
		n.Target = n.Setting.Value
	}
	return n
}

// emptyFile returns the empty file of the configuration that last words name, or else the only empty one.
func (c client) emptyFile(f Failure) string {
	class := reason.ClassOf(f.Reason)
	fitsEmptyFile := class == reason.Unclassified || class == reason.Credential || f.Reason == reason.FileUnreadable
	if !f.Fatal() || !fitsEmptyFile {
		return ""
	}
	var found []string
	for _, s := range c.settings.Settings {
		if s.Source == config.Directive || !path.IsAbs(s.Value) || strings.Contains(s.Name, "log") || slices.Contains(found, s.Value) {
			continue
		}
		if file, err := c.Stat(c.settings.Mount(s.Value).HostPath); err == nil && empty(file) {
			if found = append(found, s.Value); strings.Contains(f.Text, s.Value) {
				return s.Value
			}
		}
	}
	if len(found) == 1 && !strings.Contains(f.Text, " /") {
		return found[0]
	}
	return ""
}

// empty reports a file that holds at most a line break.
func empty(f *bundle.File) bool {
	return f != nil && f.Mode.IsRegular() && f.Size <= 1 && f.Fault() == nil
}

// A file is a path as a component sees it, and what the host has there.
type file struct {
	staticpod.Mount
	name   string
	stat   *bundle.File // nil if it is absent or not known
	absent bool
}

func (c client) file(n *Need) file {
	f := file{name: n.Target, Mount: staticpod.Mount{Kind: staticpod.Host, HostPath: n.Target}}
	if !n.Failure.Starting() {
		f.Mount = c.settings.Mount(n.Target)
	}
	stat, err := c.Stat(cmp.Or(f.HostPath, f.name))
	if f.absent = bundle.IsAbsent(err); err == nil {
		f.stat = stat
	}
	return f
}

func (f file) see() analyze.Evidence {
	return analyze.Evidence{Ref: f.stat.Ref(), Excerpt: fmt.Sprintf("%s, owner %d, %s", f.stat.Mode, f.stat.UID, bundle.FormatBytes(f.stat.Size))}
}

// fileCause compares the error with the file, its mount and its file system. A file that has been repaired since gives none.
func (c client) fileCause(n *Need) (out *Cause) {
	f := c.file(n)
	switch n.Failure.Step {
	case syserr.Permission:
		out = c.forbiddenFile(n, f)
	case syserr.Writable:
		out = c.readOnly(n, f)
	case syserr.Space:
		out = c.noSpace(n, f)
	case syserr.Device:
	default:
		out = c.missingFile(n, f)
	}
	if out != nil {
		out.Args.Path = cmp.Or(out.Args.Path, f.HostPath, f.name)
		if n.Failure.Starting() && n.Setting != nil {
			out.Component, out.Subject = component.Kubelet, string(component.Kubelet)+" "+n.Target
		}
	}
	return out
}

func (c client) missingFile(n *Need, f file) *Cause {
	onHost := cmp.Or(f.HostPath, f.name)
	lost := defect.FileLost{Path: onHost}
	var text msg.Text
	restored := f.stat != nil && !f.stat.Mode.IsDir()
	obstacle := syserr.ObstacleIn(n.Failure.Text)
	onHostOrAbsent := f.absent || f.Kind == staticpod.Host
	seenNeeded := f.absent || n.Setting != nil || n.Failure.Starting()
	switch created := f.HostType == corev1.HostPathFileOrCreate; {
	case c.name == component.Etcd && obstacle.Stray() && f.stat != nil && f.stat.Mode.IsDir():
		obstacle.InWay = onHost
		return c.cause(n, obstacle.Reason, msg.Sentences(msg.Sprintf("etcd cannot write, because %s is a directory.", onHost), errorIs(n.Failure)),
			defect.Exit{Of: c.name, Reason: obstacle.Reason, Obstacle: obstacle, OnHost: c.settings.Pod == nil})
	case f.Kind == staticpod.None && f.stat != nil:
		return c.cause(n, reason.FileUnreadable, msg.Sentences(msg.Sprintf("%s cannot open %s, because no volume mounts it into the pod.", c.who(), f.name), msg.Text("The file exists on the host."), setIn(n.Setting)),
			defect.NotMounted{Path: f.name, Manifest: c.settings.Pod.File().Ref()})
	case f.stat != nil && f.stat.Mode.IsDir() && strings.Contains(n.Failure.Text, "is a directory"):
		text = msg.Sentences(msg.Sprintf("%s cannot start, because the file %s is missing and a directory is in its place.", c.who(), onHost),
			msg.Text("The container runtime creates a directory where a mounted file does not exist."))
		lost.Directory = true
	case empty(f.stat) && created:
		text = msg.Sentences(msg.Sprintf("%s cannot start, because %s is empty or was missing.", c.who(), onHost), msg.Text("The kubelet creates an empty file where a mounted one does not exist."))
	case empty(f.stat):
		text = msg.Sprintf("%s cannot start, because %s is empty.", c.who(), onHost)
	case restored, n.Failure.Step != syserr.Exists, !onHostOrAbsent, !seenNeeded:
		return nil
	case n.Failure.Starting() && n.Setting != nil:
		text = msg.Sprintf("No pod can start, because %s does not exist.", onHost)
	case n.Setting != nil && n.Setting.Value == f.name || n.Failure.Starting():
		text = msg.Sprintf("%s cannot start, because %s does not exist.", c.who(), onHost)
	default:
		return nil
	}
	return c.cause(n, reason.FileUnreadable, msg.Sentences(text, setIn(n.Setting), errorIs(n.Failure)), lost)
}

// runAsUser returns the user that the manifest gives a static pod; nil if it gives none.
func (c client) runAsUser() *config.Setting {
	pod := c.settings.Pod
	if pod == nil {
		return nil
	}
	var uid *int64
	at := "/spec"
	if s := pod.Spec.SecurityContext; s != nil {
		uid = s.RunAsUser
	}
	if s := pod.Spec.Containers[pod.Main()].SecurityContext; s != nil && s.RunAsUser != nil {
		uid, at = s.RunAsUser, fmt.Sprintf("/spec/containers/%d", pod.Main())
	}
	if uid == nil {
		return nil
	}
	return &config.Setting{Source: config.Field, Name: "runAsUser", Value: fmt.Sprint(*uid), Ref: pod.Ref(at + "/securityContext/runAsUser")}
}

// user returns the setting that has the client run as another user than root, or nil.
func (c client) user() *config.Setting {
	s := c.runAsUser()
	if c.settings.Pod == nil {
		s = c.settings.Last("User")
	}
	if s == nil || s.Value == "0" || s.Value == "root" {
		return nil
	}
	return s
}

func (c client) forbiddenFile(n *Need, f file) *Cause {
	if out := c.deniedFile(n, f); out != nil {
		return out
	}
	onHost := cmp.Or(f.HostPath, f.name)
	text, user := msg.Sprintf("%s has no permission to use %s.", c.who(), onHost), c.runAsUser()
	if user != nil && user.Value != "0" {
		text = msg.Sentences(msg.Sprintf("%s runs as user %s, which has no permission to use %s.", c.who(), user.Value, onHost), setIn(user))
	}
	out := c.cause(n, reason.FileUnreadable, text, defect.Forbidden{Path: onHost, By: c.name, User: c.user()})
	if user != nil && user.Value != "0" {
		out.Evidence = append([]analyze.Evidence{see(user)}, out.Evidence...)
	}
	if f.stat != nil && f.stat.UID >= 0 {
		out.Text = msg.Sentences(out.Text, msg.Sprintf("It is owned by user %d and has mode %s.", f.stat.UID, fmt.Sprintf("%04o", f.stat.Mode.Perm())))
		out.Evidence = append(out.Evidence, f.see())
	}
	out.Text = msg.Sentences(out.Text, errorIs(n.Failure))
	return out
}

// fileSystem returns the mount of the host that holds a file.
func (c client) fileSystem(f file) (m hostfacts.Mount, seen analyze.Evidence, ok bool) {
	m, ref, ok := host.Covering(&c.mounts, f.HostPath)
	return m, analyze.Evidence{Ref: ref, Excerpt: fmt.Sprintf("%s on %s (%s): %s and %d inodes free", m.Device, m.MountPoint, m.Options, bundle.FormatBytes(m.Available), m.InodesFree)}, ok && f.HostPath != ""
}

func (c client) readOnly(n *Need, f file) *Cause {
	if f.ReadOnly {
		out := c.cause(n, reason.ReadOnly, msg.Sentences(msg.Sprintf("%s cannot write to %s, because its manifest mounts %s read-only.", c.who(), f.name, f.MountPath), errorIs(n.Failure)),
			defect.ReadOnlyMount{MountPath: f.MountPath, Manifest: f.MountRef})
		out.Evidence = append([]analyze.Evidence{{Ref: f.MountRef, Excerpt: "mountPath: " + f.MountPath + ", readOnly: true"}}, out.Evidence...)
		return out
	}
	m, seen, known := c.fileSystem(f)
	if known && !m.ReadOnly {
		return nil
	}
	out := c.cause(n, reason.ReadOnly, msg.Sentences(msg.Sprintf("%s cannot write to %s, because its file system is read-only.", c.who(), cmp.Or(f.HostPath, f.name)), errorIs(n.Failure)),
		defect.ReadOnlyFileSystem{Path: cmp.Or(f.HostPath, f.name)})
	if within(f.name, "/proc") || within(f.name, "/sys") { // no disk is involved
		out.Defect = defect.Misconfigured{Edit: msg.Text("If this node is a container, set that kernel parameter on its host, or mount /proc/sys and /sys for writing. Otherwise remove ProtectKernelTunables from the unit.")}
	}
	if known {
		out.Evidence = append([]analyze.Evidence{seen}, out.Evidence...)
	}
	return out
}

func (c client) noSpace(n *Need, f file) *Cause {
	m, seen, known := c.fileSystem(f)
	noInodes := m.Inodes > 0 && m.InodesFree < max(10, m.Inodes/1000)
	hasRoom := !noInodes && m.Available > min(m.Size/10, 1<<30)
	if !known || m.Size == 0 || hasRoom {
		return nil
	}
	text := msg.Sprintf("%s cannot write to %s, because the file system %s is full.", c.who(), f.HostPath, m.MountPoint)
	if noInodes {
		text = msg.Sprintf("%s cannot write to %s, because the file system %s has no free inodes.", c.who(), f.HostPath, m.MountPoint)
	}
	out := c.cause(n, reason.DiskFull, msg.Sentences(text, errorIs(n.Failure)), defect.Full{MountPoint: m.MountPoint, Inodes: noInodes})
	out.Component, out.Subject, out.Args.Path, out.Evidence = component.Host, m.MountPoint, m.MountPoint, []analyze.Evidence{seen}
	if c.name == component.Server && n.Failure.Path == "" { // its datastore refuses writes
		out.Component = component.Server
	}
	return out
}
