package story

import (
	"testing"
	"time"

	"coldplane/report"
)

func TestTheSummaryNamesWhatTheCauseBroke(t *testing.T) {
	o := report.Outage{To: new(time.Unix(200, 0))}
	for _, c := range []report.ComponentName{"kubelet", "kube-apiserver", "kube-controller-manager"} {
		o.Impact = append(o.Impact, report.Impact{Subject: report.Subject{Node: "cp1", Component: c}, State: report.SpanFailing, From: time.Unix(0, 0), To: o.To})
	}
	for cited, want := range map[string]string{
		"etc/kubernetes/manifests/kube-apiserver.yaml": "On cp1, kube-apiserver was not working.",
		"var/log/pods/x/kube-controller-manager/0.log": "On cp1, kube-controller-manager was not working.",
	} {
		o.Cause = &report.Cause{Subject: report.Subject{Component: "host"}, Evidence: []report.Evidence{{Node: "cp1", Path: cited}}}
		if got := summary(o).String(); got != want {
			t.Errorf("%s: %s", cited, got)
		}
	}
}
