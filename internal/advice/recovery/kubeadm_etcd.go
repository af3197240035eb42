package recovery

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/etcdsteps"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/etcddata"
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
	case handBack:
		return s.handBack(a.node)
	case useData:
		return s.useData(a)
	case retire:
		return s.retire(a)
	case unpack:
		return s.unpack(a)
	case restore:
		dir, _ := s.home(a.node)
		return s.useStaged(useStaged{a.node, s.stamp.Staged(dir)})
	case useStaged:
		s.require(a.node, runbook.Guard("coldplane verify "+shell.Quote(a.dir+"/member/snap/db")+" >/dev/null", "move "+a.dir+" out of the data directory, and collect again"))
		return s.useStaged(a)
	case startAgain:
		text, commands := msg.Text("Start etcd on the data that it has."), []string{notEmpty(a.node.dataDir() + "/member/snap/db")}
		return s.add(a.node, text, exists(s.etcdTarget(a.node)), append(commands, s.launchEtcd(a.node, &edit{})...)...)
	case restoreOwn:
		if a.backup.report == "" { // unpack comes after the stop
			s.require(a.node, withoutAlarm(a.backup))
		}
		return s.unpack(unpack(a)) && s.renderEtcd(restore(a))
	case forceNew:
		return s.forceNew(a.node)
	case rejoin:
		return s.rejoin(a)
	}
	return false
}

