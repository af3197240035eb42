package recovery

import (
	"cmp"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/advice/upgradeflags"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/patchdir"
	"coldplane/internal/model/podfiles"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// kubeadmScript writes steps for nodes of kubeadm, whose etcd is a static pod or a systemd service.
type kubeadmScript struct{ *script }

func (s kubeadmScript) render(a action) bool {
	switch a := a.(type) {
	case editFile:
		return s.editFile(a)
	case moveAside:
		return s.add(a.node, msg.Sprintf("Move %s out of the manifest directory. The kubelet reads every file there, whatever its name.", path.Base(a.file)),
			exists(s.work+"/"+path.Base(a.file)), s.mkdir(a.node), "mv --backup=numbered "+shell.Quote(a.file)+" "+s.work+"/", restartKubelet)
	case placeManifests:
		return s.placeManifests(a)
	case confirmFault:
		return s.confirmFault(a)
	case writeManifest:
		return s.writeManifest(a)
	case writeKubeletConfig:
		return s.writeKubeletConfig(a)
	case startService:
		return s.startService(a)
	case restart:
		return s.restart(a)
	case await:
		return s.serves(a.node, a.component, msg.Sprintf("Wait until %s is healthy.", a.component))
	case storeConfig:
		return s.storeConfig(a)
	case upgradeNode:
		return s.serves(a.node, component.APIServer, msg.Sprintf("Upgrade the control plane of this node. Install kubeadm %s first, or the command fails.", a.version),
			runbook.Guard(`test "$(kubeadm version -o short)" = `+shell.Quote(a.version), "install kubeadm "+a.version+" first"), s.mkdir(a.node), "cp -a "+shell.Quote(s.manifests(a.node))+" "+s.work+"/", "kubeadm upgrade node"+s.upgradeFlags(a.node, a.version))
	}
	return s.renderNeeds(a) || s.renderCredentials(a) || s.renderEtcd(a) || s.renderRescue(a) || s.renderProcedures(a) || s.renderRepair(a) || s.renderHost(a) || s.renderAddress(a) || s.renderAddOns(a) || s.renderAPI(a)
}

// restartKubelet also makes it forget the back-off of crashing containers.
const restartKubelet = "systemctl restart kubelet"

// curl asks a component of the node itself, which a proxy cannot reach.
const curl = "curl -fs -m 5 --noproxy '*' "

// kubeletHealthy asks the kubelet of a node at the address that it is configured with.
func (s kubeadmScript) kubeletHealthy(n *node) check {
	host, number := "127.0.0.1", "10248"
	if n.files != nil {
		settings := s.settings(n, component.Kubelet)
		if x := settings.Last("healthzBindAddress", "healthz-bind-address"); x != nil && specific(x.Value) {
			host = x.Value
		}
		if x := settings.Last("healthzPort", "healthz-port"); x != nil && port(x.Value) {
			number = x.Value
		}
	}
	return prints(curl+shell.Quote("http://"+net.JoinHostPort(host, number)+"/healthz"), "ok").Until(2*soon, "the kubelet")
}

// specific reports an address that is no wildcard.
func specific(address string) bool {
	ip := net.ParseIP(address)
	return ip.IsGlobalUnicast() || ip.IsLoopback()
}

// flag is a component's address or port on a node, or else a default.
func (n *node) flag(c report.ComponentName, name, otherwise string) string {
	value, edited := n.edited[flagOf{c, name}]
	if pod := n.pod(c); pod != nil && !edited {
		if f, ok := pod.Flag(name); ok && !f.Dynamic {
			value = f.Value
		}
	}
	if specific(value) || port(value) {
		return value
	}
	return otherwise
}

// ownServer is kubectl's option for the node's own API server, "" if its address is not known.
func ownServer(n *node) string {
	address := n.flag(component.APIServer, "advertise-address", "")
	if address == "" {
		return ""
	}
	return " --server " + shell.Quote("https://"+net.JoinHostPort(address, n.flag(component.APIServer, "secure-port", "6443")))
}

func (s kubeadmScript) manifests(n *node) string { return cmp.Or(n.pods.Path, s.StaticPods) }

// serves adds a step whose check is that a component of the node is healthy.
func (s kubeadmScript) serves(n *node, c report.ComponentName, text msg.Text, commands ...string) bool {
	if c == component.Etcd {
		return s.ask(n, text, s.probe(n, c), commands...)
	}
	return s.add(n, text, s.probe(n, c), commands...)
}

// probe asks a component of a node for its health.
func (s kubeadmScript) probe(n *node, c report.ComponentName) check {
	local := func(defaultPort string) check {
		url := "https://" + net.JoinHostPort(n.flag(c, "bind-address", "127.0.0.1"), n.flag(c, "secure-port", defaultPort)) + "/healthz"
		return prints(curl+"-k "+shell.Quote(url), "ok").Until(kubeletWait, string(c))
	}
	switch c {
	case component.Etcd:
		return etcdHealthy
	case component.Kubelet:
		return s.kubeletHealthy(n)
	case component.Runtime:
		if s.Docker() {
			return active("docker")
		}
		return prints(s.Crictl()+" version", "RuntimeName").Until(2*soon, "the container runtime")
	case component.Scheduler:
		return local("10259")
	case component.ControllerManager:
		return local("10257")
	case component.APIServer:
		if s.plan.stalledBy != "" { // it cannot become ready
			return exists(path.Join(s.manifests(n), staticpod.APIServer+".yaml"))
		}
		server := "" // the kubeconfig may name a load balancer, or a virtual IP that needs this API server
		if len(s.controlPlanes()) > 1 || len(podfiles.Users(n.pods, kubeconfigs...)) > 0 {
			server = ownServer(n)
		}
		return prints(s.Kubectl()+server+" get --raw /readyz", "ok").Until(kubeletWait, "kube-apiserver")
	}
	return active(s.Unit(c))
}

func port(s string) bool {
	n, err := strconv.ParseUint(s, 10, 16)
	return err == nil && n > 0
}

func (s kubeadmScript) editFile(a editFile) bool {
	n, file := a.node, a.changes[0].Path
	e, ok := edited(n, file, a.changes...)
	if !ok || len(e.script) == 0 {
		return false
	}
	reload, ok := s.reload(n, a.component, file)
	if !ok {
		return false
	}
	commands := append([]string{s.mkdir(n), s.keep(file), e.sed("-i", file)}, reload...)
	text := msg.Sentences(msg.Sprintf("Edit %s. Then %s restarts.", file, a.component), a.lost())
	n.noteEdits(a.component, a.changes)
	c := s.probe(n, a.component)
	if a.component == component.Etcd { // it is not healthy without quorum, or while an alarm is set
		c = etcdAnswers
	}
	if len(reload) == 0 && n.is(a.component, health.Up, health.Failing) { // the old process answers until the kubelet replaces it
		if c = c.SeenBy(c); e.shows != "" {
			c.Command = "[[ $(" + arguments(a.component) + ") == *" + shell.Quote(strings.TrimLeft(e.shows, "-")) + "* ]] && " + c.Command
		} else {
			c.Command = lacks(arguments(a.component), strings.TrimLeft(e.drops, "-")) + " && " + c.Command
		}
	}
	if a.component == component.Etcd {
		return s.ask(n, text, c, commands...) && s.show(n, file, e)
	}
	return s.add(n, text, c, commands...) && s.show(n, file, e)
}

// arguments prints the command lines of a component, and fails if it does not run.
func arguments(c report.ComponentName) string {
	const comm = 15 // bytes that Linux keeps of a program's name
	return "ps -wwo args= -C " + string(c)[:min(len(c), comm)]
}

// unit is the systemd unit of a component on a node, "" for a static pod.
func (s kubeadmScript) unit(n *node, c report.ComponentName) string {
	if c == component.Etcd && n.service == nil {
		return ""
	}
	return s.Unit(c)
}

func (s kubeadmScript) startService(a startService) bool {
	unit := s.unit(a.node, a.component)
	text := startText(unit)
	if unit != "" && a.component == component.Etcd { // systemd would wait until there is quorum
		return s.ask(a.node, text, etcdAnswers, "systemctl start --no-block "+unit)
	}
	return unit != "" && s.add(a.node, text, active(unit), a.command()+" "+unit)
}

func (s kubeadmScript) restart(a restart) bool {
	checked := component.APIServer
	if len(a.components) > 0 && !slices.Contains(a.components, checked) {
		checked = a.components[0]
	}
	names, commands := s.restarting(a)
	text := msg.Sprintf("Restart %s.", msg.List(names, 0))
	if a.node.pasted && s.Runtime == "" {
		text = msg.Sentences(text, msg.Text("With Docker, use docker restart on their containers instead."))
	}
	return len(names) == 0 || s.serves(a.node, checked, text, commands...)
}

// restarting returns the pods of a restart, and its commands.
func (s kubeadmScript) restarting(a restart) (names, commands []string) {
	if names = strs(a.components); names != nil {
		commands = []string{s.listContainers(a.components...)}
	}
	for _, pod := range podfiles.Users(a.node.pods, a.changed...) { // they read their kubeconfig only once
		selector := " --label " + shell.Quote("io.kubernetes.pod.namespace="+cmp.Or(pod.Namespace, "default"))
		if s.Docker() {
			names, commands = append(names, pod.Name), append(commands, "docker ps -q --filter "+shell.Quote("name=k8s_.*_"+pod.Name+"-"))
			continue
		} else if suffix := s.podSuffix(a.node); suffix != "" {
			selector += " --label " + shell.Quote("io.kubernetes.pod.name="+pod.Name+"-"+suffix)
		} else if len(pod.Spec.Containers) > 0 {
			selector += " --name " + shell.Quote("^"+pod.Spec.Containers[0].Name+"$")
		} else {
			continue
		}
		names, commands = append(names, pod.Name), append(commands, "crictl ps -q"+selector)
	}
	return names, stopContainers(commands...)
}

// configFile is the ClusterConfiguration for kubeadm's --config, which works without an API server.
// write is the command that makes it, "" if an earlier step on the node has.
func (s kubeadmScript) configFile(n *node, options string) (file string, write []string) {
	file = s.kept("kubeadm.yaml")
	if s.on(n).config && options == "" {
		return file, nil
	}
	s.on(n).config = true
	if n.pasted {
		write = []string{hasCAKey}
	}
	return file, append(write, s.mkdir(n), "coldplane kubeadm-config /"+options+" --out "+file)
}

// options are the flags of coldplane kubeadm-config that make an edit.
func (e configEdit) options() (s string) {
	if e.dataDir != "" {
		s += " --etcd-data-dir " + shell.Quote(e.dataDir)
	}
	for _, name := range e.names {
		s += " --add-cert-san " + shell.Quote(name)
	}
	for _, c := range e.flags {
		flag := string(e.component) + ":" + c.Flag
		if c.Op != report.RemoveFlag {
			flag += "=" + c.Value
		}
		s += " --" + string(c.Op) + "-arg " + shell.Quote(flag)
	}
	return s
}

func (s kubeadmScript) storeConfig(a storeConfig) bool {
	get := s.Kubectl() + " -n kube-system get configmap kubeadm-config -o "
	stored := get + "jsonpath='{.data}'"
	c := storedDataDir(get, a.dataDir)
	switch last := len(a.flags) - 1; {
	case len(a.names) > 0:
		c.Expect = a.names[0]
	case last >= 0 && a.flags[last].Op != report.RemoveFlag:
		c.Expect = a.flags[last].Value
	case last >= 0:
		c = prints("out=$("+stored+`) && [[ ! $out =~ [^[:alnum:]-]`+shell.Quote(a.flags[last].Flag)+`[^[:alnum:]-] ]] && echo removed`, "removed")
	}
	file, write := s.configFile(a.node, a.options())
	before := s.kept("kubeadm-config.before.yaml") // an earlier step or plan may have saved it
	text := msg.Text("Make the same change in the kubeadm-config ConfigMap, or the next upgrade undoes it.")
	if a.dataDir != "" {
		text = msg.Sprintf("Set etcd.local.dataDir to %s in the kubeadm-config ConfigMap, so that the next upgrade keeps it.", a.dataDir)
	}
	return s.add(a.node, text, c,
		append(write, "{ test -s "+before+" || "+get+"yaml > "+before+"; }", "kubeadm init phase upload-config kubeadm --config "+file)...)
}

func (s kubeadmScript) writeManifest(a writeManifest) bool {
	n := a.node
	if s.manifests(n) != s.StaticPods { // kubeadm writes nowhere else
		return false
	}
	phase := "control-plane " + strings.TrimPrefix(string(a.component), "kube-")
	if a.component == staticpod.Etcd {
		phase = "etcd local"
	}
	file, commands := s.configFile(n, "")
	if old := n.pods.Broken(string(a.component)); old != nil {
		commands = append(commands, s.keep(old.File.Origin))
	} else if n.pasted { // kubeadm refuses to replace a file that it cannot parse
		commands = append(commands, "mv --backup=numbered "+path.Join(s.StaticPods, string(a.component))+".yaml "+s.work+"/")
	}
	commands = append(commands, "kubeadm init phase "+phase+" --config "+file)
	commands = append(commands, s.replacePod(n, a.component)...)
	return s.serves(n, a.component, msg.Sprintf("Write the manifest of %s from kubeadm-config. Add back any manual changes that the old file had.", a.component), commands...)
}

const kubeletConfigFile = "/var/lib/kubelet/config.yaml"

func (s kubeadmScript) writeKubeletConfig(a writeKubeletConfig) bool {
	n := a.node
	if a.defaults {
		return s.serves(n, component.APIServer, msg.Text("Start the kubelet with kubeadm's default configuration, so that the API server comes back."), append(s.defaultKubeletConfig(n), restartKubelet)...)
	}
	return s.add(n, msg.Text("Write the kubelet's configuration from the kubelet-config ConfigMap and restart the kubelet."), s.kubeletHealthy(n),
		"touch "+kubeletConfigFile, "kubeadm upgrade node phase kubelet-config"+s.upgradeFlags(n, ""), restartKubelet)
}

// defaultKubeletConfig also writes the kubelet's other files from kubeadm, where they are lost.
func (s kubeadmScript) defaultKubeletConfig(n *node) []string {
	_, commands := s.configFile(n, "")
	var given []string
	for _, patch := range patchdir.Of(n.files).Files {
		given = append(given, patch.Origin)
	}
	root, phase := s.staged("kubelet-start", given)
	target := `"` + path.Dir(kubeletConfigFile) + `/${f##*/}"`
	install := "for f in " + root + path.Dir(kubeletConfigFile) + "/*; do test -s " + target + ` || install -D -m 644 "$f" ` + target + "; done"
	s.require(n, runbook.Guard("test ! -s "+kubeletConfigFile, "a file has changed: collect again"))
	return slices.Concat(commands, phase, []string{install})
}

// upgradeFlags are those of kubeadm upgrade on a node. Without a version they are for a phase, which makes no preflight checks.
func (s kubeadmScript) upgradeFlags(n *node, version string) string {
	if n.files == nil {
		return ""
	}
	v, _ := releases.Parse(version)
	return upgradeflags.Of(s.engine.Ctx(n.files)).For(v.Minor)
}

// staged runs a phase of kubeadm init with a new directory as its root, so that it neither
// sees nor changes the node's files, apart from copies of those that it is given.
func (s kubeadmScript) staged(phase string, given []string) (root string, commands []string) {
	root = s.work + "/" + strings.ReplaceAll(phase, " ", "-")
	commands = []string{"install -D -t " + root + " " + s.kept("kubeadm.yaml")}
	if len(given) > 0 {
		commands = append(commands, "cp --parents "+quoted(given)+" "+root)
	}
	return root, append(commands, "kubeadm init phase "+phase+" --rootfs "+root+" --config /kubeadm.yaml")
}
