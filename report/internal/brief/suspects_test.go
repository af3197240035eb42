package brief

import (
	"testing"
	"time"

	"coldplane/report"
)

func TestTimeAloneMakesNoErrorPartOfAnIncident(t *testing.T) {
	from, to := time.Unix(100, 0), time.Unix(200, 0)
	o := &report.Outage{From: from, To: &to, Cause: &report.Cause{Text: "A webhook refused requests: no endpoints."},
		Impact: []report.Impact{{Subject: report.Subject{Node: "cp1", Component: "kubelet"}}}}
	for name, c := range map[string]struct {
		logged report.LoggedError
		want   bool
	}{
		"affected":  {report.LoggedError{Node: "cp1", Component: "kubelet", Text: "odd", First: from, Last: to}, true},
		"quoted":    {report.LoggedError{Node: "cp2", Text: "update failed: no endpoints", First: from, Last: to}, true},
		"unrelated": {report.LoggedError{Node: "cp1", Component: "etcd", Text: "odd", First: from, Last: to}, false},
		"goes on":   {report.LoggedError{Node: "cp1", Component: "kubelet", Text: "odd", First: from, Last: to.Add(time.Second)}, false},
	} {
		if got := partOf(o, report.Failure{LoggedError: c.logged}); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
