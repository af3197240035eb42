//go:build linux

package collect

import (
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A staticContainer is a container of a static pod.
type staticContainer struct {
	Name, Image   string
	Command, Args []string
	Ports         []struct {
		Name   string
		Number string `yaml:"containerPort"`
	}
	Liveness struct {
		Get struct{ Scheme, Host, Port, Path string } `yaml:"httpGet"`
	} `yaml:"livenessProbe"`
	VolumeMounts []struct {
		Name      string
		MountPath string `yaml:"mountPath"`
		SubPath   string `yaml:"subPath"`
	} `yaml:"volumeMounts"`

	mounts hostMounts
}

func (r *run) staticContainers() (all []staticContainer) {
	for _, file := range r.root.manifestFiles(r.paths.manifests) {
		var pod struct {
			Spec struct {
				Containers []staticContainer
				Volumes    []struct {
					Name     string
					HostPath struct{ Path string } `yaml:"hostPath"`
				}
			}
		}
		if manifest := r.root.Read(file); len(manifest) <= 64<<10 { // parsing takes many times the size
			_ = yaml.Unmarshal(manifest, &pod) // the analysis reports a broken manifest
		}
		for _, c := range pod.Spec.Containers {
			c.mounts = hostMounts{}
			for _, m := range c.VolumeMounts {
				for _, v := range pod.Spec.Volumes {
					if v.Name == m.Name && path.IsAbs(v.HostPath.Path) {
						c.mounts[path.Clean(m.MountPath)] = path.Join(v.HostPath.Path, m.SubPath)
					}
				}
			}
			all = append(all, c)
		}
	}
	return all
}

func (c staticContainer) runs(program string) bool {
	return strings.Contains(c.Name+" "+c.Image+" "+strings.Join(c.Command, " "), program)
}

// values returns the values of some flags, also inside a shell's command.
func (c staticContainer) values(flags []string) (values []string) {
	words := strings.Fields(strings.ReplaceAll(strings.Join(slices.Concat(c.Command, c.Args), " "), "=", " "))
	for i := 1; i < len(words); i++ {
		if slices.Contains(flags, strings.TrimLeft(words[i-1], "-")) {
			values = append(values, words[i])
		}
	}
	return values
}

// hostMounts maps paths inside a container to those on the host.
type hostMounts map[string]string

type mountedFile struct{ inside, host string }

// glob returns the host's files that match a pattern inside the container.
func (m hostMounts) glob(pattern string, s *sink) (files []mountedFile) {
	for _, point := range slices.Backward(slices.Sorted(maps.Keys(m))) { // an inner mount hides the outer
		if itself, _ := path.Match(pattern, point); itself {
			files = append(files, mountedFile{point, m[point]})
		} else if rest, below := strings.CutPrefix(pattern, strings.TrimSuffix(point, "/")+"/"); below {
			for _, file := range s.glob(path.Join(m[point], rest)) {
				files = append(files, mountedFile{path.Join(point, strings.TrimPrefix(file, m[point])), file})
			}
			break
		}
	}
	return files
}
