package recovery

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// bypassProxy keeps a component's proxy, and exempts the addresses of the control plane from it.
func bypassProxy(c *cluster, n *node, d defect.Proxied) *plan {
	settings := c.settings(n, d.Of)
	proxy, direct := settings.Last("HTTPS_PROXY", "https_proxy"), settings.Last("NO_PROXY", "no_proxy")
	hosts := []string{d.Host}
	for _, x := range c.needs(n, d.Of) {
		if host, _, err := net.SplitHostPort(x.Target); err == nil && x.Kind == report.NeedConnection && !net.ParseIP(host).IsLoopback() && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	list := strings.Join(hosts, ",")
	if proxy == nil || direct != nil && !direct.Known() || !plain.MatchString(list) {
		return nil
	}
	title := msg.Sprintf("Let %s reach %s without the proxy", component.Called(d.Of), msg.List(hosts, 3))
	switch pod := settings.Pod; {
	case direct != nil && direct.Value != "":
		return changingLine(n, d.Of, direct, replacing(direct.Value, direct.Value+","+list), title, "")
	case pod != nil:
		return changingPod(n, pod, title, "", field{container(pod) + "/env/-", map[string]any{"name": "NO_PROXY", "value": list}})
	case direct != nil:
		return nil
	}
	return changingLine(n, d.Of, proxy, func(line string) string {
		if strings.HasPrefix(strings.TrimSpace(line), "Environment") {
			return line + "\nEnvironment=NO_PROXY=" + list
		}
		return line + "\nNO_PROXY=" + list
	}, title, "")
}

// usual are the ports and sockets that components listen on unless they are told otherwise.
var usual = []string{"6443", "2379", "/run/containerd/containerd.sock", "/run/crio/crio.sock"}

// correctAddress changes the end of a connection that has left the usual address.
func correctAddress(c *cluster, n *node, d defect.WrongAddress) *plan {
	isUsual := func(address string) bool {
		_, port, _ := net.SplitHostPort(address)
		return slices.Contains(usual, cmp.Or(port, address))
	}
	if !plain.MatchString(d.Dialed + d.Listens) {
		return nil
	}
	if d.OnlyOn != "" {
		return listenToOthers(c, d)
	}
	if s := d.Provider; s != nil && s.Value == d.Listens && d.Dialed == usual[2] {
		if strings.Contains(n.read("/etc/crictl.yaml"), d.Listens) { // the move was meant, and its other clients have followed
			return nil
		}
		return changingLine(n, component.Runtime, s, replacing(d.Listens, d.Dialed), msg.Sprintf("Let the container runtime listen on %s again", d.Dialed), "")
	}
	names := func(s *config.Setting) bool { return strings.Contains(s.Value, d.Dialed) }
	// An address that the administrator uses too is that of a load balancer, which is down.
	if !isUsual(d.Listens) || slices.ContainsFunc(c.settings(n, component.Client).Settings, names) {
		return nil
	}
	for _, s := range slices.Backward(c.settings(n, d.Client).Settings) {
		if !names(s) {
			continue
		}
		if p := changingLine(n, d.Client, s, replacing(d.Dialed, d.Listens), msg.Sprintf("Point %s at %s", component.Called(d.Client), d.Listens), ""); p != nil {
			return p
		}
	}
	return nil
}

// listenToOthers lets an etcd that listens only on loopback listen at the URL that it advertises, too.
func listenToOthers(c *cluster, d defect.WrongAddress) *plan {
	n, s, url := c.first(func(n *node) bool { return n.files != nil && n.files.Name == d.OnlyOn }), d.Provider, "https://"+d.Dialed
	if n == nil || s == nil || s.Name != "listen-client-urls" || !s.Known() {
		return nil
	}
	host, _, _ := net.SplitHostPort(d.Dialed)
	advertised := c.settings(n, component.Etcd).Last("advertise-client-urls")
	if net.ParseIP(host) == nil || advertised == nil || !slices.Contains(strings.Split(advertised.Value, ","), url) {
		return nil
	}
	return changingLine(n, component.Etcd, s, replacing(s.Value, s.Value+","+url), msg.Sprintf("Let etcd on %s listen on %s too", n.name, d.Dialed), "")
}
