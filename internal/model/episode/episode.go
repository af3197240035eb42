// Package episode gives the judge of package over all that was measured of a cluster, for the rules.
package episode

import (
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/model/health"
)

// OnNode is the judge of the errors in a node's logs. It is missing where there are no logs.
var OnNode = &analyze.Fact[*over.Judge]{
	Name: "episode.judge", Ambient: true,
	Needs: []analyze.Need{logs.OnNode, health.OnNode, OfCluster},
	Compute: func(c *analyze.Ctx) (*over.Judge, error) {
		if _, err := logs.OnNode.Get(c); err != nil {
			return nil, err
		}
		h, _ := health.OnNode.Get(c)   // always there
		cluster, _ := OfCluster.Get(c) // always there
		j := *h.Judge
		j.Working, j.Restarted = cluster.Working, cluster.restarted
		return &j, nil
	},
}

// Lasts reports whether an error of an operation that is retried still goes on. The error must be
// a sign of what the rule is about.
func Lasts(p *analyze.Pass, at logs.At) bool {
	e := over.Logged(at)
	e.Retried, e.Reason, e.Component = true, p.Rule().Reason, p.Rule().Component
	j, err := OnNode.Try(p, at.Stream.File.Node)
	return !at.Stream.Open && (err != nil || !j.Of(e).Over())
}

// Outdated reports that a node's logs end more than a day before its database was last written,
// which is more than a wrong time zone can make. Nobody knows whether their errors went on.
func Outdated(c *analyze.Ctx, logsEnd time.Time) (written time.Time, ok bool) {
	fact := objects.OnNode
	if c.Node() == nil {
		fact = objects.Cluster
	}
	set, err := fact.Get(c)
	if err != nil || logsEnd.IsZero() {
		return written, false
	}
	last, _ := set.LastWrite()
	return last.Time, last.Time.Sub(logsEnd) >= 24*time.Hour
}

// KubeletWorkedAfter asks the judge of a rule's node.
func KubeletWorkedAfter(p *analyze.Pass, t time.Time) bool {
	j, err := OnNode.Try(p, p.Node())
	return err == nil && j.KubeletWorkedAfter(t)
}
