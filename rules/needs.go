package rules

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/need"
	"coldplane/internal/model/reason"
	"coldplane/report"
	"coldplane/rules/correlate"
	"coldplane/rules/dep"
)

// settleNeeds lists the needs in the report. Where another rule has reported the same need,
// the two findings become one under that rule's ID, which baselines and waivers match on.
func settleNeeds(e *analyze.Engine, r *report.Report, traits map[string]correlate.Traits) {
	needs, err := need.OfCluster.Get(e.Ctx(nil))
	if err != nil {
		return
	}
	about := map[*need.Cause][]string{}
	var out []report.Need
	for _, n := range needs {
		if _, done := about[n.Cause]; n.Cause != nil && !done {
			about[n.Cause] = joinFindings(r, n, traits, about)
		}
		x := report.Need{Node: n.Node.Name, Component: n.Component, Kind: n.Kind, Target: n.Target, State: n.State, Step: string(n.Failure.Step), Error: n.Failure.Gist(),
			Provider: n.Provider.Component, ProviderNode: nameOf(n.Provider.Node)}
		if ids := about[n.Cause]; ids != nil {
			x.Cause, x.Findings = ids[0], ids[1:]
		}
		if seen := n.Failure.Evidence; seen.Ref.Path != "" {
			x.Evidence = append(x.Evidence, analyze.ToEvidence(seen.Ref, seen.Excerpt, report.RoleContext))
		}
		if s := n.Setting; s != nil {
			x.Setting = new(analyze.ToEvidence(s.Ref, s.Text(), report.RoleContext))
		}
		for i := range r.Findings {
			if f := &r.Findings[i]; n.Cause == nil && shownUnmet(n, f) {
				x.State, x.Error, x.Findings = report.NeedUnmet, cmp.Or(x.Error, f.Message), append(x.Findings, f.ID)
			}
		}
		if x.State == report.NeedUnmet || x.Provider != "" {
			out = append(out, x)
		}
	}
	for _, f := range r.Findings {
		if defect.Bottleneck(f.Defect) && f.Severity.AtLeast(report.High) {
			out = append(out, report.Need{Node: f.Node, Component: f.Component, Kind: report.NeedSpeed, Target: f.Subject, State: report.NeedUnmet, Error: f.Message, Cause: f.ID})
		}
	}
	if out != nil {
		r.Facts[report.FactNeeds] = out
	}
}

// shownUnmet reports whether a rule's finding is the state of a need.
func shownUnmet(n *need.Need, f *report.Finding) bool {
	if f.Node != n.Node.Name || f.Kind != report.Fault || f.EndedAt != nil || !f.Severity.AtLeast(report.High) {
		return false
	}
	switch class := reason.ClassOf(f.Reason); n.Kind {
	case report.NeedFile:
		return f.Args.Path == n.Target
	case report.NeedPort:
		return n.State == report.NeedUnmet && (class == reason.Port || class == reason.Identity)
	case report.NeedClock:
		return class == reason.Clock
	case report.NeedSpeed:
		return class == reason.DiskIO && !defect.Bottleneck(f.Defect)
	}
	return false
}

func nameOf(n *bundle.Node) string {
	if n == nil {
		return ""
	}
	return n.Name
}

// joinFindings returns the IDs of the findings about a need's cause, after it has made the best of them name it.
func joinFindings(r *report.Report, n *need.Need, traits map[string]correlate.Traits, taken map[*need.Cause][]string) (ids []string) {
	own := slices.IndexFunc(r.Findings, func(f report.Finding) bool {
		return f.Rule == dep.RuleFor[n.Kind] && f.Node == nameOf(n.Cause.Node) && f.Subject == n.Cause.Subject && f.EndedAt == nil && f.Severity.AtLeast(report.Medium)
	})
	if own < 0 {
		return nil
	}
	cause := r.Findings[own]
	ownFault := func(f *report.Finding) bool { return f.Kind == report.Fault && !traits[f.Rule].Symptom }
	diagnosed := func(f *report.Finding) bool {
		class := reason.ClassOf(f.Reason)
		return ownFault(f) && !f.Reported && f.Confidence == report.Certain && class != reason.Container && class != reason.Unavailable
	}
	var same []*report.Finding
	for i := range r.Findings {
		f := &r.Findings[i]
		free := true
		for _, ids := range taken {
			free = free && (ids == nil || ids[0] != f.ID)
		}
		if free && f.Rule[:3] != cause.Rule[:3] && Find(f.Rule) != nil && sameNeed(n, &cause, f, diagnosed(f)) {
			same = append(same, f)
		}
	}
	if same == nil {
		return []string{cause.ID}
	}
	rank := func(f *report.Finding) int {
		switch {
		case diagnosed(f):
			return 2
		case ownFault(f):
			return 1
		}
		return 0
	}
	slices.SortStableFunc(same, func(a, b *report.Finding) int {
		return cmp.Or(cmp.Compare(rank(b), rank(a)), cmp.Compare(b.Severity.Rank(), a.Severity.Rank()))
	})
	for _, f := range same {
		ids = append(ids, f.ID)
	}
	adopt(same[0], &cause, diagnosed(same[0]))
	for _, f := range same[1:] { // its own rule would advise on a guess
		if !defect.OfNeed(f.Defect) && f.Args.Change == (report.Change{}) && same[0].Defect != nil {
			f.Defect = same[0].Defect
		}
	}
	r.Findings = slices.Delete(r.Findings, own, own+1)
	if !slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return f.Rule == cause.Rule }) {
		for i := range r.Results {
			if x := &r.Results[i]; x.Rule == cause.Rule {
				x.Outcome, x.Detail = report.NotApplicable, "another rule reports the same fault"
			}
		}
	}
	return ids
}

