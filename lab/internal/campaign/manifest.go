package campaign

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// customDir holds the files that trials add. Their pods get a volume for it.
const customDir = "/etc/kubernetes/custom"

func manifestPath(component string) string { return "/etc/kubernetes/manifests/" + component + ".yaml" }

// A manifest is a static pod as kubeadm writes it.
type manifest struct {
	pod, spec, container map[string]any
	command              []string
}

func parseManifest(data []byte) (*manifest, error) {
	m := &manifest{}
	if err := yaml.Unmarshal(data, &m.pod); err != nil {
		return nil, err
	}
	m.spec, _ = m.pod["spec"].(map[string]any)
	if containers, _ := m.spec["containers"].([]any); len(containers) == 1 {
		m.container, _ = containers[0].(map[string]any)
	}
	words, _ := m.container["command"].([]any)
	for _, w := range words {
		m.command = append(m.command, fmt.Sprint(w))
	}
	if len(m.command) == 0 {
		return nil, fmt.Errorf("the manifest has not one container with a command")
	}
	return m, nil
}

func (m *manifest) index(flag string) int {
	return slices.IndexFunc(m.command, func(w string) bool { return strings.HasPrefix(w, "--"+flag+"=") })
}

// value returns the value of a flag, or "".
func (m *manifest) value(flag string) (value string) {
	if i := m.index(flag); i >= 0 {
		_, value, _ = strings.Cut(m.command[i], "=")
	}
	return value
}

// edit sets a flag, given as --name=value, or removes one, given as !--name.
func (m *manifest) edit(word string) {
	name, _, _ := strings.Cut(strings.TrimLeft(word, "!-"), "=")
	switch i, remove := m.index(name), word[0] == '!'; {
	case i >= 0 && remove:
		m.command = slices.Delete(m.command, i, i+1)
	case i >= 0:
		m.command[i] = word
	case !remove:
		m.command = append(m.command, word)
	}
}

// mount adds a volume for a directory of the node.
func (m *manifest) mount(dir string) {
	add := func(in map[string]any, key string, item map[string]any) {
		list, _ := in[key].([]any)
		in[key] = append(list, item)
	}
	add(m.container, "volumeMounts", map[string]any{"name": "custom", "mountPath": dir, "readOnly": true})
	add(m.spec, "volumes", map[string]any{"name": "custom", "hostPath": map[string]any{"path": dir, "type": "DirectoryOrCreate"}})
}

func (m *manifest) marshal() ([]byte, error) {
	m.container["command"] = m.command
	return yaml.Marshal(m.pod)
}
