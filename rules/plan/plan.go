// Package plan turns a pre-upgrade audit into an ordered checklist: what stops
// the upgrade, what to do first, then minor by minor and node by node, and
// what kubeadm rewrites. It decides nothing that a rule has not found.
package plan

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/shell"
	"coldplane/report"
	"coldplane/rules/recipe"
)

// maxMinors bounds the stages of a target far away.
const maxMinors = 12

// Make builds the plan of a report whose findings are settled; nil without a
// target that is a Kubernetes 1.x version.
func Make(e *analyze.Engine, r *report.Report) *report.Plan {
	t, ok := releases.Parse(r.Target)
	if !ok || t.Major != 1 {
		return nil
	}
	p := &planner{e: e, r: r, target: t, plan: &report.Plan{Target: "v" + t.String(), Blockers: []string{}, Warnings: []string{}, Open: []string{}, First: []report.Step{}, Stages: []report.PlanStage{}, Rewrites: []report.Rewrite{}}}
	p.cfg, _ = running.Config.Get(e.Ctx(nil))
	p.nodes()
	p.judge()
	if p.target.Less(p.from) {
		return p.plan
	}
	p.stages()
	if len(p.plan.Stages) > 0 || p.from.IsZero() || p.plan.Incident != "" {
		p.first()
	}
	p.rewrites()
	return p.plan
}

type planner struct {
	e       *analyze.Engine
	r       *report.Report
	target  releases.Version
	from    releases.Version
	cfg     *kubeadm.Config
	plan    *report.Plan
	control []*machine
	workers []*machine
	behind  bool // a node's kubelet is older than the API servers
	pkgs    packages
	local   bool             // a stacked etcd
	etcd    releases.Version // its oldest member; zero when unknown
}

// nodes finds the control-plane nodes and the workers, and what runs.
func (p *planner) nodes() {
	for _, n := range p.e.Set().Nodes {
		r, err := running.OnNode.Get(p.e.Ctx(n))
		if err != nil {
			continue
		}
		if a := r.Of(staticpod.APIServer); a != nil {
			p.control = append(p.control, &machine{name: n.Name, apiServer: a.Version})
			if p.from.IsZero() || a.Version.Less(p.from) {
				p.from = a.Version
			}
		}
		if m := r.Of(staticpod.Etcd); m != nil {
			if p.local = true; p.etcd.IsZero() || m.Less(p.etcd) {
				p.etcd = m.Version
			}
		}
	}
	if p.from.IsZero() && p.cfg != nil {
		p.from, _ = releases.Parse(p.cfg.KubernetesVersion)
	}
	if !p.from.IsZero() {
		p.plan.From = "v" + p.from.String()
	}
	if os, err := running.Nodes.Get(p.e.Ctx(nil)); err == nil {
		p.pkgs = packagesOf(os)
		for _, o := range os {
			p.behind = p.behind || !o.Kubelet.IsZero() && o.Kubelet.Less(p.from)
			i := slices.IndexFunc(p.control, func(m *machine) bool { return m.name == o.Name })
			switch {
			case i >= 0:
				p.control[i].kubelet = o.Kubelet
			case o.ControlPlane:
				p.control = append(p.control, &machine{name: o.Name, kubelet: o.Kubelet})
			default:
				p.workers = append(p.workers, &machine{name: o.Name, kubelet: o.Kubelet})
			}
		}
	}
}

