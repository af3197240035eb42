package qrm

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/procedure"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM103", Name: "etcd-stale-member", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.StaleMember,
	Doc: analyze.Doc{
		Title: "etcd has a stale member that no longer exists or was removed",
		Why: "If a machine is wiped or deleted without `etcdctl member remove`, its member still counts toward quorum, and every join fails the etcd health check. " +
			"etcd does not allow two members at one peer address, so a second entry at an address is stale. Such entries can reappear in etcd 3.5.0, and in 3.6 after an upgrade.",
		Fix:    "Remove the stale member by its ID while the others have quorum. Do this before you add a member. Then join the machine again.",
		Links:  []string{"https://github.com/kubernetes/kubernetes/issues/81071", "https://github.com/etcd-io/etcd/issues/13196", "https://etcd.io/docs/v3.6/faq/"},
		Hazard: report.RemovesMember,
		Since:  "v0.1",
	},
	Wants:    []analyze.Need{quorum.Joined, logs.OnNode, quorum.Nodes, kubeadm.Cluster},
	Uses:     []analyze.Need{procedure.Unfinished},
	Run:      staleMembers,
	Fallback: said.Doubted(),
})

func staleMembers(p *analyze.Pass) error {
	told := removed(p)
	v, err := quorum.Joined.Try(p, nil)
	addressHeld(p, v)
	if err != nil {
		if !told {
			p.UnknownErr(bundle.KindEtcdctl, nil, err)
		}
		return nil
	}
	v.Doubt(p)
	for _, c := range v.Clusters {
		if !live(c) || len(c.Sources) == 0 {
			continue
		}
		twins(p, v, c)
		outvoted(p, v, c)
		for _, m := range c.Members {
			if m.Ghost || m.Life == quorum.Alive {
				continue
			}
			if h, ok := joinsItself(p, m); ok {
				rejoining(p, v, c, m, h)
				continue
			}
			if !withoutNode(p, v, c, m) {
				inTheWay(p, v, c, m)
			}
		}
	}
	return nil
}

// removed reports nodes whose etcd was told that it is no member any more and
// ended; it cannot come back with the data it has. told is whether one was.
func removed(p *analyze.Pass) (told bool) {
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		h, ok := l.LastEvent(signature.Etcd, event.SelfRemoved)
		if !ok {
			continue
		}
		if s, ok := l.LastEvent(signature.Etcd, event.Ready); ok && s.Time.After(h.Time) {
			continue // it serves again since
		}
		if slices.ContainsFunc(l.Ended(signature.Etcd), func(d logs.Ended) bool {
			return d.Event != event.SelfRemoved && d.Class == logs.ClassMembers && d.Line.Time.After(h.Time)
		}) {
			continue // it has other data since, and fails for another reason
		}
		told = true
		p.Report(analyze.Finding{
			Node: n, Subject: "etcd of a removed member", Severity: report.High, Confidence: report.Probable, ObservedAt: h.Time,
			Text:     "etcd exits at startup because its member was removed from the cluster. The data directory belongs to a member that no longer exists.",
			Evidence: []analyze.Evidence{h.See()},
			Args:     report.Args{Member: n.Name},
			Defect:   defect.UnusableMember{},
		})
	}
	return told
}

// twins reports, address by address, the records of members that another id
// has replaced.
func twins(p *analyze.Pass, v *quorum.View, c *quorum.Cluster) {
	var lives []uint64
	for _, m := range c.Members {
		if m.Ghost && m.Twin != 0 && !slices.Contains(lives, m.Twin) {
			lives = append(lives, m.Twin)
		}
	}
	for _, id := range lives {
		live := c.Member(id)
		unsure := false
		var dead []string
		f := analyze.Finding{Severity: report.High}
		why := msg.Text("")
		for _, m := range c.Members {
			if m.Ghost && m.Twin == id {
				dead = append(dead, quorum.ID(m.ID))
				f.Evidence = append(f.Evidence, claims(m)...)
				why = m.Message
				unsure = unsure || m.Unsure
			}
		}
		f.Evidence = append(f.Evidence, proofs(live)...)
		if e := claims(live); len(e) > 0 {
			f.Evidence = append(f.Evidence, e[0])
		}
		f.Evidence[0].Role = report.RoleSubject
		who := live.Name
		if who == "" {
			who = quorum.Host(live.PeerURLs[0])
		}
		f.Subject = subject(v, c, "etcd members at "+quorum.Address(live.PeerURLs[0]))
		f.Text = msg.Sentences(
			msg.Sprintf("etcd lists %s as %d members at %s, but only %s is current.", who, len(dead)+1, live.PeerURLs[0], quorum.ID(id)),
			msg.Count(len(dead), "%d entry (%s) is stale because %s.", "%d entries (%s) are stale because %s.", msg.List(dead, 0), why),
			msg.Count(len(c.Voters())+learners(c), "Only %d of the %d listed members exists.", "Only %d of the %d listed members exist.", len(c.Members)))
		if unsure {
			f.Text = msg.Sprintf("etcd lists %s as %d members at %s. Only one of the IDs %s can be current, and the input does not show which. The list has %d members in total.",
				who, len(dead)+1, live.PeerURLs[0], msg.List(append([]string{quorum.ID(id)}, dead...), 0), len(c.Members))
			dead = nil
		}
		if len(dead) == 1 {
			f.Args.MemberID = dead[0]
		}
		f.Defect = defect.TwinMembers{Stale: dead, V2Decides: c.V2Decides}
		p.Report(f)
	}
}

