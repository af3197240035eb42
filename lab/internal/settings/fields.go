package settings

import (
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/lab/internal/command"
)

// fieldChoices has the values that the reference of the configuration lists for a field, because no help does.
var fieldChoices = map[string][]string{
	"authorization.mode": {"AlwaysAllow", "Webhook"},
	"cgroupDriver":       {"cgroupfs", "systemd"},
	"configMapAndSecretChangeDetectionStrategy": {"Get", "Cache", "Watch"},
	"cpuManagerPolicy":                          {"none", "static"},
	"hairpinMode":                               {"promiscuous-bridge", "hairpin-veth", "none"},
	"memoryManagerPolicy":                       {"None", "Static"},
	"topologyManagerPolicy":                     {"none", "best-effort", "restricted", "single-numa-node"},
	"logging.format":                            {"text", "json"},
	"mode":                                      {"iptables", "ipvs", "nftables"},
	"detectLocalMode":                           {"ClusterCIDR", "NodeCIDR"},
}

type document = map[string]any

// listKubelet takes the fields from the running kubelet, which knows the defaults that its file leaves out.
func listKubelet(on ask, node string) ([]change, error) {
	effective, err1 := on(node, `kubectl get --raw /api/v1/nodes/$HOSTNAME/proxy/configz`)
	text, err2 := on(node, "cat /var/lib/kubelet/config.yaml")
	var (
		configz struct{ KubeletConfig document }
		file    document
	)
	if err := errors.Join(err1, err2, yaml.Unmarshal([]byte(effective), &configz), yaml.Unmarshal([]byte(text), &file)); err != nil {
		return nil, err
	}
	return fieldChanges(change{Source: "kubelet", Node: node, script: "set_kubelet"}, configz.KubeletConfig, file), nil
}

func listProxy(on ask) ([]change, error) {
	text, err := on("cp1", `kubectl -n kube-system get configmap kube-proxy -o 'jsonpath={.data.config\.conf}'`)
	var file document
	if err := errors.Join(err, yaml.Unmarshal([]byte(text), &file)); err != nil {
		return nil, err
	}
	onLinux := maps.Clone(file)
	delete(onLinux, "winkernel")
	return fieldChanges(change{Source: "kube-proxy", Node: "cp1", script: "set_addon kube-proxy config.conf daemonset/kube-proxy"}, onLinux, file), nil
}

// fieldChanges returns base for each other value of each field in effect. Its script gets the new file as an argument.
func fieldChanges(base change, effective, file document) (all []change) {
	walk(effective, nil, func(keys []string, old any) {
		s := setting{key: strings.Join(keys, "."), value: format(old)}
		_, s.list = old.([]any)
		s.choices = fieldChoices[s.key]
		// A node has more certificates than the configuration names.
		k, values := s.others([]string{"/var/lib/kubelet/pki/kubelet.crt"})
		for _, v := range values {
			c := base
			text, _ := yaml.Marshal(with(file, keys, parseLike(old, v))) // it came from YAML
			c.Setting, c.Kind, c.From, c.To, c.script = s.key, k, s.value, v, base.script+" "+command.Quote(string(text))
			all = append(all, c)
		}
	})
	return all
}

func walk(d document, keys []string, visit func(keys []string, value any)) {
	for key, value := range d {
		keys := append(keys[:len(keys):len(keys)], key)
		if inner, ok := value.(document); ok {
			walk(inner, keys, visit)
		} else if value != nil {
			visit(keys, value)
		}
	}
}

// with returns a copy of d in which one field has a value.
func with(d document, keys []string, value any) document {
	out := document{}
	maps.Copy(out, d)
	if len(keys) > 1 {
		inner, _ := d[keys[0]].(document)
		value = with(inner, keys[1:], value)
	}
	out[keys[0]] = value
	return out
}

func format(value any) string {
	switch v := value.(type) {
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case []any:
		var items []string
		for _, item := range v {
			items = append(items, format(item))
		}
		return strings.Join(items, ",")
	}
	return fmt.Sprint(value)
}

// parseLike returns a text as a value of old's type.
func parseLike(old any, text string) any {
	switch old.(type) {
	case bool:
		return text == "true"
	case float64:
		n, _ := strconv.ParseFloat(text, 64)
		return n
	case []any:
		return strings.Split(text, ",")
	}
	return text
}
