package upg

import (
	"coldplane/analyze"
	"coldplane/analyze/metrics"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/activity"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG206", Name: "requests-to-removed-apis", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.Workloads, Reason: reason.UpgradeNote, Latent: true,
	Doc: analyze.Doc{
		Title: "Clients still call APIs that the target version removes",
		Why: "After the upgrade these requests fail with 404. The audit log names the clients, also those that only read. " +
			"The metric apiserver_requested_deprecated_apis names only the API, and it also counts Kubernetes' own controllers, which need no change.",
		Fix:   "Upgrade or reconfigure the client so that it uses a newer API version. It is reported for as long as the audit log holds its requests.",
		Links: []string{"https://kubernetes.io/docs/reference/using-api/deprecation-guide/"},
		Since: "v0.2",
	},
	Params: []analyze.Param{
		{Name: "recent", Default: 30, Unit: "days", Source: "a client that called within a month is probably still in use"},
	},
	Uses: []analyze.Need{activity.OnNode, metrics.DeprecatedAPIs, running.OnNode, running.Config},
	Run:  removedAPIRequests,
})

// A minorRange is the minor versions of the cluster, 0 if unknown, and of the target.
type minorRange struct{ from, to int }

// removes returns the lifecycle of an API that is removed on the way. The release data
// overrules the API server's own announcement, because a removal can be postponed.
func (u minorRange) removes(api activity.API, announced string) (releases.Lifecycle, bool) {
	life, ok := releases.ResourceLife(api.APIVersion, api.Resource)
	if v, valid := releases.Parse(announced); !ok && valid && v.Major == 1 {
		life.Removed = v.Minor
	}
	return life, life.Removed > u.from && life.Removed <= u.to
}

func removedAPIRequests(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	cfg, _ := running.Config.Try(p, nil)
	from, _, _ := current(p, cfg)
	path := minorRange{from.Minor, t.Minor}
	logs, sampled := requestEvidence(p)

	logged := map[activity.API]bool{}
	for _, c := range activity.DeprecatedCalls(logs) {
		logged[c.API] = true
		if life, removed := path.removes(c.API, c.RemovedRelease); removed && !c.Builtin {
			p.Report(loggedCalls(p, c, life))
		}
	}
	for _, s := range sampled {
		api := activity.APIOf(s.Group, s.Version, s.Resource)
		if life, removed := path.removes(api, s.RemovedRelease); removed && !logged[api] {
			p.Report(sampledCalls(s, api, life))
		}
	}
	return nil
}

// requestEvidence returns the audit logs and the samples of the metric. An API server with
// neither is a gap.
func requestEvidence(p *analyze.Pass) (logs []*activity.Summary, sampled []metrics.DeprecatedAPI) {
	var without []*bundle.Node
	seen := false
	for _, n := range p.All() {
		samples, err := metrics.DeprecatedAPIs.Try(p, n)
		sampled = append(sampled, samples...)
		has := err == nil
		if s, err := activity.OnNode.Try(p, n); err == nil {
			logs, has = append(logs, s), has || s.Requests > 0
			s.NoteGaps(p, n)
		}
		if r, _ := running.OnNode.Try(p, n); !has && r != nil && r.Of(staticpod.APIServer) != nil {
			without = append(without, n)
		}
		seen = seen || has
	}
	if !seen && without == nil {
		without = []*bundle.Node{nil} // the cluster as a whole
	}
	for _, n := range without {
		p.Unknown(bundle.KindProbe, n, bundle.NotCollected, "neither an audit log nor the API server's metrics")
	}
	return logs, sampled
}

func loggedCalls(p *analyze.Pass, c activity.Calls, life releases.Lifecycle) analyze.Finding {
	severity := report.High
	if now, ok := p.AsOf(nil); ok && now.Sub(c.Last).Hours()/24 >= p.Param("recent") {
		severity = report.Medium
	}
	line := c.Evidence()
	line.Role = report.RoleSubject
	return analyze.Finding{Subject: c.User + " " + c.APIVersion + " " + c.Resource, Severity: severity, ObservedAt: c.Time,
		Args: report.Args{Actor: c.User}, Evidence: []analyze.Evidence{line},
		Text: msg.Sentences(
			msg.Sprintf("%s calls %s %s, which Kubernetes 1.%d removes.", c.Describe(), c.APIVersion, c.Resource, life.Removed),
			msg.Count(c.Count, "The audit log has %d such request, at %s.", "The audit log has %d such requests, the last at %s.", bundle.FormatTime(c.Last)),
			replacedBy(life))}
}

func sampledCalls(s metrics.DeprecatedAPI, api activity.API, life releases.Lifecycle) analyze.Finding {
	return analyze.Finding{Subject: api.APIVersion + " " + api.Resource, Severity: report.Low, Confidence: report.Possible,
		Evidence: []analyze.Evidence{analyze.See(s.Ref, s.Text)},
		Text: msg.Sentences(
			msg.Sprintf("A client has called %s %s, which Kubernetes 1.%d removes.", api.APIVersion, api.Resource, life.Removed),
			msg.Text("The API server's metrics do not name the client. It may be one of Kubernetes' own controllers, which need no change."),
			replacedBy(life)),
		Fix: []report.Step{
			{Text: "Enable audit logging at the Metadata level to identify the client. Then collect and audit again."},
			look.Anywhere("List the deprecated APIs that were requested since the API server started.", "kubectl get --raw /metrics | grep '^apiserver_requested_deprecated_apis'"),
		}}
}

func replacedBy(life releases.Lifecycle) msg.Text {
	if life.Replacement == "" {
		return ""
	}
	return msg.Sprintf("It is replaced by %s.", life.Replacement)
}
