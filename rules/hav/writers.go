package hav

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
)

// apiState is what the nodes say of their API servers together.
type apiState int

const (
	apiUnseen apiState = iota // nothing shows one
	apiDown                   // known, and none runs
	apiYoung                  // the oldest running one has hardly begun
	apiUp
)

// writers are the facts that show whether an API server runs.
var writers = []analyze.Need{cri.OnNode, host.Processes, logs.OnNode, staticpod.Manifests}

// apiServers tells whether anything was there that writes to the store.
func apiServers(p *analyze.Pass, young time.Duration) apiState {
	state := apiUnseen
	for _, n := range p.Nodes() {
		s, since := apiServer(p, n)
		if now, ok := p.AsOf(n); s == apiUp && ok && !since.IsZero() && now.Sub(since) < young {
			s = apiYoung
		}
		state = max(state, s)
	}
	return state
}

// apiServer asks the runtime, then the process table, then the server's own log.
func apiServer(p *analyze.Pass, n *bundle.Node) (state apiState, since time.Time) {
	if v, err := cri.OnNode.Try(p, n); err == nil && v.Listed && v.Newest(staticpod.APIServer) != nil {
		if run := v.Running(staticpod.APIServer); run != nil {
			return apiUp, run.Began()
		}
		return apiDown, time.Time{}
	}
	if l, err := host.Processes.Try(p, n); err == nil && len(l.Items) > 0 {
		i := hostfacts.Running(l.Items, staticpod.APIServer)
		switch {
		case i < 0:
			if m, err := staticpod.Manifests.Try(p, n); err != nil || m.Component(staticpod.APIServer) == nil {
				return apiUnseen, time.Time{} // a worker
			}
			return apiDown, time.Time{}
		case l.Items[i].StartedAt != nil:
			since = *l.Items[i].StartedAt
		}
		return apiUp, since
	}
	l, err := logs.OnNode.Try(p, n)
	if err != nil {
		return apiUnseen, time.Time{}
	}
	now, timed := p.AsOf(n)
	for _, s := range slices.Backward(l.Of(signature.APIServer)) {
		if _, ended := s.Death(); ended {
			return apiDown, time.Time{}
		}
		if timed && now.Sub(s.Result.Last) < time.Minute { // it complains while it cannot write
			return apiUp, s.Result.First
		}
		break
	}
	return apiUnseen, time.Time{}
}

// logsEnd is the time of the last line of any node's logs; zero without one.
func logsEnd(p *analyze.Pass) (last time.Time) {
	for _, n := range p.Nodes() {
		if l, err := logs.OnNode.Try(p, n); err == nil {
			if end, _ := l.End(); end.After(last) {
				last = end
			}
		}
	}
	return last
}
