package recovery

import (
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/drift"
	defaults "coldplane/analyze/kubeadm/render"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/advice/upgradeflags"
	"coldplane/internal/model/component"
	"coldplane/internal/model/podsettings"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// finishUpgrade brings the other nodes to the version that kubeadm upgrade apply has stored.
func finishUpgrade(c *cluster, _ *report.Finding) *plan {
	if c.config == nil {
		return nil
	}
	target, _ := running.Target(c.config.KubernetesVersion)
	behind := c.filter(func(n *node) bool {
		v, ok := releases.Parse(c.version(n))
		return ok && v.Less(target) && target.Minor-v.Minor <= 1
	})
	via := c.healthyMember(nil)
	if len(behind) == 0 || via == nil {
		return nil
	}
	p := &plan{title: msg.Sprintf("Finish the upgrade to %s on %s", c.config.KubernetesVersion, names(behind)), actions: []action{saveSnapshot{via, true}}}
	for _, n := range behind {
		manual := c.manualChanges(n, target)
		if manual.vital != nil {
			return refused(msg.Sprintf("The upgrade of %s would undo the manual change of %s. Put it into kubeadm-config or a patch, then collect and analyze again.", n.name, msg.List(manual.vital, 0)))
		}
		p.actions = append(p.actions, upgradeNode{n, c.config.KubernetesVersion, manual})
	}
	return p
}

// manualChanges are those of a node that kubeadm upgrade would undo.
type manualChanges struct {
	patches     map[string][]patchOperation // by component; they keep what was added
	kept        []string
	lost, vital []string // the others
}

// A patchOperation is one of RFC 6902.
type patchOperation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value"`
}

func (c *cluster) manualChanges(n *node, target releases.Version) *manualChanges {
	m, ctx := &manualChanges{patches: map[string][]patchOperation{}}, c.engine.Ctx(n.files)
	if compared := known(drift.OnNode.Get(ctx)); compared != nil {
		for _, x := range compared.Components {
			for _, change := range x.Edits {
				m.add(x, change, target)
			}
		}
	}
	if kubelet := known(drift.Kubelet.Get(ctx)); kubelet != nil {
		for _, change := range kubelet.Changes {
			m.lost = append(m.lost, change.Item)
		}
	}
	return m
}

func (m *manualChanges) add(x *drift.Component, change defaults.Change, target releases.Version) {
	if operations := keeping(x, change, target); operations != nil {
		m.patches[x.Name], m.kept = append(m.patches[x.Name], operations...), append(m.kept, change.Item)
	} else if _, vital := defaults.LossMessage(x.Name, change); vital {
		m.vital = append(m.vital, change.Item)
	} else if !drift.Skip(x.Name, change) {
		m.lost = append(m.lost, change.Item)
	}
}

// keeping is the patch for a flag or a mount that was added by hand, and nil for any other change.
func keeping(x *drift.Component, change defaults.Change, target releases.Version) []patchOperation {
	const container = "/spec/containers/0"
	switch {
	case change.Want != "":
	case change.Kind == defaults.FlagChange:
		name := strings.TrimPrefix(change.Item, podsettings.Flag)
		if presence, _ := releases.Flag(x.Name, name, target.Minor); (presence != releases.Removed || x.Name == string(component.Etcd)) && len(x.Pod.FlagAll(name)) == 1 && printable(change.Item, change.Have) {
			return []patchOperation{{"add", container + "/command/-", change.Item + "=" + change.Have}}
		}
	case change.Kind == defaults.MountChange:
		for _, mount := range x.Pod.Spec.Containers[x.Pod.Main()].VolumeMounts {
			i := slices.IndexFunc(x.Pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name && v.HostPath != nil })
			if "mount "+mount.MountPath == change.Item && i >= 0 && printable(podsettings.Mount, mount.Name+" "+change.Have) {
				return []patchOperation{{"add", container + "/volumeMounts/-", mount}, {"add", "/spec/volumes/-", x.Pod.Spec.Volumes[i]}}
			}
		}
	}
	return nil
}

