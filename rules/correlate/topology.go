package correlate

import (
	"slices"

	"coldplane/internal/model/component"
	"coldplane/report"
)

type name = report.ComponentName

// staticPods are what the kubelet keeps running.
var staticPods = []name{component.Etcd, component.APIServer, component.ControllerManager, component.Scheduler, component.Endpoint}

// hosts says what runs on what, within one node.
var hosts = map[name][]name{
	component.Host:    append([]name{component.Runtime, component.Kubelet, component.Server, component.Kubeadm}, staticPods...),
	component.Runtime: append([]name{component.Kubelet, component.Server, component.Kubeadm}, staticPods...),
	component.Kubelet: append([]name{component.Node, component.Kubeadm}, staticPods...),
}

// apiClients are what calls the API.
var apiClients = []name{component.ControllerManager, component.Scheduler, component.Node, component.Client, component.Kubeadm, component.Workloads}

// serves says what depends on what to answer.
var serves = map[name][]name{
	component.PKI:               append([]name{component.Etcd, component.EtcdCluster, component.APIServer, component.Endpoint, component.Extensions, component.Kubelet, component.Server}, apiClients...),
	component.Etcd:              {component.EtcdCluster, component.APIServer, component.Server, component.Kubeadm},
	component.EtcdCluster:       {component.APIServer, component.Server, component.Kubeadm},
	component.APIServer:         append([]name{component.Endpoint, component.Extensions, component.Server}, apiClients...),
	component.Server:            append([]name{component.EtcdCluster, component.Endpoint}, apiClients...),
	component.Endpoint:          apiClients,
	component.Extensions:        apiClients,
	component.RBAC:              append([]name{component.Endpoint}, apiClients...),
	component.ControllerManager: {component.Workloads, component.Kubeadm},
	component.Scheduler:         {component.Kubeadm},
}

// shared are the components whose failure is felt on every node, and observers those that
// feel a failure of any node.
var (
	shared    = []name{component.PKI, component.EtcdCluster, component.Endpoint, component.Extensions, component.RBAC}
	observers = []name{component.EtcdCluster, component.Endpoint, component.Extensions, component.Client, component.Kubeadm, component.Workloads}
)

// distance is the number of dependencies from one component down to another: 0 for the
// same, -1 when the second does not depend on the first.
func distance(from, to name) int {
	seen := []name{from}
	for d, level := 0, seen; len(level) > 0; d++ {
		if slices.Contains(level, to) {
			return d
		}
		var next []name
		for _, c := range level {
			if c == component.Server && d > 0 { // it holds what it depends on
				continue
			}
			for _, n := range slices.Concat(hosts[c], serves[c]) {
				if !slices.Contains(seen, n) {
					seen, next = append(seen, n), append(next, n)
				}
			}
		}
		level = next
	}
	return -1
}

// Upstream reports whether a component is the same as another, or something that it depends on.
func Upstream(c, of report.ComponentName) bool { return distance(c, of) >= 0 }

// depth orders components from the host down to the workloads.
func depth(c name) int {
	order := []name{component.Host, component.Runtime, component.PKI, component.Kubelet, component.Etcd, component.EtcdCluster, component.APIServer, component.Server,
		component.Endpoint, component.RBAC, component.Extensions, component.ControllerManager, component.Scheduler}
	if i := slices.Index(order, c); i >= 0 {
		return i
	}
	return len(order)
}