// setAside renames the data of a member. The directory itself may be a mount point.
func (s kubeadmScript) setAside(dir string) string {
	return s.moveData(path.Join(dir, "member"))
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

// moveTo are the changes that make the etcd pod of a node use a directory of the host. The container sees it under the
// same name, unless that needs quoting: the kubelet expands $(NAME) in a command, and etcdctl and kubeadm get it from there.
func moveTo(n *node, dir string) (changes []report.Change, ok bool) {
	pod := n.pod(component.Etcd)
	for _, m := range pod.Spec.Containers[pod.Main()].VolumeMounts {
		at := pod.Resolve(pod.Main(), m.MountPath)
		if m.Name != "etcd-data" || at.Kind != staticpod.Host {
			continue
		}
		inside := dir
		if !plain.MatchString(dir) {
			inside = m.MountPath
		}
		text := n.read(n.etcdFile())
		for _, field := range [][3]string{{"mountPath", m.MountPath, inside}, {"path", at.HostPath, dir}} {
			if key, old, now := field[0], field[1], field[2]; path.Clean(old) != now {
				changes = append(changes, setScalar(text, key, old, now))
			}
		}
		switch old := n.etcdSetting("data-dir"); {
		case plain.MatchString(old) && plain.MatchString(inside):
			changes = append(changes, set("data-dir", inside))
		case old != inside:
			changes = append(changes, setScalar(text, "", "--data-dir="+old, "--data-dir="+inside))
		}
		return changes, true
	}
	return nil, false
}

func set(flag, value string) report.Change {
	return report.Change{Op: report.SetFlag, Flag: flag, Value: value}
}

func (s kubeadmScript) useData(a useData) bool {
	n, member := a.node, path.Join(a.to, "member")
	var changes []report.Change
	if n.dataDir() != a.to {
		var ok bool
		if changes, ok = moveTo(n, a.to); !ok {
			return false
		}
	}
	text := msg.Sprintf("Mount %s into the etcd pod and start etcd on it.", a.to)
	commands := []string{notEmpty(a.from.DB.Origin), s.stopped(n)}
	s.on(n).reads = append(s.on(n).reads, a.from.DB.Origin)
	if from := a.from.MemberDir(); from != member {
		text = msg.Sprintf("Copy %s to %s and start etcd on it.", from, member)
		s.require(n, s.hasRoom(n, a.to, 2*a.from.Bytes()))
		commands = append(commands, "mkdir -p -m 700 "+shell.Quote(a.to), s.setAside(a.to), "cp -aT "+shell.Quote(from)+" "+shell.Quote(member))
	}
	if len(a.retired) > 0 {
		text = msg.Sentences(text, retireText(a.retired))
	}
	for _, d := range a.retired {
		if d.MemberDir() != member {
			commands = append(commands, s.moveData(d.MemberDir()))
		}
	}
	e, ok := s.editEtcd(n, changes)
	return ok && s.add(n, text, exists(s.etcdTarget(n)), append(commands, s.launchEtcd(n, e)...)...) && s.show(n, n.etcdFile(), e)
}

func retireText(dirs []*etcddata.Dir) msg.Text {
	var paths []string
	for _, d := range dirs {
		paths = append(paths, d.Path)
	}
	return msg.Sprintf("Rename the data in %s, so that nothing starts on it.", msg.List(paths, 0))
}

func (s kubeadmScript) retire(a retire) bool {
	var commands, moved []string
	for _, d := range a.dirs {
		commands, moved = append(commands, s.moveData(d.MemberDir())), append(moved, "ls -d "+shell.Quote(s.stamp.Aside(d.MemberDir())))
	}
	return s.add(a.node, retireText(a.dirs), holds(moved, "renamed"), commands...)
}

// hasRoom is the precondition that the file system of a directory, which need not exist yet, has some bytes free.
func (s kubeadmScript) hasRoom(n *node, dir string, bytes int64) string {
	for path.Dir(dir) != dir && !n.files.HasDir(dir) {
		dir = path.Dir(dir)
	}
	return room(dir, bytes)
}

func (s kubeadmScript) useStaged(a useStaged) bool {
	dir, changes := s.home(a.node)
	return dir != "" && s.startEtcd(a.node, msg.Text("Set the old data aside and start etcd on the restored data."), changes,
		append([]string{s.stopped(a.node)}, etcdsteps.UseRestored(dir, a.dir, s.setAside(dir), runbook.Guard)...)...)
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
	major, minor, _, versioned := quorum.ParseVersion(s.etcdVersion(n))
	if !versioned || major != 3 {
		return false
	}
	program := "coldplane" // not every image has etcdutl, and only containerd can run one beside the kubelet
	if minor > newestEtcd {
		program = "etcdutl"
	}
	options := ""
	if !a.backup.Sealed {
		options = " --skip-hash-check"
	}
	if !strings.HasPrefix(a.backup.Path, s.work+"/") {
		s.on(n).reads = append(s.on(n).reads, a.backup.Path)
	}
	s.needCommand(n, program+" snapshot restore")
	urls, restored := strings.Join(p.urls, ","), s.stamp.Staged(dir)
	commands := []string{"mkdir -p -m 700 " + shell.Quote(dir),
		etcdsteps.Restore{Program: program, File: shell.Quote(a.backup.Path) + options, DataDir: restored, Token: string(s.stamp), Bump: s.bumpFor(a.backup)}.
			For(p.name, urls, initialCluster([]peer{p}))}
	s.require(n, runbook.Guard("test ! -e "+shell.Quote(restored), "this plan has already run here: collect and analyze again"))
	if program == "coldplane" { // it refuses what verify refuses, and leaves a whole directory or none
		commands[1] = "{ test -d " + shell.Quote(restored+"/member") + " || " + commands[1] + "; }"
	} else {
		commands = slices.Insert(commands, 0, "coldplane verify "+shell.Quote(a.backup.Path))
	}
	if a.backup.report == "" {
		commands = slices.Insert(commands, 0, withoutAlarm(a.backup))
	}
	text := msg.Sprintf("Restore the snapshot of %s into a new directory. Nothing that is in use changes yet.", bundle.FormatTime(a.backup.Taken()))
	if a.backup.Taken().IsZero() {
		text = msg.Sprintf("Restore %s into a new directory. The file itself does not change.", a.backup.Path)
	}
	return s.add(n, text, exists(restored+"/member/snap/db"), commands...)
}

// withoutAlarm refuses a backup that would keep etcd unhealthy, and shows verify's advice.
// A file that cannot be verified passes here, and the restore refuses it.
func withoutAlarm(b backup) string {
	return runbook.Guard("! coldplane verify -q "+shell.Quote(b.Path)+" | grep '^  alarm '", "this file has an alarm")
}

// etcdVersion is the release of etcd on a node, "" when nothing tells.
func (s kubeadmScript) etcdVersion(n *node) string {
	if versions := known(quorum.Servers.Get(s.engine.Ctx(n.files))); len(versions) > 0 {
		return versions[0].Text
	}
	if pod := n.pod(component.Etcd); pod != nil { // it was moved away
		return pod.ImageTag()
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
	unforced, ok := s.editEtcd(n, nil)
	if dir == "" || !ok {
		return false
	}
	if !s.startEtcd(n, msg.Text("Back up the data directory and start etcd as a cluster of one member."), []report.Change{set("force-new-cluster", "true")},
		s.stopped(n), "cp -aT "+shell.Quote(dir+"/member")+" "+shell.Quote(s.stamp.Aside(dir+"/member"))) {
		return false
	}
	commands, c := s.launchEtcd(n, unforced), etcdHealthy
	if n.service == nil {
		commands = append(commands, stopContainers(s.listContainers(component.Etcd))...)
		c.Command = lacks(arguments(component.Etcd), "force-new-cluster=true") + " && " + c.Command
	}
	return s.ask(n, msg.Text("Remove --force-new-cluster again. Otherwise every restart of etcd removes the other members."), c, commands...)
}

func (s kubeadmScript) rejoin(a rejoin) bool {
	n := a.node
	dir, move := s.home(n)
	own := a.peers[len(a.peers)-1]
	changes := []report.Change{set("initial-cluster", initialCluster(a.peers)), set("initial-cluster-state", "existing")}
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
	for _, d := range n.data.Stranded { // the plan has chosen the data of the other members
		if d.Path != dir && d.Path != n.dataDir() {
			aside = append(aside, s.moveData(d.MemberDir()))
		}
	}
	empty := "test ! -e " + shell.Quote(dir+"/member")
	if !n.isBare() {
		s.add(n, msg.Text("Set the old etcd data aside."), prints(empty+" && echo 'done'", "done"), aside...)
	}
	if a.replaces != 0 && !s.renderEtcdctl(removeMember{a.via, n.member}) {
		return false
	}
	// etcd refuses a new member until the others have been connected for five seconds. A cluster
	// of one has no quorum from then on, and cannot list its members.
	added := s.kept("member-add.txt")
	return (a.added || s.ask(a.via, msg.Sprintf("Add %s as a new member. Continue at once, because it already counts toward quorum.", own.name),
		prints("cat "+added, "added to cluster"), "mkdir -p -m 700 "+s.work, "sleep 5",
		"etcdctl member add "+shell.Quote(own.name)+" --peer-urls="+shell.Quote(strings.Join(own.urls, ","))+" > "+added)) &&
		s.startEtcd(n, msg.Text("Start etcd. It copies the data from the other members."), append(move, changes...), runbook.Guard(empty, dir+" has data"))
}
