// Package podfiles finds the files of a node that static pods outside the control plane use, such as kube-vip.
package podfiles

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
)

// A Kubeconfig is a kubeconfig of the node that a static pod is given.
type Kubeconfig struct {
	File string // on the host
	See  analyze.Evidence
}

// Kubeconfigs finds the kubeconfigs of /etc/kubernetes a pod mounts one by
// one, and those it names in a directory it mounts.
func Kubeconfigs(pod *staticpod.Pod) []Kubeconfig {
	var out []Kubeconfig
	add := func(file string, ref bundle.Ref, text string) {
		if path.Dir(file) == "/etc/kubernetes" && strings.HasSuffix(file, ".conf") && !slices.ContainsFunc(out, func(u Kubeconfig) bool { return u.File == file }) {
			out = append(out, Kubeconfig{file, analyze.See(ref, text)})
		}
	}
	for i, v := range pod.Spec.Volumes {
		if v.HostPath != nil {
			file := path.Clean("/" + v.HostPath.Path)
			add(file, pod.Ref(fmt.Sprintf("/spec/volumes/%d/hostPath/path", i)), "hostPath: "+file)
		}
	}
	for i, c := range pod.Spec.Containers {
		named := func(value string, ref bundle.Ref, text string) {
			if m := pod.Resolve(i, value); path.IsAbs(value) && m.Kind == staticpod.Host {
				add(m.HostPath, ref, text)
			}
		}
		for _, f := range pod.Flags {
			if f.Container == i {
				named(f.Value, f.Ref, f.Text())
			}
		}
		for j, e := range c.Env {
			named(e.Value, pod.Ref(fmt.Sprintf("/spec/containers/%d/env/%d/value", i, j)), e.Name+": "+e.Value)
		}
	}
	return out
}

// Users returns the static pods outside the control plane that use one of some kubeconfigs.
func Users(d *staticpod.Dir, files ...string) []*staticpod.Pod {
	return slices.DeleteFunc(slices.Clone(d.Pods()), func(pod *staticpod.Pod) bool {
		return pod.Component() != "" || !slices.ContainsFunc(Kubeconfigs(pod), func(k Kubeconfig) bool { return slices.Contains(files, k.File) })
	})
}
