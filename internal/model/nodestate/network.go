package nodestate

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/netfilter"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

var (
	// podInterface matches what network plugins make for each pod, and kube-proxy's holder of Service addresses.
	podInterface = lazyregexp.New(`^(?:veth|cali|lxc|azv|kube-ipvs|(?:eni|gke|tap)[0-9a-f]{8}|[0-9a-f]{15}$|[0-9a-f]{12}_h$|[a-z0-9-]{1,8}-[0-9a-f]{6}$)`)
	// hostBridge matches bridges whose names may begin or end like those, such as lxcbr0 and br-100200.
	hostBridge = lazyregexp.New(`^(?:br|bridge)-|^[a-z]*br\d+(?:-|$)`)
	// podNetwork matches the bridges and tunnels of network plugins.
	podNetwork = lazyregexp.New(`^(?:cni\d|cbr0|flannel|tunl0|vxlan(?:-v6)?\.calico|wireguard\.cali|cilium_|weave|antrea-|ovn|kube-bridge)`)
	// podChain matches the chains that kube-proxy and network plugins keep.
	podChain = lazyregexp.New(`(?:^| )(?:KUBE-|cali-|CILIUM|CNI-|FLANNEL|WEAVE|ANTREA|kube-proxy |calico )`)
	counters = lazyregexp.New(` ?counter packets \d+ bytes \d+| # handle \d+`)
)

// automatic reports an IPv6 prefix that every interface gets.
func automatic(prefix string) bool {
	p, err := netip.ParsePrefix(prefix)
	return err == nil && p.Addr().Is6() && (p.Addr().IsLinkLocalUnicast() || p.Addr().IsMulticast())
}

func ofPod(device string) bool {
	return podInterface.MatchString(device) && !hostBridge.MatchString(device)
}

func interfaces(c *analyze.Ctx) table {
	return tableOf(c, host.Interfaces, func(t table, i hostfacts.Interface, ref bundle.Ref) {
		if ofPod(i.Name) {
			return
		}
		x := item{value: "down", fields: fields{"MTU": strconv.Itoa(i.MTU)}, ref: ref}
		if i.Up {
			x.value = "up"
		}
		if i.MTU > 0 {
			x.details = []string{"MTU " + x.fields["MTU"]}
		}
		for _, address := range i.Addresses {
			if !automatic(address) {
				x.fields[address], x.details = report.Present, append(x.details, address)
			}
		}
		t[i.Name] = x
	})
}

func routes(c *analyze.Ctx) table {
	toPods := podRanges(c)
	return tableOf(c, host.Routes, func(t table, r hostfacts.Route, ref bundle.Ref) {
		to, _ := netip.ParsePrefix(r.Destination) // no range contains an invalid one
		ofPlugin := ofPod(r.Interface) || podNetwork.MatchString(r.Interface) || r.Protocol == "bird" || r.Protocol == felix ||
			r.Type == "" && slices.ContainsFunc(toPods, func(p netip.Prefix) bool { return p.Contains(to.Addr()) && p.Bits() < to.Bits() })
		if ofPlugin && to.Bits() != 0 || automatic(r.Destination) {
			return
		}
		name, hop := r.Destination, r.Type
		if r.Table != 0 {
			name += fmt.Sprintf(" table %d", r.Table)
		}
		for _, part := range [][2]string{{"via", r.Gateway}, {"dev", r.Interface}, {"src", r.Source}, {"metric", fmt.Sprint(r.Metric)}} {
			if part[1] != "" && part[1] != "0" {
				hop += " " + part[0] + " " + part[1]
			}
		}
		t.addToSet(name, cmp.Or(strings.TrimSpace(hop), report.Present), ref)
	})
}

// felix is the protocol number of the routes that Calico programs itself.
const felix = "80"

// podRanges are the pod networks in the manifests of the input.
func podRanges(c *analyze.Ctx) (out []netip.Prefix) {
	for _, n := range c.Set().Nodes {
		all, _ := config.OnNode.Of(c, n) // always there
		if s := all.Of(component.ControllerManager).Last("cluster-cidr"); s != nil {
			for cidr := range strings.SplitSeq(s.Value, ",") {
				if p, err := netip.ParsePrefix(cidr); err == nil {
					out = append(out, p)
				}
			}
			break
		}
	}
	return out
}

// addToSet adds one of several values of a thing, whose order does not matter.
func (t table) addToSet(name, value string, ref bundle.Ref) {
	values := []string{value}
	if others := t[name].value; others != "" {
		values = append(values, strings.Split(others, ", ")...)
	}
	slices.Sort(values)
	t[name] = item{value: strings.Join(slices.Compact(values), ", "), ref: ref}
}

// partlyRead reports that the collector could not read some table of the packet filter.
func partlyRead(c *analyze.Ctx) bool {
	l, err := host.Ruleset.Get(c)
	return err == nil && slices.ContainsFunc(l.Items, func(x hostfacts.Chain) bool {
		return x.Name == netfilter.Unread(x.Program, x.Table).Name && x.Table != "nat"
	})
}

// acceptingRules names each rule by its matches, because a bundle has the text only of rules that stop packets.
func acceptingRules(c *analyze.Ctx) table {
	if partlyRead(c) {
		return nil
	}
	return tableOf(c, host.Ruleset, func(t table, x hostfacts.Chain, ref bundle.Ref) {
		chain := x.Table + " " + x.Name
		for _, r := range x.Rules {
			if r.Verdict != hostfacts.VerdictAccept || podChain.MatchString(chain) {
				continue
			}
			var words []string
			for _, m := range r.Matches {
				if words = append(words, m.Field); m.Not {
					words = append(words, "!=")
				}
				words = append(words, m.Values...)
			}
			t[fmt.Sprintf("%s (%s): %s", chain, x.Program, strings.Join(append(words, r.Verdict), " "))] = item{value: report.Present, ref: ref}
		}
	})
}

// firewall has the rules and policies that stop packets.
func firewall(c *analyze.Ctx) table {
	if partlyRead(c) {
		return nil
	}
	return tableOf(c, host.Filters, func(t table, f hostfacts.Filter, ref bundle.Ref) {
		if chain := f.Table + " " + f.Chain; !podChain.MatchString(chain) {
			rule := cmp.Or(counters.ReplaceAllString(f.Rule, ""), "policy "+f.Verdict)
			t[fmt.Sprintf("%s (%s): %s", chain, f.Program, rule)] = item{value: report.Present, ref: ref}
		}
	})
}

func listeners(c *analyze.Ctx) table {
	const firstDynamic = 30000 // node ports, and above them those that the kernel assigns
	return tableOf(c, host.Sockets, func(t table, s hostfacts.Socket, ref bundle.Ref) {
		if strings.HasPrefix(s.Proto, "tcp") && s.Port < firstDynamic {
			t[net.JoinHostPort(s.Address, strconv.Itoa(s.Port))] = item{value: cmp.Or(s.Comm, unknown), ref: ref}
		}
	})
}