// alsoCalled are the reasons with which other rules report the same fault from farther away.
var alsoCalled = map[report.Reason][]report.Reason{
	reason.PacketsFiltered: {reason.PeerUnreachable},
	reason.NameNotResolved: {reason.EndpointUnusable, reason.PeerUnreachable},
	reason.NoBackend:       {reason.EndpointUnusable},
	reason.MemoryLimit:     {reason.OutOfMemory},
	reason.StartFailed:     {reason.CgroupDriverMismatch},
}

// sameNeed reports whether a finding is about the need that a cause is.
func sameNeed(n *need.Need, cause, f *report.Finding, diagnosed bool) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	if f.Kind == report.Risk || f.EndedAt != nil || !f.Severity.AtLeast(report.Medium) || f.Rule == functionRule || differ(f.Node, cause.Node) && f.Reason != reason.PeerUnreachable {
		return false
	}
	a, b, subject := cause.Args, f.Args, component.Named(f.Subject)
	samePlace := f.Component == cause.Component || subject == cause.Component
	switch {
	case a.Path != "" && (a.Path == b.Path || diagnosed && strings.HasSuffix("/"+f.Evidence[0].Path, a.Path)), a.Flag != "" && a.Flag == b.Flag && samePlace:
		return true
	case differ(a.Path, b.Path), differ(a.Flag, b.Flag):
		return false
	case f.Reason == reason.PeerUnreachable:
		return slices.Contains(alsoCalled[cause.Reason], f.Reason) && n.Component == component.Etcd
	case f.Reason == cause.Reason || slices.Contains(alsoCalled[cause.Reason], f.Reason):
		return samePlace || f.Reason == reason.CgroupDriverMismatch || f.Component == component.Runtime && n.Failure.Starting()
	}
	// What is left says only that the component is down, or repeats the error.
	class := reason.ClassOf(f.Reason)
	down := class == reason.Container || class == reason.Unclassified || !diagnosed && slices.ContainsFunc(f.Evidence, func(x report.Evidence) bool { return pointsAt(cause, x) })
	if f.Reported && (n.Kind == report.NeedRequest || n.Kind == report.NeedConnection) && pointsAt(cause, f.Evidence[0]) {
		return true
	}
	return down && f.Node != "" && (samePlace && n.Component == cause.Component || f.Component == component.Runtime && (n.Failure.Starting() || n.Provider.Component == component.Runtime))
}

func pointsAt(f *report.Finding, x report.Evidence) bool {
	return slices.ContainsFunc(f.Evidence, func(e report.Evidence) bool {
		return e.Input == x.Input && e.Path == x.Path && e.Line == x.Line && e.Pointer == x.Pointer
	})
}

// adopt lets a finding name the cause of its need. One that was diagnosed from the files keeps its
// reason, and its words too if they are about the same reason.
func adopt(f, cause *report.Finding, diagnosed bool) {
	first, second := cause, f
	if diagnosed && (f.Reason == cause.Reason || f.Reason == reason.CgroupDriverMismatch) {
		first, second = f, cause
	}
	evidence := slices.Clone(first.Evidence)
	for _, x := range second.Evidence {
		if x.Role = report.RoleContext; !pointsAt(first, x) {
			evidence = append(evidence, x)
		}
	}
	if first == cause {
		if !diagnosed {
			f.Reason, f.Component = cause.Reason, cause.Component
		}
		f.Message, f.Confidence = cause.Message, cause.Confidence
	}
	if f.Args.Change == (report.Change{}) && cause.Defect != nil && (first == cause || !defect.OfNeed(f.Defect)) {
		f.Defect = cause.Defect
	}
	if cause.Severity.Rank() > f.Severity.Rank() {
		f.Severity = cause.Severity
	}
	a, b := &f.Args, cause.Args
	a.Flag, a.Path, a.Address, a.Object, a.About = cmp.Or(a.Flag, b.Flag), cmp.Or(a.Path, b.Path), cmp.Or(a.Address, b.Address), cmp.Or(a.Object, b.Object), cmp.Or(a.About, b.About)
	f.Kind, f.Reported, f.Evidence, f.ObservedAt = report.Fault, false, evidence, cmp.Or(f.ObservedAt, cause.ObservedAt)
}
