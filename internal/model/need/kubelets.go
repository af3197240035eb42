package need

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/evidence/netfilter"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// tunnels reports an API server that needs no open port of a kubelet, as with Konnectivity and RKE2.
func (c client) tunnels() bool { return c.settings.Last("egress-selector-config-file") != nil }

// dialsInternalIP reports that the API server's flags have it call kubelets at their Node's InternalIP first, as kubeadm's do.
func (c client) dialsInternalIP() bool {
	s := c.settings.Last("kubelet-preferred-address-types")
	return s != nil && s.Known() && strings.HasPrefix(s.Value, string(corev1.NodeInternalIP))
}

// narrowedBy returns the setting that keeps a node's kubelet from listening on all of its addresses, or nil.
func (n *node) narrowedBy() *config.Setting {
	settings := n.config.Of(component.Kubelet)
	if s := settings.Last("enable-server", "enableServer"); s != nil && s.Value == "false" {
		return s
	}
	if s := settings.Last("address"); s != nil && net.ParseIP(s.Value) != nil && !net.ParseIP(s.Value).IsUnspecified() {
		return s
	}
	return nil
}

// registeredAt returns the node's object, and the address at which the API server calls its kubelet. That is "" if it is not known.
func (n *node) registeredAt() (o objects.Object[corev1.Node], address string) {
	set := n.all.objects()
	if set == nil {
		return o, ""
	}
	for _, o := range set.Nodes().Items {
		status := o.Value.Status
		i := slices.IndexFunc(status.Addresses, func(a corev1.NodeAddress) bool { return a.Type == corev1.NodeInternalIP })
		if port := int(status.DaemonEndpoints.KubeletEndpoint.Port); o.Value.Name == n.Machine() && i >= 0 && port > 0 {
			return o, net.JoinHostPort(status.Addresses[i].Address, strconv.Itoa(port))
		}
	}
	return o, ""
}

// closedKubelets are those that run, and that cannot be called at the address of their Node.
// The API server logs nothing about that until somebody asks for a pod's log.
func (c client) closedKubelets() (out []Failure) {
	if c.name != component.APIServer || !c.health.Serving || c.tunnels() {
		return nil
	}
	for _, n := range c.all.nodes {
		kubelet := n.health.Of(component.Kubelet)
		if kubelet.Now().State != health.Up || n.narrowedBy() == nil && (n == c.node || len(n.firewall().Chains) == 0) {
			continue
		}
		o, address := n.registeredAt()
		if kind, text := c.obstacle(n, address); text != "" {
			out = append(out, Failure{Source: observe.FromMeasurement, Error: syserr.Error{Kind: kind, Server: address},
				Streak: streak.Streak{First: kubelet.Started(), Last: n.health.End, Count: 1}, Text: text,
				Evidence: analyze.Expect(o.Ref, "Node "+o.Value.Name+" has its kubelet at "+address)})
		}
	}
	return out
}

// obstacle returns how a connection to a node's kubelet must fail, by its configuration or by the rules of a firewall. text is "" if it need not.
func (c client) obstacle(n *node, address string) (kind syserr.Kind, text string) {
	refused := syserr.Kind{Step: syserr.Listen, Reason: reason.ConnectionRefused}
	to, err := netip.ParseAddrPort(address)
	switch {
	case err != nil:
		return kind, ""
	case n.narrowedBy() != nil && !n.listens(address):
		return refused, "nothing listens at " + address
	case n == c.node || c.probed(address) != nil: // the collector has tried it
		return kind, ""
	case !c.dialsInternalIP():
		return kind, ""
	}
	for _, stop := range (netfilter.Connection{Client: c.firewall(), Server: n.firewall(), To: to}).Fate().Stops {
		if stop.Proven {
			return map[netfilter.Symptom]syserr.Kind{
				netfilter.Refused:     refused,
				netfilter.Unreachable: {Step: syserr.Route, Reason: reason.HostUnreachable},
				netfilter.Timeout:     {Step: syserr.Route, Reason: reason.DependencyUnavailable},
			}[stop.Symptom], "a firewall stops connections to " + address
		}
	}
	return kind, ""
}

// otherKubeletPort returns the setting of a kubelet's port, or nil if that is the one for which firewalls are usually opened.
func (n *node) otherKubeletPort() *config.Setting {
	if s := n.config.Of(component.Kubelet).Last("port"); s != nil && s.Value != "10250" {
		return s
	}
	return nil
}

// kubeletClosed is a kubelet that does not listen where the API server calls it, by its own configuration.
func (c client) kubeletClosed(n *Need) *Cause {
	at, kubelet := c.provider(n)
	if n.Provider.Component != component.Kubelet || at == nil || kubelet.Now().State != health.Up || at.narrowedBy() == nil || at.listens(n.Target) {
		return nil
	}
	s := at.narrowedBy()
	return &Cause{Party: Party{at.Node, component.Node}, Subject: "kubelet " + s.Key(), Reason: reason.WrongEndpoint, Confidence: report.Certain, Grounds: report.GroundsMeasured,
		Minor: at.isOneOfSeveralWorkers(), Args: report.Args{Flag: s.Name}, Evidence: []analyze.Evidence{see(s)},
		Text: msg.Sentences(msg.Sprintf("The kubelet does not listen at %s, because its configuration sets %s to %s.", n.Target, s.Key(), s.Value),
			msg.Text("kubectl logs, exec and port-forward fail for this node."), setIn(s)),
		Defect: defect.Misconfigured{At: s.Ref, Edit: msg.Sprintf("Remove %s, and restart the kubelet.", s.Key())}}
}

// isOneOfSeveralWorkers reports a node whose trouble is its own.
func (n *node) isOneOfSeveralWorkers() bool {
	own, address := n.registeredAt()
	return address != "" && !objects.IsControlPlane(own.Value) && slices.ContainsFunc(n.all.objects().Nodes().Items, func(o objects.Object[corev1.Node]) bool {
		return o.Value.Name != own.Value.Name && !objects.IsControlPlane(o.Value)
	})
}
