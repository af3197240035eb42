package upgrades

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
)

// The components.
const (
	apiServer         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"
	etcd              = "etcd"
	kubelet           = "kubelet"
)

// sections are the places of the static pods in a ClusterConfiguration.
var sections = map[string]string{apiServer: "apiServer", controllerManager: "controllerManager", scheduler: "scheduler", etcd: "etcd.local"}

// A stage is when and where an edit is made. They come in this order.
type stage string

const (
	prepared stage = "prepared" // a script for each control plane node, before all else
	proper   stage = "proper"   // in kubeadm's ConfigMap, from which kubeadm then writes the node's files
	stale    stage = "stale"    // in the ConfigMap alone
	manual   stage = "manual"   // in the nodes' files alone
	finally  stage = "finally"  // a script, once the cluster works with the rest
)

// An edit changes the document that holds a component's settings at its stage, or is a script.
type edit struct {
	stage     stage
	component string
	text      string // what it does, or the script
	change    func(document)
}

// A draft is the customizations of one cluster.
type draft struct {
	pair
	random   *rand.Rand
	valueFor func(program, flag string) string
	ways     []string
	edits    []edit
}

func pick[T any](d *draft, from ...T) T { return from[d.random.IntN(len(from))] }

func (d *draft) run(at stage, format string, args ...any) {
	d.edits = append(d.edits, edit{stage: at, text: fmt.Sprintf(format, args...)})
}

func (d *draft) edit(at stage, component, text string, change func(document)) {
	d.edits = append(d.edits, edit{at, component, text, change})
}

func (d *draft) set(at stage, component, field string, value any) {
	d.edit(at, component, fmt.Sprintf("%s: %v", field, value), func(doc document) { doc.set(field, value) })
}

func (d *draft) add(at stage, component, field string, value any) {
	d.edit(at, component, fmt.Sprintf("%s += %v", field, value), func(doc document) { doc.set(field, append(doc.list(field), value)) })
}

// flag sets a flag, in the place of one of the same name.
func (d *draft) flag(at stage, component, name, value string) {
	word := "--" + name + "=" + value
	switch {
	case component == kubelet:
		d.run(prepared, "%s %s", pick(d, "kubelet_extra_arg", "kubelet_kubeadm_arg"), word)
	case at == manual:
		d.edit(at, component, word, func(doc document) {
			others := slices.DeleteFunc(doc.list(container+"command"), func(w any) bool { return strings.HasPrefix(fmt.Sprint(w), "--"+name+"=") })
			doc.set(container+"command", append(others, word))
		})
	default:
		d.add(at, component, sections[component]+".extraArgs", map[string]any{"name": name, "value": value})
	}
}

func (d *draft) gate(at stage, name string, on bool) {
	if component := pick(d, apiServer, controllerManager, scheduler, kubelet); component == kubelet {
		d.set(at, kubelet, "featureGates."+name, on)
	} else {
		d.flag(at, component, "feature-gates", fmt.Sprintf("%s=%t", name, on))
	}
}

func (d *draft) mount(at stage, component, dir string) {
	name := path.Base(dir)
	if at != manual {
		d.add(at, component, sections[component]+".extraVolumes", map[string]any{"name": name, "hostPath": dir, "mountPath": dir, "pathType": "Directory"})
		return
	}
	d.add(at, component, "spec.volumes", map[string]any{"name": name, "hostPath": map[string]any{"path": dir}})
	d.add(at, component, container+"volumeMounts", map[string]any{"name": name, "mountPath": dir})
}

// A file is a configuration file, with the flag that names it.
type file struct{ component, flag, content string }

// place writes a file into a new directory, and returns that.
func (d *draft) place(f file) string {
	dir := fmt.Sprintf("%s/custom-%d", pick(d, "/etc/kubernetes", "/etc/kubernetes", "/srv"), len(d.edits))
	d.run(prepared, "mkdir -p %s; cat >%[1]s/settings.yaml <<END\n%s\nEND", dir, f.content)
	return dir
}

func (d *draft) use(at stage, f file) {
	dir := d.place(f)
	d.mount(at, f.component, dir)
	d.flag(at, f.component, f.flag, dir+"/settings.yaml")
}
