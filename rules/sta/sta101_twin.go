package sta

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/staticpod"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// twin reports a pod of another name that starts a component once more and wants
// what only one process of a host can have. A second etcd with ports and a
// directory of its own, as for events, is none.
func twin(p *analyze.Pass, d *staticpod.Dir, e *staticpod.Entry) {
	name := e.Pod.Component()
	first := d.Component(name)
	if name == "" || first == nil || first == e.Pod || first.Namespace+"/"+first.Name == e.Pod.Namespace+"/"+e.Pod.Name || !first.Spec.HostNetwork || !e.Pod.Spec.HostNetwork {
		return
	}
	flags := []string{"secure-port"}
	if name == staticpod.Etcd {
		flags = []string{"listen-client-urls", "listen-peer-urls", "listen-metrics-urls"}
	}
	for _, flag := range flags {
		a, _ := first.Setting(flag)
		b, _ := e.Pod.Setting(flag)
		if a.Dynamic || b.Dynamic || !slices.ContainsFunc(strings.Split(b.Value, ","), func(s string) bool { return slices.Contains(strings.Split(a.Value, ","), s) }) {
			continue
		}
		p.Report(analyze.Finding{
			Subject: "static pod file " + told(e), Severity: report.High,
			Text:     msg.Sprintf("%s starts a second %s on the same ports as %s. Only one of them can run.", told(e), name, first.File().Name()),
			Evidence: []analyze.Evidence{analyze.See(e.Pod.Ref("/metadata/name"), "name: "+e.Pod.Name), analyze.Expect(first.Ref("/metadata/name"), "name: "+first.Name)},
			Defect:   rivalOf(d, e, first.File()), Args: report.Args{Path: e.File.Origin},
		})
		return
	}
}
