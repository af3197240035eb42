package state

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/function"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Failing reports whether a finding shows a grave failure that is going on.
func Failing(f *report.Finding) bool {
	return f.Kind != report.Risk && f.EndedAt == nil && f.Severity.AtLeast(report.High)
}

// FirstReported returns the failing finding that was observed first, or nil if none has a time.
func FirstReported(all []report.Finding) (first *report.Finding) {
	for i := range all {
		if f := &all[i]; Failing(f) && f.ObservedAt != nil && (first == nil || f.ObservedAt.Before(*first.ObservedAt)) {
			first = f
		}
	}
	return first
}

// Note takes a finding as evidence. Rules read logs and settings, and so see failures that no measurement shows:
// a scheduler that holds its Lease and schedules nothing, or a webhook that blocks requests.
func (p *Present) Note(f *report.Finding) {
	p.reported = p.reported || Failing(f)
	name := function.BrokenBy(f)
	minor := name == report.FunctionExtensions && f.Severity == report.Medium && f.Kind != report.Risk && f.EndedAt == nil
	if name == "" && Failing(f) {
		p.doubt(f)
	}
	if name == "" || !Failing(f) && !minor {
		return
	}
	s := function.Status{Name: name, State: report.FunctionFailing, Partial: true, Minor: minor, Time: *cmp.Or(f.ObservedAt, &time.Time{}), Text: msg.Sprintf("see %s (%s)", f.Rule, f.Subject)}
	if i := slices.IndexFunc(p.Functions, func(x function.Status) bool { return x.Name == name }); i < 0 { // nothing measures it
		p.Functions = append(p.Functions, s)
	} else if old := p.Functions[i]; !old.Failing() || old.Minor && !minor {
		p.Functions[i] = s
	}
	p.Control.State, p.Control.Text = p.Functions.ControlPlane()
	// Pods that are Ready do not show that their users reach them.
	if p.Workloads.State == report.Alive && (name == report.FunctionDNS || name == report.FunctionServices) {
		p.Workloads.State = report.PlaneDegraded
	}
}

// doubt takes back an "up" that no probe has confirmed, if kubectl has failed or lists a component as down.
func (p *Present) doubt(f *report.Finding) {
	_, listed := f.Defect.(defect.PodNotReady)
	i := slices.IndexFunc(p.Functions, func(x function.Status) bool { return x.Name == report.FunctionAPI && !x.Answered })
	if i >= 0 && p.Control.State == report.Alive && f.Kind == report.Symptom && (listed || f.Component == component.Client) {
		p.Functions[i] = function.Status{Name: report.FunctionAPI, State: report.FunctionUnknown, Text: msg.Sprintf("see %s (%s)", f.Rule, f.Subject)}
		p.Control.State, p.Control.Text = p.Functions.ControlPlane()
	}
}

// paintFindings paints the grave faults that go on although their component runs. They say nothing of a function.
func (tl *Timeline) paintFindings(all []report.Finding, onset time.Time) {
	for _, l := range tl.lanes() {
		for i, f := range all {
			if l.Host != nil && breaks(&f, l.Subject) && Failing(&f) && !l.At(tl.To).State.Broken() {
				text := msg.Plain(strings.TrimSuffix(report.Sentence(f.Message), "."))
				l.endIn(Span{Period: tl.Period, State: report.SpanFailing, Text: text, Evidence: Cited(f.Evidence), Finding: &all[i]}, cmp.Or(f.ObservedAt, &onset).UTC())
			}
		}
	}
}

// breaks reports that a finding is about the work of a component.
func breaks(f *report.Finding, s report.Subject) bool {
	switch f.Component {
	case component.RBAC: // it breaks the client whose denials it quotes
		return s.Component != component.APIServer && slices.ContainsFunc(f.Evidence, func(e report.Evidence) bool { return OfStaticPod(e, s) })
	case component.Node:
		return f.Node == s.Node && s.Component == component.Kubelet
	case component.EtcdCluster:
		return f.Node == s.Node && s.Component == component.Etcd
	}
	return f.Node == s.Node && f.Component == s.Component
}

// OfStaticPod reports evidence from the manifest of a component, or from the logs of its container.
func OfStaticPod(e report.Evidence, s report.Subject) bool {
	if e.Node != s.Node || !slices.Contains(component.StaticPods, s.Component) {
		return false
	}
	dir, file := path.Split(e.Path)
	return file == string(s.Component)+".yaml" || path.Ext(file) == ".log" && path.Base(dir) == string(s.Component)
}
