package qrm

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
	"coldplane/rules/recipe"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM103", Name: "etcd-stale-member", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.StaleMember,
	Doc: analyze.Doc{
		Title: "A listed etcd member is gone, or a removed one still starts",
		Why: "A member whose machine was wiped or removed without `member remove` still counts in the quorum, and every join checks its health and fails. " +
			"etcd refuses two members at one peer address, so a second record there belongs to a member that is gone; etcd 3.5.0, and 3.6 after an upgrade, bring such records back to life.",
		Fix:   "Remove the stale member by its id, before anything is added, from a member that has quorum; then join the machine anew.",
		Links: []string{"https://github.com/kubernetes/kubernetes/issues/81071", "https://github.com/etcd-io/etcd/issues/13196", "https://etcd.io/docs/v3.6/faq/"},
		Since: "v0.1",
	},
	Wants: []analyze.Need{quorum.Joined, logs.OnNode, quorum.Nodes, kubeadm.Cluster},
	Run:   staleMembers,
	Fallback: said.In(
		said.Line{IDs: []string{"kubeadm-etcd-unhealthy"}, Subject: "an etcd member", Severity: report.High,
			Says: "a listed member does not answer and stops every join and upgrade"},
		said.Line{IDs: []string{"peer-urls-exist"}, Subject: "an etcd member", Severity: report.High,
			Says: "a join stops because etcd lists this machine already, from an earlier attempt",
			Fix: []report.Step{
				{Text: "On a healthy control-plane node find the row with this machine's address, and remove it unless its etcd runs.", Command: "etcdctl member list -w table && etcdctl member remove ID"},
				{Text: "On this machine clean up what the attempt left, and join again.", Command: "kubeadm reset"},
			}},
		said.Line{IDs: []string{"duplicate-node-name"}, Until: []string{"member-published", "etcd-serving"}, Subject: "an etcd member", Severity: report.High,
			Says: "the cluster still lists a member of this server's name, and this server has lost its data or its name is taken",
			Fix: append([]report.Step{{Text: "If this machine was a member before, delete its Node on a healthy server, and the member goes with it (kubectl delete node); if another machine has the name, give this one a name of its own.", Command: "kubectl get nodes -o wide"}},
				recipe.Rejoin()...)},
		disagree(said.Line{IDs: []string{"stream-id-mismatch"}}),
		// A member that starts or stops knows its peers later, or no longer, than they know it.
		disagree(said.Line{IDs: []string{"unknown-remote-peer"}, Run: 10 * time.Second}),
		said.Line{IDs: []string{"peer-urls-invalid", "member-count-unequal"}, Subject: "etcd members", Severity: report.Medium,
			Says: "the members etcd lists are not those it was started with",
			Fix: []report.Step{
				{Text: "Compare the member list with --initial-cluster of the member that does not start: it must name every listed member, each with its name and peer URL, and itself with the URL it was added with.", Command: "etcdctl member list -w table"},
				{Text: "A record without a name is a member that was added and never started. If it stems from an attempt that was given up, remove it by its id, then add the member anew."},
				{Text: "Start the new member with --initial-cluster-state=existing and an empty data directory."},
			}},
	),
})

