package propose

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/kubelet"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/owner"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// What changed.

// ofData are the classes of faults in which stored data is at stake. To undo an edit may lose it.
var ofData = []reason.Class{reason.Data, reason.Restore, reason.Membership, reason.Encryption}

// changes offers those that came just before a root began.
func (c *CaseFile) changes(r cause.Root) (out []cause.Lead) {
	class := reason.ClassOf(r.Reason)
	before := slices.DeleteFunc(slices.Concat(c.Changes, c.Machine), func(e report.Event) bool {
		return !isEdit(e) || !change.Precedes(e.Time, r.Began) || slices.Contains(ofData, class)
	})
	errs := c.errorsOf(r)
	for _, e := range before {
		for _, x := range editsOf(e) {
			named := func(f observe.Failure) bool {
				return (x.isObject() || f.Node == "" || f.Node == x.Node) && x.Time.Sub(f.First) <= change.OnsetError && x.namedIn(syserr.Unquote(f.Text))
			}
			switch {
			case class == reason.Quota && !(x.lowersQuota() && r.Dated && !c.fittedAfter(x)): // a quota is raised to repair
			case r.Kind == report.Fault && (x.field == nil || bringsFile(x, before)): // the fault says what is wrong in that file
			case r.Kind == report.Fault && c.restsOn(r, x):
				out = append(out, c.lead(r, x, cause.Cited))
			case r.Confidence == report.Possible && x.alone() && x.field.Baseline == "run" && x.Node == r.Node && blames(r, x):
				out = append(out, c.lead(r, x, cause.Inferred))
			case slices.ContainsFunc(errs, named):
				l := c.lead(r, x, cause.Named)
				if f := errs[slices.IndexFunc(errs, named)]; !f.Evidence.Ref.IsZero() {
					l.Detail, l.Evidence = errorIs(f), append(l.Evidence, published(f.Evidence)...)
				}
				out = append(out, l)
			}
		}
	}
	return append(out, c.byOnset(r, before)...)
}

// fittedAfter reports that etcd went on accepting writes after it had started with an edit.
func (c *CaseFile) fittedAfter(x edit) bool {
	stored, err := objects.Cluster.Get(c.Engine.Ctx(nil))
	if err != nil {
		return false
	}
	last, _ := stored.LastWrite()
	return slices.ContainsFunc(c.ComponentLanes(component.Etcd), func(l *state.Lane) bool {
		return l.Node == x.Node && slices.ContainsFunc(l.Processes, func(p state.Process) bool {
			return p.From.After(x.Time) && last.Time.Sub(state.Latest(p.From, p.Ready)) > change.OnsetError
		})
	})
}

// isEdit leaves out what only starts something again.
func isEdit(e report.Event) bool {
	return e.Change != nil && e.Ref != nil && !e.Change.Unconfirmed && e.Change.Client != "kubectl-rollout" && e.Change.Action != "started" &&
		e.Change.Type != change.Installation && e.Change.Type != change.Boot
}

// bringsFile reports a flag that brings in a new file.
func bringsFile(x edit, others []report.Event) bool {
	written := func(e report.Event) bool {
		return e.Change.Type == change.File && slices.Contains(e.Change.Names, x.field.To)
	}
	return x.isFlag() && path.IsAbs(x.field.To) && (x.field.Op == "added" || slices.ContainsFunc(others, written))
}

// restsOn reports that a fault cites the line of a setting, or is about the file that it names.
func (c *CaseFile) restsOn(r cause.Root, x edit) bool {
	n := c.Engine.Set().Node(x.Node)
	if x.field.To == "" || n == nil || x.isObject() || x.Change.Type == change.Unit || r.Confidence == report.Possible && r.Setting != nil {
		return false
	}
	var at bundle.Ref
	if settings, _ := config.OnNode.Get(c.Engine.Ctx(n)); x.isFlag() { // always there
		at = cmp.Or(settings.Of(x.of()).Last(x.field.Name[2:]), &config.Setting{}).Ref
	} else if file, err := kubelet.File.Get(c.Engine.Ctx(n)); err == nil && x.of() == component.Kubelet {
		at = file.Ref("/" + strings.ReplaceAll(x.field.Name, ".", "/"))
	}
	onItsLine := func(e report.Evidence) bool {
		return at.Line > 0 && e.Node == n.Name && e.Path == at.Path && e.Line == at.Line
	}
	return slices.ContainsFunc(r.Evidence, onItsLine) || r.Node == n.Name && r.Args.Path == x.field.To
}

// workers are the programs that do the work of what is no program.
var workers = map[report.ComponentName][]report.ComponentName{
	component.Node: {component.Kubelet}, component.Nodes: {component.Kubelet, component.ControllerManager},
	component.Credentials: {component.ControllerManager}, component.Client: {component.APIServer},
}

