package objects

import (
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// A Backend is what stands behind a webhook, a conversion or an aggregated API,
// by the last stored state.
type Backend struct {
	Service string // "namespace/name"; "" for a URL
	Dead    bool
	Why     string   // why it is dead
	Message msg.Text // Why, translatable
	Known   bool     // whether liveness can be told from the store
	Ready   int      // ready addresses
	Ref     bundle.Ref
	Object  *corev1.Service // nil when there is none
}

func (b *Backend) markDead(why msg.Text) { b.Dead, b.Why, b.Message = true, why.String(), why }

// Backend judges a Service by its endpoints.
func (s *Set) Backend(namespace, name string) Backend {
	b := Backend{Service: namespace + "/" + name, Known: true}
	var svc *Object[corev1.Service]
	l := s.servicesFor(namespace)
	for i := range l.Items {
		if l.Items[i].Value.Namespace == namespace && l.Items[i].Value.Name == name {
			svc = &l.Items[i]
		}
	}
	if svc == nil {
		if !l.Complete() {
			return Backend{Service: b.Service}
		}
		b.markDead(msg.Sprintf("its Service %s does not exist", b.Service))
		return b
	}
	b.Ref = svc.Ref
	if svc.Value.Spec.Type == corev1.ServiceTypeExternalName {
		return Backend{Service: b.Service, Ref: svc.Ref}
	}
	b.Object = svc.Value
	var slices List[discoveryv1.EndpointSlice]
	// Many exports have Endpoints and no EndpointSlices. Either is enough.
	if !s.Exported() || s.source.Lists("endpointslices", namespace) == "" || !s.Has(s.Prefix()+"/services/endpoints/"+b.Service) {
		slices = s.EndpointSlices(namespace)
	}
	ready, any := 0, false
	for _, o := range slices.Items {
		if o.Value.Labels["kubernetes.io/service-name"] != name {
			continue
		}
		any = true
		for _, e := range o.Value.Endpoints {
			if e.Conditions.Ready == nil || *e.Conditions.Ready {
				ready += len(e.Addresses)
			}
		}
	}
	if !any {
		if ep, err := One[corev1.Endpoints](s, s.Prefix()+"/services/endpoints/"+namespace+"/"+name); err == nil { //nolint:staticcheck // clusters of before 1.21 have nothing else
			for _, x := range ep.Value.Subsets {
				ready += len(x.Addresses)
			}
		} else if !slices.Complete() {
			return Backend{Service: b.Service, Ref: svc.Ref}
		}
	}
	if any && ready == 0 && s.Exported() && !slices.Complete() {
		return Backend{Service: b.Service, Ref: svc.Ref}
	}
	b.Ready = ready
	if ready == 0 {
		b.markDead(msg.Sprintf("its Service %s has no ready endpoints", b.Service))
	}
	return b
}

// servicesFor are Services among which are those of a namespace. An export may list one
// namespace in full and no other.
func (s *Set) servicesFor(namespace string) List[corev1.Service] {
	if !s.Exported() {
		return s.Services()
	}
	return once(s, "services/"+namespace, func(s *Set) List[corev1.Service] {
		return Each(s, "services/specs", namespace, typed[corev1.Service], nil)
	})
}
