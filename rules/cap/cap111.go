package cap

import (
	"fmt"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP111", Name: "custom-resource-flood", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.CustomResourceFlood, Latent: true,
	Doc: analyze.Doc{
		Title: "Custom resources are flooding the etcd database",
		Why: "A controller that creates objects and never deletes them fills etcd. Every list of that type grows too, until controllers and the API server run out " +
			"of memory.",
		Fix:   "Fix the controller's cleanup first. Then delete the objects by label, and compact and defragment etcd.",
		Links: []string{"https://github.com/kyverno/kyverno/issues/8974"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "objects", Default: 50000, Unit: "objects", Source: "more than a large cluster has pods"},
		{Name: "pods", Default: 2, Unit: "times the pods", Source: "types with one object per pod scale with pods"},
		{Name: "lead", Default: 5000, Unit: "objects", Source: "applies if the type has over a third of all objects and ten times as many as there are pods"},
		{Name: "quota", Default: 0.8, Unit: "ratio", Source: "the level at which the database is reported as close to its quota"},
		{Name: "growth", Default: 0.1, Unit: "ratio per day", Source: "doubles within ten days"},
		{Name: "some", Default: 1000, Unit: "objects", Source: "growth rates of smaller counts are not meaningful"},
		{Name: "apart", Default: 24, Unit: "hours", Source: "a shorter interval shows a rollout, not a trend"},
	},
	Needs:    []analyze.Need{objects.Any},
	Wants:    []analyze.Need{etcddb.QuotaOf, growth},
	Run:      flood,
	Fallback: &analyze.Fallback{Needs: reportedNeeds, Run: floodSaid},
})

func manyObjects(n int64, typ string) msg.Text {
	return msg.Sprintf("The cluster has %d objects of type %s.", n, typ)
}

func onlyPods(n int64) msg.Text {
	return msg.Count(int(n), "By comparison, there is %d pod.", "By comparison, there are %d pods.")
}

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
				Text:     msg.Sentences(manyObjects(int64(t.Live), t.Type), onlyPods(int64(pods))),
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
			Node: s.DB.File.Node, Subject: t.Type, Severity: report.Medium, Args: about(t.Type),
			Evidence: []analyze.Evidence{analyze.See(keyRef(s, t.Largest), row(t))},
		}
		if full {
			f.Severity = report.High
		}
		bytes, share := size(t.LiveRec), 100*ratio(t.LiveRec, st.LiveRec)
		space := msg.Sprintf("They take %s, %.0f%% of the live data.", bytes, share)
		if grew {
			space = msg.Sprintf("These objects take %s (%.0f%% of the live data), and their number has grown from %d on %s.", bytes, share, before, g.from.at.Format(time.DateOnly))
			f.Evidence = append(f.Evidence, analyze.Expect(g.from.db.Ref(), fmt.Sprintf("%d objects of %s", before, t.Type)))
		}
		f.Text = msg.Sentences(manyObjects(t.Live, t.Type), space, onlyPods(pods))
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