// judge sorts the findings into blockers and warnings.
func (p *planner) judge() {
	pl := p.plan
	for _, f := range p.r.Findings {
		switch {
		case strings.HasPrefix(f.Rule, "BUN"):
			// Evidence that is missing is a question, nothing to settle first.
			if f.Severity.AtLeast(report.Medium) && !slices.Contains(pl.Open, f.Rule) {
				pl.Open = append(pl.Open, f.Rule)
			}
		case f.Severity == report.Critical:
			pl.Blockers = append(pl.Blockers, f.ID)
		case f.Severity.AtLeast(report.Medium):
			pl.Warnings = append(pl.Warnings, f.ID)
		}
	}
	asked := false
	for _, x := range p.r.Results {
		asked = asked || strings.HasPrefix(x.Rule, "UPG")
		if strings.HasPrefix(x.Rule, "UPG") && x.Outcome == report.Unknown && !slices.Contains(pl.Open, x.Rule) {
			pl.Open = append(pl.Open, x.Rule)
		}
	}
	if !asked {
		pl.Open = append(pl.Open, "UPG (not asked)")
	}
	pl.Incident = p.incident()
	switch {
	case p.target.Less(p.from):
		pl.State, pl.Summary = report.PlanBlocked, fmt.Sprintf("%s is older than %s, which runs: this is no upgrade. Name a newer target.", pl.Target, pl.From)
		pl.Blockers, pl.Warnings = ids(p.r.Findings, "UPG102"), []string{}
		return
	case pl.Incident != "":
		pl.State = report.PlanBlocked
		pl.Summary = fmt.Sprintf("Do not upgrade to %s now: %s. The upgrade waits until that is over.", pl.Target, pl.Incident)
	case len(pl.Blockers) > 0:
		pl.State, pl.Summary = report.PlanBlocked, fmt.Sprintf("Do not upgrade to %s yet: %s.", pl.Target, count(len(pl.Blockers), "finding stops it", "findings stop it"))
	case len(pl.Warnings) > 0:
		pl.State, pl.Summary = report.PlanWarnings, fmt.Sprintf("Nothing found that stops the upgrade to %s; settle %s first.", pl.Target, count(len(pl.Warnings), "finding", "findings"))
	case len(pl.Open) > 0:
		pl.State, pl.Summary = report.PlanUnknown, fmt.Sprintf("Nothing found against the upgrade to %s, but %s could not be answered: %s.", pl.Target, count(len(pl.Open), "question", "questions"), strings.Join(pl.Open, ", "))
	default:
		pl.State, pl.Summary = report.PlanReady, fmt.Sprintf("Ready for %s.", pl.Target)
	}
	if p.target.Compare(p.from) == 0 {
		pl.Summary = fmt.Sprintf("The control plane already runs %s. ", pl.From) + pl.Summary
	}
	if pl.State != report.PlanUnknown && len(pl.Open) > 0 {
		pl.Summary += fmt.Sprintf(" Not answered: %s.", strings.Join(pl.Open, ", "))
	}
	waived := 0
	for _, f := range p.r.Suppressed {
		if f.Severity.AtLeast(report.Medium) {
			waived++
		}
	}
	if waived > 0 {
		pl.Summary += " " + count(waived, "waived finding is not counted.", "waived findings are not counted.")
	}
	if n := releases.NewestMinor(); p.target.Minor > n {
		pl.Summary += fmt.Sprintf(" This version of coldplane knows Kubernetes up to 1.%d: what 1.%d changes is not known to it.", n, p.target.Minor)
	}
}

// incident says what goes on in the cluster, as the verdict sees it; "" when
// nothing does. kubeadm begins with checks that fail in the middle of one, and
// takes a member of etcd away on every node.
func (p *planner) incident() string {
	v := p.r.Verdict
	var parts []string
	for _, x := range []struct{ plane, state string }{{"the control plane", v.Control}, {"user traffic", v.UserPlane}} {
		if x.state == report.PlaneDown || x.state == report.PlaneDegraded {
			parts = append(parts, x.plane+" is "+x.state)
		}
	}
	if in, ok := report.Fact[report.Incident](p.r, report.FactIncident); ok {
		parts = append(parts, fmt.Sprintf("an incident goes on since %s (%s)", bundle.FormatTime(in.From), in.Why))
	}
	return strings.Join(parts, "; ")
}

// ids are those of a rule's findings.
func ids(fs []report.Finding, rule string) []string {
	out := []string{}
	for _, f := range fs {
		if f.Rule == rule {
			out = append(out, f.ID)
		}
	}
	return out
}

func count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// first is what to do before anything is touched.
func (p *planner) first() {
	add := func(text, command string) {
		p.plan.First = append(p.plan.First, report.Step{Text: text, Command: command})
	}
	if p.plan.Incident != "" {
		text := "Settle the incident first; then collect and audit again."
		if f := p.r.HeadlineFinding(); f != nil {
			text = fmt.Sprintf("Settle the incident first (%s), then collect and audit again.", strings.TrimSpace(f.Rule+" "+f.Node))
			if first := p.r.FirstAction(f); first != "" {
				text += " It begins with: " + first
			}
		}
		add(text, "")
	}
	if p.local {
		dir := kubeadm.DefaultDataDir
		if p.cfg != nil && !p.cfg.External() {
			dir = p.cfg.DataDir()
		}
		db := recipe.Quote(path.Join(dir, "before-upgrade.db"))
		add("Take a snapshot of etcd on one healthy member and copy it off the node.", lines(shell.Kubeadm.DefineEtcdctl(), "etcdctl snapshot save "+db, "mv "+db+" /root/"))
		add("See that every member is healthy and on one version; each step of the upgrade takes one member away for a while, so all of them must be there.", "etcdctl endpoint health --cluster && etcdctl endpoint status --cluster -w table")
		add("See that /etc/kubernetes has room for a copy of the data directory (kubeadm keeps one below /etc/kubernetes/tmp), and remove old kubeadm-backup-* directories.", "df -h /etc/kubernetes; du -sh "+recipe.Quote(dir)+" /etc/kubernetes/tmp")
	}
	add("Keep a copy of the certificates, kubeconfigs and manifests of every control-plane node off the node.", "tar -C / -czf /root/etc-kubernetes.tgz etc/kubernetes")
	add("See that no certificate ends within the upgrade window.", "kubeadm certs check-expiration")
	if text := p.budgets(); text != "" {
		add(text, "kubectl get pdb -A")
	}
	add("See that no PodDisruptionBudget and no fail-closed webhook keeps nodes from being drained.", "kubectl get pdb -A; kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations")
}

