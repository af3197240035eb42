package staticpod

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
)

// maxDetailed is how many mirror pods of a node keep the line of each field, which takes ten times their size.
// Evidence about the others points at their first line.
const maxDetailed = 12

// mirrored makes a node's static pods from its exported mirror pods; nil when there are none.
func mirrored(c *analyze.Ctx) *Dir {
	n, export := c.Node(), c.Set().Export()
	if export == nil || n.Name == "" {
		return nil
	}
	d := &Dir{Node: n, Path: kubelet.DefaultStaticPods, Mirrored: true}
	bundle.ReadObjects(export.MirrorPods(n), func(o bundle.Object, text []byte, err error) bool {
		if err != nil {
			return true
		}
		// Evidence points into the export, and steps name the file on the node.
		file, ref := *o.File(), o.Ref()
		file.Node, ref.Node = n, n.Name
		e := &Entry{File: &file, Kind: "v1 Pod"}
		p := &Pod{entry: e, mirror: true}
		if e.Doc, err = yamlfile.Part(ref, slices.Clone(text)); err != nil || e.Doc.Decode(&p.Pod) != nil || len(p.Spec.Containers) == 0 {
			return true
		}
		if p.ManagedFields = nil; len(d.Entries) >= maxDetailed {
			e.Doc, _ = yamlfile.Part(ref, []byte("kind: Pod")) // it is valid
		}
		p.Name = strings.TrimSuffix(p.Name, "-"+p.Spec.NodeName)
		file.Origin = path.Join(d.Path, path.Base(p.Name)+".yaml")
		p.parse()
		p.script = p.script || n.Filtered() && p.Namespace != "kube-system" // only those keep their commands
		e.Pod, d.Entries = p, append(d.Entries, e)
		return true
	})
	if len(d.Entries) == 0 {
		return nil
	}
	if m := d.Unseen(); m != nil && export.Lists("pods", "kube-system") != "" {
		c.Omit(m)
	}
	return d
}

// MirrorStatus is the status of the component's container as the kubelet reported it, or
// nil for a pod that was read from its manifest.
func (p *Pod) MirrorStatus() *corev1.ContainerStatus {
	for i, s := range p.Status.ContainerStatuses {
		if p.mirror && s.Name == p.Spec.Containers[p.Main()].Name {
			return &p.Status.ContainerStatuses[i]
		}
	}
	return nil
}

// MirrorStatusRef points at MirrorStatus.
func (p *Pod) MirrorStatusRef() bundle.Ref {
	i := slices.IndexFunc(p.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == p.Spec.Containers[p.Main()].Name })
	return p.Ref("/status/containerStatuses/" + itoa(i))
}

// masked reports whether the collector, or the tool that exported a mirror pod, replaced a part of a text.
func (p *Pod) masked(s string) bool {
	return strings.Contains(s, masked.Unknown) || p.mirror && bundle.Obfuscated(s)
}

// Unseen says why the directory may hold a control-plane pod that it does not show; nil
// when it was read from disk or has a mirror pod of every component.
func (d *Dir) Unseen() *bundle.MissingError {
	for _, c := range Components() {
		if d.Mirrored && d.Component(c) == nil {
			return analyze.Missing(bundle.KindManifests, d.Node.Name, bundle.NotCollected, "the input has neither the manifest nor a mirror pod of "+c)
		}
	}
	return nil
}
