package qrm

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/partly"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM102", Name: "etcd-member-not-started-or-not-promoted", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.EtcdCluster, Reason: reason.MemberNotStarted,
	Doc: analyze.Doc{
		Title: "An etcd member was added but never started or never promoted",
		Why: "A voting member counts toward quorum as soon as it is added, even if it never starts. A learner does not vote, so it adds no fault tolerance. " +
			"etcd allows only one learner, so it also blocks the next control-plane node from joining. kubeadm tries to promote its learner for two minutes and then fails.",
		Fix: "If the machine should become a member, fix its etcd first. Check port 2380 in both directions, the clock and the disk. Then promote the member. " +
			"Otherwise remove it by its ID.",
		Links: []string{"https://github.com/kubernetes/kubeadm/issues/2997", "https://github.com/kubernetes/kubeadm/issues/3269",
			"https://etcd.io/docs/v3.6/learning/design-learner/"},
		Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "joining", Default: 2, Unit: "minutes", Source: "kubeadm's timeout for promoting a learner"}},
	Needs:    []analyze.Need{quorum.Joined},
	Wants:    []analyze.Need{logs.OnNode},
	Uses:     []analyze.Need{quorum.Configured},
	Run:      notStarted,
	Fallback: said.Reports(said.Condition{Name: "leaving", Over: leaving}),
})

// leaving reports a node that takes its own member out: etcd refuses that to the
// last one, and nothing is lost by it.
func leaving(p *analyze.Pass, n *bundle.Node, last time.Time) bool {
	l, err := logs.OnNode.Try(p, n)
	if err != nil {
		return false
	}
	h, ok := l.LastEvent(signature.Kubeadm, event.ResetRemovesMember)
	return ok && !h.Time.After(last)
}

func notStarted(p *analyze.Pass) error {
	v, _ := quorum.Joined.In(p)
	if v.Doubt(p); v.Stated() {
		return nil // such a list does not tell whether a member has started
	}
	hits := joinHits(p)
	for _, c := range v.Clusters {
		if !live(c) {
			continue
		}
		for _, m := range c.Members {
			switch {
			case m.Ghost || quorum.Disagree(m):
				continue // QRM103, UPG402
			case !m.Started && m.Life != quorum.Alive && (m.Learner || unstarted(m)) && joining(p, v, c, m):
			case m.Learner:
				learner(p, v, c, m, hits)
			case unstarted(m):
				unstartedVoter(p, v, c, m)
			}
		}
	}
	return nil
}

// joining tells of a member that was added just before the evidence was taken and
// has not started: perhaps no fault yet, though a voter counts in the quorum from
// the first second. A learner that has started follows the log, and who
// wants it promoted does so within a second.
func joining(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, m *quorum.Member) bool {
	now, ok := p.AsOf(nil)
	if !ok || len(m.Claims) == 0 {
		return false
	}
	at, ok := m.Added(now, min(24*time.Hour, time.Duration(p.Param("joining")*float64(time.Minute)))) // every second is tried
	// A cluster of one is down from the moment that it adds a voter.
	tookQuorum := !m.Learner && len(c.Voters()) == 2 && slices.ContainsFunc(c.Voters(), func(o *quorum.Member) bool { return o != m && o.Life == quorum.Silent })
	if !ok || tookQuorum || refusedSince(p, at) {
		return false
	}
	sev, what := report.Medium, msg.Text("It is a voting member, so it already counts toward quorum.")
	if m.Learner {
		sev, what = report.Low, msg.Text("It is a learner, so it does not vote.")
	}
	e := claims(m)
	e[0].Role = report.RoleSubject
	p.Report(analyze.Finding{Subject: subject(v, c, "etcd member "+quorum.ID(m.ID)), Severity: sev, Confidence: report.Possible, Evidence: e, ObservedAt: at,
		Text: msg.Sentences(msg.Sprintf("etcd member %s has not started yet and may still be joining.", m.Label()),
			msg.Sprintf("It was added at %s, just before the data was collected.", bundle.FormatTime(at)), what),
		Args:   named(m.ID, m.Name),
		Defect: defect.Joining})
	return true
}

