package need

import (
	"net"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/provenance"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// These causes are an address that has moved, and a client that still has the old one.

// unread reports a setting, which may be nil, whose file was written after the running client had started.
func (c client) unread(s *config.Setting) bool {
	if s == nil || c.status == nil || c.status.Now().State == health.Down || c.status.Started().IsZero() {
		return false
	}
	f, err := c.Stat(s.Ref.Origin)
	ownTimes := optional(provenance.OfNode, c.all.c, c.Node).Times == ""
	return err == nil && ownTimes && f.ModTime.Unix() > c.status.Started().Unix()+1
}

// notRestarted is a kubelet that dials the runtime's old socket, although its configuration has the new one.
func (c client) notRestarted(n *Need) *Cause {
	s := c.settings.Last("container-runtime-endpoint", "containerRuntimeEndpoint")
	listens, _ := c.runtimeListens()
	if n.Provider.Component != component.Runtime || !c.unread(s) || addressOf(s.Value) != listens || listens == n.Target || c.health.Of(component.Runtime).Now().State != health.Up {
		return nil
	}
	n.Setting = s
	return c.cause(n, reason.WrongEndpoint, msg.Sentences(
		msg.Sprintf("The kubelet still connects to %s, because it has not been restarted since its %s was changed to %s.", n.Target, s.Key(), listens), errorIs(n.Failure), setIn(s)),
		defect.StaleProcess{Of: string(c.name)})
}

// hostsDiffer is a name that fails at the address in this node's hosts file, which no node has, and answers at the one in another's.
func (c client) hostsDiffer(n *Need) *Cause {
	name, _ := split(n.Target)
	own := c.resolve(name)
	dialed, _ := split(c.dialed(n))
	if n.Failure.Step != syserr.Route || n.Provider.Component != component.APIServer || own == name || own != dialed || c.owner(own) != nil {
		return nil
	}
	for _, o := range c.all.nodes {
		theirs := o.resolve(name)
		if theirs == name || theirs == own || c.all.isAPIServer(theirs) || !o.as(c.name).answers(n.Target) {
			continue
		}
		at := c.Ref("/etc/hosts")
		out := c.cause(n, reason.WrongEndpoint, msg.Sentences(
			msg.Sprintf("/etc/hosts maps %s to %s, which does not answer, while %s reaches the API at %s.", name, own, o.Name, theirs), errorIs(n.Failure)),
			defect.Misconfigured{Edit: msg.Sprintf("Map %s to %s in /etc/hosts. Then restart the kubelet and this node's pod of kube-proxy, which has a copy of the file.", name, theirs)})
		out.Subject, out.Grounds, out.Confidence, out.Minor = name, report.GroundsMeasured, report.Probable, c.isOneOfSeveralWorkers()
		out.Evidence = []analyze.Evidence{analyze.See(at, own+" "+name), analyze.Expect(o.Ref("/etc/hosts"), theirs+" "+name)}
		return out
	}
	return nil
}

// isAPIServer reports an address that bypasses the load balancer, and so answers while that is down.
func (all *cluster) isAPIServer(address string) bool {
	return loopback(address) || slices.ContainsFunc(all.nodes, func(n *node) bool {
		s := n.config.Of(component.APIServer).Last("advertise-address")
		return s != nil && s.Value == address
	})
}

// unheld returns the address that a client finds no machine at, if keepalived runs and no node has that address. It is "" otherwise.
func (c client) unheld(n *Need) string {
	address, _ := split(c.dialed(n))
	keepalived := slices.ContainsFunc(c.all.nodes, func(o *node) bool {
		return len(o.links.Items) > 0 && slices.ContainsFunc(o.processes.Items, func(p hostfacts.Process) bool { return p.Comm == "keepalived" })
	})
	if !keepalived || n.Failure.Step != syserr.Route || net.ParseIP(address) == nil || c.owner(address) != nil {
		return ""
	}
	return address
}
