package cap

import (
	"fmt"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP111", Name: "custom-resource-flood", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.CustomResourceFlood, Latent: true,
	Doc: analyze.Doc{
		Title: "Custom resources flood the database",
		Why:   "A controller that makes objects and does not clean them up fills etcd, and every list of the type grows with it until controllers and the API server run out of memory.",
		Fix:   "Repair the controller's clean-up first; then delete by label, compact and defragment.",
		Links: []string{"https://github.com/kyverno/kyverno/issues/8974"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "objects", Default: 50000, Unit: "objects", Source: "more than a large cluster has pods"},
		{Name: "pods", Default: 2, Unit: "times the pods", Source: "types with one object per pod scale with pods"},
		{Name: "lead", Default: 5000, Unit: "objects", Source: "enough to matter, where the type outnumbers half of all others and ten times the pods"},
		{Name: "quota", Default: 0.8, Unit: "ratio", Source: "CAP102"},
		{Name: "growth", Default: 0.1, Unit: "ratio a day", Source: "doubles within ten days"},
		{Name: "some", Default: 1000, Unit: "objects", Source: "fewer grow fast by being few"},
		{Name: "apart", Default: 24, Unit: "hours", Source: "closer databases measure a deployment, not growth"},
	},
	Needs:    []analyze.Need{objects.Any},
	Wants:    []analyze.Need{etcddb.QuotaOf, growth},
	Run:      flood,
	Fallback: &analyze.Fallback{Needs: reportedNeeds, Run: floodSaid},
})

// exportedFlood compares counts only, and only if the export has all pods.
func exportedFlood(p *analyze.Pass, s *objects.Set) {
	p.Unknown(bundle.KindStore, nil, bundle.NotCollected, notEveryType)
	if !s.Lists("pods", "") {
		return
	}
	pods := s.Count("pods")
	for _, t := range s.Types() {
		if isCustom(t.Type) && float64(t.Live) > max(p.Param("pods")*float64(pods), p.Param("objects")) {
			p.Report(analyze.Finding{Subject: t.Type, Severity: report.Medium,
				Message:  fmt.Sprintf("The cluster has %d objects of %s and %d pods.", t.Live, t.Type, pods),
				Evidence: []analyze.Evidence{analyze.See(s.TypeRef(t.Type), fmt.Sprintf("%d objects of %s", t.Live, t.Type))}})
		}
	}
}

func flood(p *analyze.Pass) error {
	if s, _ := objects.Any.In(p); s.Exported() {
		exportedFlood(p, s)
		return nil
	}
	s, q, ok := content(p)
	if !ok {
		return nil
	}
	st := s.Store
	full := !q.Off && float64(st.Pages.DBSize) >= p.Param("quota")*float64(q.Bytes)
	g, _ := growth.In(p)
	pods := live(st, "pods")
	for _, t := range st.Types {
		if !isCustom(t.Type) || float64(t.Live) <= p.Param("pods")*float64(pods) {
			continue
		}
		grew, before := grows(p, g, t.Type)
		leads := float64(t.Live) >= p.Param("lead") && t.Live > 10*pods && 3*t.Live > st.Live
		if !grew && !leads && float64(t.Live) <= p.Param("objects") {
			continue
		}
		f := analyze.Finding{
			Node: s.DB.File.Node, Subject: t.Type, Severity: report.Medium,
			Message:  fmt.Sprintf("%d objects of %s (%s, %.0f %% of live bytes) against %d pods", t.Live, t.Type, size(t.LiveRec), 100*ratio(t.LiveRec, st.LiveRec), pods),
			Evidence: []analyze.Evidence{analyze.See(keyRef(s, t.Largest), row(t))},
		}
		if full {
			f.Severity = report.High
		}
		if grew {
			f.Message += fmt.Sprintf("; there were %d on %s", before, g.from.at.Format(time.DateOnly))
			f.Evidence = append(f.Evidence, analyze.Expect(g.from.db.Ref(), fmt.Sprintf("%d objects of %s", before, t.Type)))
		}
		p.Report(f)
	}
	return nil
}

// grows compares a type in two databases. One that the older does not have was
// installed since, which says nothing of its clean-up.
func grows(p *analyze.Pass, g *span, typ string) (yes bool, before int64) {
	if g == nil || 24*g.days() < p.Param("apart") {
		return false, 0
	}
	before, now := live(g.from.db.Store, typ), live(g.to.db.Store, typ)
	perDay := float64(now-before) / g.days()
	return before > 0 && float64(now) >= p.Param("some") && perDay > p.Param("growth")*float64(before), before
}
