package function

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Services says what the collectors' connections to the DNS Service show. One that succeeds has been
// forwarded to a pod. Some that fail beside it went to an endpoint that is lost, as lookups do.
// If all fail, a network policy may be all that is in the way. And DNS is never seen working,
// because nothing is sent.
func Services(c *analyze.Ctx) (services, dns Status) {
	services, dns = Status{Name: report.RowServices, State: report.FunctionUnknown}, Status{Name: report.RowDNS, State: report.FunctionUnknown}
	e := gather(c)
	for _, n := range e.nodes {
		ladder, err := host.Ladder.Of(c, n.Node)
		if err != nil || e.outdated(n) {
			continue
		}
		i := slices.IndexFunc(ladder.Items, func(t hostfacts.Target) bool { return t.Name == hostfacts.TargetClusterDNS })
		if i < 0 {
			continue
		}
		target, accepted := ladder.Items[i], 0
		for _, r := range target.Rungs {
			if r.OK {
				accepted++
			}
		}
		address, err := netip.ParseAddrPort(strings.TrimPrefix(target.URL, "tcp://"))
		if err != nil || accepted == 0 || !e.isService(n, address.Addr()) {
			continue
		}
		seen := Status{Text: msg.Sprintf("%d of %d connections from %s to the DNS Service succeeded", accepted, len(target.Rungs), n.Name),
			Evidence: []analyze.Evidence{analyze.Context(ladder.Refs[i], target.URL)}}
		services.State, services.Text, services.Evidence = report.FunctionWorking, seen.Text, seen.Evidence
		if accepted < len(target.Rungs) {
			dns.State, dns.Partial, dns.Text, dns.Evidence = report.FunctionFailing, true, seen.Text, seen.Evidence
		}
	}
	return services, dns
}

// isService reports that a node forwards an address to pods. The kubelet's clusterDNS may also be
// a cache on the node or a server outside of the cluster.
func (e *evidence) isService(n node, address netip.Addr) bool {
	links, err := host.Interfaces.Of(e.c, n.Node)
	if err != nil || slices.ContainsFunc(links.Items, func(link hostfacts.Interface) bool {
		return link.Name != "kube-ipvs0" && slices.ContainsFunc(link.Addresses, func(a string) bool { return strings.HasPrefix(a, address.String()+"/") })
	}) {
		return false
	}
	if ranges := e.serviceRanges(); len(ranges) > 0 {
		return slices.ContainsFunc(ranges, func(p netip.Prefix) bool { return p.Contains(address) })
	}
	runtime, err := cri.OnNode.Of(e.c, n.Node)
	return err == nil && slices.ContainsFunc(runtime.Containers, func(c *cri.Container) bool { return c.Name == "kube-proxy" && c.State == cri.Running })
}

func (e *evidence) serviceRanges() (ranges []netip.Prefix) {
	for _, n := range e.nodes {
		settings, err := config.OnNode.Of(e.c, n.Node)
		if err != nil {
			continue
		}
		flag := cmp.Or(settings.Of(component.APIServer).Last("service-cluster-ip-range"), &config.Setting{})
		for text := range strings.SplitSeq(flag.Value, ",") {
			if p, err := netip.ParsePrefix(text); err == nil {
				ranges = append(ranges, p)
			}
		}
	}
	return ranges
}
