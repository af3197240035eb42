// Package audit counts the clients in an API server's audit log. It knows no rule.
//
// An audit log is large and seldom asked for: the fact finds it, and Clients reads.
package audit

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/audittrail"
)

// A Log is the audit log of a node's API server. Most have none: it is then empty.
type Log struct {
	ctx   context.Context // of the analysis
	trail *audittrail.Trail
}

// OnNode is the log that --audit-log-path names, with its rotated parts.
var OnNode = &analyze.Fact[*Log]{
	Name:  "audit.log",
	Kinds: []bundle.Kind{bundle.KindLogs},
	Needs: []analyze.Need{audittrail.OnNode},
	Compute: func(c *analyze.Ctx) (*Log, error) {
		trail, _ := audittrail.OnNode.Get(c) // nil when there is none
		return &Log{c.Context(), trail}, nil
	},
}

// A Client is one user agent and how many requests it made.
type Client struct {
	UserAgent string
	Requests  int
}

// Ref points at the newest part of the log.
func (l *Log) Ref() bundle.Ref {
	if l.trail == nil {
		return bundle.Ref{}
	}
	files := l.trail.Files()
	return files[len(files)-1].Ref()
}

// Clients counts the requests that were received within a span, by user agent, the
// busiest first; all is their sum.
func (l *Log) Clients(from, to time.Time) (clients []Client, all int, err error) {
	if l.trail == nil {
		return nil, 0, nil
	}
	by := map[string]int{}
	_, err = l.trail.Requests(l.ctx, func(r audittrail.Request) bool {
		if r.Time.Before(from) || r.Time.After(to) {
			return true
		}
		all++
		if len(by) < 10000 || by[r.UserAgent] > 0 {
			by[r.UserAgent]++
		}
		return true
	})
	if err != nil {
		return nil, 0, err
	}
	for _, a := range slices.Sorted(maps.Keys(by)) {
		clients = append(clients, Client{a, by[a]})
	}
	slices.SortStableFunc(clients, func(a, b Client) int { return cmp.Compare(b.Requests, a.Requests) })
	return clients, all, nil
}
