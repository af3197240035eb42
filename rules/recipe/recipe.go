// Package recipe holds steps that several rules give, so that one procedure
// has one wording. Every command is safe to paste: names from evidence are
// quoted, nothing is deleted, nothing is edited in place.
package recipe

import (
	"fmt"
	"path"
	"strings"

	"coldplane/internal/shell"
	"coldplane/report"
)

// Object is the name of an API object as an argument of kubectl, or NAME for one that no
// API server accepts.
func Object(name string) string { return shell.Object(name) }

// Quote makes one word of a POSIX shell of a string from evidence, and never an option.
func Quote(s string) string { return shell.Quote(s) }

// Edit gives the steps to change a static pod's manifest: work on a copy
// outside the directory, move it into place, watch the container, and make the
// change last. change is a sentence; keep says where kubeadm remembers the
// setting ("" when it has no place there).
func Edit(manifest, component, change, keep string) []report.Step {
	name := path.Base(manifest)
	saved := path.Join("/root", name+".before-edit")
	draft := path.Join("/etc/kubernetes", name+".new")
	if path.Dir(manifest) == "/etc/kubernetes" {
		draft = path.Join("/root", name+".new")
	}
	steps := []report.Step{
		{Text: change + " Work on a draft: a copy inside the directory would run as a second pod.",
			Command: fmt.Sprintf("cp -p %s %s && cp -p %s %s && vi %s", Quote(manifest), Quote(saved), Quote(manifest), Quote(draft), Quote(draft))},
		{Text: "Move the draft into place. One node at a time.", Command: fmt.Sprintf("mv %s %s", Quote(draft), Quote(manifest))},
		Watch(component),
	}
	if keep != "" {
		steps = append(steps, report.Step{Text: "Make the same change in kubeadm-config (" + keep + "), or the next kubeadm upgrade undoes it.",
			Command: "kubectl -n kube-system edit configmap kubeadm-config"})
		steps = append(steps, Check(component))
	}
	return steps
}

// Watch waits for the kubelet to act on a changed manifest.
func Watch(component string) report.Step {
	return report.Step{Text: "Wait for the kubelet (it looks every 20 s): one running container of " + component + ", its log without errors.",
		Command: fmt.Sprintf("sleep 30; crictl ps -a --name '^%s$'; crictl logs --tail 20 \"$(crictl ps -q --name '^%s$' | head -n 1)\"", component, component)}
}

// Restart makes the kubelet start static pods anew without a change: their
// manifests leave the directory until the containers are gone.
func Restart(dir string, components ...string) string {
	var out, back strings.Builder
	for _, c := range components {
		out.WriteString(" " + Quote(path.Join(dir, c+".yaml")))
		back.WriteString(" /root/parked/" + c + ".yaml")
	}
	return fmt.Sprintf("mkdir -p /root/parked && mv -n%s /root/parked/\n", out.String()) +
		fmt.Sprintf("while crictl ps -q --name '^(%s)$' | grep -q .; do sleep 2; done\n", strings.Join(components, "|")) +
		fmt.Sprintf("mv -n%s %s", back.String(), Quote(dir+"/"))
}

// Check compares a manifest with what kubeadm would write.
func Check(component string) report.Step {
	if component == "etcd" {
		return report.Step{Text: "Check the etcd manifest that kubeadm would write. kubeadm upgrade diff does not show it.", Command: Preview(component)}
	}
	return report.Step{Text: "Check that the next upgrade brings no surprise.", Command: `kubeadm upgrade diff "$(kubeadm version -o short)"`}
}
