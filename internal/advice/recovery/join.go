package recovery

import (
	"cmp"
	"reflect"
	"slices"

	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/report"
)

// Plans are joined by what their actions need. An action on a node's files or processes needs nothing, so all
// of those come first, without waiting for a component that another may still have to repair. Each node then
// restarts once. What needs etcd or the API follows in its own order.

// ahead is an action that does not restart what it changes, and does not wait for it.
type ahead struct{ action }

// awaitAnswer is await for an etcd that a later step makes healthy.
type awaitAnswer struct{ node *node }

func unwrapped(a action) action {
	if early, ok := a.(ahead); ok {
		return early.action
	}
	return a
}

// The stages of a node's changes, in their order.
const (
	keyStage = iota
	issueStage
	renewStage // kubeadm renews only sound files
	hostStage
	runtimeStage
	kubeletStage
	rewriteStage
	editStage  // it finds its lines in a file that has changed
	placeStage // a manifest is repaired before it takes effect
	startStage
)

// A localChange is an action that needs nothing, with its stage.
type localChange struct {
	action
	node  *node
	stage int
}

// A joint collects the actions of several plans.
type joint struct {
	changes  []localChange
	restarts map[*node]*restart
	kubelets map[*node]bool // to be restarted
	waits    []await
	rest     []action
}

// take sorts the actions of a plan. From the first one that needs something, they keep their order.
func (j *joint) take(actions []action) {
	for i, a := range actions {
		if !j.takeLocal(unwrapped(a)) {
			j.rest = append(j.rest, actions[i:]...)
			return
		}
	}
}

// takeLocal reports whether an action needs nothing.
func (j *joint) takeLocal(a action) bool {
	switch x := a.(type) {
	case copyFiles:
		j.add(a, x.node, keyStage)
	case extractCA:
		j.add(a, x.node, keyStage)
	case derivePublicKey:
		j.add(a, x.node, keyStage)
	case setOwner:
		j.add(a, x.node, keyStage)
	case reissue:
		j.add(a, x.node, issueStage)
	case renew:
		j.add(a, x.node, renewStage)
	case renewUnused:
		j.add(a, x.node, renewStage)
	case swapOff:
		j.add(a, x.node, hostStage)
	case startUnits:
		j.add(a, x.node, hostStage)
	case resumeProcess:
		j.add(ahead{a}, x.node, hostStage)
		j.wait(x.node, x.component)
	case recreatePods:
		j.add(a, x.node, startStage)
		j.wait(x.node, x.components...)
	case reissueKubelet:
		j.changeOf(a, x.node, component.Kubelet, kubeletStage)
	case writeKubeletConfig:
		if x.defaults {
			j.changeOf(a, x.node, component.Kubelet, kubeletStage)
			j.wait(x.node, component.APIServer)
		}
		return x.defaults
	case writeManifest:
		j.changeOf(a, x.node, x.component, placeStage)
	case placeManifests:
		j.changeOf(a, x.node, component.Kubelet, placeStage)
		j.wait(x.node, x.components...)
	case rewrite:
		j.changeOf(a, x.node, x.component, rewriteStage)
	case editFile:
		j.changeOf(a, x.node, x.component, editStage)
	case moveAside:
		j.changeOf(a, x.node, cmp.Or(x.replaces(), component.Kubelet), placeStage)
	case startService:
		stage := startStage
		if x.component == component.Runtime {
			stage = runtimeStage
		}
		j.add(ahead{a}, x.node, stage)
	case restart:
		j.restart(x)
	case retryKubelet:
		j.kubelets[x.node] = true
	case wake:
		j.kubelets[x.node] = true
		j.wait(x.node, x.components...)
	case await:
		j.wait(x.node, x.component)
	default:
		return false
	}
	return true
}

func (j *joint) add(a action, n *node, stage int) {
	if !slices.ContainsFunc(j.changes, func(x localChange) bool { return x.node == n && reflect.DeepEqual(x.action, a) }) {
		j.changes = append(j.changes, localChange{a, n, stage})
	}
}

// changeOf adds a change of a component's file, and its restart. A service other than the kubelet restarts at once.
func (j *joint) changeOf(a action, n *node, c report.ComponentName, stage int) {
	switch {
	case c == component.Kubelet:
		j.add(ahead{a}, n, stage)
		j.kubelets[n] = true
	case c == component.Runtime:
		j.add(a, n, runtimeStage)
	case c == component.Etcd && n.service != nil:
		j.add(a, n, stage)
	default:
		j.add(ahead{a}, n, stage)
		j.restart(restartOf(n, c))
	}
}

func (j *joint) restart(a restart) {
	r := cmp.Or(j.restarts[a.node], &restart{node: a.node})
	r.components, r.changed = union(r.components, a.components), union(r.changed, a.changed)
	j.restarts[a.node] = r
	j.wait(a.node, a.components...)
}

func (j *joint) wait(n *node, components ...report.ComponentName) {
	for _, c := range components {
		j.waits = union(j.waits, []await{{n, c}})
	}
}

func union[T comparable](list, more []T) []T {
	for _, x := range more {
		if !slices.Contains(list, x) {
			list = append(slices.Clip(list), x)
		}
	}
	return list
}

// usesAPI reports an action that needs a working API, and repairs nothing below it.
func usesAPI(a action) bool {
	switch a.(type) {
	case patchObject, deleteObject, createBinding, approveCSRs, ignoreWebhook, restartAddOn, setProxyServer, publishCA, installKubeconfig:
		return true
	}
	return needsAPI(a)
}

