package quorum

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// weakness of a proof: a missing answer says little when nothing answered.
type proof struct {
	Proof
	weak bool
	at   time.Time // of a complaint in a log; zero for what was asked at collection
}

// observe collects what was seen of the members' life.
func observe(c *analyze.Ctx, v *View, g *gathered, alone map[*bundle.Node]logs.Period) {
	seen := map[*Member][]proof{}
	note := func(m *Member, p proof) {
		if len(seen[m]) < 64 {
			seen[m] = append(seen[m], p)
		}
	}
	for _, cl := range v.Clusters {
		cl.status(g, note)
		cl.listedBy(note)
	}
	v.health(g, note)
	for _, f := range g.failures {
		v.failed(f, note)
	}
	for _, n := range c.Nodes() {
		process(c, v, n, note)
		if l, err := host.Ladder.Of(c, n); err == nil {
			handshakes(v, n, l, note)
		}
		if l, err := logs.OnNode.Of(c, n); err == nil {
			_, leaderless := alone[n]
			peers(v, l, leaderless, note)
			joins(v, n, l, note)
			displaced(v, l, note)
		}
	}
	asOf := c.AsOf()
	own := traces(c, v)
	for _, cl := range v.Clusters {
		for _, m := range cl.Members {
			t, ok := own[m]
			if !ok || m.Ghost {
				continue
			}
			m.Trace = Proof{Life: Alive, Ref: t.ref, Message: t.text, At: t.at}
			seen[m] = slices.DeleteFunc(seen[m], func(p proof) bool { return !p.at.IsZero() && p.at.Before(t.at) })
			// Whoever was asked at collection and did not answer is not alive, nor whom
			// its peers have missed since, however fresh its traces are.
			missed := slices.ContainsFunc(seen[m], func(p proof) bool { return p.Life == Silent })
			if !missed && asOf.Source != "inferred" && asOf.Time.Sub(t.at).Abs() <= recent {
				note(m, proof{Proof: m.Trace})
			}
		}
		answered := slices.ContainsFunc(cl.Members, func(m *Member) bool {
			return slices.ContainsFunc(seen[m], func(p proof) bool { return p.Life == Alive })
		})
		for _, m := range cl.Members {
			for _, p := range seen[m] {
				if !p.weak || answered {
					if p.At.IsZero() {
						p.At = p.at
					}
					m.Proofs = append(m.Proofs, p.Proof)
				}
			}
			if m.NeverStarted() && len(m.Claims) > 0 {
				m.Proofs = append(m.Proofs, Proof{Life: Silent, Ref: m.Claims[0].Ref, Message: msg.Sprintf("never started: %s", m.Claims[0].Text)})
			}
		}
	}
}

// status takes endpoint status rows: whoever is in one has answered.
func (c *Cluster) status(g *gathered, note func(*Member, proof)) {
	for _, s := range g.statuses {
		m := c.Member(s.ID)
		if m == nil || s.ClusterID != 0 && c.ID != 0 && s.ClusterID != c.ID {
			continue
		}
		note(m, proof{Proof: Proof{Life: Alive, Ref: s.Ref, Message: msg.Plain(s.Text), asked: true, serves: s.Leader != 0}})
		switch {
		case s.IsLeader:
			c.Leader, c.LeaderRef = s.ID, s.Ref
		case s.Leader != 0:
			c.Leader, c.LeaderRef = s.Leader, s.Ref
		case strings.Contains(s.Errors, "no leader"):
			c.NoLeader = append(c.NoLeader, analyze.See(s.Ref, s.Text))
		}
	}
}

// listedBy takes the member lists that the collector got. The member that gave one has answered,
// even if it does not at the URL that it advertises. A saved list may be of any age.
func (c *Cluster) listedBy(note func(*Member, proof)) {
	for _, s := range c.Sources {
		m := c.Member(s.Self)
		if m == nil || s.Kind != List || s.Node == nil || s.Node.CollectedAt.IsZero() {
			continue
		}
		if f, err := s.Node.Stat("/etcd/members.json"); err == nil && f.Collected() && f.Path == s.Ref.Path {
			note(m, proof{Proof: Proof{Life: Alive, Ref: s.Ref, Message: msg.Text("it gave the member list"), asked: true}})
		}
	}
}

