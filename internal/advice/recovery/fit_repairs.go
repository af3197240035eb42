package recovery

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A repair removes a fault that is in the way of another's plan.
type repair struct {
	blocks report.ComponentName // whose next start the fault prevents; "" if it fails the checks of any plan
	before []action             // they wait for nothing
	after  []action             // they need the API
}

// Actions of repairs.
type (
	swapOff struct{ node *node }
	// ahead is an editFile, a writeKubeletConfig, a reissueKubelet or a restart, without waiting for its effect.
	ahead struct{ action }
)

// repairOf returns the repair of a finding, or nil.
func (c *cluster) repairOf(f *report.Finding) *repair {
	n := c.where(f)
	if n == nil || f.Confidence == report.Possible {
		return nil
	}
	clients := ahead{restart{n, []report.ComponentName{component.APIServer, component.ControllerManager, component.Scheduler}, kubeconfigs}}
	switch change := startupChange(f); {
	case !c.Kubeadm: // a server of k3s or RKE2 writes its manifests and renews its certificates when it starts
		a := editFile{n, component.Server, []report.Change{change}}
		if _, e := serverEdit(a); e != nil {
			return &repair{blocks: component.Server, before: []action{ahead{a}}}
		}
	case f.Reason == reason.SwapEnabled:
		return &repair{blocks: component.Kubelet, before: []action{swapOff{n}}}
	case change.Op != "":
		if _, ok := edited(n, change.Path, change); ok {
			return &repair{blocks: reader(n, f), before: []action{ahead{editFile{n, reader(n, f), []report.Change{change}}}}}
		}
	case f.Args.Path == kubeletConfigFile && n.pods.ControlPlane() && n.read(kubeletConfigFile) == "":
		return &repair{component.Kubelet, []action{ahead{writeKubeletConfig{n, true}}}, []action{writeKubeletConfig{n, false}}}
	case ofKubelet(f) && (f.Reason == reason.CertificateExpired || f.Reason == reason.KubeletCredentialBroken) && n.pods.ControlPlane() && c.signs(n, "ca"):
		return &repair{component.Kubelet, []action{ahead{reissueKubelet{n}}}, []action{rotateKubelet{n}}}
	case f.Reason == reason.CertificateExpired && c.renewable(f):
		return &repair{before: []action{renew{n}, clients}}
	case f.Reason == reason.StaleCredential && n.pods.ControlPlane():
		return &repair{before: []action{clients}}
	case f.Reason == reason.DuplicateManifest && n.pod(f.Component) != nil && n.pod(f.Component).File().Origin != f.Args.Path:
		return &repair{blocks: f.Component, before: []action{moveAside{n, f.Args.Path}}}
	case isParked(f):
		return &repair{before: []action{placeManifests{node: n}}}
	}
	return nil
}

// startupChange is the edit without which the program of a finding does not start; zero if none is known.
func startupChange(f *report.Finding) report.Change {
	if !slices.Contains(refusedAtStart, f.Reason) {
		return report.Change{}
	}
	d, isFlag := f.Defect.(defect.Flag)
	if isFlag && f.Component == component.Kubelet && d.State == defect.Unwanted && d.Right == "" && d.Name == "--"+f.Args.Flag && d.At.Origin != "" {
		return cmp.Or(f.Args.Change, report.Change{Op: report.RemoveFlag, Path: d.At.Origin, Flag: f.Args.Flag})
	}
	return f.Args.Change
}

// refusedAtStart are the faults that a running program does not notice before its next start.
var refusedAtStart = []report.Reason{reason.UnknownFlag, reason.InvalidFlagValue, reason.MissingFlag, reason.InvalidConfigFile, reason.FileUnreadable,
	reason.SwapEnabled, reason.WrongArchitecture, reason.InvalidCertificate, reason.KeyMismatch, reason.ManifestInvalid}

// unblock adds to a plan the repairs of what is in its way. It returns a fault that has none, and
// for which the plan would stop something that works and would not start again; or nil.
func (c *cluster) unblock(p *plan) *report.Finding {
	var before, after []action
	for _, stopped := range ofType[stop](p.actions) {
		c.withParked(stopped.node)
	}
	given := *p // the loop adapts p
	given.actions, given.etcdFlags = slices.Clone(p.actions), maps.Clone(p.etcdFlags)
	draft := sync.OnceValue(func() []report.Step { return c.draft(&given) })
	for _, f := range c.findings() {
		n, r := c.where(f), c.repairOf(f)
		if n == nil || !f.Severity.AtLeast(report.High) || f.Kind == report.Symptom || strings.HasPrefix(f.Rule, "UPG") || c.covers(p, f) && !isParked(f) {
			continue
		}
		restarted := func(name report.ComponentName) bool {
			if !c.Kubeadm {
				return startsUnit(draft(), n, c.at(n).Unit(component.Server))
			}
			return p.restarts(n, name) || name == component.Kubelet && startsUnit(draft(), n, "kubelet")
		}
		switch {
		case r == nil:
			atStake := n.is(f.Component, health.Up) || c.Rancher() && (n.is(component.Server, health.Up) || p.stops(n))
			if slices.Contains(refusedAtStart, f.Reason) && restarted(f.Component) && atStake {
				return f
			}
			continue
		case r.blocks != "" && !restarted(r.blocks):
			continue
		}
		for _, a := range r.before {
			a, ok := c.adapt(p, a)
			if !ok {
				return f
			}
			before = appendOnce(before, a)
		}
		for _, a := range r.after {
			after = appendOnce(after, a)
		}
		p.fixes = append(p.fixes, f)
	}
	// Files are repaired before anything reads them again.
	slices.SortStableFunc(before, func(a, b action) int { return rank(startsPods(a)) - rank(startsPods(b)) })
	for _, a := range slices.Backward(before) {
		p.actions = slices.Insert(p.actions, p.placeFor(a), a)
	}
	p.actions = append(p.actions, after...)
	return nil
}

