package recovery

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/podsettings"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A fitting joins a plan with the repairs of the faults in its way, until the nodes as it leaves them have none.
type fitting struct {
	*cluster
	plan    *plan
	own     []action // the planner's
	repairs []*plan
	first   []action        // of the joined plan, before anything needs etcd or the API
	tried   map[string]bool // findings, by ID
}

// clearWay returns a fault that the plan would cause or put into effect, and that it cannot repair; or nil.
func (c *cluster) clearWay(p *plan) *report.Finding {
	for _, stopped := range ofType[stop](p.actions) {
		c.withParked(stopped.node)
	}
	x := &fitting{cluster: c, plan: p, own: p.actions, tried: map[string]bool{}}
	for _, f := range c.open(p) {
		isLeft := !c.covers(p, f) || isParked(f) // an earlier repair may have covered it
		if isLeft && c.failsChecks(f) && !x.repair(f) && isParked(f) {
			return f
		}
	}
	for {
		d := c.draft(p)
		if !d.ok { // there is no plan anyway
			return nil
		}
		f := x.inTheWay(d)
		switch {
		case f == nil:
			p.warnings = d.risks()
			return nil
		case x.leaveOut(f):
		case x.tried[f.ID] || !x.repair(f):
			return f
		}
	}
}

// open returns the grave findings of the report that a plan does not repair.
func (c *cluster) open(p *plan) []*report.Finding {
	return slices.DeleteFunc(c.findings(), func(f *report.Finding) bool {
		isGrave := f.Severity.AtLeast(report.High) && f.Kind != report.Symptom && !strings.HasPrefix(f.Rule, "UPG")
		return c.where(f) == nil || !isGrave || c.covers(p, f) && !isParked(f)
	})
}

// failsChecks reports a fault for which some step of any plan would wait in vain, or the plan's own fault on another node.
func (c *cluster) failsChecks(f *report.Finding) bool {
	if !c.Kubeadm {
		return false
	}
	if f.Reason == reason.CertificateExpired && !ofKubelet(f) || f.Reason == reason.StaleCredential || isParked(f) {
		return true
	}
	isCause := slices.Contains(c.causes, f) || f == c.report.HeadlineFinding()
	belowControllers := layer(f) < len(layers) || f.Component == component.PKI && f.Severity == report.Critical || f.Component == component.Host || f.Reason == reason.EndpointUnusable
	return isCause && belowControllers || f.Kind == report.Fault && isSameFault(f, c.root())
}

func isSameFault(a, b *report.Finding) bool {
	return a.Node != b.Node && a.Rule == b.Rule && a.Reason == b.Reason && a.Component == b.Component && a.Subject == b.Subject
}

// repair joins the plan of a finding, and reports whether it could.
func (x *fitting) repair(f *report.Finding) bool {
	p := x.plan
	x.tried[f.ID] = true
	x.covered = slices.DeleteFunc(x.findings(), func(other *report.Finding) bool { return other == f || !x.covers(p, other) })
	r := x.repairOf(f)
	if x.covered = nil; r != nil {
		r = x.adapt(p, r)
	}
	if r == nil {
		return false
	}
	if len(r.actions) == 0 { // the plan does that anyway
		p.fixes = append(p.fixes, f)
		return true
	}
	before, title := *p, r.title
	if x.repairs = append(x.repairs, r); x.Kubeadm {
		x.first = x.join(p, x.own, x.repairs)
	} else {
		joinOnRancher(p, x.own, x.repairs)
	}
	if !x.draft(p).ok {
		*p, x.repairs, x.first = before, x.repairs[:len(x.repairs)-1], nil
		return false
	}
	p.fixes, p.note = slices.Concat(p.fixes, r.fixes, []*report.Finding{f}), msg.Sentences(p.note, r.note)
	if isSameFault(f, x.root()) && r.name == p.name {
		p.alsoOn = union(p.alsoOn, []string{x.where(f).name})
	} else if slices.Contains(x.causes, f) && title != "" {
		p.alsoDoes = union(p.alsoDoes, []msg.Text{title})
	}
	return true
}

// inTheWay returns a fault that the plan causes, or that keeps a component down which it starts; or nil.
// A repair may restart a component before the plan's own edit, so the state at that point counts too.
func (x *fitting) inTheWay(whole *draft) *report.Finding {
	drafts := []*draft{whole}
	if len(x.first) > 0 && len(x.first) < len(x.plan.actions) && slices.ContainsFunc(x.plan.actions[len(x.first):], editsFiles) {
		drafts = append(drafts, x.draft(&plan{actions: x.first}))
	}
	for _, d := range drafts {
		for _, f := range x.findings() {
			if x.putsIntoEffect(d, f, d == whole) || x.keepsPodsDown(d, f) {
				return f
			}
		}
		if i := slices.IndexFunc(d.brings(), breaksSomething); i >= 0 {
			return d.brings()[i]
		}
	}
	return nil
}

