package qrm

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/logs"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM101", Name: "etcd-quorum-and-tolerance", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Info},
	Component:  component.EtcdCluster, Reason: reason.MembersDown,
	Doc: analyze.Doc{
		Title: "etcd's quorum, and how many more members it may lose",
		Why: "etcd accepts writes only while a majority of its voting members is up. Learners do not vote, and records of members that are " +
			"gone may count although nothing runs there. With two voters, or with one of three down, the next loss stops the cluster; a fourth " +
			"voter adds no tolerance to three. A member that nothing was collected of is not known to be dead: the range says what follows in either case.",
		Fix: "Bring the machines of the lost members back if you can. If a majority is gone for good, back up the survivor with the highest raft index. " +
			"Restore it as a single member, then join the others again. With an even number of voters, add or remove one.",
		Links: []string{"https://etcd.io/docs/v3.6/faq/", "https://etcd.io/docs/v3.6/op-guide/failures/"},
		Since: "v0.1",
	},
	Wants: []analyze.Need{quorum.Joined, logs.OnNode, etcdctl.OnNode},
	Run:   quorumState,
	Fallback: said.In(
		said.Line{IDs: []string{"health-raft-no-leader"}, Subject: "etcd quorum", Severity: report.Critical,
			Says: "etcd answers that it has no leader"},
		said.Line{IDs: []string{"member-add-rejected", "member-remove-rejected"}, Until: []string{"kubeadm-wait-succeeded", "member-added", "member-promoted"}, Over: heldAddress, Subject: "etcd quorum", Severity: report.High,
			Says: "etcd refuses to change its members because too few of them are healthy"},
	),
})

func quorumState(p *analyze.Pass) error {
	v, err := quorum.Joined.Try(p, nil)
	// A list from a log or a flag may be out of date. It counts only when a member is missed.
	if err != nil || v.Stated() && !slices.ContainsFunc(v.Clusters, func(c *quorum.Cluster) bool { return c.Sum().Silent > 0 }) {
		if answers(p) {
			return nil
		}
		switch looked, told := leaderless(p); {
		case !looked && err == nil:
			v.Doubt(p)
		case !looked:
			p.UnknownErr(bundle.KindEtcdctl, nil, err)
		case !told: // that there is a leader does not tell how many members may be lost
			p.Undecided()
		}
		return nil
	}
	asked := false
	for _, c := range v.Clusters {
		if len(c.Sources) == 0 {
			p.Unknown(bundle.KindEtcdctl, nil, bundle.Undecided, "members answered, but nothing lists all of them")
			continue
		}
		if !live(c) && asked {
			continue
		}
		asked = true
		quorumOf(p, v, c)
	}
	if !asked && !answers(p) {
		leaderless(p)
	}
	return nil
}

func quorumOf(p *analyze.Pass, v *quorum.View, c *quorum.Cluster) {
	s := c.Sum()
	if s.Voters == 0 {
		p.Unknown(bundle.KindStore, nil, bundle.Undecided, "no voting member is listed")
		return
	}
	_, best := s.Tolerance()
	var silent []*quorum.Member
	var names, mute, never, alone []string
	for _, m := range c.Voters() {
		if m.Life != quorum.Silent {
			continue
		}
		silent = append(silent, m)
		names = append(names, m.Label())
		switch {
		case m.NeverStarted():
			never = append(never, m.Label())
		case m.Alone:
			alone = append(alone, m.Label())
		default:
			mute = append(mute, m.Label())
		}
	}
	absent := absence(mute, never, alone)
	f := analyze.Finding{Subject: subject(v, c, "etcd quorum"), Severity: report.Info}
	outcome := "" // first what it means, then the numbers
	switch {
	case best < 0 && c.Leader != 0:
		f.Severity, f.Confidence = report.High, report.Possible
		outcome = fmt.Sprintf("%s, yet %s was seen leading: they contradict each other; ", absent, quorum.ID(c.Leader))
	case best < 0:
		f.Severity, f.Confidence = report.Critical, report.Probable
		outcome = fmt.Sprintf("%s: quorum is lost, no write is accepted; ", absent)
	case c.Leader == 0 && len(c.NoLeader) > 0:
		f.Severity, f.Confidence, f.Evidence = report.Critical, report.Probable, slices.Clone(c.NoLeader)
		outcome = "etcd answers that it has no leader; "
	case best == 0 && len(silent) > 0:
		f.Severity = report.High
		outcome = fmt.Sprintf("%s: the next loss stops all writes; ", absent)
	case len(v.Refusing) > 0 && s.Alive < s.Quorum:
		f.Severity, f.Confidence = report.High, report.Probable
		outcome = fmt.Sprintf("none of %d endpoints asked was healthy: the cluster has no quorum, or none could be reached from where they were asked; ", len(v.Refusing))
		if len(v.Refusing) == 1 {
			outcome = fmt.Sprintf("etcd at %s does not commit a write: it does not run, or has no quorum; ", v.Refusing[0].Endpoint)
		}
		for _, h := range v.Refusing {
			f.Evidence = append(f.Evidence, analyze.See(h.Ref, h.Text))
		}
	case s.Voters == 2:
		f.Severity, f.Kind = report.High, report.Risk
		outcome = "two voters need both, the loss of either stops all writes; "
	case len(silent) > 0 || s.Voters%2 == 0:
		f.Severity = report.Medium
		if len(silent) > 0 {
			outcome = absent + "; "
		}
		if s.Voters%2 == 0 {
			outcome += fmt.Sprintf("%d voters tolerate no more than %d would; ", s.Voters, s.Voters-1)
		}
	}
	if f.Severity == report.Info && s.Alive < s.Quorum || v.Stated() && f.Severity != report.Critical { // a log may know more than a list of members
		if _, told := leaderless(p); told {
			return
		}
	}
	f.Message = outcome + arithmetic(c, s)
	if f.Severity == report.Info && s.Voters > 1 && s.Alive == s.Voters {
		return // the arithmetic of a healthy cluster is among the report's facts
	}
	for _, m := range silent {
		f.Evidence = append(f.Evidence, proofs(m)...)
	}
	f.Evidence = append(f.Evidence, analyze.Context(c.Sources[0].Ref, string(c.Sources[0].Kind)))
	for _, m := range c.Members {
		if e := claims(m); len(e) > 0 && len(f.Evidence) < 24 {
			f.Evidence = append(f.Evidence, e[0])
		}
		if m.Life == quorum.Alive && len(f.Evidence) < 24 {
			f.Evidence = append(f.Evidence, proofs(m)[:1]...)
		}
	}
	f.Evidence[0].Role = report.RoleSubject
	f.Fix = quorumFix(f.Severity, s, names)
	if best < 0 && s.Alive == 1 && len(p.Nodes()) == 1 && !slices.ContainsFunc(silent, (*quorum.Member).Asked) { // a member that is cut off sees the same as the last one left
		f.Fix = append([]report.Step{{Text: fmt.Sprintf("Query %s from another machine first. If they have a leader, only this node is cut off. Do not restore in that case.", list(names))}}, f.Fix...)
	}
	p.Report(f)
}