// newDefaults says what kubeadm of the target writes differently by itself.
func (c *cluster) newDefaults(n *node, target releases.Version) (text msg.Text) {
	ctx := c.engine.Ctx(n.files)
	compared := known(drift.OnNode.Get(ctx))
	if compared == nil || !defaults.Known(target.Minor) {
		return msg.Text("kubeadm's own flags may change too.")
	}
	var changed []string
	namesPort := false
	for _, x := range compared.Components {
		was := defaults.Pods(x.Minor, "", &c.config.ClusterConfiguration, compared.Host)[x.Name]
		is := defaults.Pods(target.Minor, "", &c.config.ClusterConfiguration, compared.Host)[x.Name]
		if was != nil && is != nil {
			changed = append(changed, changedSettings(was, is)...)
			namesPort = namesPort || len(was.Spec.Containers[0].Ports) < len(is.Spec.Containers[0].Ports)
		}
	}
	if slices.Sort(changed); changed != nil {
		text = msg.Sprintf("The new kubeadm has other defaults for %s.", msg.List(slices.Compact(changed), 0))
	}
	if namesPort {
		text = msg.Sentences(text, msg.Text("The probes then refer to their port by name (port: probe-port)."))
	}
	if _, err := n.files.Stat(kubelet.InstanceConfigPath); err != nil && target.AtLeast(1, 34, 0) {
		text = msg.Sentences(text, msg.Text("The runtime's socket moves from the kubelet's flag --container-runtime-endpoint to containerRuntimeEndpoint in instance-config.yaml."))
	}
	return text
}

// newEtcd says what the upgrade does to a member in a static pod, and is "" for any other.
func (c *cluster) newEtcd(n *node, target releases.Version) (text msg.Text) {
	pod := n.pod(component.Etcd)
	if pod == nil || c.config.External() {
		return ""
	}
	if tag := defaults.EtcdTag(target.Minor, c.config.KubernetesVersion, &c.config.ClusterConfiguration); tag != "" && tag != pod.ImageTag() {
		text = msg.Sprintf("etcd goes from %s to %s.", pod.ImageTag(), tag)
	}
	if _, hasJoined := pod.Flag("initial-cluster-state"); hasJoined {
		text = msg.Sentences(text, msg.Text("kubeadm resets --initial-cluster and --initial-cluster-state, which a member with data ignores."))
	}
	return text
}

// changedSettings names the settings, other than the image, in which two pods differ.
func changedSettings(was, is *corev1.Pod) []string {
	before, after := podsettings.Of(was), podsettings.Of(is)
	return slices.DeleteFunc(union(before.Names(""), after.Names("")), func(name string) bool { return name == podsettings.Image || before[name] == after[name] })
}

func (s kubeadmScript) upgradeNode(a upgradeNode) bool {
	n := a.node
	version, _ := releases.Parse(a.version)
	text := msg.Sprintf("Upgrade the control plane of this node. Install kubeadm %s first, or the command fails.", a.version)
	text = msg.Sentences(text, msg.Text("That changes the images, renews the certificates and writes the kubelet's configuration again."), s.newDefaults(n, version), s.newEtcd(n, version))
	commands := []string{runbook.Guard(`test "$(kubeadm version -o short)" = `+shell.Quote(a.version), "install kubeadm "+a.version+" first"),
		s.mkdir(n), "cp -a " + shell.Quote(s.manifests(n)) + " " + s.work + "/"}
	flags := upgradeflags.Of(s.engine.Ctx(n.files))
	if a.manual.kept != nil {
		dir := s.kept("patches")
		if commands = append(commands, "mkdir -p "+dir); flags.Patches != "" {
			commands = append(commands, "cp -RL "+shell.Quote(flags.Patches+"/.")+" "+dir)
		}
		for _, name := range n.components() {
			if operations := a.manual.patches[string(name)]; operations != nil {
				patch, _ := json.Marshal(operations) // the types of a pod always encode
				commands = append(commands, "echo "+shell.Quote(string(patch))+" > "+dir+"/"+string(name)+"zz-manual+json.json")
			}
		}
		flags.Patches, text = dir, msg.Sentences(text, msg.Sprintf("Patches keep these manual changes: %s.", msg.List(a.manual.kept, 0)))
	}
	if a.manual.lost != nil {
		text = msg.Sentences(text, msg.Sprintf("These manual changes are lost: %s.", msg.List(a.manual.lost, 0)))
	}
	upgraded := s.probe(n, component.APIServer)
	upgraded = upgraded.SeenBy(upgraded)
	upgraded.Command = "grep -q " + shell.Quote("image: .*:"+a.version) + " " + shell.Quote(s.manifests(n)+"/kube-apiserver.yaml") + " && " + upgraded.Command
	return s.add(n, text, upgraded, append(commands, "kubeadm upgrade node"+flags.For(version.Minor))...)
}

// patchesFlag is for a phase of kubeadm upgrade.
func (s kubeadmScript) patchesFlag(n *node) string {
	if n.files == nil {
		return ""
	}
	return upgradeflags.Of(s.engine.Ctx(n.files)).For(0)
}
