package recovery

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A kubelet that has not reached an API server since its start ends no pod, whatever happens to the manifest
// (kubernetes/kubernetes pkg/kubelet/kubelet.go, deletePod), and it starts no other pod of that name.
// So the steps here stop containers themselves, and restart the kubelet, which then forgets the old pods.

// stopContainers ends the containers that some commands list. The kubelet then runs the manifests that it finds.
func stopContainers(lists ...string) []string {
	commands := []string{"systemctl stop kubelet"}
	for _, list := range lists {
		if strings.HasPrefix(list, "docker ") {
			commands = append(commands, list+" | xargs -r docker stop")
		} else {
			commands = append(commands, "stop_containers "+list)
		}
	}
	return append(commands, "systemctl start kubelet")
}

// listContainers is for stopContainers.
func (s kubeadmScript) listContainers(components ...report.ComponentName) string {
	return s.Running(strs(components)...)
}

// replacePod follows a change of a component's manifest.
func (s kubeadmScript) replacePod(n *node, c report.ComponentName) []string {
	switch {
	case c != component.Etcd && c != component.APIServer && !n.is(component.APIServer, health.Down, health.Failing) && !n.is(component.Kubelet, health.Down, health.Failing):
		return nil // the kubelet does it, even if the node boots before the plan is run
	case n.is(c, health.Down), c == component.APIServer && !n.is(c, health.Up, health.Failing): // if it serves, the kubelet replaces it
		return []string{restartKubelet}
	}
	return stopContainers(s.listContainers(c))
}

// placed are the manifests of the control plane that the kubelet of a node reads, copies included.
func placed(n *node) (files []string) {
	for _, e := range n.pods.Entries {
		if e.Pod != nil && e.Ignored == "" && slices.Contains(staticpod.Components(), e.Pod.Component()) {
			files = append(files, e.File.Origin)
		}
	}
	return files
}

// parkedAt is where a component's manifest is after park.
func (s kubeadmScript) parkedAt(n *node, c report.ComponentName) string {
	if n.pods.Held(string(c)) {
		return n.pod(c).File().Origin
	}
	return path.Join(s.work, n.pod(c).File().Name())
}

// park stops the static pods of a node, and takes their manifests out, so that no reboot starts them.
func (s kubeadmScript) park(n *node) (commands, stopped []string) {
	commands, s.on(n).parked = []string{s.mkdir(n)}, true
	if files := placed(n); len(files) > 0 {
		commands = append(commands, "mv --backup=numbered "+braced(files)+" "+s.work+"/")
		for _, file := range files {
			s.remove(n, file)
		}
	}
	all := n.components()
	if len(all) == 0 {
		return commands, nil
	}
	slices.Reverse(all) // an API server does not exit without etcd
	return append(commands, stopContainers(s.listContainers(all...))...), []string{"none_running " + quoted(all)}
}

func (s kubeadmScript) stop(n *node) bool {
	if n.etcdFile() == "" || n.etcdSetting("wal-dir") != "" { // a write-ahead log elsewhere would stay behind
		return false
	}
	commands, stopped := s.park(n)
	if n.service != nil {
		commands, stopped = slices.Concat(commands, []string{s.keep(n.etcdFile())}, s.hold(n, "etcd")), append(stopped, s.isHeld(n))
	}
	return s.add(n, msg.Text("Stop etcd and the control plane on this node. Running workloads are not affected."), holds(stopped, "stopped").Until(soon, "the control plane to stop"), commands...)
}

// stopped is the guard of every change to a member's files.
func (s kubeadmScript) stopped(n *node) string {
	return runbook.Guard(s.isHeld(n), "etcd runs or can start")
}

func (s kubeadmScript) isHeld(n *node) string {
	if n.service != nil {
		return "test -e " + shell.Quote(s.on(n).hold) + ` && [[ $(systemctl is-active etcd) =~ ^(inactive|failed)$ ]]`
	}
	return "test ! -e " + shell.Quote(s.etcdTarget(n)) + " && none_running etcd"
}

// etcdTarget is the file from which a node's etcd is started. A manifest may have been moved away before the plan.
func (s kubeadmScript) etcdTarget(n *node) string {
	if n.service != nil {
		return n.etcdFile()
	}
	return path.Join(s.manifests(n), path.Base(n.etcdFile()))
}

// startEtcd starts the etcd that stop has stopped, with changes to its configuration as it was then.
func (s kubeadmScript) startEtcd(n *node, text msg.Text, changes []report.Change, before ...string) bool {
	e, ok := s.editEtcd(n, changes)
	return ok && s.ask(n, text, etcdHealthy, append(before, s.launchEtcd(n, e)...)...) && s.show(n, n.etcdFile(), e)
}

// editEtcd adds to the changes of a stopped etcd's configuration those without which it must not start.
func (s kubeadmScript) editEtcd(n *node, changes []report.Change) (*edit, bool) {
	more := s.plan.etcdFlags[n]
	if n.forcesNewCluster() {
		more = append(slices.Clip(more), n.dropForce())
	}
	for _, x := range more {
		if !slices.ContainsFunc(changes, func(y report.Change) bool { return x.Flag == y.Flag }) {
			changes = append(slices.Clip(changes), x)
		}
	}
	return edited(n, n.etcdFile(), changes...)
}

func (s kubeadmScript) launchEtcd(n *node, e *edit) (commands []string) {
	source, target := path.Join(s.work, path.Base(n.etcdFile())), shell.Quote(s.etcdTarget(n))
	if n.service == nil {
		source = s.parkedAt(n, component.Etcd)
	}
	if s.place(n, s.etcdTarget(n), n.read(n.etcdFile())); len(e.script) > 0 {
		s.place(n, s.etcdTarget(n), e.result())
		commands = []string{e.sed("", source) + " > " + s.kept("etcd.new")}
		source = path.Join(s.work, "etcd.new")
	}
	if n.service != nil {
		return append(commands, "cp "+shell.Quote(source)+" "+target, s.release(n), "systemctl daemon-reload", "systemctl restart --no-block etcd")
	}
	return append(commands, "install -m 600 "+shell.Quote(source)+" "+target)
}

// isStopped reports whether a component's manifest is outside the kubelet's directory at this point of the plan.
func (s kubeadmScript) isStopped(n *node, c report.ComponentName) bool {
	return n.pod(c) != nil && (s.on(n).parked || n.pods.Held(string(c))) && (c != component.APIServer || !s.on(n).apiServer)
}

func (s kubeadmScript) resume(n *node) bool {
	var back, probes []string
	for _, c := range n.components() {
		if c != component.Etcd {
			file := n.pod(c).File()
			s.place(n, path.Join(s.manifests(n), file.Name()), n.read(file.Origin))
		}
		if c != component.Etcd && s.isStopped(n, c) {
			back, probes = append(back, s.parkedAt(n, c)), append(probes, s.probe(n, c).Command+" >/dev/null")
		}
	}
	if back == nil {
		return true
	}
	commands := []string{"mv " + braced(back) + " " + shell.Quote(s.manifests(n)+"/")}
	if s.isStopped(n, component.APIServer) { // its caches are from before the data changed
		commands = append(commands, restartKubelet)
	}
	return s.add(n, msg.Text("Start the rest of the control plane."), holds(probes, "healthy").Until(kubeletWait, "the control plane"), commands...)
}
