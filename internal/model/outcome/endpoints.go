package outcome

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
)

// apiServiceEmpty reports that the Service through which pods use the API has no endpoints, although no API server has just started.
func (all *cluster) apiServiceEmpty() []analyze.Finding {
	stored, err := all.objects.Endpoints("default", "kubernetes")
	if err != nil || len(stored.Value.Subsets) > 0 || !all.objects.Backend("default", "kubernetes").Dead {
		return nil
	}
	since, _ := all.objects.Clock().At(stored.Rev)
	starting := func(n *node) bool { return all.now.Sub(n.health.Of(component.APIServer).Started()) < patience }
	if !all.lasted(since) || slices.ContainsFunc(all.nodes, starting) {
		return nil
	}
	f := symptom(component.Services, "Service kubernetes", reason.ServicesStale, since,
		msg.Text("The Service kubernetes has no endpoints, so CoreDNS and other pods cannot reach the API."), analyze.See(stored.Ref, "no addresses"))
	if s, n := all.setting(component.APIServer, "endpoint-reconciler-type"); s != nil && s.Value == "none" {
		f = byFlag(f, n, s, msg.Sprintf("kube-apiserver does not publish its address, because of %s.", s.Text()), withoutFlag(s))
	}
	return []analyze.Finding{f}
}

// slicesNotWritten reports that the EndpointSlices, which kube-proxy and CoreDNS read, lack the ready pods of the
// Services that changed last. Another controller writes the same addresses into the older Endpoints objects.
func (all *cluster) slicesNotWritten() []analyze.Finding {
	var names, namespaces []string
	var seen []analyze.Evidence
	var since time.Time
	for _, e := range all.objects.NewestEndpoints(mostOwners) {
		written, _ := all.objects.Clock().At(e.Rev)
		missing, judged := all.unpublished(e)
		if !judged || missing != "" && !all.lasted(written) {
			continue
		} else if missing == "" {
			break // the controller has done this one, which is newer than the rest
		}
		names, since = append(names, e.Value.Namespace+"/"+e.Value.Name), earliest(since, written)
		seen = append(seen, analyze.See(e.Ref, missing+" is ready, and in no EndpointSlice"))
		if !slices.Contains(namespaces, e.Value.Namespace) {
			namespaces = append(namespaces, e.Value.Namespace)
		}
	}
	if names == nil {
		return nil
	}
	f := symptom(component.Services, "EndpointSlices", reason.ServicesStale, since,
		msg.Sentences(msg.Sprintf("The EndpointSlices of %s lack pods that are ready.", msg.List(names, 3)), msg.Text("New and changed Services do not work.")), seen...)
	controller := []string{"endpointslice", "endpointslice-controller"}
	if s, n := all.withoutController(controller...); s != nil {
		return []analyze.Finding{disabled(f, n, s, controller...)}
	}
	if s, n := all.setting(component.ControllerManager, "endpointslice-updates-batch-period"); s != nil {
		if period, _ := time.ParseDuration(s.Value); period > patience {
			return []analyze.Finding{byFlag(f, n, s, msg.Sprintf("kube-controller-manager holds back every change of a Service's pods, because of %s.", s.Text()), withoutFlag(s))}
		}
	}
	if len(namespaces) < 2 {
		return nil
	}
	return []analyze.Finding{f}
}

// unpublished returns a ready address that no EndpointSlice of its Service has, or "" if a slice is newer or has all. judged is false
// if there is no ready address, or if the controllers do not choose the Service's pods.
func (all *cluster) unpublished(e objects.Object[corev1.Endpoints]) (address string, judged bool) {
	service, err := all.objects.Service(e.Value.Namespace, e.Value.Name)
	if err != nil || len(service.Value.Spec.Selector) == 0 || service.Value.Spec.Type == corev1.ServiceTypeExternalName {
		return "", false
	}
	stored := all.objects.EndpointSlices(e.Value.Namespace)
	published := map[string]bool{}
	for _, slice := range stored.Items {
		if slice.Value.Labels[discoveryv1.LabelServiceName] != e.Value.Name {
			continue
		} else if slice.Rev > e.Rev { // it is the Endpoints object that may be out of date
			return "", true
		}
		for _, endpoint := range slice.Value.Endpoints {
			for _, a := range endpoint.Addresses {
				published[a] = true
			}
		}
	}
	for _, subset := range e.Value.Subsets {
		for _, a := range subset.Addresses {
			if judged = stored.Complete(); !published[a.IP] {
				return a.IP, judged
			}
		}
	}
	return "", judged
}

// withoutFlag is the defect of a flag whose default works.
func withoutFlag(s *config.Setting) defect.Misconfigured {
	return defect.Misconfigured{At: s.Ref, Edit: msg.Sprintf("Remove %s.", s.Key())}
}
