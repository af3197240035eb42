package hav

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "HAV104", Name: "api-servers-differ-from-records", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Endpoint, Reason: reason.EndpointsDiffer,
	Symptom: true,
	Doc: analyze.Doc{
		Title: "Endpoints of the kubernetes Service do not match the running API servers",
		Why: "Pods reach the API through the endpoints of the Service default/kubernetes. A stale endpoint makes some of their requests time out. A healthy API " +
			"server that is not listed gets none of their traffic.",
		Fix:   "Repair the API server that is missing. A stale address disappears by itself 15 seconds after any API server can write again.",
		Links: []string{"https://github.com/kubernetes/kubernetes/blob/master/pkg/controlplane/reconcilers/lease.go"},
		Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "settle", Default: 60, Unit: "seconds", Source: "four times the TTL of masterleases (15 s)"}},
	Needs:    []analyze.Need{objects.Any},
	Wants:    []analyze.Need{staticpod.Manifests, cri.OnNode, quorum.Nodes},
	Run:      staleEndpoints,
	Fallback: said.Doubted(),
})

func staleEndpoints(p *analyze.Pass) error {
	set, _ := objects.Any.In(p)
	var listed []string
	var ref bundle.Ref
	for _, s := range set.EndpointSlices("default").Items {
		if s.Value.Labels["kubernetes.io/service-name"] != "kubernetes" {
			continue
		}
		ref = s.Ref
		for _, e := range s.Value.Endpoints {
			listed = append(listed, e.Addresses...)
		}
	}
	if ref.IsZero() {
		if ep, err := set.Endpoints("default", "kubernetes"); err == nil {
			ref = ep.Ref
			for _, sub := range ep.Value.Subsets {
				for _, a := range sub.Addresses {
					listed = append(listed, a.IP)
				}
			}
		}
	}
	if ref.IsZero() {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "the input has no endpoints for the Service default/kubernetes")
		return nil
	}
	for i := range listed {
		listed[i] = endpoint.Host(listed[i])
	}
	onNoNode(p, listed, ref)
	// The addresses are those of the last write: who stopped or started after it could not show there yet.
	last, written := set.LastWrite()
	wrong, judged := []msg.Text{}, 0
	ev := []analyze.Evidence{analyze.See(ref, "addresses: "+strings.Join(listed, ", "))}
	for _, n := range p.Nodes() {
		m, err := staticpod.Manifests.Try(p, n)
		if err != nil {
			continue
		}
		pod := m.Component(staticpod.APIServer)
		s := health.Of(p, n, component.APIServer)
		run, exited := s.Running(), s.Exited()
		if pod == nil || m.Mirrored || run == nil && exited == nil {
			continue
		}
		f, ok := pod.Setting("advertise-address")
		if r, set := pod.Setting("endpoint-reconciler-type"); !ok || set && r.Value == "none" {
			continue
		}
		addr := endpoint.Host(f.Value)
		if endpoint.Loopback(addr) || endpoint.Wildcard(addr) {
			continue
		}
		judged++
		now, timed := p.AsOf(n)
		settled := func(t time.Time) bool {
			settle := time.Duration(p.Param("settle")) * time.Second
			return timed && !t.IsZero() && now.Sub(t) > settle && (!written || last.Time.Sub(t) > settle)
		}
		has := slices.Contains(listed, addr)
		switch {
		case run == nil && has && settled(exited.FinishedAt):
			wrong = append(wrong, msg.Sprintf("The kubernetes Service lists %s, but kube-apiserver is not running on %s.", addr, n.Name))
			ev = append(ev, analyze.Context(exited.Where(), "kube-apiserver exited"))
		case run != nil && !has && settled(run.Began()):
			wrong = append(wrong, msg.Sprintf("The kubernetes Service does not list the running kube-apiserver on %s (%s).", n.Name, addr))
			ev = append(ev, analyze.Context(run.Where(), "kube-apiserver running"))
		}
	}
	if judged == 0 {
		p.Unknown(bundle.KindCRI, nil, bundle.NotCollected, "the input does not show which API servers are running")
		return nil
	}
	if len(wrong) == 0 {
		return nil
	}
	sev := report.Medium
	if 2*len(wrong) > max(len(listed), judged) {
		sev = report.High
	}
	p.Report(analyze.Finding{Subject: "endpoints of default/kubernetes", Severity: sev, Confidence: report.Probable, Text: msg.Sentences(wrong...), Evidence: ev})
	return nil
}

// onNoNode reports addresses that no Node has, beside others that Nodes have: their
// machines are gone.
func onNoNode(p *analyze.Pass, listed []string, ref bundle.Ref) {
	nodes, err := quorum.Nodes.Try(p, nil)
	if err != nil {
		return
	}
	var gone []string
	for _, a := range listed {
		if !slices.ContainsFunc(nodes.List, func(n quorum.NodeObject) bool { return slices.Contains(n.Addresses, a) }) {
			gone = append(gone, a)
		}
	}
	if len(gone) == 0 || len(gone) == len(listed) {
		return
	}
	p.Report(analyze.Finding{Subject: "addresses of removed machines", Severity: report.Medium, Confidence: report.Probable,
		Text:     msg.Sprintf("Service default/kubernetes lists %s, which no Node has. Requests from pods to %d of its %d endpoints time out.", msg.List(gone, 0), len(gone), len(listed)),
		Evidence: []analyze.Evidence{analyze.See(ref, "addresses: "+strings.Join(listed, ", ")), analyze.Context(nodes.Ref, "Nodes: "+strings.Join(nodes.Names(), ", "))},
		Defect:   defect.StaleEndpoints})
}
