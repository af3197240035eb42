package upg

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/analyze/kubeadm"
	"coldplane/rules/internal/upgraded"
)

// fields are those of ClusterConfiguration by the place of their parent, as kubeadm's
// API has them (cmd/kubeadm/app/apis/kubeadm of Kubernetes 1.31 and 1.37). What lies
// below a field without a row of its own is not looked at.
var fields = map[string]string{
	"": "apiVersion kind etcd networking kubernetesVersion controlPlaneEndpoint apiServer controllerManager scheduler dns proxy certificatesDir imageRepository " +
		"featureGates clusterName encryptionAlgorithm certificateValidityPeriod caCertificateValidityPeriod",
	"/apiServer":                      "extraArgs extraVolumes extraEnvs certSANs timeoutForControlPlane",
	"/controllerManager":              "extraArgs extraVolumes extraEnvs",
	"/scheduler":                      "extraArgs extraVolumes extraEnvs",
	"/apiServer/extraVolumes":         volumeFields,
	"/controllerManager/extraVolumes": volumeFields,
	"/scheduler/extraVolumes":         volumeFields,
	"/dns":                            "imageRepository imageTag disabled",
	"/proxy":                          "disabled",
	"/networking":                     "serviceSubnet podSubnet dnsDomain",
	"/etcd":                           "local external",
	"/etcd/local":                     "imageRepository imageTag dataDir extraArgs extraEnvs serverCertSANs peerCertSANs",
	"/etcd/external":                  "endpoints httpEndpoints caFile certFile keyFile",
}

const volumeFields = "name hostPath mountPath readOnly pathType"

// mistypedArgs returns the pointers to the extraArgs that kubeadm cannot decode. They are a map up
// to v1beta3 and a list since, and their values are strings.
func mistypedArgs(cfg *kubeadm.Config, asMap bool) (out []string) {
	var unquoted func(n *yaml.Node) bool
	unquoted = func(n *yaml.Node) bool {
		return n.Tag == "!!int" || n.Tag == "!!bool" || n.Tag == "!!float" || slices.ContainsFunc(n.Content, unquoted)
	}
	for _, name := range sortedKeys(upgraded.Sections) {
		at := upgraded.Sections[name] + "/extraArgs"
		if n := cfg.Doc.At(at); n != nil && n.Tag != "!!null" && ((n.Kind == yaml.MappingNode) != asMap || unquoted(n)) {
			out = append(out, at)
		}
	}
	return out
}

func beforeV1beta4(api string) bool { return strings.HasPrefix(api, "v1beta") && api < "v1beta4" }

// goneField is in v1beta3 only.
const goneField = "timeoutForControlPlane"

// unknownFields are pointers to the fields that an API version does not have, sorted.
func unknownFields(cfg *kubeadm.Config, api string) []string {
	m := map[string]any{}
	if cfg.Doc.DecodeMasked(&m) != nil {
		return nil
	}
	old := beforeV1beta4(api)
	var out []string
	var walk func(at, pointer string, v any)
	walk = func(at, pointer string, v any) {
		have, ok := fields[at]
		if !ok {
			return
		}
		switch v := v.(type) {
		case []any:
			for i, x := range v {
				walk(at, fmt.Sprintf("%s/%d", pointer, i), x)
			}
		case map[string]any:
			for k, x := range v {
				if !slices.Contains(strings.Fields(have), k) || k == goneField && !old {
					out = append(out, pointer+"/"+k)
					continue
				}
				walk(at+"/"+k, pointer+"/"+k, x)
			}
		}
	}
	walk("", "", m)
	slices.Sort(out)
	return out
}
