package function

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const (
	// LeaseStale is the age at which a leader Lease is nobody's: its duration is 15 s, and the
	// renewal deadline 10 s (k8s.io/component-base/config/options).
	LeaseStale = 25 * time.Second
	// nodeLeaseInterval is how often a kubelet renews its Lease.
	nodeLeaseInterval = 10 * time.Second
)

// LeaseName is the name of the Lease that a component's instances compete for. It is "" if a
// flag says that they do not compete, so that nobody renews any.
func LeaseName(name string, instances []*config.Component) string {
	lease := name
	for _, c := range instances {
		if f, ok := c.Flag("leader-elect"); ok && f.False() {
			return ""
		}
		if f, ok := c.Flag("leader-elect-resource-name"); ok && f.Value != "" {
			lease = f.Value
		}
	}
	return lease
}

// leader says whether the controller manager or the scheduler has a leader.
func (e *evidence) leader(function string, api Status) Status {
	s := Status{Name: function, State: report.FunctionUnknown, Text: "the evidence does not show its state"}
	name := s.Component()
	if all := e.instances(name); len(all.broken) >= e.controlPlaneNodes() && all.up+all.unknown == 0 && !all.mayBeRestarting() {
		if !all.since.IsZero() && health.BackingOff(e.health(), name, all.since, all.end) {
			return e.awaitingRestart(s)
		}
		s.State, s.Evidence, s.Text = report.FunctionFailing, all.broken, msg.Sprintf("%s is not running on any node", name)
		return s
	}
	lease, ok := e.lease(name)
	if !ok {
		return s
	}
	renewed := lease.Value.Spec.RenewTime.Time
	apiSeen := api.State != report.FunctionUnknown || api.Partial
	switch now, ok := e.storedUntil(); {
	case !ok:
	case now.Sub(renewed) <= LeaseStale:
		if e.current(renewed, LeaseStale) {
			s.State, s.Time, s.Text = report.FunctionWorking, renewed, msg.Sprintf("%s renews its lease", name)
		}
	case health.BackingOff(e.health(), name, renewed, now):
		return e.awaitingRestart(s)
	case apiSeen: // old stored state alone says nothing of the present
		s.State, s.Time, s.Text = report.FunctionFailing, renewed, msg.Sprintf("%s has had no leader since %s", name, bundle.FormatTime(renewed))
		s.Evidence = []analyze.Evidence{{Ref: lease.Ref, Excerpt: "renewTime " + bundle.FormatTime(renewed)}}
	}
	return s
}

// awaitingRestart marks a leader that the kubelet is about to start again. On a machine that is off, nothing starts.
func (e *evidence) awaitingRestart(s Status) Status {
	if !slices.ContainsFunc(e.nodes, func(n node) bool { return n.health.Of(component.APIServer).UpUntilOff() }) {
		s.Waiting, s.Text = true, msg.Sprintf("%s has no leader yet, but the API server has just returned", s.Component())
	}
	return s
}

// controlPlaneNodes counts them, with those that are not in the evidence: one of these may lead.
func (e *evidence) controlPlaneNodes() int {
	n := 1
	if nodes, err := quorum.Nodes.Get(e.c); err == nil {
		n = max(n, len(nodes.ControlPlanes()))
	}
	if v, err := quorum.Joined.Get(e.c); err == nil && len(v.Clusters) > 0 {
		n = max(n, len(v.Clusters[0].Voters()))
	}
	return n
}

func (e *evidence) lease(c report.ComponentName) (lease objects.Object[coordinationv1.Lease], ok bool) {
	if e.objects == nil {
		return lease, false
	}
	var instances []*config.Component
	for _, n := range e.nodes {
		instances = append(instances, n.settings.Program(string(c)))
	}
	name := LeaseName(string(c), instances)
	for _, l := range e.objects.Leases().Items {
		if l.Value.Namespace == "kube-system" && l.Value.Name == name && l.Value.Spec.RenewTime != nil {
			return l, true
		}
	}
	return lease, false
}

// storedUntil is the time up to which the stored objects show the cluster. That is their last
// write, which is known from Leases. If no Lease at all is renewed, a database that was collected
// from a serving node still shows the time of the collection.
func (e *evidence) storedUntil() (time.Time, bool) {
	last, ok := e.objects.LastWrite()
	if !ok || e.objects.Exported() {
		return last.Time, ok
	}
	for _, n := range e.nodes {
		if collected := n.CollectedAt.Add(-nodeLeaseInterval); n.Node == e.objects.DB.File.Node && n.health.Serving && collected.After(last.Time) {
			return collected, true
		}
	}
	return last.Time, true
}
