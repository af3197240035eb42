package recovery

import (
	"encoding/json"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/host"
	"coldplane/analyze/releases"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/patchdir"
	"coldplane/internal/model/podsettings"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// This file has all that a plan gives to kubeadm or takes from it. kubeadm writes into the work directory,
// and coldplane kubeadm-merge compares that with the node before anything is installed.

// A generation is one run of kubeadm in a root directory of its own.
type generation struct {
	name    string   // of that directory
	command string   // kubeadm's, without its root and its configuration
	given   []string // shell words for the node's files of which it gets copies
	before  []string // further commands that fill the directory
	merge   string   // options of coldplane kubeadm-merge, each after a space
}

// phase is the generation of a phase of kubeadm init.
func phase(name string, given ...string) generation {
	g := generation{name: strings.ReplaceAll(name, " ", "-"), command: "kubeadm init phase " + name}
	for _, file := range given {
		g.given = append(g.given, shell.Quote(file))
	}
	return g
}

func (s kubeadmScript) rootOf(g generation) string { return s.work + "/" + g.name }

// draft runs kubeadm, which sees and changes none of the node's files. It follows configFile.
func (s kubeadmScript) draft(g generation) []string {
	root := s.rootOf(g)
	var commands []string
	if len(g.given) > 0 { // with -p, this fails in coreutils 9.1
		commands = []string{"mkdir -p " + root, "cp -RL --parents " + strings.Join(g.given, " ") + " " + root}
	}
	commands = append(commands, "install -D -t "+root+" "+s.kept("kubeadm.yaml")) // only what kubeadm writes is newer
	return slices.Concat(commands, g.before, []string{g.command + " --rootfs " + root + " --config /kubeadm.yaml"})
}

// generate is draft for files that take the place of others. The commands that install them must follow in the same step.
func (s kubeadmScript) generate(n *node, g generation) []string {
	s.needCommand(n, "coldplane kubeadm-merge")
	return append(s.draft(g), runbook.Guard("coldplane kubeadm-merge "+s.rootOf(g)+g.merge, "nothing was installed: run coldplane collect, and analyze that bundle"))
}

// patches are the files of a node that kubeadm applies to what it writes.
func patches(n *node) (files []string) {
	for _, patch := range patchdir.Of(n.files).Files {
		files = append(files, patch.Origin)
	}
	return files
}

// installedKubeadm is the version of a node's kubeadm, "" if the input does not show it.
func (c *cluster) installedKubeadm(n *node) string {
	if n.files == nil {
		return ""
	}
	if program := known(host.Kubeadm.Get(c.engine.Ctx(n.files))); program != nil && shell.Object(program.Version) == program.Version {
		return program.Version
	}
	return ""
}

// kubeadmVersion is the one that a plan expects on a node: the installed one, or else the cluster's. It is zero if neither is known.
func (c *cluster) kubeadmVersion(n *node) releases.Version {
	texts := []string{c.installedKubeadm(n), c.version(n)}
	if c.config != nil {
		texts = append(texts, c.config.KubernetesVersion)
	}
	for _, text := range texts {
		if v, ok := releases.Parse(text); ok {
			return v
		}
	}
	return releases.Version{}
}

// sameKubeadm is the guard that a node has the kubeadm that the plan expects. What kubeadm writes depends on its version.
func (s *script) sameKubeadm(n *node) []string {
	want := s.installedKubeadm(n)
	if v := s.kubeadmVersion(n); want == "" && !v.IsZero() {
		want = "v" + v.MinorString() + ".*"
	}
	if want == "" || slices.ContainsFunc(ofType[upgradeNode](s.plan.actions), func(a upgradeNode) bool { return a.node == n }) { // that has its own guard
		return nil
	}
	return []string{runbook.Guard("[[ $(kubeadm version -o short) == "+want+" ]]", "this plan is for kubeadm "+want+": run coldplane collect, and analyze that bundle")}
}

// configFile is the configuration for kubeadm's --config, which works without an API server.
// write are the commands that make it, unless the node's last one is the same. options are those of coldplane kubeadm-config.
func (s kubeadmScript) configFile(n *node, options string) (file string, write []string) {
	file = s.kept("kubeadm.yaml")
	if last := s.on(n).config; last != nil && *last == options {
		return file, nil
	}
	s.on(n).config = &options
	if n.pasted {
		write = []string{hasCAKey}
	}
	write = append(write, s.mkdir(n))
	if stored, _ := s.portableConfig(n); stored != "" {
		write = append(write, "echo "+shell.Quote(stored)+" > "+s.kept("stored.json"))
		options = " --config-map " + s.kept("stored.json") + options
	}
	return file, append(write, "coldplane kubeadm-config /"+options+" --out "+file)
}

// hasStoredConfig reports that the input has the ConfigMap kubeadm-config, and not just a file that was once given to kubeadm.
func (c *cluster) hasStoredConfig() bool { return c.config != nil && c.config.Source != "file" }

// portableConfig is the cluster's configuration for a node without a database from which to read it, and "" for any other.
// It lacks the flags and variables whose values are masked or secret, which have the names of package podsettings.
func (c *cluster) portableConfig(n *node) (text string, leftOut map[report.ComponentName][]string) {
	if !c.hasStoredConfig() || n.files == nil || n.pasted || n.service != nil || !c.config.External() {
		return "", nil
	}
	var config map[string]any
	if js, err := c.config.Doc.JSON(); err != nil || json.Unmarshal(js, &config) != nil {
		return "", nil
	}
	leftOut = map[report.ComponentName][]string{}
	for key, name := range map[string]report.ComponentName{"apiServer": "kube-apiserver", "controllerManager": "kube-controller-manager", "scheduler": "kube-scheduler"} {
		section, _ := config[key].(map[string]any)
		leftOut[name] = slices.Concat(dropUnprintable(section, "extraArgs", podsettings.Flag), dropUnprintable(section, "extraEnvs", podsettings.Env))
	}
	js, _ := json.Marshal(masked.Document(config)) // it was decoded from JSON
	if !podsettings.Known(string(js)) {
		return "", nil
	}
	return string(js), leftOut
}

// dropUnprintable takes entries out of a field that is a list of names and values, or in v1beta3 a map.
func dropUnprintable(section map[string]any, field, prefix string) (dropped []string) {
	drops := func(name, value any) bool {
		setting, _ := name.(string)
		text, _ := value.(string)
		if printable(prefix+setting, text) {
			return false
		}
		dropped = append(dropped, prefix+setting)
		return true
	}
	switch entries := section[field].(type) {
	case []any:
		section[field] = slices.DeleteFunc(entries, func(entry any) bool {
			pair, _ := entry.(map[string]any)
			return drops(pair["name"], pair["value"])
		})
	case map[string]any:
		for name, value := range entries {
			if drops(name, value) {
				delete(entries, name)
			}
		}
	}
	slices.Sort(dropped)
	return dropped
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

// storeConfig edits the ConfigMap as the API server has it at that moment.
func (s kubeadmScript) storeConfig(a storeConfig) bool {
	get := s.Kubectl() + " -n kube-system get configmap kubeadm-config -o yaml"
	before, after := s.numbered("kubeadm-config.before.yaml"), s.numbered("kubeadm-config.after.yaml")
	text := msg.Text("Make the same change in the kubeadm-config ConfigMap, or the next upgrade undoes it.")
	if a.dataDir != "" {
		text = msg.Sprintf("Set etcd.local.dataDir to %s in the kubeadm-config ConfigMap, so that the next upgrade keeps it.", a.dataDir)
	}
	s.needCommand(a.node, "coldplane kubeadm-merge") // that release has --as-config-map
	return s.add(a.node, text, holds([]string{get + " | coldplane kubeadm-config - --check" + a.options()}, "stored"),
		s.mkdir(a.node), get+" > "+before, "coldplane kubeadm-config "+before+" --as-config-map"+a.options()+" --out "+after, s.Kubectl()+" replace -f "+after)
}

// certificatesDir is where kubeadm reads and writes certificates.
func (c *cluster) certificatesDir() string {
	if c.config != nil && path.Clean(c.config.CertificatesDir) == path.Clean(sslDir) {
		return sslDir
	}
	return pkiDir
}
