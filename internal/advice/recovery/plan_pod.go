package recovery

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/cri"
	"coldplane/analyze/drift"
	"coldplane/analyze/endpoint"
	manifests "coldplane/analyze/kubeadm/render"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// container is the pointer to the main container of a pod.
func container(pod *staticpod.Pod) string { return "/spec/containers/" + strconv.Itoa(pod.Main()) }

// mountFiles mounts every file that a pod names and the host has: through a volume that is
// mounted where nothing looks for it, or else through a new one.
func mountFiles(c *cluster, n *node, d defect.NotMounted) *plan {
	pod := n.podIn(d.Manifest.Origin)
	stillExits := slices.ContainsFunc(c.findings(reason.InvalidFlagValue), func(f *report.Finding) bool {
		_, inFile := f.Defect.(defect.Misconfigured)
		return inFile && !f.Reported && f.Confidence == report.Certain && f.Args.Change == (report.Change{}) && c.where(f) == n && f.Component == c.root().Component
	})
	if pod == nil || stillExits {
		return nil
	}
	mounts := pod.Spec.Containers[pod.Main()].VolumeMounts
	paths := []string{d.Path}
	for _, u := range pod.Files() {
		if u.Mount.Kind == staticpod.None {
			paths = append(paths, u.Path)
		}
	}
	var fields []field
	var mounted []string
	var caveat msg.Text
	for _, file := range paths {
		if slices.ContainsFunc(mounted, func(dir string) bool { return staticpod.Covers(dir, file) }) {
			continue
		}
		if _, err := n.files.Stat(file); err != nil && c.key(n, file) == nil {
			return nil
		}
		v := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.HostPath != nil && v.HostPath.Path != "/" && staticpod.Covers(path.Clean(v.HostPath.Path), file)
		})
		name, at := strings.Trim(notInName.ReplaceAllString(strings.ToLower(path.Base(file)), "-"), "-"), file
		if v >= 0 {
			name, at = pod.Spec.Volumes[v].Name, path.Clean(pod.Spec.Volumes[v].HostPath.Path)
		} else if name == "" || slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == name }) {
			return nil
		} else {
			caveat = msg.Text("Add the volume to the extraVolumes of kubeadm-config too, or the next upgrade drops it.")
			fields = append(fields, field{"/spec/volumes/-", map[string]any{"name": name, "hostPath": map[string]any{"path": file, "type": "File"}}})
		}
		idle := slices.IndexFunc(mounts, func(m corev1.VolumeMount) bool {
			return m.Name == name && m.SubPath == "" && !slices.ContainsFunc(pod.Flags, func(f staticpod.Flag) bool { return strings.Contains(f.Value, m.MountPath) })
		})
		if mounted = append(mounted, at); idle >= 0 {
			fields = append(fields, field{fmt.Sprintf("%s/volumeMounts/%d/mountPath", container(pod), idle), at})
		} else {
			fields = append(fields, field{container(pod) + "/volumeMounts/-", map[string]any{"name": name, "mountPath": at, "readOnly": true}})
		}
	}
	return changingPod(n, pod, msg.Sprintf("Mount %s in the pod of %s", mounted[0], pod.Component()), caveat, fields...)
}

func correctHostPath(_ *cluster, n *node, d defect.WrongHostPath) *plan {
	pod := n.podIn(d.Manifest.Origin)
	if pod == nil {
		return nil
	}
	v := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == d.Volume })
	return changingPod(n, pod, msg.Sprintf("Mount %s in the pod of %s", d.MountPath, pod.Component()), "", field{fmt.Sprintf("/spec/volumes/%d/hostPath/path", v), d.MountPath})
}

func mountForWriting(_ *cluster, n *node, d defect.ReadOnlyMount) *plan {
	pod := n.podIn(d.Manifest.Origin)
	if pod == nil {
		return nil
	}
	m := slices.IndexFunc(pod.Spec.Containers[pod.Main()].VolumeMounts, func(m corev1.VolumeMount) bool { return path.Clean(m.MountPath) == d.MountPath })
	return changingPod(n, pod, msg.Sprintf("Let %s write to %s", pod.Component(), d.MountPath), "", field{fmt.Sprintf("%s/volumeMounts/%d/readOnly", container(pod), m), nil})
}

