package sta

import (
	"coldplane/analyze"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// required are flags without which kube-apiserver ends at once, with the minor
// that began to ask for them (CHANGELOG-1.20; cmd/kube-apiserver/app/options/validation.go).
var required = []struct {
	flag  string
	since int
	or    string // serves as well
}{
	{"service-account-issuer", 20, ""},
	{"service-account-signing-key-file", 20, "service-account-signing-endpoint"},
}

// requiredFlags reports those that the API server's manifest lacks: one of an
// older release that somebody took over by hand.
func requiredFlags(p *analyze.Pass, versions *running.Node) {
	api, v := config.Of(p, p.Node(), staticpod.APIServer), versions.Of(staticpod.APIServer)
	if _, whole := api.Flag("etcd-servers"); !whole || api.Pod == nil || api.Pod.Main() < 0 || v == nil || v.Major != 1 {
		return // arguments that come from elsewhere
	}
	var lacks []string
	since := 0
	for _, r := range required {
		_, set := api.Flag(r.flag)
		if _, other := api.Flag(r.or); !set && !other && v.Minor >= r.since {
			lacks, since = append(lacks, "--"+r.flag), r.since
		}
	}
	if lacks == nil {
		return
	}
	pod := api.Pod
	var args report.Args
	if len(lacks) == 1 {
		args.Change = blame.Revert(p, p.Node(), staticpod.APIServer, lacks[0][2:])
	}
	p.Report(analyze.Finding{
		Subject: "kube-apiserver flags", Severity: report.High,
		Text: msg.Sentences(msg.Sprintf("kube-apiserver v%s cannot start without %s.", v.Version, msg.List(lacks, 0)),
			msg.Count(len(lacks), "Its manifest lacks %d flag that is required since 1.%d.", "Its manifest lacks %d flags that are required since 1.%d.", since)),
		Evidence: []analyze.Evidence{analyze.See(pod.ImageRef(), "image: "+pod.Spec.Containers[pod.Main()].Image)},
		Args:     args,
		Defect:   defect.Misconfigured{At: pod.File().Ref(), Edit: msg.Sprintf("Add %s to kube-apiserver. Use the same values on every control plane node.", msg.List(lacks, 0))},
	})
}
