//go:build linux

package rehearse

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/endpoint"
	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/text/userinfo"
)

// adoptNetwork gives the stage the node's addresses, and takes the ports that its other programs hold.
func (n *node) adoptNetwork() (leave func(), err error) {
	var listeners []net.Listener
	leave = func() {
		for _, l := range listeners {
			l.Close()
		}
		for _, a := range n.addresses {
			_ = n.Stage.RemoveAddress(a) // the next node only has one too many
		}
	}
	for _, text := range n.statedAddresses() {
		if a, err := netip.ParseAddr(text); err == nil && a.IsGlobalUnicast() && !slices.Contains(n.addresses, a) {
			if err := n.Stage.AddAddress(a); err != nil && a.Is4() { // the host may lack IPv6
				return leave, fmt.Errorf("adding the address %s: %w", a, err)
			} else if err == nil {
				n.addresses = append(n.addresses, a)
			}
		}
	}
	taken := []hostfacts.Socket{{Proto: "tcp", Port: 10250, Comm: "kubelet"}}
	if sockets, err := host.Sockets.Get(n.facts); err == nil {
		taken = sockets.Items
	}
	for _, s := range taken {
		ours := slices.ContainsFunc(staticpod.Components(), func(name string) bool { return strings.HasPrefix(name, s.Comm) })
		if !ours && strings.HasPrefix(s.Proto, "tcp") && s.Port < 32768 {
			if l, err := net.Listen("tcp", net.JoinHostPort(s.Address, strconv.Itoa(s.Port))); err == nil {
				listeners = append(listeners, l)
			}
		}
	}
	return leave, nil
}

// statedAddresses are those of the node's interfaces, or else those that kubeadm has noted in its manifests.
func (n *node) statedAddresses() (all []string) {
	if interfaces, err := host.Interfaces.Get(n.facts); err == nil {
		for _, i := range interfaces.Items {
			for _, prefix := range i.Addresses {
				all = append(all, path.Dir(prefix))
			}
		}
		return all
	}
	for _, pod := range n.manifests.Pods() {
		address, _ := endpoint.SplitHostPort(pod.Annotations["kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint"])
		flag, _ := pod.Flag("advertise-address")
		all = append(all, cmp.Or(address, flag.Value), hostOf(pod.Annotations["kubeadm.kubernetes.io/etcd.advertise-client-urls"]))
	}
	return all
}

// isOwn reports whether a URL leads to the node itself.
func (n *node) isOwn(address string) bool {
	name := hostOf(address)
	a, _ := netip.ParseAddr(name)
	return name == "localhost" || a.IsLoopback() || a.IsUnspecified() || slices.Contains(n.addresses, a)
}

// podIP is the address that the kubelet probes if a probe names none.
func (n *node) podIP() string {
	if server := n.pods[staticpod.APIServer]; server != nil {
		flag, _ := server.Flag("advertise-address")
		if a, _ := netip.ParseAddr(flag.Value); slices.Contains(n.addresses, a) {
			return flag.Value
		}
	}
	return append(slices.Clip(n.addresses), netip.MustParseAddr("127.0.0.1"))[0].String()
}

// hostOf returns that of the first of some URLs, or "".
func hostOf(urls string) string {
	first, _, _ := strings.Cut(urls, ",")
	u, err := userinfo.Parse(first)
	if err != nil || u.Host == "" {
		return endpoint.Host(first) // etcd's client takes one without a scheme
	}
	return u.Hostname()
}
