package activity

import (
	"cmp"
	"iter"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/model/audittrail"
)

// Limits of a load. The quietest minutes and user agents are forgotten first.
const (
	maxMinutes = 2880
	maxAgents  = 32 // in a minute
)

// A load counts all requests by minute and user agent.
type load map[int64]*minute

type minute struct {
	total   int
	slowest time.Duration
	agents  map[string]*int
	log     bundle.Ref
}

func minuteOf(t time.Time) int64 { return t.Unix() / 60 }

func (l load) add(r *audittrail.Request) {
	m := l[minuteOf(r.Time)]
	if m == nil {
		makeRoom(l, maxMinutes, func(m *minute) int { return m.total })
		m = &minute{agents: map[string]*int{}, log: r.Ref()}
		l[minuteOf(r.Time)] = m
	}
	agent := clip(r.UserAgent)
	n := m.agents[agent]
	if n == nil {
		makeRoom(m.agents, maxAgents, func(n *int) int { return *n })
		n = new(0)
		m.agents[strings.Clone(agent)] = n
	}
	m.total, m.slowest = m.total+1, max(m.slowest, took(r))
	*n++
}

// A Minute is the requests that arrived in one.
type Minute struct {
	Requests int
	Slowest  time.Duration
}

// Minutes yields the minutes with a request, in any order.
func (s *Summary) Minutes() iter.Seq2[time.Time, Minute] {
	return func(yield func(time.Time, Minute) bool) {
		for at, m := range s.load {
			if !yield(time.Unix(60*at, 0).UTC(), Minute{m.total, m.slowest}) {
				return
			}
		}
	}
}

// A Share is one user agent's part of the requests in some minutes.
type Share struct {
	UserAgent       string
	Requests, Total int
	Ref             bundle.Ref // where these minutes begin in the log
}

// Busiest returns the user agent with the most requests in the minutes from one time to another.
func (s *Summary) Busiest(from, to time.Time) (top Share, ok bool) {
	agents := map[string]int{}
	for at := minuteOf(from); at <= minuteOf(to); at++ {
		if m := s.load[at]; m != nil {
			top.Total, top.Ref = top.Total+m.total, cmp.Or(top.Ref, m.log)
			for agent, n := range m.agents {
				agents[agent] += *n
			}
		}
	}
	for agent, n := range agents {
		if n > top.Requests || n == top.Requests && agent < top.UserAgent {
			top.UserAgent, top.Requests = agent, n
		}
	}
	return top, top.Requests > 0
}
