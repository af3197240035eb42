package function

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/component"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// probes are what the collectors found at the endpoint and at their own API servers.
type probes struct {
	reads       int                // authenticated reads that succeeded
	failedReads []analyze.Evidence // and those that did not
	denied      int                // of these, the ones whose credential was not accepted
	// endpoint is the first failure at the address that clients use, at whichever step.
	endpoint *Status
	served   bool // a read succeeded there
	// silent counts the control plane nodes whose own API server gave no answer at all.
	silent int
}

// probes counts a worker's failure only as that of the endpoint, and only if no other node
// could read there: the worker may be cut off.
func (e *evidence) probes() (out probes) {
	var fromWorker *Status
	for _, n := range e.nodes {
		ladder, err := host.Ladder.Of(e.c, n.Node)
		if err != nil {
			continue
		}
		for _, name := range []string{"endpoint", "local"} {
			i := slices.IndexFunc(ladder.Items, func(t hostfacts.Target) bool { return t.Name == name })
			if i < 0 {
				continue
			}
			target := ladder.Items[i]
			rung, failed := failure(target)
			problem := cmp.Or(rung.Error, "HTTP "+strconv.Itoa(rung.Status))
			seen := analyze.Evidence{Ref: ladder.Refs[i], Excerpt: target.URL + " " + rung.Step + ": " + problem}
			first := &out.endpoint
			switch {
			case failed && n.onlyWorker():
				first = &fromWorker
			case rung.Step == "get" && failed:
				out.failedReads = append(out.failedReads, seen)
				if rung.Status == http.StatusUnauthorized {
					out.denied++
				}
			case rung.Step == "get":
				out.reads, out.served = out.reads+1, out.served || name == "endpoint"
			case failed && name == "local" && (rung.Step == "tcp" || syserr.Classify(rung.Error).Connection == "timeout"):
				out.silent++
			}
			if failed && name == "endpoint" && *first == nil {
				*first = &Status{Name: report.FunctionAPI, State: report.FunctionFailing, FromWorker: n.onlyWorker(), Evidence: []analyze.Evidence{seen},
					Text: msg.Sprintf("the API does not answer at %s (%s)", target.URL, problem)}
			}
		}
	}
	if !out.served {
		out.endpoint = cmp.Or(out.endpoint, fromWorker)
	} else if out.endpoint != nil {
		out.endpoint.Intermittent = true
	}
	return out
}

// failure returns the step that decides a probe, and whether it failed. That is the authenticated
// read if there was one. A server that does not tell strangers whether it is ready has not failed.
func failure(t hostfacts.Target) (decides hostfacts.Rung, failed bool) {
	if i := slices.IndexFunc(t.Rungs, func(r hostfacts.Rung) bool { return r.Step == "get" }); i >= 0 {
		return t.Rungs[i], !t.Rungs[i].OK
	}
	for _, r := range t.Rungs {
		if !r.OK && r.Status != http.StatusUnauthorized && r.Status != http.StatusForbidden {
			return r, true
		}
	}
	return decides, false
}

// api weighs the probes first, and then the API servers' processes.
func (e *evidence) api() Status {
	p, servers, members := e.probes(), e.instances(component.APIServer), e.instances(component.Etcd)
	tried, total := p.reads+len(p.failedReads), servers.total()
	s := Status{Name: report.FunctionAPI, State: report.FunctionWorking, Answered: p.reads > 0}
	switch {
	case tried > 0 && p.reads == 0:
		s.State, s.Evidence, s.Text = report.FunctionFailing, p.failedReads, msg.Sprintf("0 of %d authenticated reads succeeded", tried)
		s.denied = p.denied == tried
	case total > 0 && len(servers.broken) == total && !(p.served && e.controlPlaneNodes() > total): // else one that was not collected answers
		s.State, s.Evidence, s.Text = report.FunctionFailing, servers.broken, msg.Sprintf("0 of %d API servers running", total)
	case p.endpoint != nil:
		// A server may work behind an endpoint that fails.
		p.endpoint.Partial = p.endpoint.FromWorker || p.reads > 0 || p.silent < total || total == 0 && e.controlPlaneNodes() > len(e.nodes)
		return *p.endpoint
	case tried == 0 && servers.up == 0:
		s.State, s.Text = report.FunctionUnknown, msg.Text("no probe results or container states for the API servers")
	case len(p.failedReads) > 0:
		s.Partial, s.Evidence, s.Text = true, p.failedReads, msg.Sprintf("%d of %d authenticated reads succeeded", p.reads, tried)
	case len(servers.broken) > 0:
		s.Partial, s.Evidence, s.Text = true, servers.broken, msg.Sprintf("%d of %d API servers running", servers.up, total)
	case p.reads > 0:
		s.Text = msg.Sprintf("%d of %d authenticated reads succeeded", p.reads, tried)
	case servers.unknown > 0:
		s.State, s.Partial, s.Text = report.FunctionUnknown, true, msg.Sprintf("%d of %d API servers running, the others unknown", servers.up, total)
	case members.up == 0 && len(members.broken) > 0:
		s.State, s.Text = report.FunctionUnknown, msg.Sprintf("%d of %d API servers running, but no etcd member is known to work", servers.up, total)
	default:
		s.Text = msg.Sprintf("%d of %d API servers running, not probed", servers.up, total)
	}
	return s
}
