package recovery

import (
	"cmp"
	"path"
	"slices"

	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// repairOf returns the plan of a finding if that can be part of another's, and else nil.
func (c *cluster) repairOf(f *report.Finding) *plan {
	n := c.where(f)
	if n == nil || f.Confidence == report.Possible {
		return nil
	}
	change := startupChange(f)
	if !c.Kubeadm { // a server of k3s or RKE2 writes its manifests and renews its certificates when it starts
		a := editFile{n, component.Server, []report.Change{change}}
		if _, e := serverEdit(a); e == nil {
			return nil
		}
		return &plan{actions: []action{ahead{a}}}
	}
	if isParked(f) { // whatever the data: the other plan decides on that
		return &plan{title: msg.Text("Move the manifests back into the kubelet's directory"), actions: []action{placeManifests{node: n}}}
	}
	if own := n.pod(f.Component); f.Reason == reason.DuplicateManifest && own != nil && own.File().Origin != f.Args.Path {
		return &plan{title: duplicateTitle(f), actions: []action{moveAside{n, f.Args.Path}}}
	}
	if p := c.localPlan(f); p != nil {
		return p
	}
	if _, ok := edited(n, change.Path, change); change.Op != "" && ok {
		return &plan{title: titleOf(change), actions: []action{editFile{n, reader(n, f), []report.Change{change}}}}
	}
	return nil
}

// localPlan is the first plan for a finding among those that leave etcd's data and members alone.
func (c *cluster) localPlan(f *report.Finding) *plan {
	defer func(cause *report.Finding) { c.cause = cause }(c.cause)
	c.cause = f
	if f.Reason == reason.ForceNewCluster || slices.Contains(misplaced, f.Reason) || slices.Contains(lostData, f.Reason) {
		return nil
	}
	p := c.chooseAmong(slices.DeleteFunc(slices.Clone(planners), func(x planner) bool { return !slices.Contains(localPlans, x.name) }))
	if p == nil || p.missing != nil || p.withheld || p.loses != "" || p.blanks != nil || !isLocal(p) {
		return nil
	}
	if slices.Contains(expiry, f.Reason) || f.Reason == reason.StaleCredential { // etcd reads its certificates again by itself
		for i, a := range p.actions {
			if r, ok := a.(restart); ok {
				r.components = slices.DeleteFunc(slices.Clone(r.components), func(name report.ComponentName) bool { return name == component.Etcd })
				p.actions[i] = r
			}
		}
	}
	if config := (writeKubeletConfig{node: c.where(f)}); slices.Equal(p.actions[:1], []action{config}) { // the other plan may need the kubelet before the API
		config.defaults = true
		p.actions = slices.Insert(p.actions, 0, action(config))
	}
	return p
}

var localPlans = []string{"fix-flag", "fix-file", "fix-mount", "fix-probe", "fix-address", "bypass-proxy", "resume-process", "lift-limit", "use-local-image",
	"fix-runtime", "align-cgroup-driver", "swap-off", "start-balancer", "restore-access", "restore-file", "align-key", "write-manifest", "kubelet-config",
	"start-service", "restart", "renew-certificates", "kubelet-credentials", "reissue", "restore-encryption", "fix-static-pod-path"}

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

// adapt returns a repair as a plan needs it, which may leave no action. It is nil if the two do not go together.
func (c *cluster) adapt(p, repair *plan) *plan {
	out := *repair
	out.actions = nil
	for _, a := range repair.actions {
		switch x := a.(type) {
		case moveAside:
			if p.stops(x.node) { // that takes all manifests away, and brings back one of each
				continue
			}
			if x.replaces() == component.Etcd && !sameData(x.node.data.Manifest, x.node.pod(component.Etcd)) {
				return nil
			}
		case placeManifests:
			written := slices.ContainsFunc(p.actions, func(o action) bool { w, ok := unwrapped(o).(writeManifest); return ok && w.node == x.node })
			placed := slices.ContainsFunc(p.actions, func(o action) bool { w, ok := unwrapped(o).(placeManifests); return ok && w.node == x.node })
			if written {
				continue
			}
			place, fits := c.returnable(x.node)
			if placed || p.stops(x.node) || len(place.components) == 0 {
				continue
			}
			if a = place; !fits || place.dropsMembers() {
				return nil
			}
		case editFile: // a forecast names a manifest in the place to which the plan moves it
			if pod := x.node.pod(x.component); pod != nil && path.Dir(x.changes[0].Path) == x.node.pods.Path && !x.node.has(x.changes[0].Path) {
				x.changes = slices.Clone(x.changes)
				x.changes[0].Path = pod.File().Origin
				a = x
			}
		case writeManifest:
			if p.stops(x.node) { // the plan would not know the pod that it has to stop and start
				return nil
			}
		case rewrite: // its lines are those of the file as it was collected
			if slices.ContainsFunc(p.actions, func(o action) bool {
				w, ok := unwrapped(o).(rewrite)
				return ok && w.node == x.node && w.file == x.file
			}) {
				return nil
			}
			if x.component == component.Etcd && p.stops(x.node) {
				return nil
			}
		}
		out.actions = append(out.actions, a)
	}
	return &out
}

// joinOnRancher puts the edits of a server's configuration before a plan, or after it has stopped that server: systemd keeps trying to start it.
func joinOnRancher(p *plan, own []action, repairs []*plan) {
	p.actions = slices.Clone(own)
	for _, r := range repairs {
		if edit := unwrapped(r.actions[0]).(editFile); !p.mergeEdit(edit) {
			p.actions = slices.Insert(p.actions, slices.Index(p.actions, action(stop{edit.node}))+1, r.actions[0])
		}
	}
}

// mergeEdit makes some changes part of the plan's own edit of that file, if it has one.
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
