package rules

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/episode"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// endEpisodes asks the judge about every finding that rests on log lines, and ranks those that
// are over below high. What is normal in a phase becomes a note.
func endEpisodes(e *analyze.Engine, fs []report.Finding) {
	cluster, _ := episode.OfCluster.Get(e.Ctx(nil)) // always there
	for i := range fs {
		f := &fs[i]
		if why := cluster.Expected(f); why != "" && f.Severity.AtLeast(report.Medium) && f.EndedAt == nil && f.Kind != report.Risk {
			f.Severity, f.Message = report.Info, e.Render(msg.Sentences(msg.Plain(f.Message), why))
			continue
		}
		if f.EndedAt == nil && f.Kind != report.Risk && f.Rule != functionRule {
			endEpisode(e, f)
		}
		if f.EndedAt == nil && f.Severity.AtLeast(report.High) {
			doubtOutdated(e, f)
		}
		if f.EndedAt != nil && f.Severity.AtLeast(report.High) {
			f.Severity, f.Defect = report.Medium, defect.Over{Rule: f.Rule}
		}
	}
}

// endEpisode ends a finding if all the errors that it cites are over.
func endEpisode(e *analyze.Engine, f *report.Finding) {
	var last time.Time
	var calm time.Duration
	normal := true
	for i, x := range f.Evidence {
		cited, ok := errorAt(e, x)
		switch {
		case (!ok || slices.Contains(states, cited.Effect)) && x.Role == report.RoleSubject: // a file, a measurement or a state shows the fault
			return
		case !ok, slices.Contains(states, cited.Effect), i > 0 && cited.Effect == signature.Routine:
			continue
		}
		cited.Reason, cited.Component = f.Reason, f.Component
		if f.Component == component.Host { // the kernel names its victim
			cited.Component = cmp.Or(component.Named(f.Subject), f.Component)
		}
		if cited.Effect == signature.Event && f.ObservedAt != nil {
			cited.Since = *f.ObservedAt
		}
		judge, _ := episode.OnNode.Get(e.Ctx(cited.Stream.File.Node)) // it has logs
		v := judge.Of(cited)
		if !v.Over() || cited.Last.IsZero() {
			return
		}
		if normal = normal && judge.AtBoot(cited); cited.Last.After(last) {
			last, calm = cited.Last, v.Calm
		}
	}
	if last.IsZero() {
		return
	}
	if f.EndedAt = &last; f.Severity == report.High && calm > episode.LongCalm {
		f.Severity = report.Low
	} else if normal && !f.Severity.AtLeast(report.High) { // the errors of a boot are no incident
		f.Severity = report.Info
	}
	f.Message = e.Render(msg.Sprintf("%s It was last logged at %s and has not recurred for %s.", f.Message, bundle.FormatTime(last), msg.Duration(calm)))
}

// states are the effects of lines that say where a process stands, until another such line does.
var states = []signature.Effect{signature.Start, signature.Ready, signature.Stop}

// errorAt returns the error that evidence cites, with its latest occurrence on the node.
func errorAt(e *analyze.Engine, x report.Evidence) (episode.Error, bool) {
	l, streams := logsAt(e, x)
	for _, s := range streams {
		for _, st := range s.Result.Stats {
			i := slices.IndexFunc(st.Hits, func(h scan.Hit) bool { return h.Line == x.Line })
			if i < 0 {
				continue
			}
			at := logs.At{Stream: s, Stat: st, Hit: st.Hits[i]}
			if st.Sig.Effect != signature.Event { // one more election is not the same trouble
				at, _ = l.Last(st.Program, st.Sig.Name)
			}
			return episode.Logged(at), at.Stream != nil
		}
		if i := slices.IndexFunc(s.Result.Errors, func(t scan.Template) bool { return t.Last.Number == x.Line }); i >= 0 {
			return episode.Repeated(s, s.Result.Errors[i]), true
		}
	}
	return episode.Error{}, false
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

// doubtOutdated ends, as possibly over, a finding that rests only on logs much older than the database.
func doubtOutdated(e *analyze.Engine, f *report.Finding) {
	var end time.Time
	for _, x := range f.Evidence {
		l, streams := logsAt(e, x)
		if len(streams) == 0 {
			return
		}
		for _, s := range l.Streams {
			if s.Result != nil && s.Result.Last.After(end) {
				end = s.Result.Last
			}
		}
	}
	if written, ok := episode.Outdated(e.Ctx(e.Set().Node(f.Node)), end); ok {
		f.Severity, f.Confidence, f.EndedAt = report.Medium, report.Possible, &end
		f.Message = e.Render(msg.Sprintf("%s This may be over, because the logs stop on %s and etcd was still written to on %s.", f.Message, end.UTC().Format(time.DateOnly), written.UTC().Format(time.DateOnly)))
	}
}

// lowerRecovered ranks what has ended as low if the control plane was measured working. It follows
// the verdict, which still names the cause of an incident that is over.
func lowerRecovered(e *analyze.Engine, fs []report.Finding) {
	if c, err := episode.OfCluster.Get(e.Ctx(nil)); err != nil || !c.Working {
		return
	}
	for i := range fs {
		if f := &fs[i]; f.EndedAt != nil && f.Severity == report.Medium {
			f.Severity = report.Low
		}
	}
}
