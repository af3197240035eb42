package ext

import (
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "EXT102", Name: "external-etcd-without-redundancy", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Medium},
	Component:  component.EtcdCluster,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "External etcd is a single point of failure",
		Why:   "With one endpoint, every API server loses access to etcd when that machine fails, however many members etcd has. With fewer than three members, etcd loses quorum when any member fails.",
		Fix:   "Run three or five etcd members, and list the client URLs of all of them in --etcd-servers.",
		Links: []string{"https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/high-availability/"},
		Since: "v0.1",
	},
	Needs: needs[:1],
	Wants: append(slices.Clone(needs[1:]), quorum.Joined),
	Run:   redundancy,
})

const members = 3 // the fewest of which one may be lost

func redundancy(p *analyze.Pass) error {
	t := know(p)
	if stop, err := t.applies(p); stop {
		return err
	}
	urls := t.endpoints
	if len(urls) == 0 {
		for _, c := range t.clients {
			urls = append(urls, c.urls...)
		}
	}
	at, ok := t.where()
	if !ok || len(urls) == 0 {
		p.Unknown(bundle.KindManifests, nil, bundle.Undecided, "the input has no endpoints of the external etcd")
		return nil
	}
	hosts := map[string]bool{}
	proxy := false // a name or the node itself: balancers stand behind both
	for _, u := range urls {
		hosts[u.Host] = true
		proxy = proxy || !endpoint.IsIP(u.Host) || u.Loopback()
	}
	fix := []report.Step{
		look.Etcdctl("List the members of the external etcd and their client URLs.", look.Members),
		{Text: "Run three or five members, and list all their client URLs in --etcd-servers of every API server. Change one node at a time."},
		look.Kubeadm("List the same URLs in etcd.external.endpoints of kubeadm-config.", ""),
	}
	voters, voterRef := votersOf(p)
	switch {
	case voters > 0 && voters < members:
		p.Report(analyze.Finding{Subject: "external etcd", Severity: report.Medium,
			Text:     msg.Count(voters, "The external etcd has only %d voting member. It needs %d to tolerate a failure.", "The external etcd has only %d voting members. It needs %d to tolerate a failure.", members),
			Evidence: []analyze.Evidence{at, analyze.Context(voterRef, fmt.Sprintf("voting members: %d", voters))}, Fix: fix})
	case len(hosts) == 1 && proxy:
		p.Unknown(bundle.KindHost, nil, bundle.Undecided, fmt.Sprintf("the input does not show whether the etcd endpoint %s is a load balancer with health checks", urls[0].Host))
	case len(hosts) == 1:
		p.Report(analyze.Finding{Subject: "external etcd", Severity: report.Medium, Confidence: report.Probable,
			Text:     msg.Sprintf("The external etcd has only one configured endpoint, %s.", urls[0]),
			Evidence: []analyze.Evidence{at}, Fix: fix})
	case len(hosts) < members && voters == 0:
		p.Report(analyze.Finding{Subject: "external etcd", Severity: report.Medium, Confidence: report.Probable,
			Text:     msg.Sprintf("The external etcd has only %d configured addresses. It needs %d members to tolerate a failure.", len(hosts), members),
			Evidence: []analyze.Evidence{at}, Fix: fix})
	}
	return nil
}

// votersOf counts the voting members as far as they are known, 0 when not.
func votersOf(p *analyze.Pass) (int, bundle.Ref) {
	v, err := quorum.Joined.Try(p, nil)
	if err != nil || len(v.Clusters) != 1 || len(v.Clusters[0].Sources) == 0 {
		return 0, bundle.Ref{}
	}
	return len(v.Clusters[0].Voters()), v.Clusters[0].Sources[0].Ref
}
