package observe

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs/scan"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/evidence/observation"
	"coldplane/internal/model/observed"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// excerptErrors returns the error near the end of each short saved text in which no failure is known.
func excerptErrors(n *bundle.Node, seen *observed.Node, known []Group) (out []Group) {
	if !n.CollectedAt.IsZero() {
		return nil
	}
	for excerpt, o := range observed.Each[observation.Excerpt](seen) {
		if excerpt.Unsigned && len(seen.Texts) > 1 { // it was not picked by itself, and another text may show that it is over
			continue
		}
		inFile := func(f Failure) bool { return f.Evidence.Ref.Input == o.Ref.Input && f.Evidence.Ref.Path == o.Ref.Path }
		if slices.ContainsFunc(known, func(g Group) bool { return slices.ContainsFunc(g.Members(), inFile) }) {
			continue
		}
		if text := scan.Redact(o.Text); (excerpt.Unsigned || statesFailure(text)) && Harmless(text) == "" && !isLogged(n, text, known) {
			out = append(out, Group{Nodes: []string{n.Name}, Current: true,
				Failure: Failure{Node: n.Name, Source: FromText, Error: syserr.Parse(text), Streak: streak.Streak{Count: 1}, Text: text, Evidence: analyze.See(o.Ref, text)}})
		}
	}
	return out
}

// isLogged reports a line that repeats a failure of the node's logs. They show when it happened, and whether it is over.
func isLogged(n *bundle.Node, line string, known []Group) bool {
	e := syserr.Parse(line)
	same := func(f Failure) bool {
		return f.Node == n.Name && f.Run.Log != nil && (strings.HasSuffix(line, f.Text) || e.Dialed != "" && f.Dialed == e.Dialed && f.Connection == e.Connection)
	}
	return slices.ContainsFunc(known, func(g Group) bool { return slices.ContainsFunc(g.Members(), same) })
}

// taskError matches the runtime's failure to make a container's process.
var taskError = lazyregexp.New(`OCI runtime create failed|failed to create (?:containerd|shim) task`)

// reopenRuntimeErrors takes such an error for the node's, if a few saved lines have nothing else. Nothing in them shows that other pods start.
func reopenRuntimeErrors(all []Group) {
	for i, g := range all {
		picked := g.Run.Log != nil && g.Run.Log.Stream.Saved() && g.Run.Log.Stream.Result.Lines <= observation.LongestExcerpt
		if picked && g.Dismissal.Reason == report.DismissedOtherOwner && taskError.MatchString(g.Text) && !slices.ContainsFunc(all, Group.Open) {
			all[i].Dismissal = Dismissal{}
		}
	}
}
