package recovery

import (
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/runtimes"
	"coldplane/internal/text/msg"
)

// programs are those that a node may lack. Each says how to get it, unless a package has its name.
var programs = map[string]msg.Text{
	"coldplane": msg.Text("If coldplane is missing, copy it to /usr/local/bin or /opt/bin."),
	"crictl":    msg.Text("crictl is in the package cri-tools."),
	"etcdctl":   msg.Text("etcdctl is in etcd's release archive."),
	"etcdutl":   msg.Text("etcdutl is in etcd's release archive."),
	"ps":        msg.Text("ps is in the package procps."),
	"curl":      "", "kubeadm": "", "kubectl": "", "openssl": "",
}

// frame puts a plan's steps behind a preflight check for each of their nodes. Those checks are
// derived from the steps, so that no action can forget one.
func (s *script) frame() bool {
	checks, told := &script{}, map[string]bool{}
	for _, n := range s.nodesInUse() {
		u, ok := usageOf(s.codeOn(n))
		if !ok {
			return false
		}
		if slices.Contains(u.calls, listPods) {
			u.calls = append(u.calls, "crictl")
		}
		if s.Rancher() { // etcdctlOn checks it, and says how to get it there
			u.calls = slices.DeleteFunc(u.calls, func(name string) bool { return name == "etcdctl" })
		}
		text := msg.Text("Check the preconditions. Nothing is stopped yet.")
		for _, name := range u.programs() {
			if !told[name] {
				text, told[name] = msg.Sentences(text, programs[name]), true
			}
		}
		checks.add(n, text, check{}, s.preflight(n, u)...)
		checks.as(runbook.Preconditions)
	}
	s.steps = append(checks.steps, s.steps...)
	return true
}

// codeOn is all that the steps of a node run.
func (s *script) codeOn(n *node) string {
	return runbook.Code(slices.DeleteFunc(slices.Clone(s.steps), func(x runbook.Step) bool { return x.Node != n.name }))
}

// nodesInUse are those of the steps, in the order of their first.
func (s *script) nodesInUse() (all []*node) {
	for _, step := range s.steps {
		if n := s.node(step.Node); !slices.Contains(all, n) {
			all = append(all, n)
		}
	}
	return all
}

// programs returns the calls of programs that a node may lack, sorted.
func (u usage) programs() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(programs)), func(name string) bool { return !slices.Contains(u.calls, name) })
}

// preflight returns the commands that check a node, its programs and its files.
func (s *script) preflight(n *node, u usage) (commands []string) {
	for _, b := range s.plan.blanks {
		commands = append(commands, b.Filled())
	}
	if name := s.hostname(n); name != "" {
		commands = append(commands, runbook.Guard(`test "$(uname -n)" = `+shell.Quote(name), "this is not "+name))
	}
	if names := u.programs(); len(names) > 0 {
		commands = append(commands, "hash "+strings.Join(names, " "))
	}
	if slices.Contains(u.calls, "kubeadm") {
		commands = append(commands, s.sameKubeadm(n)...)
	}
	if socket := s.runtimeSocket(n); socket != "" && slices.Contains(u.calls, "crictl") {
		commands = append(commands, "export CONTAINER_RUNTIME_ENDPOINT="+shell.Quote(socket))
	}
	if slices.Contains(u.calls, listPods) {
		if n.is(component.Runtime, health.Up) && s.root().Component != component.Runtime {
			commands = append(commands, "crictl version >/dev/null")
		}
		commands = append(commands, s.defineListPods(n))
	}
	if old := s.on(n).unchanged; len(old) > 0 {
		commands = append(commands, runbook.Guard(strings.Join(old, " && "), "a file has changed: collect again"))
	}
	sameSnapshots := s.sameSnapshots(n, u.paths)
	files := slices.DeleteFunc(u.paths, func(file string) bool {
		return !slices.Contains(s.on(n).reads, file) && !n.has(file) || slices.ContainsFunc(s.on(n).unchanged, func(c string) bool { return strings.Contains(c, shell.Quote(file)) })
	})
	if byDir := map[string][]string{}; len(files) > 0 {
		for _, file := range files {
			byDir[path.Dir(file)] = append(byDir[path.Dir(file)], file)
		}
		list := "ls"
		for _, dir := range slices.Sorted(maps.Keys(byDir)) {
			list += " " + braced(byDir[dir])
		}
		commands = append(commands, list+" >/dev/null")
	}
	return slices.Concat(commands, sameSnapshots, s.on(n).conditions)
}

