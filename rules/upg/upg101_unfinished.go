package upg

import (
	"coldplane/analyze"
	"coldplane/analyze/provenance"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// unfinished reports an upgrade that reached some API servers and then stopped. The skew is
// allowed, so only the age of the newest manifest tells it from one that is going on.
func (s *skewCheck) unfinished() {
	if s.bound || !s.oldest.Less(s.newest.Version) || s.newest.Minor-s.oldest.Minor > 1 {
		return
	}
	for _, n := range s.nodes {
		if n.Of(staticpod.APIServer) != s.newest {
			continue
		}
		now, dated := s.p.AsOf(n.Node)
		a, err := provenance.OfNode.Try(s.p, n.Node)
		f, statErr := n.Node.Stat(s.newest.Ref.Origin)
		if !dated || err != nil || a.Times != "" || statErr != nil || f.ModTime.IsZero() || now.Sub(f.ModTime).Hours() < s.p.Param("rollout") {
			return
		}
		s.p.Report(analyze.Finding{Subject: "control-plane upgrade", Severity: report.Medium, Kind: report.Fault, Reason: reason.UpgradeUnfinished, ObservedAt: f.ModTime,
			Text: msg.Sprintf("The control-plane upgrade was not finished, and %s still runs %s. %s has run %s since %s.",
				s.oldest.Node, s.oldest.Version, s.newest.Node, s.newest.Version, bundle.FormatTime(f.ModTime)),
			Evidence: []analyze.Evidence{analyze.See(s.oldest.Ref, s.oldest.Text), analyze.Expect(s.newest.Ref, s.newest.Text)},
			Fix:      []report.Step{{Text: "Upgrade the remaining control-plane nodes, one at a time."}}})
	}
}
