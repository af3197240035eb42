package kubeadmconfig

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"coldplane/analyze/kubeadm"
	"coldplane/analyze/running"
	"coldplane/report"
)

// ErrNotFound means that nothing in the evidence holds or implies a ClusterConfiguration.
var ErrNotFound = errors.New("no ClusterConfiguration found")

// ClusterConfiguration takes the ConfigMap, else a file, else what the node's files imply.
// The warnings name a source that was ignored or may be incomplete.
func (n Node) ClusterConfiguration() (out map[string]any, warnings []string, err error) {
	cfg, err := running.Config.Get(n.engine.Ctx(nil))
	if err != nil {
		if out = n.rebuilt(); out == nil {
			return nil, nil, fmt.Errorf("%w: %w", ErrNotFound, err)
		}
		warnings = append(warnings, "the kubeadm-config ConfigMap could not be read, so the configuration was rebuilt from the node's files. It has no extraArgs or extraVolumes: add yours before you write a manifest or upload it")
		return out, warnings, nil
	}
	js, err := cfg.Doc.JSON()
	if err != nil {
		return nil, nil, err
	}
	if err := json.Unmarshal(js, &out); err != nil {
		return nil, nil, err
	}
	file, err := kubeadm.Cluster.Get(n.engine.Ctx(nil))
	if err != nil {
		return out, warnings, nil
	}
	name := report.Visible(file.Ref("").Path, 0)
	if !reflect.DeepEqual(file.ClusterConfiguration, cfg.ClusterConfiguration) {
		warnings = append(warnings, name+" differs from the kubeadm-config ConfigMap and was ignored")
	}
	if v := n.version(); cfg.Source == "file" && v != "" && v != cfg.KubernetesVersion {
		out["kubernetesVersion"] = v
		warnings = append(warnings, name+" may be out of date: its kubernetesVersion was replaced with "+report.Visible(v, 0)+", which the node runs. Check its other settings")
	}
	return out, warnings, nil
}

// HasConfigMap reports whether the ClusterConfiguration is the one that the cluster has stored.
func (n Node) HasConfigMap() bool {
	cfg, err := running.Config.Get(n.engine.Ctx(nil))
	return err == nil && cfg.Source != "file"
}

// KubeletConfiguration is that of the ConfigMap kubelet-config, or nil.
func (n Node) KubeletConfiguration() (out map[string]any) {
	doc, err := running.KubeletConfig.Get(n.engine.Ctx(nil))
	if err != nil {
		return nil
	}
	if js, err := doc.JSON(); err != nil || json.Unmarshal(js, &out) != nil {
		return nil
	}
	return out
}
