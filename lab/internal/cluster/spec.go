package cluster

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"coldplane/lab/internal/node"
	"coldplane/lab/internal/programs"
)

// A Kind says how many nodes a cluster has and where its etcd runs.
type Kind string

// The kinds of cluster. Those named service run etcd under systemd, as kubespray does.
// Those named external do so on a node of its own, which has nothing of Kubernetes.
const (
	One           Kind = "one"
	Three         Kind = "three"
	Service       Kind = "service"
	ServiceThree  Kind = "service-three"
	External      Kind = "external"
	ExternalThree Kind = "external-three"
	Virtual       Kind = "vm" // one node under QEMU
)

// Nodes returns the names of a kind's control plane nodes, or none if there is no such kind.
func (k Kind) Nodes() []string {
	switch k {
	case One, Service, External, Virtual:
		return []string{"cp1"}
	case Three, ServiceThree, ExternalThree:
		return []string{"cp1", "cp2", "cp3"}
	}
	return nil
}

// EtcdNode is the name of the node that runs only etcd.
const EtcdNode = "etcd1"

// EtcdNodes returns the names of a kind's nodes that run only etcd.
func (k Kind) EtcdNodes() []string {
	if k.external() {
		return []string{EtcdNode}
	}
	return nil
}

func (k Kind) external() bool { return k == External || k == ExternalThree }
func (k Kind) service() bool  { return k == Service || k == ServiceThree || k.external() }

// Options vary how a cluster is created. Each combination has a template of its own.
type Options struct {
	EtcdDataDir string `json:"etcdDataDir"`
	EtcdQuota   int64  `json:"etcdQuota"`   // in bytes
	AuditPolicy bool   `json:"auditPolicy"` // the API server mounts /etc/kubernetes/audit/policy.yaml

	AuditRules     string            `json:"auditRules"` // YAML; they go before the policy's own rule
	APIServerFlags map[string]string `json:"apiServerFlags"`

	// PreviousMinor creates the cluster one minor version back. Its nodes have the images
	// of the lab's version too, and its programs in /run/lab/next.
	PreviousMinor bool `json:"previousMinor"`

	// SpareDisk gives each node a small, empty disk at /run/lab/spare.
	SpareDisk bool `json:"spareDisk"`

	// LivedIn adds a worker, a virtual IP, a pod network, kube-proxy, CoreDNS, an application
	// that is being called, and trouble that is nobody's outage.
	LivedIn bool `json:"livedIn"`

	// Traits vary the nodes. Only HostDomain, IPv6First, Containerd2 and Customized need templates of their own.
	Traits []Trait `json:"traits"`
}

// Worker is the name of a lived-in cluster's worker node.
const Worker = "w1"

// Workers returns the names of the nodes that are not part of the control plane.
func (o Options) Workers() []string {
	if o.LivedIn {
		return []string{Worker}
	}
	return nil
}

const endpoint = "api.lab.test"

//go:embed files
var files embed.FS

// A host is a node with the last number of its addresses.
type host struct {
	Name   string
	Number int
}

func (h host) Address() string  { return fmt.Sprint("10.77.0.", h.Number) }
func (h host) Address6() string { return fmt.Sprint("fd00:77::", h.Number) }

func (k Kind) hosts() []host {
	var hosts []host
	for i, name := range k.Nodes() {
		hosts = append(hosts, host{name, 11 + i})
	}
	return hosts
}

// settings are what the templates in files are filled with.
type settings struct {
	*programs.Release
	Options
	Service  bool // etcd is one
	External bool // it has a node of its own
	Endpoint string
	DataDir  string
	Nodes    []host // of the control plane
	Node     host
}

func newSettings(r *programs.Release, kind Kind, o Options) settings {
	o.AuditPolicy = o.AuditPolicy || o.Has(Customized)
	return settings{
		Release: r, Options: o, Service: kind.service(), External: kind.external(), Endpoint: endpoint,
		DataDir: cmp.Or(o.EtcdDataDir, "/var/lib/etcd"), Nodes: kind.hosts(), Node: kind.hosts()[0],
	}
}

// on returns the settings for the files of a node.
func (s settings) on(n *node.Node) settings {
	all := s.AllNodes()
	s.Node = all[slices.IndexFunc(all, func(h host) bool { return h.Name == n.Name })]
	return s
}

// runsEtcdService reports whether a node has etcd as a service.
func (s settings) runsEtcdService(name string) bool {
	return s.Service && slices.ContainsFunc(s.EtcdMembers(), func(h host) bool { return h.Name == name })
}

// Arg is one entry of extraArgs, which became a list in kubeadm's v1beta4.
func (s settings) Arg(name string, value any) string {
	if s.Minor >= 31 {
		return fmt.Sprintf(`- {name: %s, value: "%v"}`, name, value)
	}
	return fmt.Sprintf(`%s: "%v"`, name, value)
}

func (s settings) render(name string) (string, error) {
	t, err := template.ParseFS(files, name)
	if err != nil {
		return "", err
	}
	var out bytes.Buffer
	err = t.Execute(&out, s)
	return out.String(), err
}

// ofKubernetes matches the files that a node with only etcd lacks.
var ofKubernetes = regexp.MustCompile(`kube|containerd|cni|crictl`)

// nodeFiles returns the files that a new node has, by their path.
func (s settings) nodeFiles() (map[string]string, error) {
	sources := map[string]string{"/tmp/kubeadm.yaml": "files/kubeadm.yaml"}
	trees := []string{"files/root"}
	if s.runsEtcdService(s.Node.Name) {
		trees = append(trees, "files/service")
	}
	if s.Service {
		sources["/tmp/etcd-certificates.sh"] = "files/etcd-certificates.sh"
	}
	if s.Customized() {
		trees = append(trees, "files/customized")
	}
	if s.AuditPolicy {
		sources["/etc/kubernetes/audit/policy.yaml"] = "files/audit-policy.yaml"
	}
	if s.LivedIn {
		trees = append(trees, "files/lived-in/node")
		if s.Node.Name != Worker {
			trees = append(trees, "files/lived-in/balancer")
		}
	}
	for _, tree := range trees {
		err := fs.WalkDir(files, tree, func(name string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				sources[strings.TrimPrefix(name, tree)] = name
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	if s.LivedIn {
		delete(sources, "/etc/cni/net.d/10-none.conflist")
	}
	if s.Node.Name == EtcdNode {
		maps.DeleteFunc(sources, func(path, _ string) bool { return ofKubernetes.MatchString(path) })
	}
	contents := map[string]string{}
	for path, source := range sources {
		var err error
		if contents[path], err = s.render(source); err != nil {
			return nil, err
		}
	}
	return contents, nil
}
