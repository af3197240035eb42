package upgrades

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// container begins the fields of a static pod's container.
const container = "spec.containers."

// A document is a YAML mapping. A field is a path with dots, which enters a list at its first item.
type document map[string]any

func load(file string) (doc document, err error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	err = yaml.Unmarshal(data, &doc)
	return doc, err
}

func (doc document) save(file string) error {
	data, err := yaml.Marshal(doc)
	if err != nil {
		return err
	}
	return os.WriteFile(file, data, 0o600)
}

// parent returns the mapping that holds a field, which it creates if need be, and the field's key.
func (doc document) parent(field string) (document, string) {
	key, rest, deeper := strings.Cut(field, ".")
	if !deeper {
		return doc, key
	}
	value := doc[key]
	if list, ok := value.([]any); ok {
		value = list[0]
	}
	child, ok := value.(map[string]any)
	if !ok {
		child = map[string]any{}
		doc[key] = child
	}
	return document(child).parent(rest)
}

// set sets a field, and deletes it for nil.
func (doc document) set(field string, value any) {
	if in, key := doc.parent(field); value == nil {
		delete(in, key)
	} else {
		in[key] = value
	}
}

func (doc document) list(field string) []any {
	in, key := doc.parent(field)
	list, _ := in[key].([]any)
	return list
}

// settings are the values in a node's files, by component and item: "etcd --snapshot-count".
type settings map[string]string

func (s settings) put(name string, value any) {
	text, _ := json.Marshal(value) // of what was read from YAML
	s[name] += string(text)
}

func (s settings) addPod(component string, pod document) {
	for _, word := range pod.list(container + "command")[1:] {
		name, value, _ := strings.Cut(fmt.Sprint(word), "=")
		s.put(component+" "+name, value)
	}
	for _, of := range []struct{ field, item, key string }{{"volumeMounts", "mount", "mountPath"}, {"env", "env", "name"}} {
		for _, entry := range pod.list(container + of.field) {
			fields, _ := entry.(map[string]any)
			s.put(fmt.Sprint(component, " ", of.item, " ", fields[of.key]), entry)
		}
	}
	for _, prefix := range []string{"spec.", container} {
		fields, _ := pod.parent(prefix)
		for key, value := range fields {
			if !slices.Contains([]string{"containers", "volumes", "command", "volumeMounts", "env", "image"}, key) {
				s.put(component+" "+key, value)
			}
		}
	}
}

// addFields adds every leaf, but for the zeros that kubeadm writes for what is not set.
func (s settings) addFields(prefix string, doc document) {
	for key, value := range doc {
		if child, ok := value.(map[string]any); ok {
			s.addFields(prefix+key+".", child)
		} else if !slices.Contains([]string{"", "0", "0s"}, fmt.Sprint(value)) {
			s.put(prefix+key, value)
		}
	}
}

// changedIn returns the names of the settings that others lack, or have with another value.
func (s settings) changedIn(others settings) (names []string) {
	for name, value := range s {
		if others[name] != value {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
