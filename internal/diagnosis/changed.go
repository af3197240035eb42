package diagnosis

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// ofData are the classes of faults in which stored data is at stake. To undo an edit may lose it.
var ofData = []reason.Class{reason.Data, reason.Restore, reason.Membership, reason.Encryption}

// blameChanges gives each outage the one change that brought it about, if there are grounds for one.
// It reports whether any has one.
func (d *Diagnosis) blameChanges(found cause.Result) (blamed bool) {
	for _, root := range found.Roots {
		f := root.Finding
		ongoing := f.Kind != report.Risk && slices.Contains([]cause.Tier{cause.Outage, cause.MinorFault, cause.MinorSymptom}, root.Tier)
		if !ongoing || !d.BuiltIn(f.Rule) || slices.Contains(ofData, reason.ClassOf(f.Reason)) {
			continue
		}
		onset, dated := onsetOf(root)
		if end := d.Report.StateTime(); onset.IsZero() && end != nil {
			onset = *end
		}
		edits := editsBefore(d.Report.Timeline, onset)
		if f.Kind == report.Fault {
			edits = withoutNewFiles(edits)
		}
		if reason.ClassOf(f.Reason) == reason.Quota { // a quota is raised to repair, and to undo an edit clears no alarm
			if all := d.citedBy(f, slices.DeleteFunc(edits, func(x edit) bool { return !x.lowersQuota() })); len(all) == 1 && dated {
				all[0].tell(d.Engine, f, true)
			}
			continue
		}
		for _, grounds := range []func() []edit{
			func() []edit { return d.citedBy(f, edits) },
			func() []edit { return d.namedBy(f, edits) },
			func() []edit { return confirming(f, edits) },
			func() []edit { return governing(f, edits, onset, dated) },
		} {
			if all := grounds(); len(all) == 1 {
				blamed = all[0].explain(d.Engine, f, f.ObservedAt != nil || f.Reported || root.Effects != nil) || blamed
				break
			} else if len(all) > 1 {
				break
			}
		}
	}
	return blamed
}

// onsetOf is when a root or the first of its grave effects was seen, or zero. dated says that the evidence shows a
// beginning, and not only a time by which it had begun.
func onsetOf(root cause.Root) (onset time.Time, dated bool) {
	for _, f := range append(root.Explained(), root.Finding) {
		if f.ObservedAt == nil || f.EndedAt != nil || f != root.Finding && !f.Severity.AtLeast(report.High) && f.Reason != reason.StatusStale {
			continue
		}
		if dated = dated || !f.BeganEarlier; onset.IsZero() || f.ObservedAt.Before(onset) {
			onset = *f.ObservedAt
		}
	}
	return onset, dated
}

// An edit is one flag, field, file or object that was changed.
type edit struct {
	event report.Event
	name  string               // of the file or the object
	field *report.ChangedField // nil for the whole file or object
	alone bool                 // no other field is known to have changed with it

	grounds report.Grounds
	by      newError // that names it
}

// editsBefore returns the edits that came just before an onset, the oldest first.
func editsBefore(timeline []report.Event, onset time.Time) (out []edit) {
	for _, e := range timeline {
		restarted := e.Change != nil && e.Change.Client == "kubectl-rollout"
		if e.Change == nil || e.Change.Unconfirmed || e.Ref == nil || restarted || !change.Precedes(e.Time, onset) {
			continue
		}
		// A manifest may differ from what kubeadm writes since long ago.
		fields := slices.DeleteFunc(slices.Clone(e.Change.Fields), func(f report.ChangedField) bool { return e.Change.Type == change.Manifest && f.Baseline == "kubeadm" })
		for _, name := range e.Change.Names {
			if e.Change.Type == change.Object || e.Change.Type == change.File {
				out = append(out, edit{event: e, name: name})
			}
			for _, f := range fields {
				if strings.HasPrefix(f.Name, "--") || e.Change.Type == change.Object || e.Change.Type == change.File {
					out = append(out, edit{event: e, name: name, field: &f, alone: len(e.Change.Fields) == 1})
				}
			}
		}
	}
	return out
}

// withoutNewFiles leaves out the flags that bring in a new file. A fault then lies in that file, and says so.
func withoutNewFiles(edits []edit) []edit {
	return slices.DeleteFunc(slices.Clone(edits), func(x edit) bool {
		return x.isFlag() && path.IsAbs(x.field.To) && (x.field.Op == "added" || slices.ContainsFunc(edits, func(o edit) bool { return o.name == x.field.To }))
	})
}

