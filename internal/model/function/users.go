package function

import (
	"net/http"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Kubectl says whether clients get answers at the cluster's endpoint. A worker that gets none
// may itself be cut off, and a refused credential is only that of one client.
func Kubectl(c *analyze.Ctx, functions Set) Status {
	s := Status{Name: report.RowKubectl, State: report.FunctionUnknown}
	var answered, unanswered []analyze.Evidence
	doubt := false
	for _, n := range gather(c).nodes {
		ladder, err := host.Ladder.Of(c, n.Node)
		if err != nil {
			continue
		}
		i := slices.IndexFunc(ladder.Items, func(t hostfacts.Target) bool { return t.Name == "endpoint" })
		if i < 0 {
			continue
		}
		seen := analyze.Context(ladder.Refs[i], ladder.Items[i].URL)
		switch rung, failed := failure(ladder.Items[i]); {
		case !failed && rung.Step == "get":
			answered = append(answered, seen)
		case !failed:
		case n.onlyWorker(), rung.Status == http.StatusUnauthorized, rung.Status == http.StatusForbidden:
			doubt = true
		default:
			unanswered = append(unanswered, seen)
		}
	}
	quorum, api := functions.Of(report.FunctionQuorum), functions.Of(report.FunctionAPI)
	switch {
	case answered != nil && unanswered == nil && !doubt:
		s.State, s.Text, s.Evidence = report.FunctionWorking, msg.Text("a read through the cluster's endpoint succeeded"), answered
	case answered != nil:
	case unanswered != nil:
		s.State, s.Text, s.Evidence = report.FunctionFailing, msg.Text("no read through the cluster's endpoint succeeded"), unanswered
	case quorum.Failing():
		s.State, s.Text, s.Evidence = report.FunctionFailing, quorum.Text, quorum.Evidence
	case api.Failing() && !api.Partial && !doubt:
		s.State, s.Text, s.Evidence = report.FunctionFailing, api.Text, api.Evidence
	}
	return s
}

// NewPods says whether a failing function keeps pods from being created. It never says that
// they can be: admission, quotas and the pod network are not seen working.
func (s Set) NewPods(kubectl Status) Status {
	for _, f := range []Status{kubectl, s.Of(report.FunctionWrites), s.Of(report.FunctionScheduler), s.Of(report.FunctionControllers)} {
		if f.Failing() && !f.Partial {
			return Status{Name: report.RowNewPods, State: report.FunctionFailing, Text: f.Text, Evidence: f.Evidence}
		}
	}
	return Status{Name: report.RowNewPods, State: report.FunctionUnknown}
}