// refusedSince reports that an etcd ended after a time because it does not fit the
// members listed: a join that fails so does not go on.
func refusedSince(p *analyze.Pass, at time.Time) bool {
	return slices.ContainsFunc(p.All(), func(n *bundle.Node) bool {
		l, err := logs.OnNode.Try(p, n)
		return err == nil && slices.ContainsFunc(l.Ended(signature.Etcd), func(d logs.Ended) bool { return d.Class == logs.ClassMembers && d.Line.Time.After(at) })
	})
}

// added says when a member was added, for the message; "" when that was long ago.
func added(p *analyze.Pass, m *quorum.Member) string {
	now, ok := p.AsOf(nil)
	if !ok {
		return ""
	}
	at, ok := m.Added(now, 7*24*time.Hour)
	if !ok {
		return ""
	}
	return bundle.FormatTime(at)
}

// unstarted tells a member that no source saw started, by a source that can
// know: after a restore the database lists names without client URLs until the
// members publish themselves.
func unstarted(m *quorum.Member) bool {
	if m.Started || m.Life == quorum.Alive {
		return false
	}
	for _, x := range m.Claims {
		if x.Source.Kind == quorum.List || x.Source.Kind == quorum.Store && !x.Source.Restored && !x.Source.Snapshot && x.Source.RecordsStarts() && !namedBy35(x) {
			return true
		}
	}
	return false
}

// namedBy35 reports a record of etcd 3.5 that has a name. It may lack client URLs although
// its member runs, even beside records that an earlier release wrote with them.
func namedBy35(x quorum.Seen) bool {
	return x.Name != "" && strings.HasPrefix(x.Source.Version, "3.5.")
}

// joinHits are lines about a promotion that did not happen.
func joinHits(p *analyze.Pass) []logs.At {
	var out []logs.At
	for _, n := range p.All() {
		if l, err := logs.OnNode.Try(p, n); err == nil {
			out = append(out, l.Events(0, event.TooManyLearners, event.LearnerNotReady)...)
		}
	}
	logs.SortHits(out)
	return out
}

// refusesAPIServer returns the last request that a learner refused to the API server beside it.
func refusesAPIServer(p *analyze.Pass, m *quorum.Member) (logs.At, bool) {
	if m.Home() == nil {
		return logs.At{}, false
	}
	l, err := logs.OnNode.Try(p, m.Home())
	if err != nil {
		return logs.At{}, false
	}
	return l.LastEvent(signature.APIServer, event.RefusedByLearner)
}