// of is the component that an edit configures, or "".
func (x edit) of() report.ComponentName {
	switch {
	case x.event.Change.Type == change.Object:
		return addOns[x.name]
	case x.name == kubelet.ConfigPath:
		return component.Kubelet
	case x.event.Change.Type == change.Manifest:
		return component.Named(path.Base(x.name))
	}
	return ""
}

// addOns are the outcomes that some objects in kube-system make.
var addOns = map[string]report.ComponentName{"kube-system/coredns": component.DNS, "kube-system/kube-dns": component.DNS, "kube-system/kube-proxy": component.Services}

func (x edit) isFlag() bool {
	return x.field != nil && strings.HasPrefix(x.field.Name, "--") && x.event.Change.Type != change.Object
}

// citedBy returns the settings that a fault rests on: it cites their line, or is about the file that they name.
func (d *Diagnosis) citedBy(f *report.Finding, edits []edit) (out []edit) {
	for _, x := range edits {
		n := d.Engine.Set().Node(x.event.Node)
		if f.Kind != report.Fault || x.field == nil || x.field.To == "" || n == nil || x.event.Change.Type == change.Object {
			continue
		}
		var at bundle.Ref
		if settings, _ := config.OnNode.Get(d.Engine.Ctx(n)); x.isFlag() { // always there
			at = cmp.Or(settings.Of(x.of()).Last(x.field.Name[2:]), &config.Setting{}).Ref
		} else if file, err := kubelet.File.Get(d.Engine.Ctx(n)); err == nil && x.of() == component.Kubelet {
			at = file.Ref("/" + strings.ReplaceAll(x.field.Name, ".", "/"))
		}
		onItsLine := func(e report.Evidence) bool {
			return at.Line > 0 && e.Node == n.Name && e.Path == at.Path && e.Line == at.Line
		}
		if slices.ContainsFunc(f.Evidence, onItsLine) || f.Node == n.Name && f.Args.Path == x.field.To {
			x.grounds = f.Grounds
			out = append(out, x)
		}
	}
	return out
}

// explain makes a finding the fault of the edit, unless it is about that setting already. seen says that
// something was seen to fail with it.
func (x edit) explain(e *analyze.Engine, f *report.Finding, seen bool) bool {
	var undo report.Change
	aboutSetting := f.Args.Path == "" || f.Args.Flag != "" && f.Args.Change != (report.Change{}) // and not about the file that it names
	if x.isFlag() && (f.Node == "" || f.Node == x.event.Node) {                                  // a plan edits the node of its finding
		undo = blame.Undo(e.Ctx(e.Set().Node(x.event.Node)), x.of(), *x.field)
	}
	if !x.isBlamedBy(f) {
		x.takeOver(f, undo)
	} else if f.Args.Change = cmp.Or(f.Args.Change, undo); x.grounds == report.GroundsElimination {
		f.Message = cmp.Or(f.WithoutGuess, f.Message)
	} else if aboutSetting {
		return false
	}
	x.tell(e, f, seen)
	return true
}

// lowersQuota reports an edit that leaves etcd less room.
func (x edit) lowersQuota() bool {
	const defaultQuota = 2 << 30
	if !x.isFlag() || x.field.Name != "--quota-backend-bytes" {
		return false
	}
	was, wasErr := strconv.ParseInt(cmp.Or(x.field.From, "0"), 10, 64)
	is, isErr := strconv.ParseInt(cmp.Or(x.field.To, "0"), 10, 64)
	return wasErr == nil && isErr == nil && is >= 0 && cmp.Or(is, defaultQuota) < cmp.Or(was, defaultQuota)
}

// isBlamedBy reports a fault that is about the edited setting already.
func (x edit) isBlamedBy(f *report.Finding) bool {
	if x.field == nil || f.Kind != report.Fault {
		return false
	}
	name := strings.TrimPrefix(x.field.Name, "--")
	return f.Args.Change.Flag == name || f.Args.Flag == name && (f.Component == x.of() || !x.isFlag())
}

// takeOver makes the advice of a finding to undo the edit. A fault keeps its own unless a plan can do that.
func (x edit) takeOver(f *report.Finding, undo report.Change) {
	switch {
	case f.Kind == report.Fault && f.Defect != nil && undo == (report.Change{}):
		return
	case x.isFlag():
		f.Args.Flag, f.Args.Change = x.field.Name[2:], undo
	case x.event.Change.Type == change.File && f.Args.Path == "":
		f.Args.Path = x.name
	}
	changed := defect.Changed{Node: x.event.Node, Deleted: x.event.Change.Action == "deleted" && x.field == nil}
	if x.field != nil {
		changed.Place, changed.Setting, changed.Was, changed.Added = x.place(), x.field.Name, x.field.From, x.field.Op == "added"
	}
	f.Defect = changed
}
