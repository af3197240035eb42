package said

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/excerpt"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// OrPasted adds to a rule's Fallback, which may be nil, the reports of the set "pasted". They count in
// pasted text whoever seems to have written the line, and only if the rule has found nothing else.
func OrPasted(first *analyze.Fallback) *analyze.Fallback {
	f := &analyze.Fallback{Needs: []analyze.Need{logs.OnNode}, Always: true}
	if first != nil {
		f.Needs = append(f.Needs, first.Needs...)
	}
	f.Run = func(p *analyze.Pass) error {
		if first != nil && (first.Always || p.Open()) {
			if err := first.Run(p); err != nil {
				return err
			}
		}
		for _, n := range p.All() {
			if n != cmp.Or(p.Node(), n) || p.Answered() {
				continue
			}
			// A node's own files and logs say more of it than one line does, but nothing of a client elsewhere.
			hasFiles := !n.CollectedAt.IsZero() || len(n.Glob("/etc/kubernetes/manifests/*")) > 1 || len(n.Glob("/var/log/pods/*")) > 3
			if f, ok := Pasted(p, n); ok && (!hasFiles || f.Component == component.Client) {
				p.Report(f)
			}
		}
		return nil
	}
	return f
}

// Pasted returns the first of a rule's reports of that set that a node's pasted text bears out.
func Pasted(p *analyze.Pass, n *bundle.Node) (analyze.Finding, bool) {
	all := excerpt.In(p, n)
	if len(all) == 0 {
		return analyze.Finding{}, false
	}
	lines, _ := Lines(p.Rule().ID, excerpt.Set) // they name no condition
	for _, x := range lines {
		for _, e := range all {
			if slices.ContainsFunc(x.IDs, e.Answers) && x.fits(e.Text) && !x.mistakesObstacle(e.Text) && !x.endedInLog(p, n) {
				return x.findingOf(n, e), true
			}
		}
	}
	return analyze.Finding{}, false
}

// mistakesObstacle reports a report of damaged data whose error names something else that keeps etcd from its files.
func (x *Line) mistakesObstacle(text string) bool {
	return x.Reason == reason.DataCorrupt && syserr.ObstacleIn(text).Reason != ""
}

// endedInLog reports that the scanner has read the error too, and that its log shows the end of it.
// For an Open report, the rule has then judged it already.
func (x *Line) endedInLog(p *analyze.Pass, n *bundle.Node) bool {
	l, err := logs.OnNode.Try(p, n)
	if err != nil || x.Component == component.Client {
		return false
	}
	hits := l.Hits(0, x.IDs...)
	if len(hits) == 0 {
		return false
	}
	if x.Open {
		return true
	}
	last := hits[len(hits)-1]
	judge, _ := episode.OnNode.Try(p, n) // it has logs
	v, _ := x.judge(p, l, last)
	return v.Over() || last.Stat.Sig.Ends() && last.Stat.Program == signature.Kubelet && judge.KubeletWorkedAfter(last.Time)
}

// findingOf puts the address or the component that an error names in the place of %s.
func (x *Line) findingOf(n *bundle.Node, e excerpt.Error) analyze.Finding {
	named := component.Named(e.Value("component"))
	f := analyze.Finding{Node: n, Subject: cmp.Or(string(named), x.Subject), Severity: x.Severity, Confidence: report.Probable, Fix: x.Fix, Kind: cmp.Or(x.Kind, report.Fault),
		Reason: x.Reason, Component: cmp.Or(named, x.Component), Reported: true, Text: msg.Plain(x.Says), Evidence: []analyze.Evidence{e.See()}, Args: report.Args{Address: e.Value("addr")}}
	if strings.Contains(x.Says, "%s") {
		f.Text = msg.Sprintf(x.Says, cmp.Or(string(named), f.Args.Address))
	}
	return f
}
