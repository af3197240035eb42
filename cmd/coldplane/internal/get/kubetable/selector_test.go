package kubetable

import (
	"strings"
	"testing"
)

func TestSelectors(t *testing.T) {
	const (
		pod   = `metadata: {name: a, namespace: b, labels: {app: web}}, spec: {nodeName: n1}, status: {phase: Running, podIP: 10.0.0.1}`
		event = `involvedObject: {kind: Pod, name: a, uid: u}, reportingComponent: kubelet, type: Warning`
	)
	custom := widgets(t, parse(t, `selectableFields: [{jsonPath: .big}, {jsonPath: .ok}, {jsonPath: .spec.color}]`))
	for _, c := range []struct {
		p                      *Printer
		object, labels, fields string
		want                   bool
	}{
		{builtin("Pod"), pod, "", "", true},
		{builtin("Pod"), pod, "app in (web,db),!tier", "", true},
		{builtin("Pod"), pod, "app!=web", "metadata.name=a", false},
		{builtin("Pod"), pod, "app", "metadata.namespace==b,spec.nodeName=n1,status.phase!=Succeeded,status.phase!=Failed", true},
		{builtin("Pod"), pod, "app", "spec.nodeName=", false},
		{builtin("Pod"), pod, "", "spec.hostNetwork=false,status.podIP=10.0.0.1", true},
		{builtin("Node"), ``, "", "spec.unschedulable=false", true},
		{builtin("Job.batch"), `status: {succeeded: 2}`, "", "status.successful=2", true},
		{builtin("ReplicationController"), ``, "", "status.replicas=0", true},
		{builtin("Event"), event, "", "involvedObject.name=a,involvedObject.namespace=,involvedObject.uid=u,source=kubelet,type=Warning", true},
		{builtin("Event"), event, "", "involvedObject.kind=Node", false},
		{builtin("Event.events.k8s.io"), event, "", "regarding.kind=Pod,reportingController=kubelet", true},
		{custom, widget, "", "big=10000000,ok=true,spec.color=,metadata.name=w", true},
		{custom, widget, "", "spec.color=red", false},
	} {
		s, err := c.p.Selector(c.labels, c.fields)
		if err != nil {
			t.Errorf("%q %q: %v", c.labels, c.fields, err)
			continue
		}
		if got := s.Matches(parse(t, c.object)); got != c.want || s.NeedsObject() != (c.fields != "") {
			t.Errorf("%q %q: matches %v, needs the object %v", c.labels, c.fields, got, s.NeedsObject())
		}
	}
}

func TestBadSelectors(t *testing.T) {
	for _, c := range []struct{ kind, labels, fields, want string }{
		{"Pod", "a in b", "", `invalid label selector "a in b"`},
		{"Pod", "", "status.phase", `invalid field selector "status.phase"`},
		{"Secret", "", "data.password=a", "not supported: data.password (use metadata.name, metadata.namespace, type)"},
		{"Event.events.k8s.io", "", "involvedObject.name=a", "not supported: involvedObject.name"},
	} {
		if _, err := builtin(c.kind).Selector(c.labels, c.fields); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: got %v", c, err)
		}
	}
}
