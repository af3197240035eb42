package recovery

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/running"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
)

const kubeletConfigFile = "/var/lib/kubelet/config.yaml"

// A kubeletField is one at the top of the kubelet's configuration. Its value is for double quotes in the shell.
type kubeletField struct{ name, value string }

// kubeletNeeds are the fields in which a node needs other values than the cluster has stored: without them,
// its kubelet would not start, or would end pods. A provisional file also allows for what the input does not show.
func (s kubeadmScript) kubeletNeeds(n *node, provisional bool) (fields []kubeletField) {
	if n.files == nil {
		return nil
	}
	ctx := s.engine.Ctx(n.files)
	stored := known(running.KubeletConfig.Get(ctx))
	need := func(name, value, usual string) {
		if stored != nil && stored.String("/"+name) != "" {
			usual = stored.String("/" + name)
		}
		if value != usual || provisional { // the node may not be able to read the ConfigMap yet
			fields = append(fields, kubeletField{name, value})
		}
	}
	swaps := known(host.Swaps.Get(ctx))
	if swaps == nil && provisional || swaps != nil && len(swaps.Items) > 0 && !slices.Contains(s.plan.actions, action(swapOff{n})) {
		need("failSwapOn", "false", "true")
	}
	if runtime := known(cri.OnNode.Get(ctx)); runtime != nil && runtime.SystemdCgroup != nil {
		need("cgroupDriver", map[bool]string{true: "systemd", false: "cgroupfs"}[*runtime.SystemdCgroup], "systemd")
	}
	if o := known(running.Nodes.Get(ctx)).Named(n.name); o != nil && o.Object != nil && o.Object.Status.Capacity.Pods().Value() > 0 {
		need("maxPods", strconv.FormatInt(o.Object.Status.Capacity.Pods().Value(), 10), "110")
	} else if provisional {
		need("maxPods", "$((110 + $(find /var/lib/kubelet/pods -mindepth 1 -maxdepth 1 | wc -l)))", "")
	}
	return fields
}

// setKubeletFields returns the command that sets some fields, and the sentence that announces it.
func setKubeletFields(fields []kubeletField) (command string, text msg.Text) {
	if len(fields) == 0 {
		return "", ""
	}
	var names, lines []string
	for _, f := range fields {
		names, lines = append(names, f.name), append(lines, f.name+": "+f.value)
	}
	// The new lines go first, because sed appends nothing to a line that it deletes.
	return `sed -i -E -e "1i ` + strings.Join(lines, `\\n`) + `" -e '/^(` + strings.Join(names, "|") + `):/d' ` + kubeletConfigFile,
		msg.Sprintf("It gets the values that this node needs for %s, such as for its swap and its pods.", msg.List(names, 0))
}

func (s kubeadmScript) writeKubeletConfig(a writeKubeletConfig) bool {
	n := a.node
	set, announced := setKubeletFields(s.kubeletNeeds(n, a.defaults))
	if !a.defaults {
		return s.add(n, msg.Sentences(msg.Text("Write the kubelet's configuration from the kubelet-config ConfigMap and restart the kubelet."), announced), s.kubeletHealthy(n),
			"touch "+kubeletConfigFile, "kubeadm upgrade node phase kubelet-config"+s.patchesFlag(n), set, restartKubelet)
	}
	text := msg.Sentences(msg.Text("Write a provisional configuration for the kubelet, which does not start without one."), announced)
	commands := append(s.provisionalKubeletFiles(n), set)
	if s.early {
		return s.add(n, text, exists(kubeletConfigFile), commands...)
	}
	return s.serves(n, component.APIServer, text, append(commands, restartKubelet)...)
}

// provisionalKubeletFiles writes those of the kubelet's files that are lost, and replaces none.
// The configuration is the cluster's if the node's database has it, and else kubeadm's default.
func (s kubeadmScript) provisionalKubeletFiles(n *node) []string {
	_, commands := s.configFile(n, " --kubelet")
	g := phase("kubelet-start", patches(n)...)
	target := `"` + path.Dir(kubeletConfigFile) + `/${f##*/}"`
	install := "for f in " + s.rootOf(g) + path.Dir(kubeletConfigFile) + "/*; do test -s " + target + ` || install -D -m 644 "$f" ` + target + "; done"
	s.needCommand(n, "coldplane kubeadm-merge") // that release has --kubelet
	s.require(n, runbook.Guard("test ! -s "+kubeletConfigFile, "a file has changed: collect again"))
	return slices.Concat(commands, s.draft(g), []string{install})
}
