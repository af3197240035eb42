package redact

import (
	"bytes"
	"strings"

	"go.yaml.in/yaml/v3"
)

// serverSettings are settings of k3s and RKE2 whose values are paths, addresses, names or
// switches. Those they share with Kubernetes and etcd are in keptFlags. The token, the S3
// settings and datastore-endpoint are in neither.
const serverSettings = `server cluster-init cluster-reset-restore-path node-name node-external-ip node-label node-taint with-node-id
advertise-port https-listen-port supervisor-port lb-server-port service-cidr cni disable profile flannel-backend flannel-iface snapshotter
egress-selector-mode pause-image system-default-registry private-registry write-kubeconfig write-kubeconfig-mode token-file agent-token-file
datastore-cafile datastore-certfile datastore-keyfile pod-security-admission-config-file cloud-provider-name
etcd-snapshot-dir etcd-snapshot-name etcd-snapshot-retention etcd-snapshot-schedule-cron`

// ServerConfig masks a YAML file whose keys are flags: the configuration of k3s or RKE2,
// or the one that they write for etcd. It reports whether the text could be parsed.
func ServerConfig(b []byte) bool {
	return yamlInPlace(b, func(path []string, _ *yaml.Node) verdict {
		if len(path) == 0 {
			return dropScalar
		}
		key := strings.TrimSuffix(path[len(path)-1], "+")
		switch {
		case len(path) > 1 && !strings.HasSuffix(path[0], "-transport-security"):
			return dropScalar
		case strings.HasSuffix(key, "-arg"):
			return passedScalar
		case containsField(serverSettings, key):
			return flagValue
		}
		return byFlag(key)
	})
}

// passed masks a flag that a server passes on to a component: "name=value", with or
// without dashes.
func (f *flagSet) passed(b []byte) {
	b = bytes.TrimLeft(b, "-")
	flag := append([]byte("--"), b...)
	f.argument(flag)
	copy(b, flag[2:])
}

// SecretsIn returns the secrets in a file that holds credentials: a token, a list of
// "password,user" lines, or a configuration that names them.
func SecretsIn(b []byte) [][]byte {
	secrets := Named(b)
	for line := range bytes.Lines(b) {
		word, _, _ := bytes.Cut(bytes.TrimSpace(line), []byte(","))
		if bytes.ContainsAny(word, whiteSpace+`{"`) || bytes.HasSuffix(word, []byte(":")) {
			continue
		}
		if _, account, ok := bytes.Cut(word, []byte("::")); ok { // K10<hash of the CA>::<user>:<password>
			word = account[bytes.IndexByte(account, ':')+1:]
		}
		for len(word) > longestWord { // in pieces that Scanner.Password takes
			secrets, word = append(secrets, bytes.Clone(word[:2*window])), word[2*window:]
		}
		secrets = append(secrets, bytes.Clone(word))
	}
	return secrets
}
