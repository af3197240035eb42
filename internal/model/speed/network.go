package speed

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const (
	// slowRoundTrip is etcd's default heartbeat interval. Delayed acknowledgements alone make up to 40 ms.
	slowRoundTrip     = 100 * time.Millisecond
	lossyShare        = 0.03
	leastLost         = 4   // segments
	leastSegments     = 8   // with fewer, the smoothed round trip is still that of an earlier time
	retransmitTimeout = 0.2 // seconds, at least
	maxLinks          = 16
)

// A link is all connections between two etcd members, as either end has seen them. The kernel
// acknowledges segments by itself, so a peer with a slow disk or no CPU does not make its link look slow.
type link struct {
	ends                              [2]string // addresses, sorted
	segments, retransmitted, spurious float64
	acked                             uint64
	waited                            float64 // seconds: the round trip of each segment

	evidence analyze.Evidence // of the connection that lost most time
	lost     float64
}

func (l *link) roundTrip() time.Duration { return duration(l.waited / l.segments) }

// lossy allows more spurious retransmissions. They come from lost acknowledgements, but also from a busy machine.
func (l *link) lossy() bool {
	return l.retransmitted-l.spurious*2/3 >= max(leastLost, lossyShare*l.segments)
}

// slow reports a link that works badly. One that passes nothing is a partition or a dead peer.
func (l *link) slow() bool {
	return l.acked > 0 && (l.lossy() || l.segments >= leastSegments && l.roundTrip() >= slowRoundTrip)
}

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address)
	return host
}

func linksOf(all []*Measurement) []*link {
	links := map[[2]string]*link{}
	for _, m := range all {
		for i, c := range m.connections() {
			from, to := hostOf(c.Local), hostOf(c.Remote)
			ends := [2]string{min(from, to), max(from, to)}
			if !c.Peer || c.Segments == 0 || from == to || links[ends] == nil && len(links) == maxLinks {
				continue
			}
			l := cmp.Or(links[ends], &link{ends: ends})
			links[ends] = l
			l.segments, l.retransmitted, l.acked = l.segments+float64(c.Segments), l.retransmitted+float64(c.Retransmitted), l.acked+c.AckedBytes
			waited := c.RTTSeconds * float64(c.Segments)
			l.spurious, l.waited = l.spurious+float64(c.Spurious), l.waited+waited
			if lost := waited + retransmitTimeout*float64(c.Retransmitted); lost > l.lost || l.evidence.Excerpt == "" {
				l.lost, l.evidence = lost, m.see(fmt.Sprint("connections/", i), "%s to %s: round trip %.0f ms, %d of %d segments retransmitted", from, to, 1000*c.RTTSeconds, c.Retransmitted, c.Segments)
			}
		}
	}
	return slices.SortedFunc(maps.Values(links), func(a, b *link) int { return slices.Compare(a.ends[:], b.ends[:]) })
}

// slowLinks finds the links between members that lose or delay packets. If several have one member in common, that is named.
func slowLinks(c *analyze.Ctx, all []*Measurement) Causes {
	slow := slices.DeleteFunc(linksOf(all), func(l *link) bool { return !l.slow() })
	if len(slow) == 0 {
		return nil
	}
	touches := map[string]int{}
	var sum link
	var evidence []analyze.Evidence
	for _, l := range slow {
		touches[l.ends[0]]++
		touches[l.ends[1]]++
		sum.segments, sum.retransmitted, sum.waited = sum.segments+l.segments, sum.retransmitted+l.retransmitted, sum.waited+l.waited
		evidence = append(evidence, l.evidence)
	}
	ends := slices.Sorted(maps.Keys(touches))
	var names []string
	for _, address := range ends {
		names = append(names, memberAt(c, address))
	}
	f := analyze.Finding{Component: component.EtcdCluster, Subject: "network between etcd members", Reason: reason.SlowNetwork, Evidence: evidence, Defect: defect.SlowLink{Addresses: ends}}
	between := msg.Sprintf("the etcd members %s", msg.List(names, 0))
	if i := slices.IndexFunc(ends, func(end string) bool { return touches[end] == len(slow) }); i >= 0 && len(slow) > 1 {
		between, f.Args, f.Defect = msg.Sprintf("the etcd member %s and its peers", names[i]), report.Args{Address: ends[i]}, defect.SlowLink{Addresses: ends[i : i+1]}
	}
	var signs []msg.Text
	if f.Text = msg.Sprintf("The network between %s loses packets.", between); sum.roundTrip() >= slowRoundTrip {
		f.Text, signs = msg.Sprintf("The network between %s is slow.", between), []msg.Text{msg.Sprintf("A round trip takes %s.", msg.Duration(sum.roundTrip()))}
	}
	if sum.retransmitted >= leastLost {
		signs = append(signs, msg.Sprintf("%d%% of the TCP segments are retransmissions.", percent(sum.retransmitted/sum.segments)))
	}
	f.Text = msg.Sentences(f.Text, msg.Sentences(signs...))
	return Causes{f}
}

// memberAt names the member that has an address.
func memberAt(c *analyze.Ctx, address string) string {
	if v, err := quorum.Joined.Get(c); err == nil {
		for _, cluster := range v.Clusters {
			for _, m := range cluster.Members {
				if m.Name != "" && !m.Ghost && slices.ContainsFunc(m.PeerURLs, func(u string) bool { return quorum.Host(u) == address }) {
					return m.Name + " (" + address + ")"
				}
			}
		}
	}
	return address
}