// runtimeSocket is the one for crictl on a node of kubeadm, "" if crictl finds it by itself. A node that was not collected is taken to be like the first.
func (s *script) runtimeSocket(n *node) string {
	if n.files == nil {
		n = s.first(func(o *node) bool { return o.files != nil })
	}
	if d, _ := s.root().Defect.(defect.WrongAddress); n == nil || !s.Kubeadm || path.IsAbs(d.Dialed) { // the plan corrects that socket
		return ""
	}
	return runtimes.ForCrictl(s.engine.Ctx(n.files))
}

// needCommand has the preflight check try a subcommand that an older release of its program lacks.
func (s *script) needCommand(n *node, command string) {
	s.require(n, runbook.Guard(command+" --help | grep -q '"+command+"'", "this release is too old"))
}

// require adds commands to the preflight check of a node.
func (s *script) require(n *node, commands ...string) {
	for _, c := range commands {
		if !slices.Contains(s.on(n).conditions, c) {
			s.on(n).conditions = append(s.on(n).conditions, c)
		}
	}
}

// hostname is what uname -n prints on a node, "" if that is not known.
func (c *cluster) hostname(n *node) string {
	if n.files == nil {
		return ""
	}
	if name, err := os.Hostname(); n.files.Live && err == nil && shell.Object(name) == name {
		return name
	}
	// /etc/hostname does not count, because DHCP or cloud-init may set another name.
	if m := known(host.Machine.Get(c.engine.Ctx(n.files))); m != nil && shell.Object(m.Hostname) == m.Hostname {
		return m.Hostname
	}
	return ""
}

// has reports whether the evidence shows a regular file on the node.
func (n *node) has(file string) bool {
	if n.files == nil {
		return false
	}
	f, err := n.files.Stat(file)
	return err == nil && f.Mode.IsRegular()
}

// listPods is the shell function that prints the IDs of the running containers of some static pods.
const listPods = "running"

// Running prints the IDs of the running containers of some static pods.
func (s *script) Running(names ...string) string {
	if !s.Kubeadm || s.Docker() {
		return s.Platform.Running(names...)
	}
	return listPods + " " + strings.Join(names, " ")
}

// defineListPods selects by the pod's name too where the runtime shows how the kubelet names static pods.
// A wrong name would make a container that runs look stopped.
func (s *script) defineListPods(n *node) string {
	if s.Docker() {
		return listPods + `() { for c; do docker ps -q --filter "name=k8s_${c}_.*_kube-system_" || return; done; }`
	}
	selector := shell.InKubeSystem
	if suffix := s.podSuffix(n); suffix != "" {
		selector += ` --label "io.kubernetes.pod.name=$c-` + suffix + `"`
	}
	return listPods + `() { for c; do crictl ps -q --name "^$c\$"` + selector + ` || return; done; }`
}

// podSuffix is the node's name in the names of its static pods. It is "" if that is not known, or if
// a pod is not named after its container.
func (c *cluster) podSuffix(n *node) (suffix string) {
	if n.files == nil {
		return ""
	}
	for _, e := range n.pods.Entries {
		if p := e.Pod; p != nil && e.Ignored == "" && p.Component() != "" && p.Name != p.Component() {
			return ""
		}
	}
	runtime := known(cri.OnNode.Get(c.engine.Ctx(n.files)))
	if runtime == nil {
		return ""
	}
	for _, box := range runtime.Sandboxes {
		for _, name := range n.components() {
			if rest, ok := strings.CutPrefix(box.Pod, string(name)+"-"); ok && box.ConfigSource == "file" {
				if suffix != "" && rest != suffix || shell.Object(rest) != rest { // the node was renamed
					return ""
				}
				suffix = rest
			}
		}
	}
	return suffix
}
