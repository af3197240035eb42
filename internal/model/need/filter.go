package need

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/evidence/netfilter"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
)

// An attempt is a connection that was not established, with what is known of both ends.
type attempt struct {
	*Need
	from    client
	at      *node          // that has the address; nil if none is known to
	status  *health.Status // of the provider; may be nil
	socket  int            // that listens at the address, or -1
	symptom netfilter.Symptom
	way     netfilter.Connection
	fate    netfilter.Fate
}

// filtered is a connection that a packet filter stops.
//
// Its grounds are measured if the connection cannot get past a rule, and failed as that rule makes
// it fail. Otherwise they are by elimination, and the rules only say where to look.
func (c client) filtered(n *Need) *Cause {
	_, port := split(n.Target)
	connecting := n.Failure.Step == syserr.Route || n.Failure.Step == syserr.Listen
	if !connecting || port == "" || c.reached(n) {
		return nil
	}
	a := c.attempt(n)
	rule := a.likeliestRule()
	switch {
	case rule != nil && rule.Proven && !a.nothingListened():
		out := a.blame(rule)
		out.Grounds = report.GroundsMeasured
		return out
	case !a.onlyFilterLeft(rule):
		return nil
	case rule != nil && rule.Fits && a.failsOnItsOwnNode():
		return a.blame(rule)
	}
	return a.blameUnknownRule(rule)
}

// reached reports that the collector could connect where the client could not.
func (c client) reached(n *Need) bool {
	t := c.probed(n.Target)
	return t != nil && t.Rungs[0].OK
}

func (c client) attempt(n *Need) attempt {
	a := attempt{Need: n, from: c, socket: -1, symptom: netfilter.Timeout}
	if n.Failure.Step == syserr.Listen {
		a.symptom = netfilter.Refused
	} else if n.Failure.Reason == reason.HostUnreachable {
		a.symptom = netfilter.Unreachable
	}
	to, _ := netip.ParseAddrPort(c.dialed(n)) // the fate of a name is unknown
	a.way = netfilter.Connection{Client: c.firewall(), Server: &netfilter.Host{}, To: to}
	if a.at, a.status = c.provider(n); a.at == nil && to.IsValid() { // DNS gave the address
		if a.at = c.owner(to.Addr().String()); a.at != nil {
			a.status = a.at.health.Of(n.Provider.Component)
		}
	}
	if a.at != nil {
		a.socket, a.way.Server = a.at.listener(c.dialed(n)), a.at.firewall()
	}
	if a.local() {
		a.way.Server = a.way.Client
	}
	a.fate = a.way.Fate()
	return a
}

func (n *node) firewall() *netfilter.Host {
	return &netfilter.Host{Interfaces: n.links.Items, Filters: n.filters.Items, Chains: listed(host.Ruleset, n.all.c, n.Node).Items}
}

func (a attempt) local() bool { return a.at == a.from.node }

// likeliestRule returns the best of the rules that may have made the attempt fail as it did, or nil.
func (a attempt) likeliestRule() *netfilter.Stop {
	for _, good := range []func(netfilter.Stop) bool{
		// A reject can end in a timeout too, because the kernel limits the rate of its answers.
		func(s netfilter.Stop) bool { return s.Proven && a.symptom == netfilter.Timeout },
		func(s netfilter.Stop) bool { return s.Proven && s.Symptom == a.symptom },
		func(s netfilter.Stop) bool { return s.Fits && s.Symptom == a.symptom && !s.Idle() },
		func(s netfilter.Stop) bool { return s.Symptom == a.symptom && !s.Idle() },
	} {
		if i := slices.IndexFunc(a.fate.Stops, good); i >= 0 {
			return &a.fate.Stops[i]
		}
	}
	return nil
}

// nothingListened reports a refusal that needs no filter to explain it. That is not said of a
// provider that keeps coming up: a filter makes its probes fail, and the kubelet then stops it.
func (a attempt) nothingListened() bool {
	const (
		startUp = 10 * time.Second // a process that cannot start exits sooner
		backOff = 6 * time.Minute  // the kubelet waits up to five before the next start
	)
	if a.symptom != netfilter.Refused || a.at == nil || a.at.listens(a.from.dialed(a.Need)) {
		return false
	}
	return a.status == nil || !slices.ContainsFunc(a.status.Runs, func(r process.Run) bool {
		return !r.Began().IsZero() && r.EndedAt().Sub(r.Began()) > startUp && a.Failure.Last.Sub(r.EndedAt()) < backOff
	})
}