// stages are the minors on the way, none left out.
func (p *planner) stages() {
	if p.from.IsZero() || p.target.Compare(p.from) == 0 && !p.behind {
		return
	}
	m := p.from.Minor
	if p.target.Minor > m {
		m++
	}
	etcd := p.etcd
	for last := min(p.target.Minor, m+maxMinors-1); m <= last; m++ {
		l := legTo(m, p.target)
		st := report.PlanStage{Version: l.title, Steps: []report.PlanStep{}}
		if p.local && p.cfg != nil && !p.cfg.External() {
			st.Etcd = render.EtcdTag(m, fmt.Sprintf("v1.%d.0", m), &p.cfg.ClusterConfiguration)
			st.Steps, etcd = etcdFirst(etcd, st.Etcd)
		}
		st.Steps = append(st.Steps, p.nodeSteps(l)...)
		if m == last && m < p.target.Minor {
			st.Steps = append(st.Steps, report.PlanStep{Text: fmt.Sprintf("Go on in the same way, minor by minor, up to %s.", p.plan.Target)})
		}
		p.plan.Stages = append(p.plan.Stages, st)
	}
}

// etcdFirst brings etcd to a safe patch where a stage would take it to the next
// minor from one below the floor. It returns the version after the stage.
func etcdFirst(from releases.Version, tag string) (steps []report.PlanStep, after releases.Version) {
	to, ok := releases.Parse(tag)
	if !ok || from.IsZero() {
		return nil, to
	}
	if floor, advised, known := releases.EtcdFloor(from.Minor, to.Minor); known && from.Less(floor) {
		for _, s := range recipe.EtcdPatch(advised, to) {
			steps = append(steps, report.PlanStep{Text: s.Text, Command: s.Command})
		}
	}
	return steps, to
}

// nodeSteps take every node to one minor: control plane first, one at a time.
func (p *planner) nodeSteps(l leg) []report.PlanStep {
	var out []report.PlanStep
	add := func(node, text, command string) {
		out = append(out, report.PlanStep{Node: node, Text: text, Command: command})
	}
	if c := p.pkgs.source(l.minor); c != "" {
		add("", fmt.Sprintf("On every node take the packages of 1.%d; each minor has a repository of its own.", l.minor), c)
	}
	// An upgrade that was begun goes on: where a node has the new version, the
	// others follow it.
	applied := slices.ContainsFunc(p.control, func(m *machine) bool { return l.done(m.apiServer) })
	if p.cfg != nil {
		v, ok := releases.Parse(p.cfg.KubernetesVersion)
		applied = applied && ok && l.done(v)
	}
	for _, m := range p.control {
		switch {
		case l.done(m.apiServer):
		case !applied:
			add(m.name, fmt.Sprintf("Install kubeadm 1.%d, read its plan, then apply.", l.minor), l.first(p.pkgs))
			applied = true
		default:
			add(m.name, fmt.Sprintf("Wait until the node before is Ready and every etcd member is healthy; then install kubeadm 1.%d and let it upgrade this node.", l.minor), l.next(p.pkgs))
		}
		if !l.done(m.kubelet) {
			add(m.name, fmt.Sprintf("Drain it and upgrade its kubelet and kubectl to 1.%d.", l.minor), l.kubelet(p.pkgs, m.name))
		}
	}
	var workers []string
	for _, m := range p.workers {
		if !l.done(m.kubelet) {
			workers = append(workers, m.name)
		}
	}
	if len(workers) > 0 {
		who := strings.Join(workers, ", ")
		if len(workers) > 10 {
			who = fmt.Sprintf("%s and %d more", strings.Join(workers[:10], ", "), len(workers)-10)
		}
		add("", "Then the workers, a few at a time: "+who+". What their pods keep in emptyDir volumes is lost.", l.worker(p.pkgs, workers[0]))
	}
	add("", "See that every node is Ready on the new version and kube-system is whole before going on.", "kubectl get nodes -o wide; kubectl -n kube-system get pods")
	return out
}

// rewrites lists what kubeadm of the target writes differently.
func (p *planner) rewrites() {
	for _, n := range p.e.Set().Nodes {
		d, err := drift.OnNode.Get(p.e.Ctx(n))
		if err != nil {
			continue
		}
		for _, c := range d.Components {
			for _, ch := range c.Rewrites {
				hand := slices.ContainsFunc(c.Edits, func(e render.Change) bool { return e.Item == ch.Item })
				w := report.Rewrite{Node: n.Name, Component: c.Name, Item: ch.Item, Have: ch.Have, Want: ch.Want, HandEdit: hand}
				if hand {
					w.Loses, _ = render.Loss(c.Name, ch)
				}
				p.plan.Rewrites = append(p.plan.Rewrites, w)
			}
		}
	}
}
