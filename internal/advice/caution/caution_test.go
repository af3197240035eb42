package caution

import (
	"strings"
	"testing"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestFor(t *testing.T) {
	etcdDown := []*report.Finding{{Component: component.Etcd}}
	for name, c := range map[string]struct {
		root      report.Finding
		explained []*report.Finding
		want      string
	}{
		"a full disk under etcd": {report.Finding{Reason: reason.DiskFull, Severity: report.Critical}, etcdDown, "under member/"},
		"another full disk":      {report.Finding{Reason: reason.DiskFull, Severity: report.Critical}, nil, ""},
		"a stale member":         {report.Finding{Reason: reason.StaleMember, Severity: report.High}, nil, "Do not add a member"},
		"a minor finding":        {report.Finding{Reason: reason.StaleMember, Severity: report.Medium}, nil, ""},
	} {
		if got := For(&c.root, c.explained).String(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