func disagree(l said.Line) said.Line {
	l.Until, l.Subject, l.Severity = []string{"member-permanently-removed"}, "etcd members", report.Medium
	l.Says = "members disagree on who lives at an address: one was removed or added anew, and some still know the old one"
	l.Fix = []report.Step{
		{Text: "Compare the member lists of all members, and each member's own id with the one listed at its address.", Command: "etcdctl member list -w table; etcdctl endpoint status --cluster -w table"},
		{Text: "The machine whose id is not listed has the data of a member that does not exist any more: stop its etcd, move the whole data directory away, and join it anew. Do not delete parts of the directory."},
	}
	return l
}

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
		h, ok := l.Last(signature.Etcd, "member-permanently-removed")
		if !ok {
			continue
		}
		if s, ok := l.Last(signature.Etcd, "etcd-serving"); ok && s.Time.After(h.Time) {
			continue // it serves again since
		}
		if slices.ContainsFunc(l.Ended(signature.Etcd), func(d logs.Ended) bool {
			return d.SigName != "member-permanently-removed" && d.Class == logs.ClassMembers && d.Line.Time.After(h.Time)
		}) {
			continue // it has other data since, and fails for another reason
		}
		told = true
		p.Report(analyze.Finding{
			Node: n, Subject: "etcd of a removed member", Severity: report.High, Confidence: report.Probable, ObservedAt: h.Time,
			Message:  "etcd here was removed from the cluster and ends at every start: the data directory belongs to a member that does not exist any more",
			Evidence: []analyze.Evidence{h.See()},
			Fix: append([]report.Step{
				{Text: "See on a healthy member that this node is not listed, and that the others have quorum.", Command: "etcdctl member list -w table"},
				{Text: "Stop etcd on this node: move etcd.yaml out of the manifest directory. Its old data cannot be used again; join the node anew."},
			}, recipe.Rejoin()...),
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
		why := ""
		for _, m := range c.Members {
			if m.Ghost && m.Twin == id {
				dead = append(dead, quorum.ID(m.ID))
				f.Evidence = append(f.Evidence, claims(m)...)
				why = m.Why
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
		f.Message = fmt.Sprintf("%s is listed as %d members at %s: %s lives; left over: %s (%s); %d members are listed in all, %d are there",
			who, len(dead)+1, live.PeerURLs[0], quorum.ID(id), list(dead), why, len(c.Members), len(c.Voters())+learners(c))
		if unsure {
			f.Message = fmt.Sprintf("%s is listed under %d ids at %s: %s and %s; only one of them can be there, and nothing here says which; %d members are listed in all",
				who, len(dead)+1, live.PeerURLs[0], quorum.ID(id), list(dead), len(c.Members))
			f.Fix = append(f.Fix, report.Step{Text: "Ask etcd on that machine for its own id. Remove every other id at this address, never that one.",
				Command: "etcdctl endpoint status --cluster -w table"})
			dead = nil
		}
		for _, d := range dead {
			f.Fix = append(f.Fix, report.Step{Text: "Remove the stale record " + d + ".", Command: "etcdctl member remove " + d})
		}
		if c.V2Decides {
			f.Fix = append([]report.Step{{Text: "Do not upgrade to etcd 3.6 before this is gone: 3.6 would count these records as voters. Update every member to the newest 3.5 patch first, which repairs the list by itself from 3.5.26 on."}}, f.Fix...)
		}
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
	f.Message = fmt.Sprintf("%d members are listed and %d answer, yet these have a quorum: at least %d of %s are records of members that are gone",
		len(c.Members), len(c.Members)-len(names), c.Surplus, list(names))
	f.Fix = []report.Step{
		{Text: "Find out which of these machines still exist. Do not restore and do not force a new cluster: etcd works."},
		{Text: "Update every member to the newest patch of its minor release, one at a time: etcd 3.5.0 and 3.6.0 bring members back that were removed, and cannot remove them."},
		{Text: "Remove each record whose machine is gone, from a healthy member.", Command: "etcdctl member remove ID"},
	}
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
	f.Message = fmt.Sprintf("%d members are listed and %d answer, yet etcd has a majority: %s live and could not be reached from where etcdctl ran, or are gone and still listed",
		len(c.Members), len(c.Members)-len(c.Unreached), list(names))
	f.Fix = []report.Step{
		{Text: "See on each of these machines whether etcd runs. Do not restore and do not force a new cluster: etcd works.", Command: "crictl ps --name '^etcd$'"},
		{Text: "Where it runs, open port 2379 between the control-plane nodes and leave the member as it is: the quorum needs it."},
		{Text: "Only if the machine itself is gone for good, remove its record from a healthy member.", Command: "etcdctl member remove ID"},
	}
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
		for _, h := range l.Hits(signature.Kubeadm, "kubeadm-etcd-unhealthy", "grpc-dial-failed", "grpc-transport-failed") {
			if joiner(h) != m.Name {
				continue
			}
			for _, x := range m.Proofs {
				if x.Ref.Path == h.Ref().Path && x.Ref.Line == h.Line {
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
	others := "see first that the other " + plural(len(c.Voters())-1, "voter") + " have quorum"
	if s := c.Sum(); s.Alive > (s.Voters-1)/2 {
		others = "the other " + plural(s.Voters-1, "voter") + " keep quorum"
	}
	p.Report(analyze.Finding{
		Subject: subject(v, c, "etcd member "+m.Key()), Severity: severityOf(c), Confidence: report.Probable,
		Message: fmt.Sprintf("%s is still registered while its machine is joining anew: kubeadm checks the old member at %s and nothing runs there", m.Label(),
			list(m.ClientURLs)),
		Evidence: e,
		Fix: append([]report.Step{
			{Text: "Remove the old member from a healthy one; " + others + ".", Command: m.RemoveCommand()},
			{Text: "Check that the list no longer holds it.", Command: "etcdctl member list -w table"},
		}, recipe.Rejoin()...),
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
		Message: fmt.Sprintf("%s is a member, but no Node object has its name or address: the machine seems to be gone", m.Label())}
	if m.Life == quorum.Silent {
		f.Severity = severityOf(c)
		f.Message += ", and it did not answer"
	}
	f.Evidence = append(claims(m), proofs(m)...)
	f.Evidence = append(f.Evidence, analyze.Context(nodes.Ref, fmt.Sprintf("%s: %s", plural(len(nodes.List), "Node object"), list(nodes.Names()))))
	f.Evidence[0].Role = report.RoleSubject
	f.Fix = []report.Step{
		{Text: "Make sure that the machine is gone for good and that the other members have quorum without it."},
		{Text: "Remove the member before adding a replacement.", Command: m.RemoveCommand()},
	}
	p.Report(f)
	return true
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
		for _, h := range l.Hits(signature.Kubeadm, "kubeadm-etcd-unhealthy") {
			if strings.Contains(h.Excerpt(), "connection refused") || !slices.ContainsFunc(m.Proofs, func(x quorum.Proof) bool { return x.Ref.Path == h.Ref().Path && x.Ref.Line == h.Line }) {
				continue
			}
			p.Report(analyze.Finding{
				Subject: subject(v, c, "etcd member "+m.Key()), Severity: report.Medium, Confidence: report.Probable, ObservedAt: h.Time,
				Message:  fmt.Sprintf("%s does not answer, and kubeadm refuses to go on while it is listed: if its machine was deleted, its record was left behind", m.Label()),
				Evidence: append([]analyze.Evidence{h.See()}, claims(m)...),
				Fix: []report.Step{
					{Text: fmt.Sprintf("If %s still exists, bring its etcd back; nothing else is needed.", m.Label())},
					{Text: "If it is gone for good, remove the member from a healthy one, then join again.", Command: m.RemoveCommand()},
				},
			})
			return
		}
	}
}
