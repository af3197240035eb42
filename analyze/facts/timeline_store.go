package facts

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// store is what the database says about time: last write, leases,
// warnings about the control plane.
func (t *teller) store(c *analyze.Ctx) {
	s, err := objects.Cluster.Get(c)
	if err != nil {
		return
	}
	if p, ok := s.LastWrite(); ok {
		ref := s.DB.File.Ref().AtKey(p.Key, p.Rev)
		t.add(p.Time, "", "etcd", msg.Text("last write to etcd"), ref)
		t.kind(report.EventMark)
		if n := len(t.events); n > 0 {
			t.events[n-1].Benign = true
		}
		if a := c.AsOf(); s.DB.InUse() && a.Source != "inferred" && a.Time.Sub(p.Time) > time.Minute {
			t.gap(p.Time, a.Time, "", "etcd", msg.Text("no more writes to etcd"), ref)
		}
	}
	t.leaders(s)
	for _, n := range s.Nodes().Items {
		for _, cond := range n.Value.Status.Conditions {
			if cond.Type == corev1.NodeReady {
				first := len(t.events)
				t.add(cond.LastTransitionTime.Time, n.Value.Name, "node status", msg.Sprintf("Ready became %s (%s)", cond.Status, cond.Reason), n.Ref)
				if cond.Status != corev1.ConditionUnknown { // its kubelet wrote that
					t.right(t.e.Set().Node(n.Value.Name), first)
				}
			}
		}
	}
	for _, ev := range slices.Concat(s.EventsIn("kube-system").Items, s.EventsIn(corev1.NamespaceDefault).Items) {
		v := ev.Value
		if v.Type != corev1.EventTypeWarning || v.Namespace != "kube-system" && v.Kind != "Node" {
			continue
		}
		t.add(v.Last, "", "event", msg.Plain(v.Kind+" "+v.Object+": "+v.Reason), ev.Ref)
	}
}

// leaders are the changes of those who lead by a lease.
func (t *teller) leaders(s *objects.Set) {
	for _, h := range s.Holdings() {
		who, _, _ := strings.Cut(h.Holder, "_")
		text := msg.Sprintf("lease %s acquired by %s", h.Lease, who)
		if who == "" {
			text = msg.Sprintf("lease %s released", h.Lease)
		}
		first := len(t.events)
		t.add(h.Since, "", "etcd", text, h.Ref)
		t.right(t.e.Set().Node(who), first) // who takes a lease writes the time
	}
}
