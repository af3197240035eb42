package outcome

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/logs"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// sameCollection is how much earlier than the database another node may have been collected, and still show the present.
const sameCollection = 5 * time.Minute

// vitalList matches the failure of a list without which kube-proxy writes no rules.
var vitalList = lazyregexp.New(`(?i)failed to list \*v1\.(?:Service|EndpointSlice|Node)\b`)

// kubeProxyCutOff reports that kube-proxy cannot use the working API on any node that has its log. It has no
// readiness probe, so its pods stay ready. Tokens that are refused are a failure of their own.
func (all *cluster) kubeProxyCutOff() []analyze.Finding {
	var healths []*health.Node
	for _, n := range all.nodes {
		healths = append(healths, n.health)
	}
	settled := health.APIReturned(healths).Add(patience)
	failures := slices.DeleteFunc(all.podErrors("kube-proxy"), func(e podError) bool {
		step := syserr.Classify(e.Last.Text()).Step
		return !vitalList.MatchString(e.Last.Text()) || e.Last.Time.Before(settled) || all.now.Sub(e.Last.Time) > sameCollection ||
			!slices.Contains([]syserr.Step{syserr.Resolve, syserr.Proxy, syserr.Route, syserr.Listen, syserr.TLS, syserr.Authorization}, step)
	})
	var since time.Time
	for _, e := range failures {
		since = earliest(since, e.First.Time)
	}
	if !all.lasted(since) || slices.ContainsFunc(all.nodes, func(n *node) bool {
		return n.logs != nil && slices.ContainsFunc(n.logs.Streams, func(s *logs.Stream) bool { return s.Namespace == systemNamespace && s.Component == "kube-proxy" }) &&
			!slices.ContainsFunc(failures, func(e podError) bool { return e.stream.File.Node == n.Node })
	}) {
		return nil
	}
	text := failures[0].Last.Text()
	f := symptom(component.Services, "kube-proxy", reason.ServicesStale, since,
		msg.Sentences(msg.Text("kube-proxy cannot use the API."), msg.Text("New and changed Services do not work."), errorIs(gist.Of(text))), failures[0].see())
	f.Defect = defect.AddOnDown{Name: "kube-proxy", Label: "kube-proxy"}
	return []analyze.Finding{all.withOldEndpoint(f, syserr.Parse(text).Server)}
}

// withOldEndpoint blames kube-proxy's ConfigMap if it names the server that fails, and no kubeconfig of a node does.
func (all *cluster) withOldEndpoint(f analyze.Finding, server string) analyze.Finding {
	stored, err := all.objects.ConfigMap(systemNamespace, "kube-proxy")
	if err != nil || server == "" || !strings.Contains(stored.Value.Data["kubeconfig.conf"], "//"+server) {
		return f
	}
	var admin *kubeconfig.Config
	for _, n := range all.nodes {
		for _, k := range n.kubeconfigs {
			if k.Server != nil && k.Server.Host == server && strings.HasPrefix(k.File.Origin, "/etc/kubernetes/") {
				return f
			} else if k.Server != nil && k.Role == kubeconfig.Admin {
				admin = k
			}
		}
	}
	if admin == nil {
		return f
	}
	f = because(f, report.GroundsNamed, msg.Sprintf("kube-proxy's ConfigMap still names the API at %s, while the nodes use %s.", server, admin.Server.Host),
		defect.OldEndpoint{Is: admin.ServerText}, analyze.See(stored.Ref, "server: https://"+server), analyze.Expect(admin.ServerRef, admin.ServerText))
	return about(f, "ConfigMap", "kube-proxy")
}
