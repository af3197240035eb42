package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// renderEtcd writes the actions that stop a member and change its data.
func (s kubeadmScript) renderEtcd(a action) bool {
	switch a := a.(type) {
	case stop:
		return s.stop(a.node)
	case resume:
		return s.resume(a.node)
	case useData:
		return s.useData(a)
	case unpack:
		return s.unpack(a)
	case restore:
		dir, changes := s.home(a.node)
		restored := shell.Quote(path.Join(dir, s.stamp))
		return s.startEtcd(a.node, msg.Text("Set the old data aside and start etcd on the restored data."), changes,
			"test -d "+restored+"/member", s.stopped(a.node), s.setAside(dir), "mv -T "+restored+"/member "+shell.Quote(dir+"/member"), "rmdir "+restored)
	case restoreOwn:
		return s.unpack(unpack(a)) && s.renderEtcd(restore(a))
	case forceNew:
		return s.forceNew(a.node)
	case rejoin:
		return s.rejoin(a)
	}
	return false
}

// parked are the manifests of a node that stop takes out: all of the control plane, copies included.
func parked(n *node) (files []string) {
	for _, e := range n.pods.Entries {
		if e.Pod != nil && e.Ignored == "" && slices.Contains(staticpod.Components(), e.Pod.Component()) {
			files = append(files, e.File.Origin)
		}
	}
	return files
}

// park takes out the manifests of a node. The check of a node without any is for its etcd service.
func (s kubeadmScript) park(n *node) (commands []string, c check) {
	commands, c = []string{s.mkdir(n)}, check{"systemctl show -p ActiveState etcd", "inactive", soon}
	if files := parked(n); len(files) > 0 {
		commands = append(commands, "mv --backup=numbered "+braced(files)+" "+s.work+"/")
		c = printsNothing(s.Running(strs(n.components())...), "stopped", kubeletWait)
	}
	return commands, c
}

func (s kubeadmScript) stop(n *node) bool {
	if n.etcdFile() == "" || n.etcdSetting("wal-dir") != "" { // a write-ahead log elsewhere would stay behind
		return false
	}
	commands, c := s.park(n)
	if n.service != nil {
		commands = append(commands, s.keep(n.etcdFile()), "systemctl stop etcd")
	}
	return s.add(n, msg.Text("Stop etcd and the control plane on this node. Running workloads are not affected."), c, commands...)
}

// stopped stops a command line while etcd runs.
func (s kubeadmScript) stopped(n *node) string {
	if n.service != nil {
		return `[[ $(systemctl is-active etcd) =~ ^(inactive|failed)$ ]]`
	}
	return "ids=$(" + s.Running(staticpod.Etcd) + `) && test -z "$ids"`
}

// setAside renames the data of a member. The directory itself may be a mount point.
func (s kubeadmScript) setAside(dir string) string {
	member := shell.Quote(path.Join(dir, "member"))
	return "{ test ! -e " + member + " || mv -T " + member + " " + shell.Quote(path.Join(dir, "member.before-"+s.stamp)) + "; }"
}

// startEtcd starts the etcd that stop has stopped, with changes to its configuration as it was then.
func (s kubeadmScript) startEtcd(n *node, text msg.Text, changes []report.Change, before ...string) bool {
	file := n.etcdFile()
	e, ok := edited(n, file, changes...)
	if !ok {
		return false
	}
	target := shell.Quote(file)
	if n.service == nil { // it may have been moved away before the plan
		target = shell.Quote(path.Join(s.manifests(n), path.Base(file)))
	}
	if source := s.work + "/" + path.Base(file); len(e.script) > 0 {
		before = append(before, e.sed("", source)+" > "+s.kept("etcd.new"), "cp "+s.kept("etcd.new")+" "+target)
	} else {
		before = append(before, "cp "+shell.Quote(source)+" "+target)
	}
	if n.service != nil {
		before = append(before, "systemctl daemon-reload", "systemctl restart --no-block etcd")
	} else {
		before = append(before, "chmod 600 "+target)
	}
	return s.ask(n, text, etcdHealthy, before...) && s.show(n, file, e)
}

