package podsettings

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Apply gives a pod exactly these settings. It touches only those that differ. volumes, which may be
// empty, have the names and types for the mounts that it adds.
func (s Settings) Apply(pod *corev1.Pod, volumes []corev1.Volume) error {
	have := Of(pod)
	for _, name := range have.Names("") {
		if _, stays := s[name]; !stays {
			remove(pod, name)
		}
	}
	for _, name := range s.Names("") {
		if value, has := have[name]; has && value == s[name] {
			continue
		}
		if err := set(pod, name, s[name], volumes); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// Validate reports what is wrong with a setting that is given as NAME=VALUE.
func Validate(setting string) error {
	name, value, ok := strings.Cut(setting, "=")
	switch kind, key := split(name); {
	case !ok || key == "":
		return errors.New("expected NAME=VALUE")
	case name == Image && value == "":
		return errors.New("the image is empty")
	case kind == Mount && !(path.IsAbs(key) && path.IsAbs(value)):
		return errors.New("both paths must be absolute")
	}
	return set(&corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{}}}}, name, value, nil)
}

// split returns the beginning of a name, and the rest. A field has no beginning.
func split(name string) (kind, key string) {
	for _, kind := range []string{Flag, Env, Mount, label, annotation, container, volume} {
		if key, ok := strings.CutPrefix(name, kind); ok {
			return kind, key
		}
	}
	return "", name
}

func remove(pod *corev1.Pod, name string) {
	main := &pod.Spec.Containers[0]
	switch kind, key := split(name); kind {
	case Flag:
		main.Command, main.Args = slices.DeleteFunc(main.Command, isFlag(name)), slices.DeleteFunc(main.Args, isFlag(name))
	case Env:
		main.Env = slices.DeleteFunc(main.Env, func(e corev1.EnvVar) bool { return e.Name == key })
	case Mount:
		unmount(pod, key)
	case label:
		delete(pod.Labels, key)
	case annotation:
		delete(pod.Annotations, key)
	case container:
		pod.Spec.Containers = slices.DeleteFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == key })
	case volume:
		removeVolume(pod, key)
	default:
		if place, ok := fields(pod)[name]; ok {
			reflect.ValueOf(place).Elem().SetZero()
		}
	}
}

func isFlag(name string) func(word string) bool {
	return func(word string) bool { return word == name || strings.HasPrefix(word, name+"=") }
}

func removeVolume(pod *corev1.Pod, name string) {
	pod.Spec.Volumes = slices.DeleteFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == name })
}

// unmount also removes the volume, unless another mount needs it.
func unmount(pod *corev1.Pod, at string) {
	main := &pod.Spec.Containers[0]
	i := slices.IndexFunc(main.VolumeMounts, func(m corev1.VolumeMount) bool { return path.Clean(m.MountPath) == at })
	if i < 0 {
		return
	}
	name := main.VolumeMounts[i].Name
	main.VolumeMounts = slices.Delete(main.VolumeMounts, i, i+1)
	for _, c := range pod.Spec.Containers {
		if slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == name }) {
			return
		}
	}
	removeVolume(pod, name)
}

func set(pod *corev1.Pod, name, value string, volumes []corev1.Volume) error {
	main := &pod.Spec.Containers[0]
	position := slices.IndexFunc(main.Command, isFlag(name))
	remove(pod, name)
	switch kind, key := split(name); kind {
	case Flag:
		if position < 0 {
			position = len(main.Command)
		}
		for _, one := range slices.Backward(strings.Split(value, "\n")) {
			main.Command = slices.Insert(main.Command, position, name+"="+one)
		}
	case Env:
		main.Env = append(main.Env, corev1.EnvVar{Name: key, Value: value})
	case Mount:
		mount(pod, key, value, volumes)
	case label:
		pod.Labels = with(pod.Labels, key, value)
	case annotation:
		pod.Annotations = with(pod.Annotations, key, value)
	case container:
		return appendJSON(&pod.Spec.Containers, value)
	case volume:
		return appendJSON(&pod.Spec.Volumes, value)
	default:
		if name == Image {
			main.Image = value
			return nil
		}
		place, ok := fields(pod)[name]
		if !ok {
			return errors.New("unknown setting")
		}
		return json.Unmarshal([]byte(value), place)
	}
	return nil
}

func with(m map[string]string, key, value string) map[string]string {
	if m == nil {
		m = map[string]string{}
	}
	m[key] = value
	return m
}

func appendJSON[T any](list *[]T, text string) error {
	var item T
	if err := json.Unmarshal([]byte(text), &item); err != nil {
		return err
	}
	*list = append(*list, item)
	return nil
}

func mount(pod *corev1.Pod, at, value string, volumes []corev1.Volume) {
	host := HostPath(value)
	isOfHost := func(v corev1.Volume) bool { return v.HostPath != nil && path.Clean(v.HostPath.Path) == host }
	i := slices.IndexFunc(pod.Spec.Volumes, isOfHost)
	if i < 0 {
		added := corev1.Volume{Name: fmt.Sprintf("host-%08x", crc32.ChecksumIEEE([]byte(host))), VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: host}}}
		for _, v := range volumes {
			if isOfHost(v) && !slices.ContainsFunc(pod.Spec.Volumes, func(taken corev1.Volume) bool { return taken.Name == v.Name }) {
				added = v
			}
		}
		i, pod.Spec.Volumes = len(pod.Spec.Volumes), append(pod.Spec.Volumes, added)
	}
	main := &pod.Spec.Containers[0]
	main.VolumeMounts = append(main.VolumeMounts, corev1.VolumeMount{Name: pod.Spec.Volumes[i].Name, MountPath: at, ReadOnly: host != value})
}