func editsFiles(a action) bool { return len((&plan{actions: []action{a}}).files()) > 0 }

// breaksSomething tells a fault from a mere risk.
func breaksSomething(f *report.Finding) bool {
	return f.Severity.AtLeast(report.High) && (f.Kind == report.Fault || slices.Contains(refusedAtStart, f.Reason))
}

// putsIntoEffect reports a finding of the report that is still there when a draft starts its component.
func (x *fitting) putsIntoEffect(d *draft, f *report.Finding, isWhole bool) bool {
	n, of := x.where(f), x.blocked(f)
	if n == nil || of == "" || !f.Severity.AtLeast(report.High) || f.Kind == report.Symptom || strings.HasPrefix(f.Rule, "UPG") {
		return false
	}
	if x.covers(x.plan, f) && (isWhole || x.tried[f.ID]) || !d.starts(n, of) || d.ends(f) {
		return false
	}
	// Without a repair, a component that is down already loses nothing.
	works := n.is(of, health.Up) || x.Rancher() && (n.is(component.Server, health.Up) || x.plan.stops(n))
	return works && slices.Contains(refusedAtStart, f.Reason) || !x.tried[f.ID] && x.repairOf(f) != nil || f.Reason == reason.DuplicateManifest && x.tried[f.ID]
}

// keepsPodsDown reports a kubelet or a runtime that does not run, on a node where a draft relies on it to start a static pod.
func (x *fitting) keepsPodsDown(d *draft, f *report.Finding) bool {
	n := x.where(f)
	isStarter := f.Component == component.Kubelet || f.Component == component.Runtime
	if !x.Kubeadm || n == nil || !isStarter || !f.Severity.AtLeast(report.High) || f.Kind == report.Risk || x.covers(x.plan, f) {
		return false
	}
	isDown := n.is(f.Component, health.Down) || n.health != nil && n.health.Of(f.Component).Restarting
	return isDown && slices.ContainsFunc(podOrder, func(pod report.ComponentName) bool { return d.plan.restarts(n, pod) })
}

// blocked is the component whose next start a finding prevents, or gives another manifest; "" if there is none.
func (c *cluster) blocked(f *report.Finding) report.ComponentName {
	n := c.where(f)
	switch {
	case n == nil:
		return ""
	case f.Reason == reason.SwapEnabled, f.Args.Path == kubeletConfigFile && n.read(kubeletConfigFile) == "":
		return component.Kubelet
	case ofKubelet(f) && (f.Reason == reason.CertificateExpired || f.Reason == reason.KubeletCredentialBroken):
		return component.Kubelet
	case f.Reason == reason.DuplicateManifest:
		return f.Component
	case slices.Contains(refusedAtStart, f.Reason):
		return cmp.Or(issuedFiles[issuedName(f.Args.Path)].user, reader(n, f))
	}
	return ""
}

// starts reports that a draft starts a component of a node.
func (d *draft) starts(n *node, c report.ComponentName) bool {
	if !d.Kubeadm {
		return d.startsUnit(n, d.at(n).Unit(component.Server))
	}
	return d.plan.restarts(n, c) || d.startsUnit(n, kubeadmScript{d.script}.unit(n, c))
}

// leaveOut keeps the setting that a finding is about out of a manifest that the plan writes, and reports whether it was in one.
func (x *fitting) leaveOut(f *report.Finding) bool {
	for _, a := range x.plan.actions {
		w, ok := unwrapped(a).(writeManifest)
		if !ok || w.pod == nil || w.node != x.where(f) || f.Component != w.component && f.Component != component.PKI {
			continue
		}
		switch change := f.Args.Change; {
		case change.Op == report.RenameFlag && w.pod.want[podsettings.Flag+change.Flag] != "":
			w.pod.want[podsettings.Flag+change.Value] = w.pod.want[podsettings.Flag+change.Flag]
			return w.pod.leave(podsettings.Flag + change.Flag)
		case change.Op == report.SetFlag && w.pod.want[podsettings.Flag+change.Flag] != change.Value:
			w.pod.want[podsettings.Flag+change.Flag], w.pod.left = change.Value, append(w.pod.left, podsettings.Flag+change.Flag)
			return true
		case slices.Contains([]report.Reason{reason.UnknownFlag, reason.InvalidFlagValue, reason.WrongEndpoint}, f.Reason):
			return w.pod.leave(podsettings.Flag + f.Args.Flag)
		}
	}
	return false
}

// risks are the sentences about what a plan brings that breaks nothing yet.
func (d *draft) risks() (text msg.Text) {
	for _, f := range d.brings() {
		if f.Reason != reason.ManifestDrift { // the plan says what it edits, and keeps kubeadm-config in line with that
			text = msg.Sentences(text, msg.Sprintf("Afterwards, expect this risk (%s): %s", f.Rule, msg.Plain(f.Message)))
		}
	}
	return text
}