// health takes endpoint health rows.
func (v *View) health(g *gathered, note func(*Member, proof)) {
	for _, h := range g.health {
		for _, m := range v.endpoint(h.Endpoint) {
			s, other := g.elsewhere(h.Endpoint, v.clusterOf(m))
			switch {
			case h.Answered() && other:
				note(m, proof{Proof: Proof{Life: Silent, Ref: s.Ref, Message: msg.Sprintf("%s belongs to a different etcd cluster (%s)", h.Endpoint, ID(s.ClusterID))}})
			case h.Answered() || h.LearnerOnly():
				note(m, proof{Proof: Proof{Life: Alive, Ref: h.Ref, Message: msg.Plain(h.Text), asked: true, serves: h.Healthy}})
			case !credentials(h.Error):
				note(m, proof{Proof: Proof{Life: Silent, Ref: h.Ref, Message: msg.Plain(h.Text), asked: true}, weak: !refused(h.Error)})
			}
		}
	}
}

// elsewhere is the status in which an endpoint says that it serves another cluster.
func (g *gathered) elsewhere(endpoint string, c *Cluster) (status, bool) {
	i := slices.IndexFunc(g.statuses, func(s status) bool { return s.Endpoint == endpoint && s.ClusterID != 0 })
	if i < 0 || c == nil || c.ID == 0 || g.statuses[i].ClusterID == c.ID {
		return status{}, false
	}
	return g.statuses[i], true
}

func (v *View) clusterOf(m *Member) *Cluster {
	i := slices.IndexFunc(v.Clusters, func(c *Cluster) bool { return slices.Contains(c.Members, m) })
	if i < 0 {
		return nil
	}
	return v.Clusters[i]
}

// failed takes an error etcdctl printed about an endpoint.
func (v *View) failed(f failure, note func(*Member, proof)) {
	ep := f.Endpoint
	if d := dialed(f.Error); d != "" {
		ep = d
	}
	if credentials(f.Error) || strings.Contains(f.Error, "etcdserver:") {
		return
	}
	for _, m := range v.endpoint(ep) {
		note(m, proof{Proof: Proof{Life: Silent, Ref: f.Ref, Message: msg.Plain(ep + ": " + f.Error)}, weak: !refused(f.Error)})
	}
}

// endpoint finds the members behind a client endpoint: those that publish it as
// their client URL, or else, in each cluster, the only one on that host.
func (v *View) endpoint(ep string) []*Member {
	var exact, host []*Member
	if ep == "" {
		return nil
	}
	h := Host(ep)
	beside := h == "localhost" || h == "127.0.0.1" || h == "::1" // whoever the command ran beside
	for _, c := range v.Clusters {
		if m := c.only(func(m *Member) bool { return has(m.ClientURLs, ep) }); m != nil {
			exact = append(exact, m)
		}
		if beside && len(c.Voters()) > 1 {
			continue
		}
		if m := c.only(func(m *Member) bool {
			return m.Name == h || slices.ContainsFunc(slices.Concat(m.PeerURLs, m.ClientURLs), func(u string) bool { return Host(u) == h })
		}); m != nil {
			host = append(host, m)
		}
	}
	if len(exact) > 0 {
		return exact
	}
	return host
}

// only returns the one member, ghosts left out, for which is holds; nil when
// there are several or none.
func (c *Cluster) only(is func(*Member) bool) *Member {
	var found *Member
	for _, m := range c.Members {
		if m.Ghost || !is(m) {
			continue
		}
		if found != nil {
			return nil
		}
		found = m
	}
	return found
}

var dialRE = lazyregexp.New(`dial tcp (\[[0-9a-fA-F:]+\]:\d+|[^\s:]+:\d+): (?:connect: )?(connection refused|no route to host|i/o timeout|host is down|network is unreachable)`)

// endpointRE is how kubeadm words it since 1.19 (cmd/kubeadm/app/util/etcd).
var endpointRE = lazyregexp.New(`failed to dial endpoint (?:https?://)?(\S+) with \w+ client: context deadline exceeded`)

// dialed is the address an error says could not be reached.
func dialed(s string) string {
	for _, re := range []*lazyregexp.Regexp{dialRE, endpointRE} {
		if m := re.FindStringSubmatch(s); m != nil {
			return m[1]
		}
	}
	return ""
}