// absence says why voters do not count as up.
func absence(mute, never, alone []string) string {
	var out []string
	if len(mute) > 0 {
		out = append(out, list(mute)+" did not answer")
	}
	if len(never) > 0 {
		out = append(out, list(never)+" never started")
	}
	if len(alone) > 0 {
		out = append(out, list(alone)+" ran without a leader")
	}
	return list(out)
}

// arithmetic writes down the voters, the majority, what is known alive, and
// what each further loss would do.
func arithmetic(c *quorum.Cluster, s quorum.Sum) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, quorum %d: %d seen alive", plural(s.Voters, "voter"), s.Quorum, s.Alive)
	if s.Silent > 0 {
		fmt.Fprintf(&b, ", %d not answering", s.Silent)
	}
	if s.Unknown > 0 {
		fmt.Fprintf(&b, ", %d of unknown state", s.Unknown)
	}
	learners, ghosts := 0, 0
	for _, m := range c.Members {
		switch {
		case m.Ghost:
			ghosts++
		case m.Learner:
			learners++
		}
	}
	if learners > 0 {
		fmt.Fprintf(&b, "; %s beside them, without a vote", plural(learners, "learner"))
	}
	if ghosts > 0 {
		fmt.Fprintf(&b, "; %s of members that are gone not counted", plural(ghosts, "record"))
	}
	worst, best := s.Tolerance()
	switch {
	case best < 0:
	case worst == best:
		fmt.Fprintf(&b, "; may lose %d more", best)
	case s.Alive == 0:
		fmt.Fprintf(&b, "; may lose %d more if the unknown ones are up", best)
	default:
		fmt.Fprintf(&b, "; may lose %d more if the unknown ones are up", best)
		if worst < 0 {
			b.WriteString(", and has no quorum if they are down")
		} else {
			fmt.Fprintf(&b, ", %d if they are down", worst)
		}
	}
	left := s.Voters - s.Silent
	var steps []string
	for lost := 1; lost <= min(left, 4); lost++ {
		if left-lost >= s.Quorum {
			steps = append(steps, fmt.Sprintf("losing %d leaves %d of %d and writes go on", lost, left-lost, s.Voters))
			continue
		}
		if best >= 0 {
			steps = append(steps, fmt.Sprintf("losing %d leaves %d of %d and nothing is written any more", lost, left-lost, s.Voters))
		}
		break
	}
	if len(steps) > 0 {
		b.WriteString(" (" + strings.Join(steps, "; ") + ")")
	}
	return b.String()
}

func quorumFix(sev report.Severity, s quorum.Sum, silent []string) []report.Step {
	switch {
	case sev == report.Critical:
		return []report.Step{
			{Text: fmt.Sprintf("Bring back %s until %d of %d members run. Nothing else is needed then.", list(silent), s.Quorum, s.Voters)},
			copyData, lastResort,
		}
	case sev == report.High && len(silent) > 0:
		return []report.Step{
			{Text: fmt.Sprintf("Repair %s first. Do not restart, upgrade or reboot another member until then.", list(silent))},
			saveSnapshot,
			{Text: "If the machine is gone for good, remove its member before you join a replacement."},
		}
	case sev == report.High && s.Voters == 1:
		return []report.Step{
			etcdRuns, etcdLog,
			{Text: "Copy the data directory to another machine before any irreversible step. It is the only copy."},
		}
	case sev == report.High && s.Alive < s.Quorum:
		return []report.Step{
			{Text: "Check that these machines are up and reach each other: power, console, network and operating system."},
			etcdRuns, etcdLog,
			{Text: fmt.Sprintf("Bring machines back until %d of %d members run. Nothing else is needed then.", s.Quorum, s.Voters)},
			copyData,
		}
	case s.Voters%2 == 0:
		return []report.Step{{Text: "Add a control-plane node, or remove one while all other members are healthy. An even number of voters adds no fault tolerance."}}
	case s.Voters == 1:
		return []report.Step{{Text: "Keep snapshots off the node, or join two more control-plane nodes. One member has no fault tolerance."}}
	}
	return []report.Step{{Text: "Nothing to do. Restart or upgrade one member at a time and wait until it is healthy again."}}
}