func (s kubeadmScript) resume(n *node) bool {
	stopped := slices.DeleteFunc(n.components(), func(c report.ComponentName) bool {
		return c == component.Etcd || c == component.APIServer && s.on(n).apiServer
	})
	if len(stopped) == 0 {
		return true
	}
	var back []string
	for _, c := range stopped {
		back = append(back, s.work+"/"+n.pod(c).File().Name())
	}
	text, move := msg.Text("Start the rest of the control plane."), "mv "+braced(back)+" "+shell.Quote(s.manifests(n)+"/")
	if s.on(n).apiServer {
		return s.serves(n, stopped[0], text, move)
	}
	return s.serves(n, component.APIServer, text, move, restartKubelet)
}

// home is the directory of the host for a member's data, "" when it is not known. For an etcd that
// writes into its container, that is the one which the pod mounts, with the change that makes etcd use it.
func (s kubeadmScript) home(n *node) (dir string, changes []report.Change) {
	if !inContainer(n) {
		return n.dataDir(), nil
	}
	pod := n.pod(component.Etcd)
	for _, m := range pod.Spec.Containers[pod.Main()].VolumeMounts {
		if at := pod.Resolve(pod.Main(), m.MountPath); m.Name == "etcd-data" && at.Kind == staticpod.Host {
			return at.HostPath, []report.Change{set("data-dir", m.MountPath)}
		}
	}
	return "", nil
}

// moveTo are the changes that make the etcd pod of a node use a directory of the host, under the same name.
func moveTo(n *node, dir string) (changes []report.Change, ok bool) {
	pod := n.pod(component.Etcd)
	for _, m := range pod.Spec.Containers[pod.Main()].VolumeMounts {
		if at := pod.Resolve(pod.Main(), m.MountPath); m.Name == "etcd-data" && at.Kind == staticpod.Host {
			for _, field := range [][2]string{{"mountPath: ", m.MountPath}, {" path: ", at.HostPath}} {
				if field[1] != dir {
					changes = append(changes, report.Change{Op: report.ReplaceText, Old: field[1], Value: dir, Line: lineOf(n.read(n.etcdFile()), field[0]+field[1])})
				}
			}
			return append(changes, set("data-dir", dir)), true
		}
	}
	return nil, false
}

// lineOf is the number of the first line that ends in a text, -1 without one.
func lineOf(text, end string) int {
	return cmp.Or(slices.IndexFunc(strings.Split(text, "\n"), func(line string) bool { return strings.HasSuffix(line, end) })+1, -1)
}

func set(flag, value string) report.Change {
	return report.Change{Op: report.SetFlag, Flag: flag, Value: value}
}

func (s kubeadmScript) useData(a useData) bool {
	changes, ok := moveTo(a.node, a.dir)
	before := []string{"test -s " + shell.Quote(a.dir+"/member/snap/db"), s.stopped(a.node)}
	if _, old := s.mounted(a.node); old != a.dir && a.node.dirs.At(old) != nil {
		before = append(before, s.setAside(old))
	}
	return ok && s.startEtcd(a.node, msg.Sprintf("Mount %s into the etcd pod and start etcd on it. The data in the old directory is renamed, so that nothing starts on it.", a.dir), changes, before...)
}

// newestEtcd is the last minor version of etcd 3 for which coldplane snapshot restore writes a data directory.
const newestEtcd = 7

func (s kubeadmScript) unpack(a unpack) bool {
	n := a.node
	dir, _ := s.home(n)
	p, ok := n.peer()
	if !ok || dir == "" {
		return false
	}
	major, minor, patch, versioned := quorum.ParseVersion(s.etcdVersion(n))
	if !versioned || major != 3 {
		return false
	}
	program, options := "coldplane", "" // not every image has etcdutl, and only containerd can run one beside the kubelet
	if minor > newestEtcd {
		program = "etcdutl"
	}
	if minor > 5 || minor == 5 && patch >= 10 || minor == 4 && patch >= 27 { // clients must not take the old revisions for those in their caches
		options = " --bump-revision " + s.bumpFor(a.backup) + " --mark-compacted"
	}
	if !a.backup.sealed {
		options += " --skip-hash-check"
	}
	if !strings.HasPrefix(a.backup.path, s.work+"/") {
		s.on(n).reads = append(s.on(n).reads, a.backup.path)
	}
	s.needCommand(n, program+" snapshot restore")
	urls, restored := strings.Join(p.urls, ","), path.Join(dir, s.stamp)
	commands := []string{"mkdir -p -m 700 " + shell.Quote(dir),
		program + " snapshot restore " + shell.Quote(a.backup.path) + " --data-dir " + shell.Quote(restored) + " --name " + shell.Quote(p.name) +
			" --initial-cluster " + shell.Quote(initialCluster([]peer{p})) + " --initial-advertise-peer-urls " + shell.Quote(urls) + " --initial-cluster-token " + s.stamp + options}
	if n.service != nil {
		commands = append(commands, "chown -R --reference="+shell.Quote(dir)+" "+shell.Quote(restored))
	}
	text := msg.Sprintf("Restore the snapshot of %s into a new directory. Nothing that is in use changes yet.", bundle.FormatTime(a.backup.time))
	if a.backup.time.IsZero() {
		text = msg.Sprintf("Restore %s into a new directory. The file itself does not change.", a.backup.path)
	}
	return s.add(n, text, exists(restored+"/member/snap/db"), commands...)
}

