package upg

import (
	"fmt"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG201", Name: "stored-objects-not-decodable", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical},
	Component:  component.APIServer,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "etcd contains objects that the target version cannot decode",
		Why: "kube-apiserver can decode only the API types that it was built with. If a stored type has been removed, every list request for that resource " +
			"fails, and so do namespace deletion and garbage collection. An object stays in its old API version until it is rewritten. " +
			"A version that is no longer served is harmless as long as the API server still includes its types.",
		Fix: "Rewrite the objects before the upgrade, while the running release can still read them. Delete those that are not needed. Then analyze again and check that none is left.",
		Links: []string{
			"https://kubernetes.io/docs/reference/using-api/deprecation-guide/",
			"https://kubernetes.io/docs/tasks/manage-kubernetes-objects/storage-version-migration/",
		},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{objects.Cluster},
	Wants:    []analyze.Need{running.OnNode, running.Config},
	Run:      notDecodable,
	Fallback: said.Doubted(),
})

func notDecodable(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	set, _ := objects.Cluster.In(p)
	minor := tabled(p, t)
	for _, typ := range set.Store.Types {
		for _, f := range typ.Formats {
			switch f.Encoding {
			case etcdstore.Protobuf, etcdstore.JSON:
			case etcdstore.Encrypted:
				if typ.Type != "secrets" && typ.Type != "configmaps" { // always v1
					p.Unknown(bundle.KindStore, nil, bundle.Redacted, fmt.Sprintf("the stored API version of encrypted %s is unknown (count: %d)", typ.Type, f.Live))
				}
				continue
			default:
				continue
			}
			pr, builtin := releases.Decodable(f.APIVersion, f.Kind, minor)
			if !builtin || pr != releases.Removed && pr != releases.NotYet || f.Live == 0 {
				continue
			}
			ev := samples(set, typ.Type, f, 5)
			if len(ev) == 0 {
				ev = []analyze.Evidence{analyze.See(set.DB.Ref(), f.APIVersion+" "+f.Kind)}
			}
			why := msg.Text("That release no longer includes this API version.")
			if pr == releases.NotYet {
				why = msg.Text("That release does not include this API version yet.")
			}
			name := shell.Object(resource(typ.Type, f.APIVersion))
			p.Report(analyze.Finding{
				Subject: f.APIVersion + " " + f.Kind, Severity: report.Critical, Evidence: ev,
				Text: msg.Sentences(msg.Count(int(f.Live), "%d object stored as %s %s cannot be decoded by Kubernetes 1.%d.", "%d objects stored as %s %s cannot be decoded by Kubernetes 1.%d.", f.APIVersion, f.Kind, minor),
					why, msg.Sprintf("Listing %s, namespace deletion and garbage collection will fail.", resource(typ.Type, f.APIVersion))),
				Fix: steps(
					look.Anywhere("Check which of these objects are needed, before the upgrade.", "kubectl get "+name+" -A"),
					report.Step{Text: "Rewrite those unchanged (kubectl replace), which stores them in the current version. Delete the others."},
					report.Step{Text: "Analyze a new snapshot and check that none is left."},
				),
			})
		}
	}
	return nil
}

// samples are keys stored in a format, as evidence.
func samples(set *objects.Set, typ string, f etcdstore.FormatStats, n int) []analyze.Evidence {
	vs, _ := set.Store.TypeKeys(typ, "", 20000)
	var out []analyze.Evidence
	for _, v := range vs {
		if len(out) == n {
			break
		}
		r, err := set.Store.Load(v, 1<<20)
		if err != nil {
			continue
		}
		if g := etcdstore.FormatOf(r.Value); g.APIVersion == f.APIVersion && g.Kind == f.Kind {
			out = append(out, analyze.See(set.Ref(v), f.APIVersion+" "+f.Kind))
		}
	}
	return out
}

// resource is a type as kubectl names it, with its group.
func resource(typ, apiVersion string) string {
	r := etcdstore.Resource(typ)
	if g, _, ok := strings.Cut(apiVersion, "/"); ok && !strings.Contains(r, ".") {
		r += "." + g
	}
	return r
}
