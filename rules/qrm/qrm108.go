package qrm

import (
	"cmp"
	"net"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM108", Name: "etcd-tls-rejected", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Component:  component.Etcd, Reason: reason.TLSHandshakeFailed,
	Doc: analyze.Doc{
		Title: "TLS connections to etcd fail",
		Why: "A member whose certificate the other members reject is effectively down. If etcd rejects the certificate of kube-apiserver, the API is unavailable. " +
			"Established connections keep working, so the fault appears only at the next reconnect. The two sides of a failed handshake log different errors.",
		Fix: "Fix the certificate as the message indicates. Renew an expired one. Replace a missing one, or one from another CA, with one that etcd's CA signed. " +
			"Add a missing name and issue the certificate again. Do not restart any member before that.",
		Links: []string{"https://etcd.io/docs/v3.6/op-guide/security/"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "times", Default: 3, Unit: "rejected connections", Source: "more than one stray client"},
		{Name: "noise", Default: 10, Unit: "per minute", Source: "more connections than probes and scanners open"},
		{Name: "recent", Default: 60, Unit: "minutes before the end of the log"},
	},
	Needs:    []analyze.Need{logs.OnNode},
	Wants:    []analyze.Need{config.ControlPlane, quorum.Joined},
	Run:      tlsRejected,
	Fallback: said.Doubted(),
})

// The connections that are refused, as subjects name them.
const (
	peerPortSubject   = "etcd peer port"
	clientPortSubject = "etcd client port"
	toPeerSubject     = "connection to a peer"
	apiServerSubject  = "API server to etcd"
)

// A refusal is one class of refused connections on one port.
type refusal struct {
	subject string
	class   signature.ConnClass
	hits    []logs.At
	remotes map[string]int // host -> count
	total   int
}

func tlsRejected(p *analyze.Pass) error {
	n, _ := logs.OnNode.In(p)
	if !n.Heard(p, signature.Etcd|signature.APIServer) {
		p.Unknown(bundle.KindLogs, p.Node(), bundle.NotCollected, "no etcd or kube-apiserver log")
		return nil
	}
	known, members := addresses(p)
	listed := peers(p, known)
	var all []*refusal
	add := func(subject string, class signature.ConnClass, at logs.At, remote string) {
		i := slices.IndexFunc(all, func(r *refusal) bool { return r.subject == subject && r.class == class })
		if i < 0 {
			i = len(all)
			all = append(all, &refusal{subject: subject, class: class, remotes: map[string]int{}})
		}
		r := all[i]
		r.hits = append(r.hits, at)
		r.total++
		if remote != "" {
			r.remotes[remote]++
		}
	}
	rejected := n.Events(signature.Etcd, event.ConnectionRejected)
	named := slices.DeleteFunc(slices.Clone(rejected), func(at logs.At) bool { return at.Value("port") == "" })
	for _, port := range []struct{ name, subject string }{{"peer", peerPortSubject}, {"client", clientPortSubject}, {"", "etcd"}} {
		for _, at := range rejected {
			if at.Value("port") != port.name {
				continue
			}
			// Until 3.5 the line does not say which port. Later ones match both wordings.
			if port.name == "" && slices.ContainsFunc(named, func(h logs.At) bool { return h.Stream == at.Stream && h.Line == at.Line }) {
				continue
			}
			if c := signature.ConnError(at.Value("error")); c.TLS() || c.Noise() {
				host, _, err := net.SplitHostPort(at.Value("remote-addr"))
				if err != nil {
					host = at.Value("remote-addr")
				}
				if c.Noise() && !known[host] {
					continue // probes, load balancers, scanners
				}
				add(port.subject, c, at, host)
			}
		}
	}
	for _, at := range n.Events(signature.Etcd, event.PeerUnhealthy) { // the other side of it
		if c := signature.ConnError(at.Value("error")); c.TLS() {
			add(toPeerSubject, c, at, "")
		}
	}
	for _, at := range n.Events(signature.APIServer, event.TransportFailed) {
		// The peer port and plain text are a wrong URL, not a refused certificate.
		if c := signature.ConnError(at.Value("err")); c.TLS() && c != signature.ConnPeerPort && c != signature.ConnPlain {
			add(apiServerSubject, c, at, "")
		}
	}
	for _, r := range all {
		r.judge(p, n, known, listed, members, r.followed(all, int(p.Param("times"))))
	}
	return nil
}