// isLocal reports a plan that changes nodes' files and processes, and after that at most uses the API.
func isLocal(p *plan) bool {
	j := newJoint()
	j.take(p.actions)
	return len(j.changes)+len(j.restarts)+len(j.kubelets) > 0 && j.onlyUsesAPI()
}

func newJoint() *joint { return &joint{restarts: map[*node]*restart{}, kubelets: map[*node]bool{}} }

func (j *joint) onlyUsesAPI() bool {
	return !slices.ContainsFunc(j.rest, func(a action) bool { return !usesAPI(a) && !newJoint().takeLocal(unwrapped(a)) })
}

// join gives a plan its own actions together with those of some repairs, which are local. It returns the actions that need nothing.
func (c *cluster) join(p *plan, own []action, repairs []*plan) (first []action) {
	j := newJoint()
	j.take(own)
	later := &plan{actions: slices.Clone(j.rest)} // of the plan itself
	for _, r := range repairs {
		j.take(r.actions)
	}
	slices.SortStableFunc(j.changes, func(a, b localChange) int { return cmp.Compare(a.stage, b.stage) })
	p.actions, p.etcdFlags = nil, map[*node][]report.Change{}
	afterStop := map[*node][]action{}
	emit := func(x localChange) {
		switch edit, isEdit := unwrapped(x.action).(editFile); {
		case later.stops(x.node) && isEdit && edit.component == component.Etcd: // the plan starts it with a file of its own
			p.etcdFlags[x.node] = append(p.etcdFlags[x.node], edit.changes...)
		case later.followsStop(x):
			afterStop[x.node] = append(afterStop[x.node], x.action)
		default:
			first = append(first, x.action)
		}
	}
	for _, x := range j.changes { // etcd has no quorum until most members have their certificates
		if x.stage <= renewStage {
			emit(x)
		}
	}
	var waits []action
	for _, n := range c.nodes {
		for _, x := range j.changes {
			if x.node == n && x.stage > renewStage {
				emit(x)
			}
		}
		first, waits = append(first, j.restartOn(n, later)...), append(waits, j.waitsOn(n, later)...)
		if c.hasQuorumNow() { // one node at a time keeps it
			first, waits = append(first, waits...), nil
		}
	}
	p.actions = slices.Concat(first, waits)
	for i, a := range j.rest {
		if i >= len(later.actions) && slices.ContainsFunc(p.actions, func(b action) bool { return reflect.DeepEqual(a, b) }) {
			continue
		}
		p.actions = append(p.actions, a)
		if stopped, ok := a.(stop); ok {
			p.actions = append(p.actions, afterStop[stopped.node]...)
		}
	}
	return first
}

func (c *cluster) hasQuorumNow() bool {
	return c.etcd == nil || c.etcd.Sum().Alive >= c.etcd.Sum().Quorum
}

// followsStop reports a change that must wait until the plan has taken a node's manifests away.
func (p *plan) followsStop(x localChange) bool {
	stopped := slices.Index(p.actions, action(stop{x.node}))
	switch {
	case stopped < 0:
		return false
	case x.stage == renewStage: // etcd reads its certificates again by itself, and would serve the data that is given up
		return !slices.ContainsFunc(ofType[saveSnapshot](p.actions[:stopped]), func(s saveSnapshot) bool { return s.member == x.node })
	}
	// A kubelet that is down would start etcd on the wrong data.
	return repairsKubelet(unwrapped(x.action)) && x.node.is(component.Kubelet, health.Down, health.Failing)
}

func repairsKubelet(a action) bool {
	switch a := a.(type) {
	case swapOff, writeKubeletConfig, reissueKubelet:
		return true
	case startService:
		return a.component == component.Kubelet
	case editFile:
		return a.component == component.Kubelet
	case rewrite:
		return a.component == component.Kubelet
	}
	return false
}

// restartOn is the one restart of a node. It leaves out what the rest of the plan restarts anyway.
func (j *joint) restartOn(n *node, later *plan) []action {
	if later.stops(n) || slices.Contains(later.actions, action(stopClients{n})) {
		return nil
	}
	if r := j.restarts[n]; r != nil {
		ordered := slices.DeleteFunc(slices.Clone(podOrder), func(c report.ComponentName) bool { return !slices.Contains(r.components, c) })
		if len(ordered) > 0 || r.changed != nil && !j.kubelets[n] {
			return []action{ahead{restart{n, ordered, r.changed}}}
		}
	}
	if j.kubelets[n] {
		return []action{retryKubelet{n}}
	}
	return nil
}

// waitsOn waits for a node's components from the bottom. If the rest of the plan repairs etcd, only that etcd answers can be waited for.
func (j *joint) waitsOn(n *node, later *plan) (waits []action) {
	if !j.onlyUsesAPI() {
		if r := j.restarts[n]; r != nil && slices.Contains(r.components, component.Etcd) && !later.stops(n) {
			return []action{awaitAnswer{n}}
		}
		return nil
	}
	for _, c := range podOrder {
		// An object that the rest of the plan changes may keep a controller from working.
		isController := c == component.ControllerManager || c == component.Scheduler
		if slices.Contains(j.waits, await{n, c}) && (!isController || j.changed(n, c) && len(later.actions) == 0) {
			waits = append(waits, await{n, c})
		}
	}
	return waits
}

// changed reports an edit of a component's files on a node.
func (j *joint) changed(n *node, c report.ComponentName) bool {
	return slices.ContainsFunc(j.changes, func(x localChange) bool {
		return (&plan{actions: []action{x.action}}).restarts(n, c)
	})
}
