package recovery

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"coldplane/analyze/drift"
	"coldplane/analyze/etcddb"
	defaults "coldplane/analyze/kubeadm/render"
	"coldplane/analyze/quorum"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/redact"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/component"
	"coldplane/internal/model/podsettings"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/secrets"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A rebuiltPod is what the input shows of a pod whose manifest is lost, beside what kubeadm writes.
type rebuiltPod struct {
	draft     *corev1.Pod          // as kubeadm writes it on the node
	want      podsettings.Settings // as it is to be
	remnants  []*podsettings.Remnant
	likeNodes []*node  // whose manual changes it gets, for lack of remnants
	left      []string // settings of the remnants that are faults
}

func writeManifests(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n != nil && n.pasted && root.Component != component.Etcd && slices.Contains(staticpod.Components(), string(root.Component)) && n.cannotParse() {
		return &plan{title: msg.Sprintf("Write the manifest of %s again", root.Component), actions: []action{writeManifest{n, root.Component, nil}},
			note: msg.Sprintf("If you can, correct the line that the error names in %s.yaml instead. That keeps your manual changes.", root.Component)}
	}
	if n == nil || c.config == nil || root.Kind != report.Fault {
		return nil
	}
	if v := c.version(n); v != c.config.KubernetesVersion && (v != "" || c.config.Source == "file") { // it may be older than the cluster
		return nil
	}
	p := &plan{title: msg.Sprintf("Write the manifest of %s again", root.Component)}
	for _, name := range podOrder {
		lost := slices.DeleteFunc(c.findings(reason.ManifestInvalid), func(f *report.Finding) bool { return f.Component != name || c.where(f) != n })
		if len(lost) == 0 || n.pod(name) != nil {
			continue
		}
		if name == component.Etcd && !n.onlyDataIsStored() {
			return nil
		}
		pod, why := c.rebuildPod(n, name)
		if pod == nil {
			return refused(why)
		}
		p.actions, p.fixes = append(p.actions, writeManifest{n, name, pod}), append(p.fixes, lost...)
	}
	if !slices.Contains(p.fixes, root) {
		return nil
	}
	return p
}

// onlyDataIsStored reports whether the directory in kubeadm-config is the only one with which the cluster
// might go on. On an empty or an old one, etcd would start another cluster.
func (n *node) onlyDataIsStored() bool {
	all := n.data.Contenders
	return len(all) == 1 && all[0].Member() && all[0] == n.data.At(n.data.Kubeadm)
}

// rebuildPod returns nil and the reason if the pod would not be the old one.
func (c *cluster) rebuildPod(n *node, name report.ComponentName) (*rebuiltPod, msg.Text) {
	minor := min(max(c.kubeadmVersion(n).Minor, defaults.OldestMinor), defaults.NewestMinor)
	dir := *n.pods
	dir.Node = n.files
	draft, _ := drift.Generated(&dir, string(name), minor, c.config) // kubeadm applies a patch that the input masks
	portable, leftOut := c.portableConfig(n)
	if draft == nil || portable == "" && c.config.External() && n.service == nil && c.hasStoredConfig() {
		return nil, msg.Text("kubeadm cannot write this manifest, because the input does not have all of its configuration.")
	}
	r := &rebuiltPod{draft: draft, want: podsettings.Of(draft), remnants: podsettings.Remnants(c.engine.Ctx(n.files), string(name))}
	if name == component.Etcd {
		r.want[podsettings.Image] = c.etcdImage(n, r.want[podsettings.Image])
	}
	for _, remnant := range r.remnants {
		r.want = remnant.Over(r.want)
	}
	unknown := leftOut[name]
	if !slices.ContainsFunc(r.remnants, func(x *podsettings.Remnant) bool { return x.Source != podsettings.BrokenManifest }) {
		unknown = append(unknown, c.takeFromOthers(n, name, r)...)
	}
	for _, setting := range unknown {
		if !r.shows(setting) {
			return nil, msg.Sprintf("The new manifest would lack %s, whose value the input does not show. Copy the manifest from a backup, or add that value to one that kubeadm writes.", setting)
		}
	}
	kept := podsettings.Of(draft)
	maps.DeleteFunc(kept, func(setting, _ string) bool { return slices.Contains(leftOut[name], setting) })
	if kept.Apply(draft, nil) != nil {
		return nil, ""
	}
	if name == component.Etcd {
		return c.fitToData(n, r)
	}
	return r, ""
}

