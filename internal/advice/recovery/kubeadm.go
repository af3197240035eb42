package recovery

import (
	"cmp"
	"net"
	"path"
	"slices"
	"strconv"

	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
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
		return s.moveAside(a)
	case swapOff:
		return s.swapOff(a.node)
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
		return s.await(a, s.probe(a.node, a.component), msg.Sprintf("Wait until %s is healthy.", a.component))
	case awaitAnswer:
		return s.await(await{a.node, component.Etcd}, etcdAnswers, msg.Text("Wait until etcd answers."))
	case ahead:
		s.early = true
		defer func() { s.early = false }()
		return s.render(a.action)
	case storeConfig:
		return s.storeConfig(a)
	case upgradeNode:
		return s.upgradeNode(a)
	}
	return s.renderNeeds(a) || s.renderCredentials(a) || s.renderEtcd(a) || s.renderRescue(a) || s.renderProcedures(a) || s.renderHost(a) || s.renderAddress(a) || s.renderAddOns(a) || s.renderAPI(a)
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

// await also asks for the values that early edits have set.
func (s kubeadmScript) await(a await, c check, text msg.Text) bool {
	if a.component != component.Etcd {
		s.add(a.node, text, c)
	} else if !s.ask(a.node, text, c) {
		return false
	}
	for _, effect := range s.on(a.node).awaited {
		if effect.of == a.component && s.last().Node == a.node.name {
			s.last().Check = s.last().Check.After(effect.condition)
		}
	}
	return true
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
	if s.early {
		return len(names) == 0 || s.add(a.node, text, s.kubeletHealthy(a.node), commands...)
	}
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
