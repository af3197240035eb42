package diagnosis

import (
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestAnEditSaysWhatItBreaks(t *testing.T) {
	manifest := edit{event: report.Event{Change: &report.Changed{Type: change.Manifest}}, name: "/etc/kubernetes/manifests/kube-apiserver.yaml"}
	file := edit{event: report.Event{Change: &report.Changed{Type: change.File}}, name: "/etc/hosts"}
	for _, c := range []struct {
		edit    edit
		finding report.Finding
		want    string
	}{
		{manifest, report.Finding{Component: component.Scheduler}, "kube-scheduler"},
		{manifest, report.Finding{Component: component.DNS}, "cluster DNS"},
		{manifest, report.Finding{Component: component.PKI, Reason: reason.KeyMismatch}, "kube-apiserver"},
		{manifest, report.Finding{Component: component.PKI, Reason: reason.ServiceAccountKeyDiffers}, "service account tokens"},
		{file, report.Finding{Component: component.Host}, "the control plane"},
	} {
		if got := c.edit.breaks(&c.finding).String(); got != c.want {
			t.Errorf("%s and a finding about %s: got %q, want %q", c.edit.name, c.finding.Component, got, c.want)
		}
	}
}

func TestALoweredQuotaIsNoFailureOfEtcd(t *testing.T) {
	lowered := edit{
		event: report.Event{Ref: &report.Evidence{}, Change: &report.Changed{Type: change.Manifest}},
		name:  "/etc/kubernetes/manifests/etcd.yaml", field: &report.ChangedField{Name: "--quota-backend-bytes", To: "1000"},
	}
	f := report.Finding{Component: component.Etcd, Reason: reason.NoSpaceAlarm}
	lowered.tell(new(analyze.Engine), &f, true)
	if want := "etcd rejects all writes (NOSPACE), because its database has exceeded the quota since --quota-backend-bytes=1000 was set in etcd.yaml"; !strings.HasPrefix(f.Message, want) {
		t.Errorf("got %q, want %q", f.Message, want)
	}
}
