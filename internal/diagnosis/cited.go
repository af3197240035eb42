package diagnosis

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/report"
)

// errorAt returns the error that evidence cites, with its latest occurrence on the node.
func errorAt(e *analyze.Engine, x report.Evidence) (over.Error, bool) {
	l, streams := logsAt(e, x)
	for _, s := range streams {
		for _, st := range s.Result.Stats {
			i := slices.IndexFunc(st.Hits, func(h scan.Hit) bool { return s.Text.Line(h.Line) == x.Line })
			if i < 0 {
				continue
			}
			at := logs.At{Stream: s, Stat: st, Hit: st.Hits[i]}
			if st.Sig.Effect != signature.Event { // one more election is not the same trouble
				at, _ = l.Last(st.Program, st.Sig.Name)
			}
			return over.Logged(at), at.Stream != nil
		}
		if i := slices.IndexFunc(s.Result.Errors, func(t scan.Template) bool { return s.Text.Line(t.Last.Number) == x.Line }); i >= 0 {
			return over.Repeated(s, s.Result.Errors[i]), true
		}
	}
	return over.Error{}, false
}

// logsAt returns the logs that evidence points into. A file may hold those of several programs.
func logsAt(e *analyze.Engine, x report.Evidence) (*logs.Node, []*logs.Stream) {
	for _, n := range e.Set().All() {
		l, err := logs.OnNode.Get(e.Ctx(n))
		if err != nil || n.Name != x.Node {
			continue
		}
		return l, slices.DeleteFunc(slices.Clone(l.Streams), func(s *logs.Stream) bool {
			return s.Result == nil || s.File.Input.ID != x.Input || s.File.Path != x.Path
		})
	}
	return nil, nil
}

// groundsOf says how a finding is known, by what it cites.
func groundsOf(e *analyze.Engine, f *report.Finding) report.Grounds {
	switch {
	case f.Reported, slices.ContainsFunc(f.Evidence, func(x report.Evidence) bool { return inLog(e, x) }):
		return report.GroundsNamed
	case f.Evidence[0].Key != "", below(f.Evidence[0], "host", "crictl"), slices.ContainsFunc(f.Evidence, func(x report.Evidence) bool { return below(x, "probe") }):
		return report.GroundsMeasured
	}
	return report.GroundsNecessary
}

func inLog(e *analyze.Engine, x report.Evidence) bool {
	if x.Line == 0 {
		return false
	}
	_, streams := logsAt(e, x)
	return len(streams) > 0
}

// below reports evidence in one of the directories in which the collector keeps its measurements.
func below(x report.Evidence, dirs ...string) bool {
	return slices.Contains(dirs, path.Base(strings.TrimSuffix(path.Dir(x.Path), "/inspect")))
}
