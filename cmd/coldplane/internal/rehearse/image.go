//go:build linux

package rehearse

import (
	"maps"
	"slices"
	"strings"

	"coldplane/analyze/kubeadm"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
)

// checkImage lets an image pass only if there is a sign that it exists. The sandbox runs a program in its place.
func (c *container) checkImage() {
	image, program := c.pod.Spec.Containers[c.pod.Main()].Image, c.programs[c.name]
	if tag, _ := releases.Parse(c.pod.ImageTag()); tag.Compare(program.Release) != 0 {
		c.omit("%s %s: %s stands in.", c.name, c.pod.ImageTag(), program.Version)
	}
	known, advice := official(image, c.name, program.Version), "Check its spelling. Then add a snapshot, or give the program of that very release."
	if ran := c.before(); ran != nil {
		known, advice = c.kubeletFields(ran)["image"] == c.kubeletFields(&c.pod.Pod)["image"], "Check that the node can pull it."
	}
	if !known {
		c.gap(c.step, gapImage+image, "The image %s of %s is not known to have run, and only a kubelet can try it. %s", image, c.name, advice)
	}
}

// official reports that an image is Kubernetes' own for the version of a program, or an etcd that some kubeadm installs.
func official(image, component, version string) bool {
	tag, ok := strings.CutPrefix(image, kubeadm.DefaultImageRepository+"/"+component+":")
	if !ok {
		return false
	}
	if component != staticpod.Etcd {
		return tag == "v"+version
	}
	tags := []string{version + "-0"}
	for minor := range releases.NewestMinor() + 1 {
		if k, known := releases.KubeadmOf(minor); known {
			tags = slices.AppendSeq(append(tags, k.Etcd), maps.Values(k.EtcdFor))
		}
	}
	return slices.Contains(tags, tag)
}
