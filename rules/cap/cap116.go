package cap

import (
	"fmt"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/internal/component"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP116", Name: "foreign-data-in-etcd", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Info},
	Component:  component.EtcdCluster,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "etcd holds foreign data, or far too many leases",
		Why:   "Keys outside the API server's prefix belong to another program that shares the quota, the disk and the risk. Leases cost memory on every member; the API server shares one among a thousand objects.",
		Fix:   "Move other applications to a separate etcd. If leases pile up, find the client that grants one lease per key.",
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "share", Default: 0.1, Unit: "ratio", Source: "of all bytes kept, in keys of no known program"},
		{Name: "leases", Default: 10000, Unit: "leases", Source: "the API server reuses a lease for 60 s or 1000 objects"},
	},
	Needs:    []analyze.Need{objects.Cluster},
	Wants:    []analyze.Need{staticpod.Manifests},
	Run:      foreignData,
	Fallback: &analyze.Fallback{Needs: reportedNeeds, Run: leasesSaid},
})

// leasesSaid answers from a saved list of leases.
func leasesSaid(p *analyze.Pass) error {
	for _, n := range p.All() {
		s, err := etcdctl.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, l := range s.Leases {
			if float64(l.Count) > p.Param("leases") {
				p.Report(analyze.Finding{Node: n, Subject: "leases", Severity: report.Medium, Confidence: report.Probable,
					Message:  fmt.Sprintf("etcd lists %d leases; the API server shares one among a thousand objects", l.Count),
					Evidence: []analyze.Evidence{analyze.See(l.Ref, l.Text)}})
			}
		}
	}
	return nil
}

func foreignData(p *analyze.Pass) error {
	s, ok := objects.Cluster.In(p)
	if !ok {
		return nil
	}
	st := s.Store
	if float64(st.LeaseTotal) > p.Param("leases") {
		p.Report(analyze.Finding{
			Node: s.DB.File.Node, Subject: "leases", Severity: report.Medium,
			Message:  fmt.Sprintf("%d etcd leases for %d keys that use one", st.LeaseTotal, st.Leased),
			Evidence: []analyze.Evidence{analyze.See(s.DB.AtKey("lease", 0), fmt.Sprintf("%d leases", st.LeaseTotal))},
		})
	}
	if wrongPrefix(p, s) {
		return nil
	}
	for _, t := range st.Types {
		if t.Type == etcdstore.Foreign {
			foreignKeys(p, s, t)
		}
	}
	return nil
}

// tenants are programs that keep their data in the cluster's etcd on purpose,
// when they are told to, by the first part of their keys.
var tenants = map[string]string{
	"calico":       "Calico",
	"cilium":       "Cilium",
	"coreos.com":   "flannel",
	"skydns":       "CoreDNS",
	"apisix":       "Apache APISIX",
	"pwx":          "Portworx",
	"openshift.io": "OpenShift's API server",
}

// foreignKeys lists who has keys outside the API server's prefix. Only the bytes
// of those nobody knows count.
func foreignKeys(p *analyze.Pass, s *objects.Set, t etcdstore.TypeStats) {
	st := s.Store
	var rows, exact []string
	var bytes, unknown int64
	var most etcdstore.NamespaceStats
	for _, n := range t.Namespaces {
		if n.Namespace == "compact_rev_key" {
			continue
		}
		who := tenants[strings.Trim(n.Namespace, "/")]
		if who == "" {
			unknown += n.RecBytes
		} else {
			who = " of " + who
		}
		bytes += n.RecBytes
		if n.RecBytes > most.RecBytes {
			most = n
		}
		rows = append(rows, fmt.Sprintf("%s%s: %d keys, %s", n.Namespace, who, n.Live, size(n.RecBytes)))
		exact = append(exact, fmt.Sprintf("%s: %d keys, %d bytes", n.Namespace, n.Live, n.RecBytes))
	}
	if len(rows) == 0 {
		return
	}
	f := analyze.Finding{
		Node: s.DB.File.Node, Subject: "foreign keys", Severity: report.Info,
		Message:  fmt.Sprintf("%s (%.0f %%) lie outside %s: %s", size(bytes), 100*ratio(bytes, st.RecBytes), st.Prefix, strings.Join(rows[:min(len(rows), 5)], "; ")),
		Evidence: []analyze.Evidence{analyze.See(s.DB.AtKey(most.Namespace, 0), strings.Join(exact[:min(len(exact), 10)], "; "))},
	}
	switch {
	case len(st.Types) == 1: // not a cluster's etcd: there is nobody to share with
	case ratio(unknown, st.RecBytes) > p.Param("share"):
		f.Severity = report.Medium
	case unknown == 0:
		f.Fix = []report.Step{{Text: "Check that these applications share etcd on purpose. They also share its quota, and a restore rolls their data back too."}}
	}
	p.Report(f)
}
