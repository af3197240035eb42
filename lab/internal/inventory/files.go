package inventory

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/coreos/go-systemd/v22/unit"
	"github.com/pelletier/go-toml/v2"
	"gopkg.in/ini.v1"
)

const manifests = "/etc/kubernetes/manifests/"

// formats say which files an inventory has, and how each is read.
var formats = []struct {
	parse    func([]byte) (Source, error)
	patterns []string
}{
	{parseManifest, []string{manifests + "[^.]*"}},
	{parseKubeconfig, []string{"/etc/kubernetes/*.conf", "/root/.kube/config"}},
	{parseYAML, []string{"/var/lib/kubelet/*.yaml", "/etc/crictl.yaml", "/etc/kubernetes/patches/*"}},
	{parseTOML, []string{"/etc/containerd/*.toml", "/etc/containerd/*/*.toml"}},
	{parseEnvironment, []string{"/var/lib/kubelet/kubeadm-flags.env", "/etc/default/kubelet", "/etc/etcd.env"}},
	{parseUnit, slices.Concat(unitFiles("kubelet"), unitFiles("containerd"), unitFiles("etcd"))},
}

// pkiFiles are read like the files that flags name.
var pkiFiles = []string{"/etc/kubernetes/pki/*.*", "/etc/kubernetes/pki/etcd/*.*", "/etc/ssl/etcd/ssl/*"}

// inputFlag matches the flags whose value is a file that the component only reads.
var inputFlag = regexp.MustCompile(`(file|config|-key)$`)

func unitFiles(name string) []string {
	return []string{"/etc/systemd/system/" + name + ".service", "/etc/systemd/system/" + name + ".service.d/*.conf"}
}

func glob(patterns []string) (paths []string) {
	for _, pattern := range patterns {
		found, _ := filepath.Glob(pattern) // the patterns are valid
		paths = append(paths, found...)
	}
	return paths
}

// addFiles adds the files of the formats, the certificates and keys, the files that the flags
// of any source name, and some more.
func (n Node) addFiles(more []string) {
	tried := map[string]bool{}
	add := func(path string, parse func([]byte) (Source, error)) {
		if tried[path] {
			return
		}
		tried[path] = true
		if data, err := os.ReadFile(path); err == nil && len(data) > 0 {
			if s, err := parse(data); err == nil {
				n[path] = s
			}
		}
	}
	for _, format := range formats {
		for _, path := range glob(format.patterns) {
			add(path, format.parse)
		}
	}
	for _, path := range slices.Concat(glob(pkiFiles), n.NamedFiles(), more) {
		add(path, func(data []byte) (Source, error) { return parseOther(path, data) })
	}
}

// NamedFiles returns the files that flags name.
func (n Node) NamedFiles() (paths []string) {
	for _, source := range n {
		for key, item := range source {
			if item.Kind == Flag && inputFlag.MatchString(key) && filepath.IsAbs(item.Value) {
				paths = append(paths, item.Value)
			}
		}
	}
	return paths
}

// parseOther reads a certificate or a key. Of any other file it keeps a digest, because it may hold secrets.
func parseOther(path string, data []byte) (Source, error) {
	switch {
	case strings.HasSuffix(path, ".crt"), bytes.Contains(data, []byte("BEGIN CERTIFICATE")):
		return parseCertificate(data)
	case slices.Contains([]string{".key", ".pub", ".pem"}, filepath.Ext(path)):
		return parseKey(path, data)
	}
	if document, err := decode(data); err == nil {
		if data, err = json.Marshal(document); err != nil {
			return nil, err
		}
	}
	return Source{"content": {Value: digest(data), Kind: Content}}, nil
}

func parseTOML(data []byte) (Source, error) {
	var document map[string]any
	err := toml.Unmarshal(data, &document)
	s := Source{}
	s.addFields("", nil, document)
	return s, err
}

func parseEnvironment(data []byte) (Source, error) {
	file, err := ini.LoadSources(ini.LoadOptions{KeyValueDelimiters: "=", IgnoreInlineComment: true}, data)
	if err != nil {
		return nil, err
	}
	s := Source{}
	for _, key := range file.Section("").Keys() {
		s.addVariable(key.Name(), key.Value())
	}
	return s, nil
}

func parseUnit(data []byte) (Source, error) {
	options, err := unit.DeserializeOptions(bytes.NewReader(data))
	s := Source{}
	for _, o := range options {
		key := o.Section + "." + o.Name
		s.addFields(key, []string{o.Name}, strings.TrimSpace(s[key].Value+" "+o.Value))
	}
	return s, err
}