// onlyFilterLeft reports that measurements rule out the other reasons for the failure. A machine
// that is up answers every SYN, unless the listener is too stuck to accept connections.
func (a attempt) onlyFilterLeft(rule *netfilter.Stop) bool {
	const sameTime = 2 * time.Minute // nodes are collected one after the other
	f := a.Failure
	seenUp := a.status != nil && len(a.at.links.Items) > 0 && a.at.health.End.Sub(f.Last).Abs() < sameTime
	if !seenUp || a.status.Paused != 0 {
		return false
	}
	if a.symptom != netfilter.Timeout && !a.listenedAllAlong() {
		return false
	}
	if !a.local() {
		if rule == nil && a.refusedSinceItAnswered() { // it may have been restarted between the collections
			return false
		}
		rebooted := !f.Measured() && a.at.health.Booted.After(f.First)
		return a.socket >= 0 && !rebooted
	}
	if a.symptom == netfilter.Refused { // the provider may have ended between two measurements
		ruleFits := rule != nil && rule.Fits
		notCollected := a.fate.Partial && a.fate.Unknown
		return ruleFits || notCollected
	}
	return !a.fate.Passes()
}

// refusedSinceItAnswered reports a probe that was refused after the provider's own node had last connected to it.
func (a attempt) refusedSinceItAnswered() bool {
	own := a.at.probed(a.Target)
	return a.symptom == netfilter.Refused && own != nil && a.Failure.Measured() && a.Failure.Last.After(own.Rungs[0].At)
}

// listenedAllAlong reports that the process which has the port was past its start when the attempt failed.
func (a attempt) listenedAllAlong() bool {
	if a.socket < 0 {
		return false
	}
	var started time.Time
	socket, f := a.at.sockets.Items[a.socket], a.Failure
	if programOf(socket) == a.Provider.Component {
		if run, ok := a.status.Latest(); ok && run.Ended() { // the socket is that of a later start
			return false
		}
		started = a.status.Started()
	} else if f.Measured() { // a load balancer or k3s, which may open a port long after it starts
		for _, p := range a.at.processes.Items {
			if p.PID == socket.PID && p.StartedAt != nil {
				started = *p.StartedAt
			}
		}
	}
	current := f.Measured() || a.from.health.End.Sub(f.Last) < observe.LastMoments
	return current && !started.IsZero() && f.Last.Sub(started) > observe.LastMoments
}

// failsOnItsOwnNode reports that the provider's node cannot connect to the address, which rules out the network.
func (a attempt) failsOnItsOwnNode() bool {
	if a.local() {
		return true
	}
	t := a.at.probed(a.Target)
	return t != nil && !t.Rungs[0].OK
}

// blame is the cause with the rule that stops the connection.
func (a attempt) blame(rule *netfilter.Stop) *Cause {
	proof := msg.Sprintf(`The rule is "%s" in chain %s of table %s.`, rule.Rule, rule.Chain, rule.Table)
	if rule.Rule == "" {
		proof = msg.Sprintf("No rule accepts them, and chain %s of table %s has the policy drop.", rule.Chain, rule.Table)
	}
	if rule.Reply {
		proof = msg.Sentences(proof, msg.Text("It stops the replies from that port."))
	}
	out := a.filterCause(a.nodeOf(rule), rule.Verdict == hostfacts.VerdictReject, proof)
	out.Evidence = slices.Insert(out.Evidence, 0, a.seeRule(rule))
	broken := a.defect(a.nodeOf(rule))
	broken.Chain, broken.Manager, broken.Replies = rule.Chain, rule.Manager(), rule.Reply
	out.Defect = broken
	return out
}