// outvoted reports a list that is longer than the cluster: too few of it answer for a
// majority, and there is one.
func outvoted(p *analyze.Pass, v *quorum.View, c *quorum.Cluster) {
	if len(c.Unreached) > 0 {
		unreached(p, v, c)
	}
	if c.Surplus == 0 {
		return
	}
	f := analyze.Finding{Subject: subject(v, c, "etcd member list"), Severity: report.High, Confidence: report.Probable}
	var names []string
	for _, m := range c.Members {
		if m.Ghost && m.Twin == 0 && m.Unsure {
			names = append(names, m.Label())
			f.Evidence = append(f.Evidence, proofs(m)...)
		}
	}
	f.Evidence = append(f.Evidence, analyze.Context(c.Sources[0].Ref, string(c.Sources[0].Kind)))
	f.Evidence[0].Role = report.RoleSubject
	f.Text = msg.Sentences(
		msg.Count(c.Surplus, "The etcd member list has at least %d stale member.", "The etcd member list has at least %d stale members."),
		msg.Sprintf("etcd has quorum although only %d of %d listed members responded. There was no response from %s.", len(c.Members)-len(names), len(c.Members), msg.List(names, 0)))
	f.Defect = defect.SurplusMembers
	p.Report(f)
}

// unreached reports members that may be gone, or just not within reach of whoever
// asked them.
func unreached(p *analyze.Pass, v *quorum.View, c *quorum.Cluster) {
	f := analyze.Finding{Subject: subject(v, c, "etcd member list"), Severity: report.Medium, Confidence: report.Possible}
	var names []string
	for _, m := range c.Unreached {
		names = append(names, m.Label())
		f.Evidence = append(f.Evidence, analyze.Context(m.Proofs[0].Ref, m.Proofs[0].Text))
	}
	f.Evidence = append(f.Evidence, analyze.Context(c.Sources[0].Ref, string(c.Sources[0].Kind)))
	f.Evidence[0].Role = report.RoleSubject
	f.Text = msg.Sentences(
		msg.Count(len(names), "%d etcd member is stale or unreachable from where etcdctl ran.", "%d etcd members are stale or unreachable from where etcdctl ran."),
		msg.Sprintf("etcd has quorum although only %d of %d listed members responded. There was no response from %s.", len(c.Members)-len(names), len(c.Members), msg.List(names, 0)))
	f.Defect = defect.UnreachedMembers
	p.Report(f)
}

func learners(c *quorum.Cluster) int {
	n := 0
	for _, m := range c.Members {
		if m.Learner && !m.Ghost {
			n++
		}
	}
	return n
}

// joinsItself finds a kubeadm join of the member's own machine that failed
// because that member does not answer: its data was wiped, its record was not.
func joinsItself(p *analyze.Pass, m *quorum.Member) (logs.At, bool) {
	if m.Name == "" || m.Life != quorum.Silent {
		return logs.At{}, false
	}
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, h := range l.Events(signature.Kubeadm, event.EtcdClusterUnhealthy, event.DialFailed, event.TransportFailed) {
			if joiner(h) != m.Name {
				continue
			}
			for _, x := range m.Proofs {
				if x.Ref.Path == h.Ref().Path && x.Ref.Line == h.Ref().Line {
					return h, true
				}
			}
		}
	}
	return logs.At{}, false
}

// joiner is the machine a saved kubeadm output is of: the file's name says so,
// or the node whose evidence it lies in.
func joiner(h logs.At) string {
	base := strings.TrimSuffix(path.Base(h.Stream.File.Origin), ".log")
	for _, pre := range []string{"kubeadm-join-", "kubeadm-reset-"} {
		if name, ok := strings.CutPrefix(base, pre); ok {
			return name
		}
	}
	return h.Stream.File.Node.Name
}

// severityOf is critical when the cluster has no quorum because of members like
// this one.
func severityOf(c *quorum.Cluster) report.Severity {
	if _, best := c.Sum().Tolerance(); best < 0 {
		return report.Critical
	}
	return report.High
}

