package adm

import (
	"fmt"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM101", Name: "fail-closed-webhook-without-backend", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.Extensions, Reason: reason.WebhookUnavailable,
	Doc: analyze.Doc{
		Title: "Admission webhook with failurePolicy: Fail has no working backend",
		Why: "With failurePolicy: Fail, the API server rejects every request that the webhook matches while its backend is down. If the webhook matches pods, the " +
			"backend's own pods are rejected too, so it cannot recover by itself. If it matches leases or nodes, controllers lose their leader leases and node " +
			"heartbeats fail.",
		Fix: "Check the pods and endpoints of the webhook's Service, and repair them if you can. Otherwise save the webhook configuration, then set failurePolicy: Ignore or delete it. " +
			"Requests then pass without that webhook's checks. Webhooks cannot block that change. When the backend is ready, restore " +
			"the configuration with a namespaceSelector that excludes kube-system and the backend's namespace.",
		Links: []string{
			"https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/",
			"https://github.com/open-policy-agent/gatekeeper/issues/725", "https://github.com/cozystack/cozystack/issues/3125",
		},
		Since: "v0.1",
	},
	Wants: []analyze.Need{objects.Any, logs.OnNode, running.OnNode},
	Run:   deadWebhook,
})

func deadWebhook(p *analyze.Pass) error {
	denied := deniedCalls(p)
	set, err := objects.Any.Try(p, nil)
	if err != nil {
		fromLogs(p, denied, map[string]bool{})
		if len(denied) == 0 {
			p.UnknownErr(bundle.KindStore, nil, err)
		}
		return nil
	}
	known := map[string]bool{}
	for _, h := range hooks(set) {
		known[h.name] = true
		if !h.fail {
			continue
		}
		b := h.behind(set)
		said := denied[h.name]
		if len(said) == 0 && (h.idle(set) || h.reviewsOnly() && exemptsReviews(p)) {
			continue
		}
		// A backend that is ready may be out of the API server's reach.
		if !b.Dead && (len(said) == 0 || b.Known && !stillRefused(p, said)) {
			continue
		}
		why := b.Message
		if !b.Dead {
			why = msg.Text("calls to it fail")
		}
		sev, reach := h.reach(set)
		if p.Target() != "" && sev == report.High && h.stopsUpgrade(set) {
			sev, reach = report.Critical, msg.Sentences(reach, msg.Text("An upgrade has to write such objects."))
		}
		conf := report.Certain
		if len(h.conditions) > 0 {
			conf = report.Probable
			reach = msg.Sentences(reach, msg.Text("Its matchConditions may exclude some requests."))
		}
		ev := []analyze.Evidence{analyze.See(h.ref, fmt.Sprintf("webhook %s, failurePolicy %s, rules %s", h.name, h.policy(), h.ruleText()))}
		if !b.Ref.IsZero() {
			ev = append(ev, analyze.Context(b.Ref, "Service "+b.Service))
		}
		if len(said) > 0 {
			at := said[len(said)-1]
			ev = append(ev, analyze.Context(at.Ref(), at.Excerpt()))
		}
		text := msg.Sentences(msg.Sprintf("Webhook %s blocks requests because %s.", h.label(), why), reach)
		if n := len(said); n > 0 {
			text = msg.Sentences(text, msg.Count(n, "The logs show %d failed call.", "The logs show %d failed calls."))
		}
		p.Report(analyze.Finding{Subject: "webhook " + h.label(), Severity: sev, Confidence: conf, Text: text, Evidence: ev, Defect: defect.NoEndpoints{Kind: h.kind, Configuration: h.config}, Args: report.Args{Resource: h.resource(), Object: h.name, About: h.about()}})
	}
	for _, name := range keys(denied) {
		known[name] = known[name] || deletedSince(set, denied[name])
	}
	fromLogs(p, denied, known)
	return nil
}

