package kubeadmedit

import (
	"bytes"
	"errors"
	"fmt"

	"sigs.k8s.io/yaml"
)

// ErrNoConfigMap means that a text is not the ConfigMap kubeadm-config.
var ErrNoConfigMap = errors.New("not the ConfigMap kubeadm-config")

// key is that of the ClusterConfiguration in the ConfigMap's data.
const key = "ClusterConfiguration"

// Decode returns the ClusterConfiguration in a ConfigMap, or one that stands alone.
func Decode(text []byte) (config map[string]any, err error) {
	var document any
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoConfigMap, err)
	}
	config, _ = document.(map[string]any)
	data, _ := config["data"].(map[string]any)
	if inner, ok := data[key].(string); ok {
		return Decode([]byte(inner))
	}
	if config["kind"] != key {
		return nil, fmt.Errorf("%w: it has no %s", ErrNoConfigMap, key)
	}
	return config, nil
}

// ApplyToConfigMap returns the ConfigMap with the edit, and with all else as it was. Its
// resourceVersion stays, so that kubectl replace fails if somebody has written in between.
func (e Edit) ApplyToConfigMap(text []byte) (edited []byte, changes bool, err error) {
	config, err := Decode(text)
	if err != nil {
		return nil, false, err
	}
	var object map[string]any
	_ = yaml.Unmarshal(text, &object) // Decode has parsed it
	data, ok := object["data"].(map[string]any)
	if !ok || object["kind"] != "ConfigMap" {
		return nil, false, ErrNoConfigMap
	}
	before, _ := yaml.Marshal(config) // it was decoded from YAML
	if err := e.Apply(config); err != nil {
		return nil, false, err
	}
	after, _ := yaml.Marshal(config)
	if changes = !bytes.Equal(before, after); changes {
		data[key] = string(after)
	}
	edited, err = yaml.Marshal(object)
	return edited, changes, err
}