// followed finds another reason for which the same clients were refused after
// this one had ended: what was wrong then has been changed.
func (r *refusal) followed(all []*refusal, times int) *refusal {
	last := r.hits[len(r.hits)-1].Time
	for _, o := range all {
		if o == r || o.subject != r.subject || o.class.Noise() || o.total < times || last.IsZero() || !o.hits[0].Time.After(last) {
			continue
		}
		if !slices.ContainsFunc(keys(r.remotes), func(h string) bool { return o.remotes[h] == 0 }) {
			return o
		}
	}
	return nil
}

func (r *refusal) judge(p *analyze.Pass, n *logs.Node, known map[string]bool, listed bool, members int, next *refusal) {
	times, perMinute := int(p.Param("times")), int(p.Param("noise"))
	if n.Excerpt(signature.Etcd) {
		times = 1
	}
	fromUs := slices.ContainsFunc(keys(r.remotes), func(h string) bool { return known[h] })
	peerPort := r.subject == peerPortSubject
	fast := busiest(r.hits) >= perMinute
	switch {
	case r.class.Noise() && !lasting(r.hits, perMinute),
		!r.class.Noise() && r.total < times,
		// A stranger. An API server always shows a certificate, so one that shows none
		// is another program also where the cluster's addresses are not known.
		!r.class.Noise() && !fromUs && (!peerPort || listed) && len(r.remotes) > 0 && (len(known) > loopbacks || r.class == signature.ConnNoCert) && !fast:
		return
	}
	first, last := r.hits[0], r.hits[len(r.hits)-1]
	sev := report.High
	if peerPort && members > 1 && len(r.remotes) >= members-members/2 && !r.class.Noise() {
		sev = report.Critical
	}
	if n.Age(last) > time.Duration(p.Param("recent"))*time.Minute {
		sev = report.Medium
	}
	over := msg.Text("")
	if start, ok := letIn(n, last.Time); ok && !peerPort && !slices.ContainsFunc(keys(r.remotes), func(h string) bool { return !endpoint.Loopback(h) }) {
		sev = report.Low
		over = msg.Sprintf("kube-apiserver restarted at %s and has not been rejected since.", bundle.FormatTime(start.Time))
	}
	if next != nil {
		sev = report.Low
		over = msg.Sprintf("Since %s, they fail with a different error (%s).", bundle.FormatTime(next.hits[0].Time), connText(next.class))
	}
	ev := []analyze.Evidence{first.See()}
	if last.Line != first.Line || last.Stream != first.Stream {
		ev = append(ev, analyze.Context(last.Ref(), last.Excerpt()))
	}
	p.Report(analyze.Finding{Subject: r.subject + ": " + string(r.class), Reason: logs.ConnReason(r.class), Reported: true, Severity: sev, Confidence: report.Probable,
		Text:     msg.Sentences(r.fault(), r.occurrences(), over),
		Evidence: ev, ObservedAt: first.Time, Defect: defect.HandshakeFails{Class: r.class}})
}

// fault is the first sentence of a refusal's message.
func (r *refusal) fault() msg.Text {
	why := connText(r.class)
	switch r.subject {
	case peerPortSubject:
		return msg.Sprintf("TLS connections to the etcd peer port fail (%s).", why)
	case clientPortSubject:
		return msg.Sprintf("TLS connections to the etcd client port fail (%s).", why)
	case toPeerSubject:
		return msg.Sprintf("TLS connections from etcd to a peer fail (%s).", why)
	case apiServerSubject:
		return msg.Sprintf("TLS connections from kube-apiserver to etcd fail (%s).", why)
	}
	return msg.Sprintf("TLS connections to etcd fail (%s).", why)
}

// occurrences says how often, from where and when connections were refused.
func (r *refusal) occurrences() msg.Text {
	times := logs.SeenMessage(r.hits)
	if first, last := r.hits[0].Time, r.hits[len(r.hits)-1].Time; first.Equal(last) && !first.IsZero() {
		times = msg.Sprintf("%s at %s", times, bundle.FormatTime(first))
	} else if !first.IsZero() {
		times = msg.Sprintf("%s between %s and %s", times, bundle.FormatTime(first), bundle.FormatTime(last))
	}
	if len(r.remotes) == 0 {
		return msg.Sprintf("Connections failed %s.", times)
	}
	return msg.Sprintf("Connections from %s failed %s.", msg.List(keys(r.remotes), 4), times)
}

// connText is a class of connection errors in a message. The class itself is part of subjects.
func connText(c signature.ConnClass) msg.Text { return cmp.Or(connTexts[c], msg.Plain(string(c))) }