// defect describes the connection for the advice. where has the rule, and may be nil.
func (a attempt) defect(where *node) defect.Filtered {
	d := defect.Filtered{Address: a.from.dialed(a.Need), Client: a.from.Name}
	if where != nil {
		d.Node = where.Name
	}
	host, _ := split(d.Address)
	if a.Provider.Component == component.APIServer || loopback(host) || where != a.at {
		return d
	}
	add := func(host string) {
		if _, err := netip.ParseAddr(host); err == nil && !slices.Contains(d.Peers, host) {
			d.Peers = append(d.Peers, host)
		}
	}
	for _, n := range a.from.all.nodes {
		if s := n.config.Of(component.APIServer).Last("advertise-address"); s != nil {
			add(s.Value)
		}
		if s := n.config.Of(component.Etcd).Last("initial-cluster", "ETCD_INITIAL_CLUSTER"); s != nil {
			for member := range strings.SplitSeq(userinfo.Strip(s.Value), ",") {
				_, url, _ := strings.Cut(member, "=")
				peer, _ := split(addressOf(url))
				add(peer)
			}
		}
	}
	slices.Sort(d.Peers)
	return d
}

// blameUnknownRule is the cause without a rule that is known to be the one. suspect may be nil.
func (a attempt) blameUnknownRule(suspect *netfilter.Stop) *Cause {
	proof := msg.Sprintf(`The node is up, but %s gets "%s".`, component.Called(a.from.name), a.Failure.Gist())
	if a.fate.Passes() {
		proof = msg.Sentences(proof, msg.Text("The rules of both nodes allow the connection, so the firewall is between them."))
	}
	confidence := report.Certain
	if !a.local() {
		confidence, proof = report.Probable, msg.Sentences(proof, msg.Text("A wrong route or a broken link between the nodes looks the same."))
	}
	out := a.filterCause(a.at, a.symptom != netfilter.Timeout, proof)
	broken := a.defect(a.at)
	if suspect != nil && a.nodeOf(suspect) == a.at {
		out.Text = msg.Sentences(out.Text, msg.Sprintf("Chain %s of table %s may stop the connection.", suspect.Chain, suspect.Table))
		out.Evidence, broken.Manager = append(out.Evidence, a.seeRule(suspect)), suspect.Manager()
	}
	out.Confidence, out.Defect = confidence, broken
	return out
}

func (a attempt) filterCause(where *node, rejects bool, proof msg.Text) *Cause {
	_, port := split(a.Target)
	provider := a.Provider.Component
	text := msg.Sprintf("A firewall drops connections to port %s of %s.", port, component.Called(provider))
	if rejects {
		text = msg.Sprintf("A firewall rejects connections to port %s of %s.", port, component.Called(provider))
	}
	out := &Cause{Party: Party{where.Node, provider}, Subject: "port " + port, Reason: reason.PacketsFiltered, Confidence: report.Certain,
		Grounds: report.GroundsElimination, Text: msg.Sentences(text, proof)}
	if a.socket >= 0 {
		out.Evidence = []analyze.Evidence{a.at.seeSocket(a.socket)}
	}
	if provider == component.Kubelet {
		out.Component, out.Minor = component.Node, where.isOneOfSeveralWorkers()
		if s := where.otherKubeletPort(); s != nil && s.Value == port {
			out.Text = msg.Sentences(msg.Sprintf("A firewall stops connections to port %s, which the kubelet's configuration sets in place of 10250.", port), proof, setIn(s))
		}
		out.Text = msg.Sentences(out.Text, msg.Text("kubectl logs, exec and port-forward fail for this node."))
	}
	return out
}

func (a attempt) nodeOf(rule *netfilter.Stop) *node {
	if rule.Host == a.way.Client {
		return a.from.node
	}
	return a.at
}

func (a attempt) seeRule(rule *netfilter.Stop) analyze.Evidence {
	n := a.nodeOf(rule)
	refs := n.filters.Refs
	if rule.Host.Chains != nil {
		refs = listed(host.Ruleset, n.all.c, n.Node).Refs
	}
	excerpt := rule.Table + " " + rule.Chain + ": " + rule.Rule
	if rule.Rule == "" {
		excerpt += "policy drop"
	}
	if rule.Packets != nil {
		excerpt += fmt.Sprintf(" (%d packets)", *rule.Packets)
	}
	return analyze.Evidence{Ref: refs[0].At(0, rule.Pointer), Excerpt: excerpt}
}