// errorsOf returns those that a root quotes, and those that its component has begun to log. A root that names its culprit needs none.
func (c *CaseFile) errorsOf(r cause.Root) (out []observe.Failure) {
	if r.ObservedAt == nil || r.Args.Change != (report.Change{}) || r.Kind == report.Fault && r.Args.Flag+r.Args.Object != "" {
		return nil
	}
	for _, x := range r.Evidence {
		if strings.Contains(x.Key, "/events/") || InLog(c.Engine, x) {
			out = append(out, observe.Failure{Node: r.Node, Text: x.Excerpt, Streak: streak.At(*r.ObservedAt)})
		}
	}
	for _, g := range c.Failures {
		for _, f := range g.Members() {
			ofIt := f.Component == r.Component || slices.Contains(workers[r.Component], f.Component)
			if ofIt && g.Current && f.Owner == owner.Own && (r.Node == "" || r.Node == f.Node) {
				out = append(out, f)
			}
		}
	}
	return out
}

// blames reports a fault that is about the edited setting already.
func blames(r cause.Root, x edit) bool {
	if x.field == nil || r.Kind != report.Fault {
		return false
	}
	name := strings.TrimPrefix(x.field.Name, "--")
	return r.Args.Change.Flag == name || r.Args.Flag == name && (r.Component == x.of() || !x.isFlag())
}

// lead offers an edit, with the advice to undo it. A fault keeps its own advice unless a plan can do that.
func (c *CaseFile) lead(r cause.Root, x edit, basis cause.Basis) cause.Lead {
	l := cause.Lead{IsChange: true, Basis: basis, Things: []string{x.Change.Kind + x.name}, Args: r.Args, Evidence: []report.Evidence{*x.Ref}, Text: began(r, x),
		Grounds: map[cause.Basis]report.Grounds{cause.Named: report.GroundsNamed, cause.Inferred: report.GroundsOnset, cause.Onset: report.GroundsOnset}[basis]}
	l.Evidence[0].Role = report.RoleSubject
	changed := defect.Changed{Node: x.Node, Deleted: x.Change.Action == "deleted" && x.field == nil}
	if x.field != nil {
		l.Things, l.Clarity = []string{x.field.Name}, 1 // it says more than its file
		changed.Place, changed.Setting, changed.Was, changed.Added = x.place(), x.field.Name, x.field.From, x.field.Op == "added"
	}
	var undo report.Change
	if x.isFlag() && (r.Node == "" || r.Node == x.Node) { // a plan edits the node of its finding
		undo = blame.Undo(c.Engine.Ctx(c.Engine.Set().Node(x.Node)), x.of(), *x.field)
	}
	switch aboutFile := r.Args.Path != "" && (r.Args.Flag == "" || r.Args.Change == report.Change{}); {
	case reason.ClassOf(r.Reason) == reason.Quota: // to undo the edit clears no alarm
	case blames(r, x):
		if l.Args.Change = cmp.Or(r.Args.Change, undo); basis < cause.Inferred && !aboutFile { // it says so itself
			l.Text, l.Evidence = "", nil
		}
	case r.Reason == reason.FileUnreadable && x.field != nil && !x.isFlag() && x.field.To == r.Args.Path: // the file may never have been there
		l.Defect = changed
	case r.Kind == report.Fault && undo == (report.Change{}) && (basis == cause.Cited || !r.Reported):
	case x.isFlag():
		l.Args.Flag, l.Args.Change, l.Defect = x.field.Name[2:], undo, changed
	case x.Change.Type == change.File:
		l.Args.Path, l.Defect = cmp.Or(r.Args.Path, x.name), changed
	default:
		l.Defect = changed
	}
	return l
}

// began is the sentence that ties a root to an edit.
func began(r cause.Root, x edit) msg.Text {
	broken := cmp.Or(component.Provides(r.Component), component.Provides(x.of()), msg.Text("the control plane"))
	if r.Reason == reason.ServiceAccountKeyDiffers || r.Reason == reason.TokensRefused {
		broken = msg.Text("service account tokens")
	}
	switch {
	case x.field == nil && x.Change.Action != "deleted" && (x.Change.Action != "written" || x.Change.Fields != nil):
		return msg.Sprintf("The failure of %s began with this change at %s: %s.", broken, bundle.FormatTime(x.Time), x.Text)
	case r.ObservedAt == nil && !r.Reported && r.Effects == nil:
		return msg.Sprintf("There has been a fault in %s since %s.", broken, x.clause())
	case r.Reason == reason.NoSpaceAlarm: // it runs, and the alarm outlasts the edit
		return msg.Sprintf("etcd rejects all writes (NOSPACE), because its database has exceeded the quota since %s.", x.clause())
	}
	return msg.Sprintf("The failure of %s began when %s.", broken, x.clause())
}
