package propose

import (
	"net/netip"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/advice/look"
	"coldplane/internal/diagnosis/fault"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/evidence/netfilter"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// What an error names.

// editable matches what a person can change: a path, a flag, a variable or an address range.
var editable = lazyregexp.New(`(?:^|[\s"'(=])(?:/(?:etc|var|run|usr|opt|srv|mnt|data|home|root|proc|sys|dev)/[\w.-]|--[a-z][a-z0-9-]{3,}|[A-Z]{3,}(?:_[A-Z0-9]+)+\b|\d+(?:\.\d+){3}/\d+)`)

// refusal matches the words in which a program says that what it was given breaks one of its rules.
var refusal = lazyregexp.New(`(?i)\b(?:invalid|mismatch|differ(?:s|ent)|unequal|conflict(?:s|ing)?|incompatible|unsupported|not allowed|must|need to|requires?|required|expected|desired|misconfig\w+|unknown flag|unrecognized|password authentication failed|access denied for user|no \w+ (?:specified|provided|configured))\b|\bcannot .* (?:while|when|without|unless) `)

// namesCulprit reports an error with which a program gave up by itself, and that says what to change.
// If it waited for something or was refused, the cause may be at the other end.
func namesCulprit(f observe.Failure) bool {
	text := f.Summary()
	crashed := strings.Contains(text, "runtime error") || strings.Contains(text, "invalid argument")
	gaveUp := f.Fatal() || f.Component == component.Kubeadm || f.PreventsStart()
	if !gaveUp || f.Server != "" || f.Step == syserr.Answer || f.Step == syserr.TLS || f.External() {
		return false
	}
	words := f.Run.Words()
	whole := words == nil || words.Reason != reason.Panic && words.Earlier == nil
	return whole && editable.MatchString(text) || !crashed && refusal.MatchString(text)
}

func errorIs(f observe.Failure) msg.Text { return msg.Sprintf(`The error is "%s".`, f.Summary()) }

var _ = add(Kind{
	Subject: "route", Component: component.Host, Reason: reason.HostNetworkWrong,
	Predicts: fault.Kind{Quoted: true},
	Fix:      look.Host(msg.Text("Correct the route, and the network configuration that it comes from."), "ip route show table all"),
	Find: func(n node) []Hypothesis {
		routes := get(n, host.Routes)
		if routes == nil || len(routes.Items) == 0 || slices.ContainsFunc(routes.Items, func(r hostfacts.Route) bool { return r.Table != 0 }) { // policy rules are not collected
			return nil
		}
		for _, f := range n.failures() {
			to, err := netip.ParseAddrPort(f.Dialed)
			refusedByKernel := f.Reason == reason.HostUnreachable && f.Step == syserr.Route || strings.Contains(f.Text, "connect: invalid argument")
			if err != nil || !refusedByKernel || n.hasAddress(to.Addr()) {
				continue
			}
			switch i := longestMatch(routes.Items, to.Addr()); {
			case i < 0:
				return n.propose(msg.Sentences(msg.Sprintf("This node has no route to %s.", to.Addr().String()), errorIs(f)), analyze.See(routes.Refs[0], ""), f.Evidence)
			case slices.Contains([]string{"blackhole", "unreachable", "prohibit"}, routes.Items[i].Type):
				route := routes.Items[i].Type + " " + routes.Items[i].Destination
				return n.propose(msg.Sentences(msg.Sprintf("The route %q keeps this node from reaching %s.", route, f.Dialed), errorIs(f)), analyze.See(routes.Refs[i], route), f.Evidence)
			}
		}
		return nil
	},
})

func (n node) hasAddress(a netip.Addr) bool {
	return a.IsLoopback() || slices.ContainsFunc(need(n, host.Interfaces).Items, func(i hostfacts.Interface) bool {
		return slices.ContainsFunc(i.Addresses, func(own string) bool { return strings.HasPrefix(own, a.String()+"/") })
	})
}

// longestMatch returns the index of the route that the kernel takes to an address, or -1.
func longestMatch(routes []hostfacts.Route, to netip.Addr) int {
	best, bits := -1, -1
	for i, r := range routes {
		if p, err := netip.ParsePrefix(r.Destination); err == nil && p.Contains(to) && (p.Bits() > bits || p.Bits() == bits && r.Metric < routes[best].Metric) {
			best, bits = i, p.Bits()
		}
	}
	return best
}

// sqlServer matches the default ports and sockets of PostgreSQL and MySQL.
var sqlServer = lazyregexp.New(`[:.](?:5432|3306)$|/mysqld?\.sock$`)

var _ = add(Kind{
	Subject: "SQL datastore", Component: component.Server, Reason: reason.WrongEndpoint,
	Predicts: fault.Kind{Necessary: true},
	Fix:      look.Do(msg.Text("Check that the database runs at this address. If it is elsewhere, correct spec.storage.kine.dataSource on k0s, or datastore-endpoint on k3s and RKE2.")),
	Find: func(n node) []Hypothesis {
		for _, f := range n.failures() {
			if f.Component == component.Server && f.Count > 2 && f.Step != syserr.Answer && sqlServer.MatchString(f.Server) && !get(n, health.OnNode).Serving {
				return n.propose(msg.Sentences(msg.Sprintf("kine cannot connect to its SQL datastore at %s.", f.Server), errorIs(f)), f.Evidence)
			}
		}
		return nil
	},
})

var _ = add(Kind{
	Subject: "image registry", Component: component.Runtime, Reason: reason.ImagePullFailed,
	Predicts: fault.Kind{Necessary: true},
	Fix:      look.Do(msg.Text("Check the route, the name server and the proxy variables of the runtime's service. Without access to this registry, use a mirror or import the images.")),
	Find: func(n node) []Hypothesis {
		for _, f := range n.failures() {
			pulls := f.Component == component.Runtime && strings.Contains(f.URL, "/v2/") // the root of the OCI distribution API
			if pulls && f.Connection != "" && n.kubeadmWaits() {
				return n.propose(msg.Sentences(msg.Sprintf("The control plane does not start, because the container runtime cannot pull images from the registry %s.", f.Server), errorIs(f)), f.Evidence)
			}
		}
		return nil
	},
})

// kubeadmWaits reports that kubeadm's output ends while it waits for static pods, of which none is seen to have run.
func (n node) kubeadmWaits() bool {
	all, h := get(n, logs.OnNode), get(n, health.OnNode)
	return all != nil && len(h.Of(component.APIServer).Runs)+len(h.Of(component.Etcd).Runs) == 0 && slices.ContainsFunc(all.Of(signature.Kubeadm), func(s *logs.Stream) bool {
		tail := s.Result.Tail
		return len(tail) > 0 && waitPhase.MatchString(tail[len(tail)-1].Message)
	})
}

var waitPhase = lazyregexp.New(`^\[(?:wait-control-plane|kubelet-check|api-check|control-plane-check)\]`)

var _ = add(Kind{
	Subject: "address translation", Component: component.Host, Reason: reason.HostNetworkWrong,
	Predicts: fault.Kind{Quoted: true, Stops: components{component.APIServer}},
	Fix:      look.Host(msg.Text("Remove that rule, or start the program that it leads to."), "iptables -t nat -S; nft list ruleset | grep -E 'dnat|redirect'"),
	Find: func(n node) []Hypothesis {
		chains, sockets := get(n, host.Ruleset), get(n, host.Sockets)
		for _, f := range n.failures() {
			to, err := netip.ParseAddrPort(f.Dialed)
			listens := func(s hostfacts.Socket) bool {
				return s.Port == int(to.Port()) && (s.Comm == "etcd" || s.Comm == "kube-apiserver")
			}
			if err != nil || chains == nil || sockets == nil || !f.Measured() || !n.hasAddress(to.Addr()) || !slices.ContainsFunc(sockets.Items, listens) {
				continue
			}
			if i := netfilter.Translating(chains.Items, to); i >= 0 {
				c := chains.Items[i]
				return n.propose(msg.Sentences(msg.Sprintf("A NAT rule in the chain %s redirects connections to %s away from the server that listens there.", c.Name, f.Dialed), errorIs(f)),
					analyze.See(chains.Refs[i], c.Table+" "+c.Name), f.Evidence)
			}
		}
		return nil
	},
})

// unlistable matches the error with which the API server keeps failing to fill its cache of a resource.
var unlistable = lazyregexp.New(`^cacher \(([^)]+)\): unexpected ListAndWatch error: failed to list`)

var _ = add(Kind{
	Subject: "stored object", Component: component.Workloads, Reason: reason.RepeatedErrors,
	Predicts: fault.Kind{Necessary: true, Quoted: true, Effects: effects{fault.Anywhere.Of(reason.StuckTerminating)}},
	Fix:      look.Do(msg.Text("Save a snapshot of etcd. Find the key that coldplane get cannot read, and find out who wrote it. If it is encrypted, restore its encryption provider.")),
	Find: func(n node) []Hypothesis {
		for _, f := range n.failures() {
			if m := unlistable.FindStringSubmatch(f.Text); m != nil && f.Count > 2 && undecodable.MatchString(f.Text) {
				return n.propose(msg.Sentences(msg.Sprintf("kube-apiserver cannot list %s, because it cannot decode a stored object.", m[1]), errorIs(f)), f.Evidence)
			}
		}
		return nil
	},
})

// undecodable are the errors of the decoders of base64, protobuf, JSON and YAML. Those of an encryption provider are not among them.
var undecodable = lazyregexp.New(`illegal base64|proto: |json parse error|cannot unmarshal|yaml: |Object 'Kind' is missing`)