// etcdVersion is the release of etcd on a node, "" when nothing tells.
func (s kubeadmScript) etcdVersion(n *node) string {
	if versions := known(quorum.Servers.Get(s.engine.Ctx(n.files))); len(versions) > 0 {
		return versions[0].Text
	}
	return ""
}

func initialCluster(peers []peer) string {
	var entries []string
	for _, p := range peers {
		for _, u := range p.urls {
			entries = append(entries, p.name+"="+u)
		}
	}
	return strings.Join(entries, ",")
}

func (s kubeadmScript) forceNew(n *node) bool {
	dir := n.dataDir()
	if _, already := n.etcdFlag("force-new-cluster"); dir == "" || already {
		return false
	}
	if !s.startEtcd(n, msg.Text("Back up the data directory and start etcd as a cluster of one member."), []report.Change{set("force-new-cluster", "true")},
		s.stopped(n), "cp -aT "+shell.Quote(dir+"/member")+" "+s.kept("member")) {
		return false
	}
	if !s.startEtcd(n, msg.Text("Remove --force-new-cluster again. Otherwise every restart of etcd removes the other members."), nil) {
		return false
	}
	if last := &s.steps[len(s.steps)-1]; n.service == nil {
		last.Check = lacks(arguments(component.Etcd), "force-new-cluster=true") + " && " + last.Check
	}
	return true
}

func (s kubeadmScript) rejoin(a rejoin) bool {
	n := a.node
	dir, move := s.home(n)
	own := a.peers[len(a.peers)-1]
	changes := []report.Change{set("initial-cluster", initialCluster(a.peers)), set("initial-cluster-state", "existing")}
	if _, forced := n.etcdFlag("force-new-cluster"); forced {
		changes = append(changes, report.Change{Op: report.RemoveFlag, Flag: "force-new-cluster"})
	}
	aside := []string{s.stopped(n)}
	if dir != "" {
		aside = append(aside, s.setAside(dir))
	}
	if n.service == nil && s.config != nil && dir != s.config.DataDir() { // back to where the other members and the next upgrade have it
		dir = s.config.DataDir()
		var ok bool
		if move, ok = moveTo(n, dir); !ok {
			return false
		}
		aside = append(aside, s.setAside(dir))
	}
	if dir == "" {
		return false
	}
	empty := "test ! -e " + shell.Quote(dir+"/member")
	s.add(n, msg.Text("Set the old etcd data aside."), check{command: empty + " && echo done", expect: "done"}, aside...)
	if a.replaces != 0 && !s.renderEtcdctl(removeMember{a.via, n.member}) {
		return false
	}
	// etcd refuses a new member until the others have been connected for five seconds. A cluster
	// of one has no quorum from then on, and cannot list its members.
	added := s.kept("member-add.txt")
	return s.ask(a.via, msg.Sprintf("Add %s as a new member. Continue at once, because it already counts toward quorum.", own.name),
		check{command: "cat " + added, expect: "added to cluster"}, "mkdir -p -m 700 "+s.work, "sleep 5",
		"etcdctl member add "+shell.Quote(own.name)+" --peer-urls="+shell.Quote(strings.Join(own.urls, ","))+" > "+added) &&
		s.startEtcd(n, msg.Text("Start etcd. It copies the data from the other members."), append(move, changes...), empty)
}
