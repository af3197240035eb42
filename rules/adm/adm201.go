package adm

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM201", Name: "aggregated-api-unavailable", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Extensions, Reason: reason.APIServiceUnavailable,
	Doc: analyze.Doc{
		Title: "Aggregated API is unavailable",
		Why: "The API server forwards requests for this API group to a Service that does not respond. API discovery is then incomplete, which blocks namespace " +
			"deletion and garbage collection and makes kubectl print errors. Without the metrics API, horizontal pod autoscaling stops.",
		Fix: "Restore the backend's pods, Service and certificate. If the API is no longer needed, delete the APIService.",
		Links: []string{
			"https://kubernetes.io/docs/concepts/extend-kubernetes/api-extension/apiserver-aggregation/",
			"https://github.com/kubernetes/kubernetes/issues/60807",
		},
		Since: "v0.1",
	},
	Params: []analyze.Param{{Name: "since", Default: 5, Unit: "minutes", Source: "longer than a rollout of metrics-server"}},
	Wants:  []analyze.Need{objects.Any, logs.OnNode},
	Run:    aggregated,
	Fallback: &analyze.Fallback{Needs: []analyze.Need{logs.OnNode, objects.PrintedOn}, Always: true, Run: func(p *analyze.Pass) error {
		if !exportsAPIs(p) && printedAPIs(p) {
			return nil
		}
		return aggregatedLines.Run(p)
	}},
})

var aggregatedLines = said.Reports(said.Condition{Name: "all-available", Over: allAvailableAfter})

// allAvailableAfter reports that the database was written after a time, and has no APIService whose backend is unavailable.
func allAvailableAfter(p *analyze.Pass, _ *bundle.Node, last time.Time) bool {
	set, err := objects.Any.Try(p, nil)
	if err != nil || last.IsZero() {
		return false
	}
	all := set.APIServices()
	for _, o := range all.Items {
		if c := condition(o.Value.Status.Conditions, "Available"); o.Value.Spec.Service != nil && (c == nil || c.Status != "True") {
			return false
		}
	}
	written, known := set.LastWrite()
	return known && written.Time.After(last) && len(all.Items) > 0 && all.Complete()
}

// exportsAPIs reports whether the rule has already seen the saved APIServices.
func exportsAPIs(p *analyze.Pass) bool {
	set, err := objects.Any.Try(p, nil)
	return err == nil && set.Exported() && set.Count("apiregistration.k8s.io/apiservices") > 0
}

// printedAPIs reports what saved APIServices say of themselves.
func printedAPIs(p *analyze.Pass) (found bool) {
	for _, n := range p.All() {
		list, err := objects.PrintedOn.Try(p, n)
		if err != nil || !p.Open() {
			continue
		}
		for _, o := range list {
			c := condition(o.Status.Conditions, "Available")
			if o.Kind != "APIService" || o.Spec.Service == nil || c == nil || c.Status != "False" {
				continue
			}
			found = true
			p.Report(analyze.Finding{Node: n, Subject: "APIService " + o.Metadata.Name, Severity: report.Medium, Confidence: report.Probable, ObservedAt: c.LastTransitionTime,
				Text:     msg.Sprintf("APIService %s is unavailable (%s). Its backend is Service %s/%s. Its Available condition reports \"%s\".", o.Metadata.Name, c.Reason, o.Spec.Service.Namespace, o.Spec.Service.Name, c.Message),
				Evidence: []analyze.Evidence{analyze.See(o.At("/status/conditions"), "Available=False "+c.Reason)}})
		}
	}
	return found
}

// aggregatedSaid are the lines about an aggregated API that does not answer.
func aggregatedSaid(p *analyze.Pass) []logs.At {
	var out []logs.At
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		out = append(out, l.Reporting(signature.APIServer, reason.APIServiceUnavailable)...)
		out = append(out, l.Events(signature.ControllerManager, event.DiscoveryFailed)...)
	}
	logs.SortHits(out)
	return out
}