var connTexts = map[signature.ConnClass]msg.Text{
	signature.ConnExpired:       msg.Text("certificate expired"),
	signature.ConnNotYetValid:   msg.Text("certificate not yet valid"),
	signature.ConnTime:          msg.Text("certificate expired or not yet valid"),
	signature.ConnForeignCA:     msg.Text("certificate signed by an unknown CA"),
	signature.ConnNoCert:        msg.Text("no client certificate"),
	signature.ConnServerRefused: msg.Text("client rejects the server certificate"),
	signature.ConnName:          msg.Text("name missing from the server certificate's SANs"),
	signature.ConnSender:        msg.Text("client address missing from its certificate's SANs"),
	signature.ConnPlain:         msg.Text("plain text sent to a TLS port"),
	signature.ConnPeerPort:      msg.Text("client connected to the peer port"),
	signature.ConnRefused:       msg.Text("connection refused"),
	signature.ConnTimeout:       msg.Text("timeout"),
	signature.ConnNoRoute:       msg.Text("no route to host"),
	signature.ConnNoName:        msg.Text("DNS lookup failed with no such host"),
	signature.ConnReset:         msg.Text("connection reset"),
	signature.ConnEOF:           msg.Text("connection closed"),
	signature.ConnProtocol:      msg.Text("no common TLS version or cipher"),
}

// letIn finds a start of the API server after the last refusal that it outlived:
// without etcd it ends within 20 seconds.
func letIn(n *logs.Node, refused time.Time) (logs.At, bool) {
	start, ok := n.LastEvent(signature.APIServer, event.Starting)
	if !ok || refused.IsZero() || !start.Time.After(refused) {
		return start, false
	}
	return start, start.Stream.Result.Last.Sub(start.Time) > 30*time.Second
}

// busiest is the largest number of occurrences within a minute.
func busiest(hits []logs.At) int {
	best := 0
	for i := range hits {
		n := 0
		for _, h := range hits[i:] {
			if h.Time.Sub(hits[i].Time) < time.Minute {
				n++
			}
		}
		best = max(best, n)
	}
	return best
}

// lasting reports whether that many occur in each of several minutes: an API server
// that starts gives up dozens of connections at once.
func lasting(hits []logs.At, perMinute int) bool {
	in := map[time.Time]int{}
	minutes := 0
	for _, h := range hits {
		m := h.Time.Truncate(time.Minute)
		if in[m]++; in[m] == perMinute {
			minutes++
		}
	}
	return minutes >= 3
}

func keys(m map[string]int) []string {
	var out []string
	for k := range m {
		out = append(out, k)
	}
	slices.SortFunc(out, func(a, b string) int { return cmp.Or(cmp.Compare(m[b], m[a]), cmp.Compare(a, b)) })
	return out
}

// peers adds the addresses of all members to the known ones, which manifests have
// only of those that were there when theirs was written. It reports whether every
// member is listed by its address: who else knocks at the peer port is a stranger.
func peers(p *analyze.Pass, known map[string]bool) bool {
	v, err := quorum.Joined.Try(p, nil)
	if err != nil {
		return false
	}
	all, some := true, false
	for _, c := range v.Clusters {
		for _, m := range c.Members {
			for _, raw := range m.PeerURLs {
				host := quorum.Host(raw)
				known[host] = true
				all, some = all && net.ParseIP(host) != nil, true
			}
		}
	}
	return all && some
}

// addresses returns the hosts that belong to the cluster as the node's
// manifests name them, and the number of members of --initial-cluster.
// loopbacks are the addresses known without any manifest.
const loopbacks = 2

func addresses(p *analyze.Pass) (known map[string]bool, members int) {
	known = map[string]bool{"127.0.0.1": true, "::1": true}
	add := func(raw string) {
		if u, err := userinfo.Parse(raw); err == nil && u.Hostname() != "" {
			known[u.Hostname()] = true
		}
	}
	for _, c := range []string{staticpod.Etcd, staticpod.APIServer} {
		program := config.Of(p, p.Node(), c)
		if program == nil {
			continue
		}
		for _, f := range program.Flags {
			switch f.Name {
			case "advertise-client-urls", "listen-client-urls", "initial-advertise-peer-urls", "listen-peer-urls", "etcd-servers":
				for _, u := range f.List() {
					add(u)
				}
			case "advertise-address":
				known[f.Value] = true
			case "initial-cluster":
				members = len(f.List())
				for _, u := range f.List() {
					_, raw, _ := strings.Cut(u, "=")
					add(raw)
				}
			}
		}
	}
	return known, members
}
