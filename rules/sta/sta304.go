package sta

import (
	"cmp"
	"path"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/evidence/observation"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA304", Name: "unexplained-failure", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium},
	Symptom:    true, Reason: reason.RepeatedErrors,
	Doc: analyze.Doc{
		Title: "A command or a component fails with an error that no other finding accounts for",
		Why: "Every error in the input is explained, dismissed with a reason, or shown. This rule shows the most telling one of each component. " +
			"A failed command and an exit rank high. Any other error is no proof of an outage.",
		Fix:   "Check what the error names, and find out what changed when it began. To see the state of the node, run sudo coldplane collect on it.",
		Links: []string{"https://kubernetes.io/docs/tasks/debug/debug-cluster/"},
		Since: "v0.5",
	},
	Wants: []analyze.Need{logs.OnNode},
	Uses:  []analyze.Need{function.OfCluster},
	Run:   openFailures,
})

func openFailures(p *analyze.Pass) error {
	all, _ := observe.Failures.Try(p, nil) // always there
	var shown []string
	starts := slices.DeleteFunc(slices.Clone(all), func(g observe.Group) bool { return !g.Open() || !g.PreventsStart() })
	for _, g := range append(starts, all...) {
		name := cmp.Or(g.Command, nameOf(g.Component, g.Run.Log))
		if !g.Open() || g.Measured() || g.Node != p.Node().Name || slices.Contains(shown, name) { // HAV303 has the probes
			continue
		}
		f := analyze.Finding{Subject: name, Component: cmp.Or(g.Component, component.Server), Severity: report.High, Confidence: report.Probable, Reason: g.Reason,
			ObservedAt: g.First, BeganEarlier: !g.First.IsZero(), Args: report.Args{Address: g.Dialed}, Evidence: []analyze.Evidence{g.Evidence}}
		switch who, what := whoIs(g.Component, g.Run.Log), quoted(g.Summary()); {
		case g.Source == observe.FromCommand:
			f.Text = msg.Sprintf("%s failed with %s.", name, what)
		case g.Source == observe.FromText:
			f.Subject, f.Component, f.Severity = "saved text", component.Cluster, report.Medium
			f.Text = msg.Sprintf("%s has the error %s.", path.Base(g.Evidence.Ref.Path), what)
		case g.Source == observe.FromStatus && g.Component == component.Node: // it may be one worker of many
			f.Severity, f.Text = report.Medium, msg.Sprintf("A Node has the condition %s.", what)
		case g.Source == observe.FromStatus:
			f.Text = msg.Sprintf("%s failed with %s.", who, what)
		case g.Fatal():
			f.Text = msg.Sprintf("%s with %s.", msg.Sprintf("%s exited", who), what)
		case g.Count > 2:
			f.Severity, f.Text = lastingSeverity(p, g.Run.Log, g.Reason), msg.Sprintf("%s keeps logging %s.", who, what)
		case g.Run.Log.Stream.Saved(), g.PreventsStart():
			f.Severity, f.Text = lastingSeverity(p, g.Run.Log, g.Reason), msg.Sprintf("%s logged %s near the end of its log.", who, what)
		default: // too seldom to say that it goes on
			continue
		}
		if f.Severity == report.Low && beganWithEdit(p, g) {
			f.Severity, f.BeganEarlier = report.Medium, false
		} else if f.Severity != report.Low && g.PreventsStart() && !mayPass(g) { // that is as fatal as an exit
			f.Severity = report.High
		}
		if f.Severity == report.Low { // the report quotes it in a line, and STA303 has those that last
			continue
		}
		shown = append(shown, name)
		p.Report(f)
	}
	if _, err := logs.OnNode.Try(p, p.Node()); err != nil && shown == nil {
		p.UnknownErr(bundle.KindLogs, p.Node(), err)
	}
	return nil
}

// lastingSeverity ranks an error that goes on and is not fatal. It heads the report where nothing else tells the state.
func lastingSeverity(p *analyze.Pass, run *logs.Run, why report.Reason) report.Severity {
	functions, _ := function.OfCluster.Try(p, nil) // always there
	api := functions.Of(report.FunctionAPI)
	picked := run.Stream.Program == signature.APIServer && run.Stream.Result.Lines < observation.LongestExcerpt // a few of its lines do not show that all is well
	contradicts := api.State == report.FunctionWorking && !api.Answered && run.Stream.Saved() && (picked || why == reason.ConnectionRefused || why == reason.WrongEndpoint)
	control, _ := functions.ControlPlane()
	server := health.Of(p, p.Node(), component.APIServer)
	seenRunning := server.Observed() && server.Now().State == health.Up && !server.Restarting
	if unknown := control == report.NotKnown && !api.Answered && !api.Waiting && !seenRunning; !run.Ended() && (unknown || contradicts) {
		return report.Medium
	}
	return report.Low
}

// beganWithEdit reports an error that has gone on since a change of its own component, and for longer than those of a restart do.
func beganWithEdit(p *analyze.Pass, g observe.Group) bool {
	const restart = time.Minute
	changes, _ := change.OnNode.Try(p, p.Node()) // always there
	return g.Length() > restart && !g.Unanswered() && slices.ContainsFunc(changes, func(x change.Change) bool {
		return x.Component == g.Component && x.Type != change.Version && !x.Estimated && g.First.After(x.Time) && g.First.Sub(x.Time) <= restart
	})
}

// mayPass reports an error whose signature says that it also comes in passing. Its record then says how long it must last.
func mayPass(g observe.Group) bool {
	return g.Run.Log != nil && slices.ContainsFunc(g.Run.Log.Stream.Result.Stats, func(st *scan.Stat) bool {
		return st.Sig.Effect == signature.Lasting && slices.ContainsFunc(st.Hits, func(h scan.Hit) bool { return g.Run.Log.Stream.Text.Line(h.Line) == g.Evidence.Ref.Line })
	})
}
