package rules

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/internal/model/activity"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// manyWrites is how many writes it takes to name a client in a finding that needs no action.
const manyWrites = 100

// attribute adds to each finding about an object or a resource type who changed or wrote it,
// where the audit logs of its cluster show that.
func attribute(e *analyze.Engine, parts []facts.Part, fs []report.Finding) {
	for i := range fs {
		f := &fs[i]
		if f.Args.About.Resource == "" || f.Args.Actor != "" {
			continue
		}
		cluster := e
		if len(parts) > 0 {
			j := slices.IndexFunc(parts, func(p facts.Part) bool { return p.Engine.Set().Node(f.Evidence[0].Node) != nil })
			if j < 0 {
				continue
			}
			cluster = parts[j].Engine
		}
		if f.Args.About.Name != "" {
			citeLastChange(cluster.Ctx(nil), f)
		} else if r, sentence := writer(cluster.Ctx(nil), f); r != nil {
			f.Args.Actor = r.User
			cite(cluster.Ctx(nil), f, r, sentence)
		}
	}
}

// cite adds a request to a finding.
func cite(c *analyze.Ctx, f *report.Finding, r *activity.Request, sentence msg.Text) {
	line := r.Evidence()
	f.Message = c.Render(msg.Sentences(msg.Plain(f.Message), sentence))
	// Second, because the default report shows only the first few.
	f.Evidence = slices.Insert(slices.Clone(f.Evidence), 1, analyze.ToEvidence(line.Ref, line.Excerpt, line.Role))
}

// citeLastChange adds who last changed or deleted the object of a finding. If that request may
// have done nothing, it adds the other candidate too, and the finding has no actor.
func citeLastChange(c *analyze.Ctx, f *report.Finding) {
	history, err := activity.Changes.Get(c)
	if err != nil || f.Severity == report.Info {
		return
	}
	change, ok := history.Latest(f.Args.About)
	if !ok {
		return
	}
	for _, x := range []*activity.Change{change.Rival, &change} {
		if x != nil {
			cite(c, f, &x.Request, msg.Sprintf("At %s, %s.", bundle.FormatTime(x.Time), x.Text()))
		}
	}
	if change.Confirmed || change.Rival != nil && change.Rival.User == change.User {
		f.Args.Actor = change.User
	}
}

// writer finds who wrote the objects of a finding's resource type.
func writer(c *analyze.Ctx, f *report.Finding) (*activity.Request, msg.Text) {
	w, ok := activity.WriterOf(c, f.Args.About.Resource, f.Reason == reason.HotKeys)
	if !ok || f.Severity == report.Info && w.Count < manyWrites {
		return nil, ""
	}
	what := msg.Plain(f.Args.About.Resource)
	if w.Namespace != "" {
		what = msg.Sprintf("%s in namespace %s", what, w.Namespace)
	}
	who, from, to := w.Describe(), bundle.FormatTime(w.Time), bundle.FormatTime(w.Last)
	switch {
	case w.Count == 1:
		return &w.Request, msg.Sprintf("At %s, %s wrote one of the %s.", from, who, what)
	case w.Creates:
		return &w.Request, msg.Sprintf("Between %s and %s, %s created %d %s.", from, to, who, w.Count, what)
	}
	return &w.Request, msg.Sprintf("Between %s and %s, %s made %d successful writes to %s.", from, to, who, w.Count, what)
}