func refused(s string) bool {
	return strings.Contains(s, "connection refused") || strings.Contains(s, "no route to host") || strings.Contains(s, "host is down")
}

// credentials tells an error of the client's own making.
func credentials(s string) bool {
	for _, t := range []string{"x509", "tls:", "certificate", "handshake", "permission denied", "Unauthenticated"} {
		if strings.Contains(s, t) {
			return true
		}
	}
	return false
}

// hosted returns the members a node runs: by the log that lies on it, else by
// its name.
func (v *View) hosted(n *bundle.Node) []*Member {
	var out []*Member
	for _, c := range v.Clusters {
		for _, s := range c.Sources {
			if s.Node == n && s.Kind != List && !s.Snapshot && s.Self != 0 {
				if m := c.Member(s.Self); m != nil && !slices.Contains(out, m) {
					out = append(out, m)
				}
			}
		}
	}
	if len(out) > 0 || n.Name == "" {
		return out
	}
	for _, c := range v.Clusters {
		for _, m := range c.Members {
			if m.Name == n.Name && !m.Ghost {
				out = append(out, m)
			}
		}
	}
	return out
}

// process takes the health of the node's etcd. That a log shows no exit is left to traces
// where other nodes may know of a later time.
func process(c *analyze.Ctx, v *View, n *bundle.Node, note func(*Member, proof)) {
	h, _ := health.OnNode.Of(c, n) // always there
	s := h.Of(component.Etcd)
	now := s.Now()
	// An embedded etcd exits with its server, and never serves in one that keeps exiting at once.
	const startTime = 5 * time.Second
	server := h.Of(component.Server)
	if last, ok := server.LastEnded(); ok && server.Now() == now && (now.State == health.Down || server.Restarting && last.Lasted() < startTime) {
		s = server
	}
	p := Proof{Life: Alive, Ref: now.Ref, Message: msg.Sprintf("etcd on %s: %s", n.Name, now.Text)}
	switch latest, _ := s.Latest(); {
	case now.Ref.IsZero(), now.State == health.Unknown, s.UpUntilOff():
		return
	case now.Source >= health.Processes && (now.State == health.Down || s.Restarting),
		now.Source == health.Logs && (s.Restarting || latest.Log != nil && latest.Failed()):
		p.Life = Silent
	case now.Source < health.Processes && (now.State != health.Up || len(c.Nodes()) > 1 || c.AsOf().Time.Sub(h.End).Abs() > recent):
		return
	}
	for _, m := range v.hosted(n) {
		note(m, proof{Proof: p})
	}
}

// handshakes takes the probes of a node's own member: the kernel accepts connections also
// for one that hangs. Between machines the same may be the network's fault.
func handshakes(v *View, n *bundle.Node, l *host.List[hostfacts.Target], note func(*Member, proof)) {
	mute := func(r hostfacts.Rung) bool { return r.Step == "tls" && strings.Contains(r.Error, "deadline exceeded") }
	for i, t := range l.Items {
		for _, m := range v.hosted(n) {
			if t.Name == "etcd" && slices.ContainsFunc(t.Rungs, mute) && slices.Contains(v.endpoint(t.URL), m) {
				note(m, proof{Proof: Proof{Life: Silent, Ref: l.Refs[i], Message: msg.Sprintf("%s accepts connections but does not respond", t.URL), asked: true}})
			}
		}
	}
}

// etcd probes each peer every 30 s, over two connections, and says so each time
// it fails. Failures count when they span two rounds and go on up to the end.
const (
	complaining = 90 * time.Second
	oneRound    = 20 * time.Second
)

