package adm

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM102", Name: "webhook-can-lock-cluster", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Extensions, Reason: reason.WebhookCanLockCluster,
	Latent: true,
	Doc: analyze.Doc{
		Title: "Admission webhook can lock the cluster if its backend goes down",
		Why: "An upgrade drains nodes and restarts every pod. A webhook with failurePolicy: Fail that matches the pods in kube-system, or its own pods, then rejects " +
			"the requests that are needed to recover. An objectSelector on the backend's labels is not enough, because the Binding of a pod to a node does not " +
			"have the pod's labels.",
		Fix: "Exclude kube-system and the backend's namespace with a namespaceSelector (kubernetes.io/metadata.name, NotIn). Run at least two replicas of the " +
			"backend on different nodes, with a PodDisruptionBudget. Keep timeoutSeconds at 5 or less.",
		Links: []string{
			"https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/",
			"https://github.com/open-policy-agent/gatekeeper/issues/3829", "https://github.com/topolvm/topolvm/issues/57",
		},
		Since: "v0.1",
	},
	Needs: []analyze.Need{objects.Any},
	Run:   lockable,
})

func lockable(p *analyze.Pass) error {
	set, _ := objects.Any.In(p)
	gapsOfHooks(p, set)
	for _, h := range hooks(set) {
		if !h.fail || h.optIn() {
			continue
		}
		b := h.behind(set)
		if b.Dead {
			continue // ADM101
		}
		system, all := h.core(set, "kube-system")
		if len(all) == 0 {
			continue
		}
		own := ""
		if s := h.client.Service; s != nil && h.matches("", "pods") && h.selects(set, s.Namespace) && !h.spares(b.Object) {
			own = s.Namespace
		}
		cond := report.Certain
		if len(h.conditions) > 0 {
			if h.conditionNames("kube-system", own) {
				continue
			}
			cond = report.Probable
		}
		var why []msg.Text
		var lacks []string
		sev := report.Medium
		if len(system) > 0 {
			sev = report.High
			why = append(why, msg.Sprintf("It matches %s, even in kube-system.", msg.List(system, 0)))
			lacks = append(lacks, "kube-system")
		}
		if own != "" && own != "kube-system" {
			why = append(why, msg.Sprintf("It matches its own pods in namespace %s.", own))
			lacks = append(lacks, own)
		}
		if b.Known && b.Ready == 1 {
			why = append(why, msg.Text("Its backend has only one ready endpoint."))
		}
		if len(why) == 0 {
			continue
		}
		ev := []analyze.Evidence{analyze.See(h.ref, fmt.Sprintf("webhook %s, failurePolicy Fail, timeoutSeconds %d, rules %s, namespaceSelector %s", h.name, h.timeout, h.ruleText(), selectorText(h.namespaces)))}
		if !b.Ref.IsZero() {
			ev = append(ev, analyze.Context(b.Ref, fmt.Sprintf("Service %s, ready endpoints: %d", b.Service, b.Ready)))
		}
		p.Report(analyze.Finding{Subject: "webhook " + h.label(), Severity: sev, Confidence: cond, Evidence: ev, Fix: unlockSteps(h, lacks), Args: report.Args{About: h.about()},
			Text: msg.Sentences(msg.Sprintf("Webhook %s can block its own recovery if its backend goes down. It has failurePolicy: Fail.", h.label()), msg.Sentences(why...))})
	}
	return nil
}

// core lists the resources a cluster needs to run that the hook is asked
// about: those of a namespace and nodes, and those of any namespace.
func (h *hook) core(s *objects.Set, namespace string) (there, anywhere []string) {
	in := h.selects(s, namespace)
	for _, r := range []struct{ group, resource string }{{"", "pods"}, {"", "namespaces"}, {"", "nodes"}, {"coordination.k8s.io", "leases"}} {
		if !h.matches(r.group, r.resource) {
			continue
		}
		anywhere = append(anywhere, r.resource)
		if in || r.resource == "nodes" {
			there = append(there, r.resource)
		}
	}
	return there, anywhere
}

// conditionNames reports whether a matchCondition speaks of one of the names:
// what it does with them is for the API server to say.
func (h *hook) conditionNames(names ...string) bool {
	return slices.ContainsFunc(h.conditions, func(c string) bool {
		return slices.ContainsFunc(names, func(n string) bool { return n != "" && strings.Contains(c, n) })
	})
}

func unlockSteps(h *hook, namespaces []string) []report.Step {
	var out []report.Step
	if len(namespaces) > 0 {
		out = append(out, look.Anywhere(msg.Sprintf("Exclude %s with a namespaceSelector (kubernetes.io/metadata.name, NotIn). If an operator or a chart manages the configuration, change it there.", msg.List(namespaces, 0)),
			"kubectl get "+h.kind+" "+shell.Object(h.config)+" -o yaml"))
	}
	return append(out, report.Step{Text: "Run at least two replicas of the backend on different nodes, with a PodDisruptionBudget."})
}
