package flagvalue

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	netutils "k8s.io/utils/net"

	"coldplane/analyze/staticpod"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
)

const (
	services = "service-cluster-ip-range"
	pods     = "cluster-cidr"
	nodeMask = "node-cidr-mask-size"
)

var onePerFamily = msg.Text("It takes one network, or one of IPv4 and one of IPv6.")

var networks = []relation{
	{[]string{services}, onePerFamily, func(f flags) bool { return f.component == staticpod.APIServer && f.networks(services) == nil }},
	{[]string{pods, "allocate-node-cidrs"}, msg.Text("To allocate ranges to nodes, --cluster-cidr needs one network, or one of IPv4 and one of IPv6."), func(f flags) bool {
		return f.allocates() && f.networks(pods) == nil
	}},
	{[]string{nodeMask, pods}, msg.Text("With two networks, use --node-cidr-mask-size-ipv4 and --node-cidr-mask-size-ipv6."), func(f flags) bool {
		return f.allocates() && f.has(nodeMask) && f.value(nodeMask) != "0" && len(f.networks(pods)) == 2
	}},
	{[]string{nodeMask, nodeMask + "-ipv4", nodeMask + "-ipv6", pods}, msg.Text("A node's range must fit into --cluster-cidr, with IPv6 at most 65,536 times."), func(f flags) bool {
		return f.allocates() && slices.ContainsFunc(f.networks(pods), func(n *net.IPNet) bool {
			prefix, bits := n.Mask.Size()
			if bits == 32 {
				return cmp.Or(f.number(nodeMask), f.number(nodeMask+"-ipv4"), 24) < prefix
			}
			size := cmp.Or(f.number(nodeMask), f.number(nodeMask+"-ipv6"), 64)
			return size < prefix || size > prefix+16
		})
	}},
	listensOnAddress("listen-client-urls"), listensOnAddress("listen-peer-urls"), listensOnAddress("listen-metrics-urls"),
}

// networks returns nil unless a flag has one network, or one of each family.
func (f flags) networks(name string) []*net.IPNet {
	all, _ := netutils.ParseCIDRs(f.list(name)) // nil for an invalid one
	if len(all) == 1 || len(all) == 2 && netutils.IsIPv6CIDR(all[0]) != netutils.IsIPv6CIDR(all[1]) {
		return all
	}
	return nil
}

// allocates reports that the controller manager gives ranges to nodes. Flags without a kubeconfig are extraArgs, to which kubeadm adds the network.
func (f flags) allocates() bool {
	return f.value("allocate-node-cidrs") == "true" && f.has("kubeconfig") && !f.has("cidr-allocator-type") &&
		(!f.has("controllers") || config.RunsController(f.list("controllers"), "nodeipam", "node-ipam-controller"))
}

func (f flags) number(name string) int {
	n, _ := strconv.Atoi(f.byName[name].Value) // 0 if it is not set
	return n
}

func listensOnAddress(flag string) relation {
	return relation{[]string{flag}, msg.Text("etcd listens only on an IP address or on localhost."), func(f flags) bool {
		return slices.ContainsFunc(f.list(flag), func(item string) bool {
			u, err := url.Parse(item)
			return err == nil && strings.HasPrefix(u.Scheme, "http") && u.Hostname() != "localhost" && net.ParseIP(u.Hostname()) == nil
		})
	}}
}