// shows reports that the node itself has the value of a setting.
func (r *rebuiltPod) shows(setting string) bool {
	return slices.ContainsFunc(r.remnants, func(x *podsettings.Remnant) bool {
		_, has := x.Settings[setting]
		return has
	})
}

// takeFromOthers gives a pod the manual changes of its peers, but nothing that names one of them. It returns those whose values are not known.
func (c *cluster) takeFromOthers(n *node, name report.ComponentName, r *rebuiltPod) (unknown []string) {
	for _, other := range c.filter(func(o *node) bool { return o != n && o.files != nil && o.pod(name) != nil }) {
		compared := known(drift.OnNode.Get(c.engine.Ctx(other.files)))
		if compared == nil || compared.Of(string(name)) == nil || compared.Of(string(name)).Want == nil || other.pod(name).Main() != 0 {
			continue
		}
		has, generated := podsettings.Of(&other.pod(name).Pod), podsettings.Of(compared.Of(string(name)).Want)
		for _, setting := range slices.Concat(has.Names(podsettings.Flag), has.Names(podsettings.Mount), has.Names(podsettings.Env)) {
			switch value := has[setting]; {
			case value == generated[setting], r.shows(setting), c.namesNode(value, other), ofOneMember(setting):
			case printable(setting, value):
				if r.want[setting] = value; !slices.Contains(r.likeNodes, other) {
					r.likeNodes = append(r.likeNodes, other)
				}
			case generated[setting] == "":
				unknown = append(unknown, setting)
			}
		}
	}
	return unknown
}

// ofOneMember reports a flag that says where one member's data is, or how that member came into the cluster.
func ofOneMember(setting string) bool {
	return strings.HasPrefix(setting, "--initial-") || slices.Contains([]string{"--data-dir", "--wal-dir", "--" + forceFlag}, setting)
}

// namesNode reports a value with the name or an address of a node.
func (c *cluster) namesNode(value string, n *node) bool {
	words := strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune("/,=[] ", r) })
	return slices.ContainsFunc(words, func(word string) bool {
		host, _, _ := strings.Cut(word, ":")
		return c.isOf(word, n) || c.isOf(host, n)
	})
}

// etcdImage is the one that runs the node's data, as far as the input shows without a pod. kubeadm would take its own version.
func (c *cluster) etcdImage(n *node, drafted string) string {
	repository := drafted[:strings.LastIndexByte(drafted, ':')+1]
	for _, other := range c.nodes {
		if pod := other.pod(component.Etcd); pod != nil {
			return pod.Spec.Containers[pod.Main()].Image
		}
	}
	version, _ := releases.Parse(c.config.KubernetesVersion)
	if tag := defaults.EtcdTag(version.Minor, c.config.KubernetesVersion, &c.config.ClusterConfiguration); tag != "" {
		return repository + tag
	}
	return drafted
}

// fitToData gives etcd's pod what its data needs.
func (c *cluster) fitToData(n *node, r *rebuiltPod) (*rebuiltPod, msg.Text) {
	image := r.want[podsettings.Image]
	_, minor, _, tagged := quorum.ParseVersion(image[strings.LastIndexByte(image, ':')+1:])
	if ran := c.etcdVersionOn(n); tagged && ran != "" {
		if _, last, _, ok := quorum.ParseVersion(ran); ok && last != minor {
			return nil, msg.Sprintf("The new manifest would start %s on the data of etcd %s. Copy the manifest from a backup, or set etcd.local.imageTag for kubeadm.", image, ran)
		}
	}
	r.leave("--" + forceFlag)
	const quota = podsettings.Flag + quotaFlag
	if size := n.data.Contenders[0].DB; r.want[quota] == "" && size != nil && size.Size > etcddb.DefaultQuota {
		r.want[quota] = strconv.FormatInt(2*size.Size, 10)
	}
	return r, ""
}

