package kubeadmmerge

import (
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/podsettings"
)

func (m *Merge) manifest(file string, generated []byte) ([]byte, error) {
	var pod corev1.Pod
	if err := yaml.Unmarshal(generated, &pod); err != nil || len(pod.Spec.Containers) == 0 {
		return nil, errors.New("not a pod")
	}
	m.addCertVolumes(&pod)
	var volumes []corev1.Volume
	drafted := podsettings.Of(&pod)
	want := podsettings.Of(&pod)
	for _, r := range m.Remnants(pod.Name) {
		want, volumes = r.Over(want), append(volumes, r.Volumes...)
	}
	for _, name := range m.Remove {
		delete(want, name)
	}
	for _, setting := range m.Set {
		name, value, _ := strings.Cut(setting, "=")
		want[name] = value
	}
	if lost := m.lostSettings(pod.Name, want); len(lost) > 0 {
		m.refuse(file, "it would change %s in the node's valid manifest", strings.Join(lost, ", "))
	}
	for _, name := range m.Require {
		if _, has := want[name]; !has {
			m.refuse(file, "nothing on this node shows the value of %s any more", name)
		}
	}
	for _, name := range want.Names("") {
		if value, has := drafted[name]; has && value == want[name] {
			continue
		}
		m.carry(file, name) // a value may be a secret
		if !podsettings.Known(want[name]) {
			m.refuse(file, "the value of %s is masked", name)
		} else if host := podsettings.HostPath(want[name]); strings.HasPrefix(name, podsettings.Mount) && !m.exists(host) {
			m.refuse(file, "%s, which it mounts, does not exist on this node", host)
		}
	}
	if err := want.Apply(&pod, volumes); err != nil {
		return nil, err
	}
	return yaml.Marshal(pod)
}

// lostSettings are those of a valid manifest on the node that would change, although no option asks for that.
func (m *Merge) lostSettings(component string, want podsettings.Settings) []string {
	dir, err := staticpod.Manifests.Get(m.Node)
	if err != nil || dir.Mirrored || dir.Component(component) == nil {
		return nil
	}
	have := podsettings.Of(&dir.Component(component).Pod)
	return slices.DeleteFunc(have.Names(""), func(name string) bool {
		value, stays := want[name]
		isSet := slices.ContainsFunc(m.Set, func(setting string) bool { return strings.HasPrefix(setting, name+"=") })
		return stays && value == have[name] || isSet || slices.Contains(m.Remove, name)
	})
}

func (m *Merge) exists(file string) bool {
	_, err := m.Node.Node().Stat(file)
	return err == nil
}

// addCertVolumes mounts the host's CA certificates as kubeadm does if it sees them. It does not below --rootfs.
func (m *Merge) addCertVolumes(pod *corev1.Pod) {
	if pod.Name != staticpod.APIServer && pod.Name != staticpod.ControllerManager {
		return
	}
	have, main := podsettings.Of(pod), &pod.Spec.Containers[0]
	for _, dir := range render.CertVolumes() {
		if have[podsettings.Mount+dir] != "" || !m.Node.Node().HasDir(dir) {
			continue
		}
		name := strings.ReplaceAll(dir[1:], "/", "-")
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: dir, Type: new(corev1.HostPathDirectoryOrCreate)}}})
		main.VolumeMounts = append(main.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: dir, ReadOnly: true})
	}
}