// fixProbes corrects all probes of a pod that has a wrong one, since any of them can stop it.
func fixProbes(c *cluster, n *node, d defect.Probe) *plan {
	pod := n.podIn(d.Manifest.Origin)
	if pod == nil {
		return nil
	}
	main, written := pod.Spec.Containers[pod.Main()], corev1.Container{}
	if w := known(drift.OnNode.Get(c.engine.Ctx(n.files))); w != nil && w.Of(pod.Component()) != nil && w.Of(pod.Component()).Want != nil {
		written = w.Of(pod.Component()).Want.Spec.Containers[0]
	}
	listeners, fixes := map[string]endpoint.URL{}, []*report.Finding(nil)
	for _, f := range c.findings() {
		if o, ok := f.Defect.(defect.Probe); ok && o.Of == d.Of && c.where(f) == n {
			listeners[o.Name], fixes = cmp.Or(o.Listener, listeners[o.Name]), append(fixes, f)
		}
	}
	var fields []field
	for _, x := range []struct {
		name       string
		have, want *corev1.Probe
		failures   int
	}{{"livenessProbe", main.LivenessProbe, written.LivenessProbe, 8}, {"readinessProbe", main.ReadinessProbe, written.ReadinessProbe, 0}, {"startupProbe", main.StartupProbe, written.StartupProbe, 24}} {
		if x.have == nil || x.have.HTTPGet == nil {
			continue
		}
		at := container(pod) + "/" + x.name
		if l := listeners[x.name]; l.Port != "" {
			fields = append(fields, aim(at+"/httpGet", x.have.HTTPGet, main.Ports, l)...)
		}
		if page := map[bool]string{false: "/healthz", true: "/health"}[d.Of == component.Etcd]; defect.Astray(x.have) {
			if x.want != nil {
				page = x.want.HTTPGet.Path
			}
			fields = append(fields, field{at + "/httpGet/path", page})
		}
		if x.failures > 0 && defect.Hasty(x.have) {
			fields = append(fields, field{at + "/failureThreshold", x.failures}, field{at + "/periodSeconds", 10})
		}
	}
	p := changingPod(n, pod, msg.Sprintf("Correct the probes of %s", d.Of), "", fields...)
	if p != nil {
		p.fixes = fixes
	}
	return p
}

// aim points a probe at a listener.
func aim(at string, get *corev1.HTTPGetAction, named []corev1.ContainerPort, l endpoint.URL) (fields []field) {
	port, _ := strconv.Atoi(l.Port) // a listener's is a number
	if !slices.ContainsFunc(named, func(p corev1.ContainerPort) bool { return p.Name == get.Port.String() && int(p.ContainerPort) == port }) {
		fields = append(fields, field{at + "/port", port})
	}
	if scheme := strings.ToUpper(l.Scheme); scheme != string(cmp.Or(get.Scheme, corev1.URISchemeHTTP)) {
		fields = append(fields, field{at + "/scheme", scheme})
	}
	if !l.Wildcard() && l.Host != get.Host {
		fields = append(fields, field{at + "/host", l.Host})
	}
	return fields
}

// useLocalImage lets a pod start without the registry: on its own image if the node has it, or else
// on the one that it ran with or that kubeadm-config names.
func useLocalImage(c *cluster, n *node, d defect.Image) *plan {
	pod, runtime := n.podIn(d.Manifest.Origin), known(cri.OnNode.Get(c.engine.Ctx(n.files)))
	if pod == nil || runtime == nil {
		return nil
	}
	main := pod.Spec.Containers[pod.Main()]
	for _, image := range append([]string{main.Image}, c.earlierImages(n, pod, runtime)...) {
		if has, _ := runtime.HasImage(image); !has || !plain.MatchString(image) {
			continue
		}
		var fields []field
		if main.ImagePullPolicy == corev1.PullAlways {
			fields = append(fields, field{container(pod) + "/imagePullPolicy", string(corev1.PullIfNotPresent)})
		}
		if image == main.Image {
			return changingPod(n, pod, msg.Sprintf("Let %s start from the image that is on the node", d.Of), "", fields...)
		}
		return changingPod(n, pod, msg.Sprintf("Start %s from %s, which is on the node", d.Of, image),
			msg.Sprintf("To use %s, pull it first and then change the manifest again.", main.Image), append(fields, field{container(pod) + "/image", image})...)
	}
	return nil
}

// earlierImages are those that a pod is known to have run with, the latest first. An older etcd may not open the data of a newer one.
func (c *cluster) earlierImages(n *node, pod *staticpod.Pod, runtime *cri.View) (images []string) {
	for _, k := range runtime.Of(pod.Component()) {
		if k.Namespace == "kube-system" && !k.StartedAt.IsZero() {
			return []string{k.Image}
		}
	}
	if set := known(objects.Any.Get(c.engine.Ctx(nil))); set != nil {
		if o, err := objects.One[corev1.Pod](set, set.Prefix()+"/pods/kube-system/"+pod.Name+"-"+n.files.Machine()); err == nil && len(o.Value.Spec.Containers) > 0 {
			images = append(images, o.Value.Spec.Containers[0].Image)
		}
	}
	if c.config == nil {
		return images
	}
	if v, ok := releases.Parse(c.config.KubernetesVersion); ok && manifests.Known(v.Minor) {
		want := manifests.Pods(v.Minor, c.config.KubernetesVersion, &c.config.ClusterConfiguration, manifests.Host{})[pod.Component()]
		if want == nil {
			return images
		}
		image := want.Spec.Containers[0].Image
		stored, _ := releases.Parse(image[strings.LastIndex(image, ":")+1:])
		if named, ok := releases.Parse(pod.ImageTag()); !ok || named.Minor <= stored.Minor {
			images = append(images, image)
		}
	}
	return images
}
