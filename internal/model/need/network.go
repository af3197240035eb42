package need

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/component"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
)

// addressOf returns host:port of a URL or the path of a Unix socket, and "" for any other text.
func addressOf(url string) string {
	scheme, rest, ok := strings.Cut(userinfo.Strip(url), "://")
	if scheme == "unix" || !ok && strings.HasSuffix(url, ".sock") {
		return socketPath(cmp.Or(rest, url))
	} else if !ok {
		return ""
	}
	host, _, _ := strings.Cut(rest, "/")
	return syserr.WithPort(host, url)
}

// socketPath resolves the link that every distribution has from /var/run to /run.
func socketPath(p string) string {
	if strings.HasPrefix(p, "/var/run/") {
		return strings.TrimPrefix(p, "/var")
	}
	return p
}

func isSocket(address string) bool { return strings.HasPrefix(address, "/") }

func split(address string) (host, port string) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return address, ""
	}
	return host, port
}

func loopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// resolve returns the address that the node's hosts file gives a name, or the name.
func (n *node) resolve(name string) string {
	if net.ParseIP(name) != nil {
		return name
	}
	if f, err := n.Stat("/etc/hosts"); err == nil {
		text, _ := f.Bytes(1 << 20) // an unreadable file resolves nothing
		for line := range strings.Lines(string(text)) {
			line, _, _ = strings.Cut(line, "#")
			if words := strings.Fields(line); len(words) > 1 && slices.Contains(words[1:], name) {
				return words[0]
			}
		}
	}
	return name
}

// owner returns the node that has an address as this one sees it; nil if none is known to.
func (n *node) owner(host string) *node {
	if loopback(host) {
		return n
	}
	for _, o := range append([]*node{n}, n.all.nodes...) { // several may have it, and packets to its own do not leave a node
		advertised := o.config.Of(component.APIServer).Last("advertise-address")
		if len(o.links.Items) == 0 && advertised != nil && advertised.Value == host || slices.ContainsFunc(o.links.Items, func(i hostfacts.Interface) bool {
			return slices.ContainsFunc(i.Addresses, func(a string) bool { return strings.HasPrefix(a, host+"/") })
		}) {
			return o
		}
	}
	return nil
}

// listens reports whether something accepts connections at an address, as far as that is known.
func (n *node) listens(address string) bool {
	if own, _ := n.runtimeListens(); isSocket(address) {
		return own == address || own == ""
	}
	return len(n.sockets.Items) == 0 || n.listener(address) >= 0
}

// listener returns the index of the socket that accepts connections at an address, or -1.
func (n *node) listener(address string) int {
	host, port := split(address)
	ip, _ := netip.ParseAddr(host) // a name matches only the sockets of all addresses
	return slices.IndexFunc(n.sockets.Items, func(s hostfacts.Socket) bool {
		bound, _ := netip.ParseAddr(s.Address)
		return strings.HasPrefix(s.Proto, "tcp") && strconv.Itoa(s.Port) == port && (bound.IsUnspecified() || bound.Unmap() == ip || host == "localhost" && bound.IsLoopback())
	})
}

func (n *node) seeSocket(i int) analyze.Evidence {
	s := n.sockets.Items[i]
	return analyze.Evidence{Ref: n.sockets.Refs[i], Excerpt: strings.TrimSpace(s.Comm + " listens on " + socketAddress(s))}
}

func socketAddress(s hostfacts.Socket) string {
	return net.JoinHostPort(s.Address, strconv.Itoa(s.Port))
}

// programOf returns the component that owns a socket, or "". The kernel keeps 15 bytes of a name.
func programOf(s hostfacts.Socket) report.ComponentName {
	for _, c := range components {
		if s.Comm == string(c)[:min(len(c), 15)] {
			return c
		}
	}
	return ""
}

// probed returns the collector's probe of an address, or nil.
func (n *node) probed(address string) *hostfacts.Target {
	if i := slices.IndexFunc(n.probes.Items, func(t hostfacts.Target) bool { return addressOf(t.URL) == address && len(t.Rungs) > 0 }); i >= 0 {
		return &n.probes.Items[i]
	}
	return nil
}

// staticPods are the node's components that have a manifest.
func (n *node) staticPods() (out []client) {
	for _, name := range staticpod.Components() {
		if c := report.ComponentName(name); n.config.Of(c).Pod != nil {
			out = append(out, n.as(c))
		}
	}
	return out
}

// probeAddress is where the kubelet asks a static pod whether it lives, if that is on the loopback interface.
func (c client) probeAddress() string {
	main := c.settings.Pod.Spec.Containers[c.settings.Pod.Main()]
	if main.LivenessProbe == nil || main.LivenessProbe.HTTPGet == nil {
		return ""
	}
	get := main.LivenessProbe.HTTPGet
	port := get.Port.String()
	for _, p := range main.Ports {
		if p.Name == port {
			port = strconv.Itoa(int(p.ContainerPort))
		}
	}
	return net.JoinHostPort(get.Host, port)
}
