package rules

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// longAgo is by how much a database must outlive logs for what these say last to
// be no news: more than a wrong zone can make.
const longAgo = 24 * time.Hour

// bygones weighs down what rests on old logs alone: the node, or for what is said
// of the cluster any node, went on writing its database for more than a day after
// the last line of them, so nobody knows whether their complaints are still true.
func bygones(e *analyze.Engine, fs []report.Finding) {
	for i := range fs {
		f := &fs[i]
		if !f.Severity.AtLeast(report.High) {
			continue
		}
		end, ok := onLogs(e, f.Evidence)
		if !ok || end.IsZero() {
			continue
		}
		wrote := lastWrite(objects.Cluster.Get(e.Ctx(nil)))
		if n := nodeOf(e, f.Node); n != nil {
			wrote = lastWrite(objects.OnNode.Get(e.Ctx(n)))
		}
		if wrote.Sub(end) < longAgo {
			continue
		}
		f.Severity, f.Confidence, f.EndedAt = report.Medium, report.Possible, &end
		f.Message = e.Render(msg.Sprintf("%s This may be over, because the logs stop on %s and etcd was still written to on %s.", f.Message, end.UTC().Format(time.DateOnly), wrote.UTC().Format(time.DateOnly)))
	}
}

func nodeOf(e *analyze.Engine, name string) *bundle.Node {
	i := slices.IndexFunc(e.Set().Nodes, func(n *bundle.Node) bool { return n.Name == name })
	if i < 0 {
		return nil
	}
	return e.Set().Nodes[i]
}

func lastWrite(s *objects.Set, err error) time.Time {
	if err != nil {
		return time.Time{}
	}
	last, _ := s.LastWrite()
	return last.Time
}

// onLogs reports whether all evidence lies in logs, and when the last line was
// written on the nodes that hold it, in a sure zone or not.
func onLogs(e *analyze.Engine, ev []report.Evidence) (end time.Time, ok bool) {
	var by []*logs.Node
	for _, n := range e.Set().All() {
		if l, err := logs.OnNode.Get(e.Ctx(n)); err == nil {
			by = append(by, l)
		}
	}
	for _, x := range ev {
		i := slices.IndexFunc(by, func(l *logs.Node) bool {
			return slices.ContainsFunc(l.Streams, func(s *logs.Stream) bool { at := s.File.Ref(); return at.Input == x.Input && at.Path == x.Path })
		})
		if i < 0 {
			return time.Time{}, false
		}
		for _, s := range by[i].Streams {
			if s.Result != nil && s.Result.Last.After(end) {
				end = s.Result.Last
			}
		}
	}
	return end, len(ev) > 0
}