func rejoining(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, m *quorum.Member, h logs.At) {
	e := append(claims(m), analyze.Context(h.Ref(), h.Excerpt()))
	e[0].Role = report.RoleSubject
	p.Report(analyze.Finding{
		Subject: subject(v, c, "etcd member "+m.Key()), Severity: severityOf(c), Confidence: report.Probable,
		Text: msg.Sprintf("The old etcd member %s blocks its machine from joining again. kubeadm checks that member at %s, where etcd is not running.",
			m.Label(), cmp.Or(msg.List(m.ClientURLs, 0), msg.Plain(m.Name))),
		Evidence: e, Args: idOf(m.ID),
		Defect: defect.UnusableMember{Member: m.Label(), Node: m.Name},
	})
}

// withoutNode reports a member that no Node object, and nothing of the
// evidence, knows, where the other members are Nodes.
func withoutNode(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, m *quorum.Member) bool {
	if m.Name == "" || m.Name == "default" || m.Learner || m.Home() != nil {
		return false
	}
	if k, err := kubeadm.Cluster.Try(p, nil); err == nil && k.External() {
		return false // its machines need not be Nodes
	}
	nodes, err := quorum.Nodes.Try(p, nil)
	if err != nil || nodes.Of(m) != nil || !nodes.Located(m) || !sameTime(c, m, nodes) {
		return false
	}
	known := slices.ContainsFunc(c.Members, func(o *quorum.Member) bool { return o != m && nodes.Of(o) != nil })
	if !known || slices.ContainsFunc(p.Nodes(), func(n *bundle.Node) bool { return n.Name == m.Name }) {
		return false
	}
	f := analyze.Finding{Subject: subject(v, c, "etcd member "+m.Key()), Severity: report.Medium, Confidence: report.Probable,
		Text: msg.Sprintf("etcd still lists member %s, which has no matching Node. No Node object has its name or address, so the machine was probably deleted.", m.Label())}
	f.Evidence = append(claims(m), proofs(m)...)
	if other, ok := resetAndRegistered(p); ok {
		f.Text = msg.Sprintf("%s was reset, but the Node that was deleted is that of etcd member %s, which still counts toward quorum.", other.Target, m.Label())
		f.Evidence = append(f.Evidence, other.Begun.Evidence)
	}
	if m.Life == quorum.Silent {
		f.Severity = severityOf(c)
		f.Text = msg.Sentences(f.Text, msg.Text("The member did not respond."))
	}
	f.Evidence = append(f.Evidence, analyze.Context(nodes.Ref, "Node objects ("+strconv.Itoa(len(nodes.List))+"): "+msg.List(nodes.Names(), 0).String()))
	f.Evidence[0].Role = report.RoleSubject
	f.Args = idOf(m.ID)
	f.Args.About = report.ObjectRef{Resource: "nodes", Name: m.Name}
	f.Defect = defect.StaleMembers{Members: []string{m.Label()}}
	p.Report(f)
	return true
}

// resetAndRegistered finds a control plane node that was reset and whose Node is left. The two steps of a removal may have met different nodes.
func resetAndRegistered(p *analyze.Pass) (procedure.Left, bool) {
	all, _ := procedure.Unfinished.Try(p, nil)
	for _, x := range all {
		if i := slices.IndexFunc(x.Left, func(l procedure.Left) bool { return l.Step == defect.DeleteNode }); i >= 0 && x.Reason == reason.ControlPlaneReset {
			return x.Left[i], true
		}
	}
	return procedure.Left{}, false
}

// sameTime reports whether the database that holds the Nodes also lists the
// member, and lists it by its own history. A restore writes a new list beside old
// Nodes, and a snapshot may be older than the member.
func sameTime(c *quorum.Cluster, m *quorum.Member, nodes *quorum.NodeObjects) bool {
	for _, s := range c.Sources {
		if s.Kind == quorum.Store && s.Ref == nodes.Ref {
			return !s.Restored && s.Find(m.ID) != nil
		}
	}
	return false
}

// inTheWay reports a member whose machine was silent when kubeadm asked it before
// another one could join: until it answers or is removed, no join and no upgrade
// succeeds. A machine that refuses the connection is there; only its etcd is not.
func inTheWay(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, m *quorum.Member) {
	if m.Life != quorum.Silent || m.Learner {
		return
	}
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, h := range l.Events(signature.Kubeadm, event.EtcdClusterUnhealthy) {
			if strings.Contains(h.Excerpt(), "connection refused") || !slices.ContainsFunc(m.Proofs, func(x quorum.Proof) bool { return x.Ref.Path == h.Ref().Path && x.Ref.Line == h.Ref().Line }) {
				continue
			}
			p.Report(analyze.Finding{
				Subject: subject(v, c, "etcd member "+m.Key()), Severity: report.Medium, Confidence: report.Probable, ObservedAt: h.Time,
				Text:     msg.Sprintf("etcd member %s does not respond, which blocks kubeadm. If its machine was deleted, the member was not removed from etcd.", m.Label()),
				Evidence: append([]analyze.Evidence{h.See()}, claims(m)...),
				Args:     idOf(m.ID),
				Defect:   defect.StaleMembers{Members: []string{m.Label()}, BlocksJoin: true},
			})
			return
		}
	}
}
