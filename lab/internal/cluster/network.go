package cluster

import (
	"fmt"
	"slices"
)

// This file has the names and addresses that the templates in files ask the settings for.

// AllNodes returns the control plane nodes and then the worker, in the order in which they join, or etcd's own node.
func (s settings) AllNodes() []host {
	if !s.LivedIn {
		return s.EtcdUsers()
	}
	return append(slices.Clone(s.Nodes), host{Worker, 21})
}

// EtcdMembers returns the nodes that run etcd.
func (s settings) EtcdMembers() []host {
	if s.External {
		return []host{{EtcdNode, 41}}
	}
	return s.Nodes
}

// EtcdUsers returns the nodes that run etcd or are its clients.
func (s settings) EtcdUsers() []host {
	if s.External {
		return slices.Concat(s.Nodes, s.EtcdMembers())
	}
	return s.Nodes
}

// VirtualIP is where keepalived and haproxy serve the control plane endpoint.
func (settings) VirtualIP() host { return host{Number: 10} }

// EndpointPort is haproxy's in a lived-in cluster, because it shares its nodes with the API servers.
func (s settings) EndpointPort() int {
	if s.LivedIn {
		return 8443
	}
	return 6443
}

// Domain returns the domain of the host names, or "".
func (s settings) Domain() string {
	if s.Has(HostDomain) {
		return "lab.test"
	}
	return ""
}

// IPv6 reports whether the cluster is dual-stack, with IPv6 first.
func (s settings) IPv6() bool { return s.Has(IPv6First) }

// First returns a host's address in the cluster's first family.
func (s settings) First(h host) string {
	if s.IPv6() {
		return h.Address6()
	}
	return h.Address()
}

func (s settings) families(v4, v6 string) string {
	if s.IPv6() {
		return v6 + "," + v4
	}
	return v4
}

func (s settings) Addresses(h host) string { return s.families(h.Address(), h.Address6()) }
func (s settings) PodSubnets() string      { return s.families("10.244.0.0/16", "fd00:244::/56") }
func (s settings) ServiceSubnets() string  { return s.families("10.96.0.0/12", "fd00:96::/112") }

// PodRange and PodRange6 return what the controller manager gives a node, which depends on when it joins.
func (s settings) PodRange(h host) string {
	return fmt.Sprintf("10.244.%d.0/24", slices.Index(s.AllNodes(), h))
}

func (s settings) PodRange6(h host) string {
	return fmt.Sprintf("fd00:244:0:%d::/64", slices.Index(s.AllNodes(), h))
}

// joinFlags keeps kubeadm from choosing among the addresses of a control plane node that has several.
func (s settings) joinFlags() string {
	if !s.LivedIn {
		return ""
	}
	return "--apiserver-advertise-address " + s.First(s.Node)
}