// etcdVersionOn is that of the last etcd that ran on a node, "" if nothing tells.
func (c *cluster) etcdVersionOn(n *node) string {
	if versions := known(quorum.Servers.Get(c.engine.Ctx(n.files))); len(versions) > 0 {
		return versions[0].Text
	}
	return ""
}

// leave takes a setting out that is a fault, or gives it kubeadm's value. It reports whether that changes anything.
func (r *rebuiltPod) leave(setting string) bool {
	usual, drafted := podsettings.Of(r.draft)[setting]
	if value, wanted := r.want[setting]; !wanted || drafted && value == usual {
		return false
	}
	if delete(r.want, setting); drafted {
		r.want[setting] = usual
	}
	r.left = append(r.left, setting)
	return true
}

// printable reports a setting whose value a plan may spell out. The node has the others.
func printable(setting, value string) bool {
	if strings.HasPrefix(setting, podsettings.Env) || !podsettings.Known(masked.Value(value)) || strings.Contains(value, "\n") {
		return false
	}
	if word := setting + "=" + value; strings.HasPrefix(setting, podsettings.Flag) {
		return showable(word) && !secrets.InFlag(word) && (!redact.SecretFlag(setting) || path.IsAbs(value) || value == "true" || value == "false")
	}
	return showable(value)
}

// differences returns the options of coldplane kubeadm-merge, and the settings that kubeadm alone would not write.
func (r *rebuiltPod) differences() (options string, carried []string) {
	var sources []string
	for _, remnant := range r.remnants {
		sources = append(sources, string(remnant.Source))
	}
	if sources != nil {
		options = " --from " + strings.Join(sources, ",")
	}
	drafted := podsettings.Of(r.draft)
	for _, setting := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(drafted.Names(podsettings.Flag), r.left)))) {
		if _, stays := r.want[setting]; !stays {
			options += " --remove " + optionValue(setting)
		}
	}
	for _, setting := range r.want.Names("") {
		value := r.want[setting]
		usual, isDrafted := drafted[setting]
		isUsual := isDrafted && (usual == value || !podsettings.Known(value)) || slices.Contains(defaults.CertVolumes(), strings.TrimPrefix(setting, podsettings.Mount))
		pinned := setting == podsettings.Image && r.draft.Name == staticpod.Etcd || slices.Contains(r.left, setting)
		switch {
		case isUsual && !pinned:
		case podsettings.IsWiring(setting, value) && printable(setting, value):
			options += " --set " + optionValue(setting+"="+value)
		default:
			options += " --require " + optionValue(setting)
		}
		if isAddress := setting == "--advertise-address" && usual == ""; !isUsual && !isAddress { // kubeadm finds that on the node
			carried = append(carried, setting)
		}
	}
	return options, carried
}

// optionValue quotes a word that may begin with dashes, which shell.Quote would take for a file's name.
func optionValue(word string) string {
	name := strings.TrimLeft(word, "-")
	return word[:len(word)-len(name)] + shell.Quote(name)
}

// manifest is the file as the plan leaves it.
func (r *rebuiltPod) manifest() (text string, ok bool) {
	pod := r.draft.DeepCopy()
	if r.want.Apply(pod, nil) != nil {
		return "", false
	}
	pod.APIVersion, pod.Kind = "v1", "Pod"
	content, err := yaml.Marshal(pod)
	return string(content), err == nil
}

