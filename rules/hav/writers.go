package hav

import (
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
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
var writers = []analyze.Need{cri.OnNode, host.Processes, logs.OnNode, staticpod.Manifests, health.OnNode}

// apiServers tells whether anything was there that writes to the store.
func apiServers(p *analyze.Pass) apiState {
	state := apiUnseen
	for _, n := range p.Nodes() {
		h, _ := health.OnNode.On(p, n)
		s := h.Of(component.APIServer)
		now, timed := p.AsOf(n)
		switch in := s.Now(); {
		case !s.Expected, in.State == health.Unknown:
		case in.State == health.Down, s.Restarting:
			state = max(state, apiDown)
		case !s.Observed() && (!timed || now.Sub(h.End) > time.Minute): // it ran when the logs were saved
		case in.State == health.Up && timed && health.BackingOff([]*health.Node{h}, component.Kubelet, time.Time{}, now):
			state = max(state, apiYoung)
		default:
			state = apiUp
		}
	}
	return state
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
