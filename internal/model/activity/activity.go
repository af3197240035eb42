// Package activity summarizes audit logs: which clients wrote which resources, who deleted or
// changed important objects, who calls deprecated APIs, and who sent the most requests.
// It reads the logs of each node once, in bounded memory. It knows no rule.
//
// An audit policy may leave out any request, so the absence of one proves nothing.
package activity

import (
	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/audittrail"
)

// A Summary is what the audit logs of one node show.
type Summary struct {
	audittrail.Coverage

	writes  tally[writeKey]
	totals  tally[writeKey] // of all clients together
	calls   tally[callKey]
	changes changeLog
	load    load
	slow    []Slow
}

// OnNode summarizes the audit logs of a node. It is missing if there are none.
var OnNode = &analyze.Fact[*Summary]{
	Name:  "audit.activity",
	Kinds: []bundle.Kind{bundle.KindLogs},
	Needs: []analyze.Need{audittrail.OnNode},
	Compute: func(c *analyze.Ctx) (*Summary, error) {
		trail, err := audittrail.OnNode.Get(c)
		if err != nil {
			return nil, err
		}
		s := &Summary{writes: tally[writeKey]{}, totals: tally[writeKey]{}, calls: tally[callKey]{}, changes: changeLog{}, load: load{}}
		s.Coverage, err = trail.Requests(c.Context(), func(r audittrail.Request) bool {
			s.add(&r)
			return true
		})
		return s, err
	},
}

func (s *Summary) add(logged *audittrail.Request) {
	s.load.add(logged)
	s.addSlow(logged)
	op, deprecated := operationOf(&logged.Event), mayBeDeprecated(&logged.Event)
	if op == none && !deprecated {
		return
	}
	r := requestOf(logged, op)
	if deprecated {
		s.calls.add(&r, callOf)
	}
	if op != none {
		s.writes.add(&r, writeOf)
		s.totals.add(&r, totalOf)
		s.changes.add(&r)
	}
}

// summaries returns those of all nodes that have audit logs.
func summaries(c *analyze.Ctx) (out []*Summary) {
	for _, n := range c.Nodes() {
		if s, err := OnNode.Of(c, n); err == nil {
			out = append(out, s)
		}
	}
	return out
}

// NoteGaps keeps a rule from passing on a log that could not be read to its end.
func (s *Summary) NoteGaps(p *analyze.Pass, n *bundle.Node) {
	for _, m := range s.Unread {
		p.UnknownErr(bundle.KindLogs, n, m)
	}
}