// peers takes what etcd's logs say last about each peer: gone inactive and not
// active since, or probes failing up to the end. Of one without a leader it is not
// known who is cut off: whoever wrote after its complaints began is not down.
func peers(v *View, l *logs.Node, leaderless bool, note func(*Member, proof)) {
	type state struct {
		begin time.Time // of the first complaint
		last  logs.At   // inactive, or the newest failed probe
		gone  bool
		since time.Time // of the first failed probe
	}
	seen := map[uint64]*state{}
	for _, h := range l.Events(signature.Etcd, event.PeerUnhealthy, event.PeerInactive, event.PeerActive) {
		id := h.Value("peer-id")
		if id == "" {
			id = h.Value("remote-peer-id")
		}
		n, err := strconv.ParseUint(id, 16, 64)
		if err != nil || h.Time.IsZero() || credentials(h.Value("error")) {
			continue
		}
		s := seen[n]
		if s == nil {
			s = &state{}
			seen[n] = s
		}
		if s.begin.IsZero() {
			s.begin = h.Time
		}
		switch h.Event() {
		case event.PeerActive:
			*s = state{}
		case event.PeerInactive:
			s.begin, s.last, s.gone = h.Time, h, true
		case event.PeerUnhealthy:
			s.last = h
			if s.since.IsZero() {
				s.since = h.Time
			}
		}
	}
	for _, c := range v.Clusters {
		for _, m := range c.Members {
			s := seen[m.ID]
			if s == nil || m.Ghost || s.last.Stream == nil {
				continue
			}
			if s.gone || s.last.Time.Sub(s.since) >= oneRound && s.last.Stream.Result.Last.Sub(s.last.Time) <= complaining {
				at := s.last.Time
				if leaderless {
					at = s.begin
				}
				if !stopping(l, s.last.Time) {
					note(m, proof{Proof: Proof{Life: Silent, Ref: s.last.Ref(), Message: msg.Plain(s.last.Excerpt())}, at: at})
				}
			}
		}
	}
}

// joins takes failed dials out of kubeadm's output.
func joins(v *View, n *bundle.Node, l *logs.Node, note func(*Member, proof)) {
	for _, h := range l.Events(signature.Kubeadm, event.EtcdClusterUnhealthy, event.DialFailed, event.TransportFailed) {
		ep := dialed(h.Excerpt())
		if ep == "" {
			continue
		}
		for _, m := range v.endpoint(ep) {
			note(m, proof{Proof: Proof{Life: Silent, Ref: h.Ref(), Message: msg.Plain(h.Excerpt())}})
		}
	}
}

// judge settles each member's life: an answer outweighs a peer's complaint, and
// silence to a question outweighs that something runs.
func (c *Cluster) judge() {
	for _, m := range c.Members {
		mute := slices.ContainsFunc(m.Proofs, func(p Proof) bool { return p.asked && p.Life == Silent })
		for _, p := range m.Proofs {
			if p.Life == Alive && (p.asked || !mute) {
				m.Life = Alive
				break
			}
			m.Life = Silent
		}
		slices.SortStableFunc(m.Proofs, func(a, b Proof) int {
			rank := func(p Proof) int {
				if p.Life == m.Life {
					return 0
				}
				return 1
			}
			return rank(a) - rank(b)
		})
	}
}

// outvoted looks at a cluster where fewer members answered than a majority. An
// endpoint is healthy when it just read through a majority: then either some of the
// silent ones live and were not reached, or members that are gone are listed with them.
// Only where nothing listens at their addresses it is the latter. Which of them are
// gone, nothing says.
func (c *Cluster) outvoted(g *gathered, now time.Time) {
	files := map[string]bool{} // with a healthy endpoint of this cluster
	for _, h := range g.health {
		if h.Healthy && c.only(func(m *Member) bool { return has(m.ClientURLs, h.Endpoint) }) != nil {
			files[h.Ref.Path] = true
		}
	}
	s := c.Sum()
	if s.Voters-s.Silent >= s.Quorum {
		return
	}
	var silent []*Member
	closed := 0 // where nothing listens
	for _, m := range c.Voters() {
		i := slices.IndexFunc(m.Proofs, func(p Proof) bool { return files[p.Ref.Path] })
		if m.Life != Silent || i < 0 {
			continue
		}
		silent = append(silent, m)
		if refused(m.Proofs[i].Message.String()) {
			closed++
		}
	}
	if len(silent) < s.Silent {
		return // some were seen silent at another time
	}
	if closed == len(silent) {
		for _, m := range silent {
			m.Ghost, m.Unsure, m.Message = true, true, msg.Text("it does not respond, and etcd has quorum without it")
		}
		c.Surplus = s.Voters - (2*(s.Voters-s.Silent) - 1)
		return
	}
	for _, m := range silent {
		m.Life = Unknown
		if m.WorkedUntil(now) {
			m.Life, m.Proofs = Alive, append([]Proof{m.Trace}, m.Proofs...)
			continue
		}
		c.Unreached = append(c.Unreached, m)
	}
}