func appendOnce(list []action, a action) []action {
	if a == nil || slices.ContainsFunc(list, func(b action) bool { return reflect.DeepEqual(a, b) }) {
		return list
	}
	return append(list, a)
}

func startsPods(a action) bool {
	early, _ := a.(ahead)
	return isType[restart](early.action) || isType[placeManifests](a) || isType[moveAside](a)
}

// placeFor is the index at which a repair goes into a plan. A kubelet that is down stays so until the plan
// has taken the manifests away, or it would start etcd on the wrong data.
func (p *plan) placeFor(a action) int {
	if early, ok := a.(ahead); ok {
		a = early.action
	}
	var n *node
	switch a := a.(type) {
	case renew: // etcd reads its certificates again by itself, and would serve the data that is given up
		stopped := slices.Index(p.actions, action(stop(a))) + 1
		if !slices.ContainsFunc(ofType[saveSnapshot](p.actions[:stopped]), func(s saveSnapshot) bool { return s.member == a.node }) {
			return stopped
		}
	case swapOff:
		n = a.node
	case writeKubeletConfig:
		n = a.node
	case reissueKubelet:
		n = a.node
	case editFile:
		if a.component == component.Server { // systemd keeps trying to start it
			return slices.Index(p.actions, action(stop{a.node})) + 1
		}
		if a.component == component.Kubelet {
			n = a.node
		}
	}
	if n == nil || !n.is(component.Kubelet, health.Down, health.Failing) {
		return 0
	}
	return slices.Index(p.actions, action(stop{n})) + 1
}

// adapt returns an action of a repair as a plan needs it: nil if the plan does the same. ok is false if the two do not go together.
func (c *cluster) adapt(p *plan, a action) (_ action, ok bool) {
	inner := a
	if early, is := a.(ahead); is {
		inner = early.action
	}
	switch x := inner.(type) {
	case renew, reissueKubelet, writeKubeletConfig:
		if slices.Contains(p.actions, inner) {
			return nil, true
		}
	case restart:
		if !slices.ContainsFunc(x.components, func(name report.ComponentName) bool { return !p.restarts(x.node, name) }) {
			return nil, true
		}
	case moveAside:
		if p.stops(x.node) {
			return nil, true
		}
		return a, x.node.pods.Rival(staticpod.Etcd) == nil || sameData(x.node.data.Manifest, x.node.pod(component.Etcd))
	case placeManifests:
		if slices.ContainsFunc(ofType[writeManifest](p.actions), func(o writeManifest) bool { return o.node == x.node }) {
			return nil, true
		}
		place, fits := c.returnable(x.node)
		if p.stops(x.node) || len(place.components) == 0 || slices.ContainsFunc(ofType[placeManifests](p.actions), func(o placeManifests) bool { return o.node == x.node }) {
			return nil, true
		}
		return place, fits && !place.dropsMembers()
	case editFile:
		if x.component == component.Etcd && p.stops(x.node) {
			if p.etcdFlags == nil {
				p.etcdFlags = map[*node][]report.Change{}
			}
			p.etcdFlags[x.node] = append(p.etcdFlags[x.node], x.changes...)
			return nil, true
		}
		if slices.Contains(p.files(), x.node.name+":"+x.changes[0].Path) {
			return nil, p.mergeEdit(x)
		}
	}
	return a, true
}

// mergeEdit makes some changes part of the plan's own edit of that file, if it can.
func (p *plan) mergeEdit(more editFile) bool {
	for i, a := range p.actions {
		if own, ok := a.(editFile); ok && own.node == more.node && own.changes[0].Path == more.changes[0].Path {
			own.changes = slices.Concat(own.changes, more.changes)
			p.actions[i] = own
			return true
		}
	}
	return false
}

// draft renders a plan without keeping the flags that it edits.
func (c *cluster) draft(p *plan) []report.Step {
	for _, n := range c.nodes {
		defer func(before map[flagOf]string) { n.edited = before }(maps.Clone(n.edited))
	}
	return render(c, p)
}

// startsUnit goes by the commands, so that no action can be forgotten.
func startsUnit(steps []report.Step, n *node, unit string) bool {
	return slices.Contains(usageIn(slices.DeleteFunc(slices.Clone(steps), func(s report.Step) bool { return s.Node != n.name })).starts, unit)
}
