package inventory

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// addFields adds every value of a decoded document, under its path. The order of lists does not count
// unless their entries are objects without a name. An empty value is the same as none.
func (s Source) addFields(path string, names []string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, child := range value {
			// A field is known by its key, and by the name of the list entry that it is in.
			s.addFields(strings.TrimPrefix(path+"."+key, "."), append([]string{key}, entryName(names)...), child)
		}
	case []any:
		for i, entry := range value {
			object, isObject := entry.(map[string]any)
			name, _ := object["name"].(string)
			switch {
			case name != "":
				s.addFields(path+"["+name+"]", []string{name, name}, withoutName(object))
			case isObject:
				s.addFields(fmt.Sprintf("%s[%d]", path, i), names, object)
			default:
				s.addFields(fmt.Sprintf("%s[%v]", path, entry), names, entry)
			}
		}
	default:
		if text := fmt.Sprint(value); text != "" {
			s[path] = Item{Value: text, Names: slices.Compact(names)}
		}
	}
}

func entryName(names []string) []string { return names[min(1, len(names)):] }

// withoutName returns the other fields of a list entry, or its name if it has none.
func withoutName(entry map[string]any) any {
	if len(entry) == 1 {
		return entry["name"]
	}
	delete(entry, "name")
	return entry
}

// addArguments adds a command line without its program. A flag that is repeated has all of its values.
func (s Source) addArguments(args []string) {
	for _, arg := range args {
		if !strings.HasPrefix(arg, "-") {
			s["argument "+arg] = Item{Value: cmp.Or(arg, `""`), Kind: Flag}
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if !hasValue {
			value = "true"
		}
		value = strings.TrimPrefix(s["--"+name].Value+","+cmp.Or(value, `""`), ",")
		s["--"+name] = Item{Value: value, Kind: Flag, Names: []string{name}}
	}
}

// addVariable adds an environment variable, which may hold the kubelet's flags or stand for one of etcd's.
func (s Source) addVariable(name, value string) {
	if strings.HasPrefix(value, "--") {
		s.addArguments(strings.Fields(value))
		return
	}
	names := []string{name}
	if flag, ok := strings.CutPrefix(name, "ETCD_"); ok {
		names = append(names, strings.ReplaceAll(strings.ToLower(flag), "_", "-"))
	}
	s.addFields(name, names, value)
}

func decode(data []byte) (document map[string]any, err error) {
	if err = yaml.Unmarshal(data, &document, exactNumbers); err == nil && document == nil {
		err = errors.New("the document is empty")
	}
	return document, err
}

func exactNumbers(d *json.Decoder) *json.Decoder {
	d.UseNumber()
	return d
}

func parseYAML(data []byte) (Source, error) {
	document, err := decode(data)
	s := Source{}
	s.addFields("", nil, document)
	return s, err
}

// parseManifest gives the flags and the image of a pod's first container the keys that a running component has.
func parseManifest(data []byte) (Source, error) {
	var pod struct {
		Spec struct {
			Containers []struct {
				Image         string
				Command, Args []string
			}
		}
	}
	document, err := decode(data)
	if err := errors.Join(err, yaml.Unmarshal(data, &pod)); err != nil {
		return nil, err
	}
	spec, _ := document["spec"].(map[string]any)
	containers, _ := spec["containers"].([]any)
	if len(containers) == 0 {
		return nil, errors.New("the pod has no container")
	}
	first, _ := containers[0].(map[string]any)
	delete(first, "image")
	delete(first, "command")
	delete(first, "args")
	spec["containers"] = containers[1:]

	c := pod.Spec.Containers[0]
	s := component(c.Image, slices.Concat(c.Command, c.Args))
	s.addFields("container", nil, first)
	s.addFields("", nil, document)
	return s, nil
}

// component returns the items of a command line, and of its image if it has one.
func component(image string, commandLine []string) Source {
	s := Source{}
	if image != "" {
		s["image"] = Item{Value: image, Kind: Image, Names: []string{"image"}}
	}
	if len(commandLine) > 0 {
		s["program"] = Item{Value: commandLine[0], Kind: Flag}
		s.addArguments(commandLine[1:])
	}
	return s
}

// parseConfigMap reads the documents in a ConfigMap's data.
func parseConfigMap(data map[string]string) Source {
	s := Source{}
	for key, text := range data {
		if strings.HasPrefix(key, "jws-kubeconfig-") { // signatures come and go with bootstrap tokens
			continue
		}
		if document, err := decode([]byte(text)); err == nil {
			s.addFields(key, nil, document)
		} else {
			s.addFields(key, []string{key}, text)
		}
	}
	return s
}