func aggregated(p *analyze.Pass) error {
	set, err := objects.Any.Try(p, nil)
	if err != nil {
		p.UnknownErr(bundle.KindStore, nil, err)
		return nil
	}
	said := aggregatedSaid(p)
	l := set.APIServices()
	if !l.Complete() {
		p.Unknown(bundle.KindStore, nil, l.Reason(), p.Render(l.UnreadText(msg.Plain("APIServices"))))
	}
	waiting := terminating(set)
	for _, o := range l.Items {
		v := o.Value
		c := condition(v.Status.Conditions, "Available")
		if v.Spec.Service == nil || c == nil || c.Status != "False" {
			continue
		}
		now, dated := p.AsOf(nil)
		age := now.Sub(c.LastTransitionTime)
		// The rollout of a backend leaves its Service alone, and has pods.
		rollout := c.Reason != "ServiceNotFound" && (len(waiting) == 0 && len(said) == 0 || hasPods(set, v.Spec.Service.Namespace, v.Spec.Service.Name))
		if dated && !c.LastTransitionTime.IsZero() && age < minutes(p.Param("since")) && rollout {
			continue
		}
		where := v.Spec.Service.Namespace + "/" + v.Spec.Service.Name
		text := msg.Sprintf("APIService %s is unavailable (%s).", v.Metadata.Name, c.Reason)
		if dated && !c.LastTransitionTime.IsZero() && age > 0 {
			text = msg.Sprintf("APIService %s has been unavailable for %s (%s).", v.Metadata.Name, msg.Duration(age), c.Reason)
		}
		ev := []analyze.Evidence{analyze.See(o.Ref, fmt.Sprintf("Available=False %s: %s", c.Reason, c.Message))}
		if b := set.Backend(v.Spec.Service.Namespace, v.Spec.Service.Name); b.Dead {
			text = msg.Sentences(text, msg.Sprintf("It cannot be reached because %s.", b.Message))
			if !b.Ref.IsZero() {
				ev = append(ev, analyze.Context(b.Ref, "Service "+where))
			}
		} else {
			text = msg.Sentences(text, msg.Sprintf("Its backend is Service %s.", where))
		}
		sev := report.Medium
		if len(waiting) > 0 {
			sev = report.High
			text = msg.Sentences(text, msg.Count(len(waiting), "%d namespace is stuck in Terminating.", "%d namespaces are stuck in Terminating."))
			ev = append(ev, analyze.Context(waiting[0].Ref, "namespace "+waiting[0].Value.Name+" is Terminating"))
		}
		// What the API server or the collectors of garbage said last of this API.
		for i := len(said) - 1; i >= 0; i-- {
			if t := said[i].Excerpt(); strings.Contains(t, v.Spec.Group) || strings.Contains(t, v.Spec.Service.Name) {
				if said[i].Stat.Sig.By&signature.ControllerManager != 0 {
					sev = report.High
				}
				ev = append(ev, analyze.Context(said[i].Ref(), t))
				break
			}
		}
		p.Report(analyze.Finding{Subject: "APIService " + v.Metadata.Name, Severity: sev, Text: text, Evidence: ev, ObservedAt: c.LastTransitionTime,
			Defect: defect.APIService{Name: v.Metadata.Name, Namespace: v.Spec.Service.Namespace, ServiceGone: c.Reason == "ServiceNotFound"}})
	}
	return nil
}

func condition(cs []objects.Condition, typ string) *objects.Condition {
	for i := range cs {
		if cs[i].Type == typ {
			return &cs[i]
		}
	}
	return nil
}

// hasPods reports whether a Service selects any pod, ready or not.
func hasPods(set *objects.Set, namespace, name string) bool {
	s, err := set.Service(namespace, name)
	if err != nil || len(s.Value.Spec.Selector) == 0 {
		return false
	}
	selector := labels.SelectorFromValidatedSet(s.Value.Spec.Selector)
	return len(set.PodsLabeled(namespace, selector).Items) > 0
}