// stillRefused reports that calls have failed for longer than a restart of the backend takes, and go on failing.
func stillRefused(p *analyze.Pass, said []logs.At) bool {
	last := said[len(said)-1]
	e := over.Logged(last)
	return e.Last.Sub(e.First) > 2*time.Minute && episode.Lasts(p, last)
}

// deletedSince reports a webhook, not in the store, that was last called before
// the store was last written: somebody has taken its configuration away.
func deletedSince(set *objects.Set, said []logs.At) bool {
	called := said[len(said)-1].Time
	last, ok := set.LastWrite()
	return ok && set.Lists("validatingwebhookconfigurations", "") && set.Lists("mutatingwebhookconfigurations", "") &&
		!called.IsZero() && last.Time.After(called)
}

// upgradeWrites has the resources, by group, that kubeadm upgrade writes in kube-system or for the whole cluster.
var upgradeWrites = map[string][]string{
	"":                          {"configmaps", "services", "serviceaccounts"},
	"apps":                      {"deployments", "daemonsets", "replicasets"},
	"batch":                     {"jobs"},
	"rbac.authorization.k8s.io": {"roles", "rolebindings", "clusterroles", "clusterrolebindings"},
}

// stopsUpgrade reports whether the webhook matches what kubeadm writes, or the pods that a drain moves.
func (h *hook) stopsUpgrade(s *objects.Set) bool {
	for group, resources := range upgradeWrites {
		for _, r := range resources {
			if h.matches(group, r) && (strings.HasPrefix(r, "cluster") || h.selects(s, "kube-system")) {
				return true
			}
		}
	}
	return h.matches("", "pods")
}

// reach says what stops when the webhook cannot be asked.
func (h *hook) reach(s *objects.Set) (report.Severity, msg.Text) {
	system := h.selects(s, "kube-system")
	var what []string
	for _, r := range []struct {
		group, resource string
		namespaced      bool
	}{{"", "pods", true}, {"", "nodes", false}, {"coordination.k8s.io", "leases", true}} {
		if h.matches(r.group, r.resource) && (system || !r.namespaced) {
			what = append(what, r.resource)
		}
	}
	text := h.ruleText()
	switch {
	case h.optIn():
		return report.Medium, msg.Sprintf("It matches only labeled objects (%s).", text)
	case len(what) > 0 && system:
		return report.Critical, msg.Sprintf("It matches %s, even in kube-system (%s).", msg.List(what, 0), text)
	case len(what) > 0:
		return report.Critical, msg.Sprintf("It matches %s in the whole cluster (%s).", msg.List(what, 0), text)
	case h.custom():
		return report.Medium, msg.Sprintf("It matches only custom resources (%s).", text)
	}
	return report.High, msg.Sprintf("It matches %s.", text)
}

// deniedCalls are the lines about refused calls, by webhook: of API servers, and
// of clients that got the refusal for an answer.
func deniedCalls(p *analyze.Pass) map[string][]logs.At {
	out := map[string][]logs.At{}
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		refused := l.Events(signature.APIServer, event.WebhookFailedClosed)
		if len(refused) == 0 {
			refused = l.Events(signature.ControllerManager|signature.Scheduler|signature.Kubelet|signature.Events, event.WebhookCallFailed)
		}
		for _, at := range refused {
			name := at.Value("webhook")
			if name = strings.Trim(strings.TrimSpace(name), `"`); name != "" {
				out[name] = append(out[name], at)
			}
		}
	}
	return out
}

// fromLogs reports webhooks that only the log knows.
func fromLogs(p *analyze.Pass, denied map[string][]logs.At, known map[string]bool) {
	for _, name := range keys(denied) {
		if known[name] {
			continue
		}
		said := denied[name]
		at := said[len(said)-1]
		p.Report(analyze.Finding{
			Reported: true,
			Subject:  "webhook " + name, Severity: report.High, Confidence: report.Probable, ObservedAt: said[0].Time,
			Evidence: []analyze.Evidence{at.See()},
			Text:     msg.Sprintf("Calls to webhook %s fail, so the requests that it matches are rejected. The error was logged %s.", name, logs.SeenMessage(said)),
		})
	}
}