func learner(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, m *quorum.Member, hits []logs.At) {
	f := analyze.Finding{Subject: subject(v, c, "etcd member "+quorum.ID(m.ID)), Severity: report.Medium,
		Text: msg.Sentences(msg.Sprintf("etcd member %s is a learner and has not been promoted.", m.Label()),
			msg.Count(len(c.Voters()), "It does not vote, so the cluster has %d voting member.", "It does not vote, so the cluster has %d voting members."))}
	var why []msg.Text
	if at := added(p, m); at != "" {
		why = append(why, msg.Sprintf("was added at %s", at))
	}
	if !m.Started && m.Life != quorum.Alive && slices.ContainsFunc(m.Claims, func(x quorum.Seen) bool { return x.Source.RecordsStarts() }) {
		why = append(why, msg.Text("never started"))
	}
	if p.Target() != "" {
		f.Severity = report.High
		why = append(why, msg.Text("will block any other learner from joining during the upgrade"))
	}
	f.Evidence = claims(m)
	for _, h := range hits {
		if h.Says(event.TooManyLearners) {
			f.Severity = report.High
			why = append(why, msg.Text("caused etcd to reject another member"))
			f.Evidence = append(f.Evidence, analyze.Context(h.Ref(), h.Excerpt()))
			break
		}
	}
	for _, h := range hits {
		if !h.Says(event.TooManyLearners) {
			why = append(why, msg.Sprintf("was denied promotion %s", partly.Times(count102(hits), hits...)))
			f.Evidence = append(f.Evidence, analyze.Context(h.Ref(), h.Excerpt()))
			break
		}
	}
	if at, ok := refusesAPIServer(p, m); ok {
		f.Severity = report.High
		why = append(why, msg.Text("rejects requests from the kube-apiserver on its node"))
		f.Evidence = append(f.Evidence, analyze.Context(at.Ref(), at.Excerpt()))
	}
	if len(why) > 0 {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("This learner %s.", msg.List(why, 0)))
	}
	f.Evidence[0].Role = report.RoleSubject
	host := ""
	if len(m.PeerURLs) > 0 {
		host = quorum.Host(m.PeerURLs[0])
	}
	f.Args = named(m.ID, m.Name)
	f.Defect = defect.StuckLearner{Member: quorum.ID(m.ID), Host: host}
	p.Report(f)
}

func count102(hits []logs.At) int {
	n := 0
	for _, h := range hits {
		if !h.Says(event.TooManyLearners) {
			n++
		}
	}
	return n
}

func unstartedVoter(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, m *quorum.Member) {
	s := c.Sum()
	e := claims(m)
	if len(e) == 0 {
		p.Unknown(bundle.KindEtcdctl, nil, bundle.Undecided, "no member list in the input includes member "+quorum.ID(m.ID))
		return
	}
	e[0].Role = report.RoleSubject
	text := msg.Sprintf("etcd member %s was added as a voting member but never started. It still counts toward quorum, which is %d of %d.", m.Label(), s.Quorum, s.Voters)
	if n, flag := outdatedMemberList(p, c, m); n != nil {
		text = msg.Sentences(msg.Sprintf("etcd on %s cannot join, because its --initial-cluster does not match the member list.", n.Name), text)
		e = append(e, analyze.Context(flag.Ref, flag.Text()))
	}
	if at := added(p, m); at != "" {
		text = msg.Sentences(text, msg.Sprintf("It was added at %s.", at))
	}
	p.Report(analyze.Finding{
		Subject: subject(v, c, "etcd member "+quorum.ID(m.ID)), Severity: report.High,
		Text:     text,
		Evidence: e, Args: idOf(m.ID),
		Defect: defect.UnstartedMember{Member: quorum.ID(m.ID)},
	})
}

// outdatedMemberList returns the node of a member if its etcd exits over the member list, and its --initial-cluster has other peer URLs.
func outdatedMemberList(p *analyze.Pass, c *quorum.Cluster, m *quorum.Member) (*bundle.Node, staticpod.Flag) {
	var peers []string
	for _, o := range c.Members {
		if !o.Ghost {
			peers = append(peers, o.PeerURLs...)
		}
	}
	unlisted := func(entry string) bool {
		_, url, _ := strings.Cut(entry, "=")
		return !slices.Contains(peers, url)
	}
	for _, n := range p.Nodes() {
		settings, err := quorum.Configured.Try(p, n)
		l, noLog := logs.OnNode.Try(p, n)
		if err != nil || noLog != nil || !slices.ContainsFunc(l.Ended(signature.Etcd), func(d logs.Ended) bool { return d.Class == logs.ClassMembers }) {
			continue
		}
		own, _ := settings.Setting("initial-advertise-peer-urls")
		if flag, ok := settings.Setting("initial-cluster"); ok && slices.Contains(m.PeerURLs, own.Value) && (len(flag.List()) != len(peers) || slices.ContainsFunc(flag.List(), unlisted)) {
			return n, flag
		}
	}
	return nil, staticpod.Flag{}
}