// announcement says what the new manifest has besides kubeadm-config.
func (r *rebuiltPod) announcement(carried []string) (text msg.Text) {
	switch {
	case r.remnants == nil && r.likeNodes == nil:
		text = msg.Text("Nothing shows the old file, so add back any manual changes that it had.")
	case len(carried) == 0:
	case r.likeNodes == nil:
		text = msg.Sprintf("It keeps these settings of the old pod: %s.", msg.List(carried, 0))
	default:
		text = msg.Sprintf("It gets these settings, as on %s: %s.", names(r.likeNodes), msg.List(carried, 0))
	}
	unused := slices.DeleteFunc(podsettings.Of(r.draft).Names(podsettings.Flag), func(flag string) bool {
		_, stays := r.want[flag]
		return stays || slices.Contains(r.left, flag)
	})
	if len(unused) > 0 {
		text = msg.Sentences(text, msg.Sprintf("It does not get %s, which the old pod did not have. Check that setting in kubeadm-config, or the next upgrade adds it.", msg.List(unused, 0)))
	}
	if r.left != nil {
		text = msg.Sentences(text, msg.Sprintf("It does not get the old %s, which would be a fault.", msg.List(r.left, 0)))
	}
	return text
}

// writeManifest has kubeadm write a static pod, and carries the old pod's settings into it.
func (s kubeadmScript) writeManifest(a writeManifest) bool {
	n, file := a.node, path.Join(s.StaticPods, string(a.component))+".yaml"
	if s.manifests(n) != s.StaticPods { // kubeadm writes nowhere else
		return false
	}
	g := phase("control-plane "+strings.TrimPrefix(string(a.component), "kube-"), patches(n)...)
	switch a.component {
	case component.Etcd:
		g = phase("etcd local", patches(n)...)
	case component.ControllerManager: // without the CA's key, it signs nothing
		g.given = append(g.given, s.certificatesDir()+"ca.*")
	}
	text, options := msg.Sprintf("Write the manifest of %s from kubeadm-config.", a.component), ""
	if a.pod == nil { // the input has only text of the node
		g.merge, text = " --from manifest,mirror-pod", msg.Sentences(text, msg.Text("It keeps the settings that the node still shows of the old one."))
	} else {
		var carried []string
		g.merge, carried = a.pod.differences()
		g.before, text = s.saveContainer(g, a.pod), msg.Sentences(text, a.pod.announcement(carried))
		content, ok := a.pod.manifest()
		if !ok {
			return false
		}
		s.place(n, file, content)
	}
	if portable, _ := s.portableConfig(n); portable == "" && (s.hasStoredConfig() || n.pasted) {
		options = " --stored-only"
	}
	_, commands := s.configFile(n, options)
	commands = append(commands, s.generate(n, g)...)
	if old := n.pods.Broken(string(a.component)); old != nil && old.File.Origin != file {
		commands = append(commands, "mv --backup=numbered "+shell.Quote(old.File.Origin)+" "+s.work+"/")
		s.remove(n, old.File.Origin)
	} else if old != nil || n.pasted {
		commands = append(commands, s.keep(file))
	}
	commands = append(commands, "install -m 600 "+s.rootOf(g)+file+" "+file)
	if s.early {
		return s.add(n, text, sameContent(s.rootOf(g)+file, file), commands...)
	}
	return s.serves(n, a.component, text, append(commands, s.replacePod(n, a.component)...)...)
}

// saveContainer puts the description of the old container where coldplane kubeadm-merge reads it, unless the kubelet has removed that container.
func (s kubeadmScript) saveContainer(g generation, pod *rebuiltPod) []string {
	for _, r := range pod.remnants {
		if r.Source == podsettings.LastContainer && shell.Object(r.Container) == r.Container && !s.Docker() {
			const shown = 13 // digits, as by crictl ps
			dir, short := s.rootOf(g)+"/crictl", r.Container[:min(len(r.Container), shown)]
			return []string{"mkdir -p " + dir, "{ crictl inspect " + short + " > " + dir + "/inspect-last.json || true; }"}
		}
	}
	return nil
}

// sameContent checks that a file was installed.
func sameContent(source, file string) runbook.Check {
	return holds([]string{"cmp " + shell.Quote(source) + " " + shell.Quote(file)}, "installed")
}
