package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/quorum"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/need"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const works = runbook.Works

// verify ends a plan with a check of what users notice. A Lease that is renewed shows that its holder
// works, that the API answers at the address that clients use, and that etcd accepts writes.
func (s *script) verify(actions []action) {
	at := s.where(s.root())
	from := at
	if reset := s.root().Reason == reason.ControlPlaneReset; reset || !slices.Contains(s.controlPlanes(), from) {
		from = s.admin()
	}
	if s.root().Reason == reason.NodeLeftOver {
		at = nil
	}
	var calm runbook.Step
	for _, a := range ofType[awaitCalm](actions) {
		if from != nil && from.member != nil { // every member grows alike
			a.member = from
		}
		if s.Kubeadm && s.awaitCalm(a) && from != nil && s.steps[len(s.steps)-1].Node == from.name {
			calm, s.steps = s.steps[len(s.steps)-1], s.steps[:len(s.steps)-1]
		}
	}
	if from == nil || at != nil && at.pasted && !slices.ContainsFunc(actions, changesEtcd) { // the evidence has no node with credentials for the API
		return
	}
	conditions := append([]string{"api get --raw /readyz >/dev/null"}, s.onRepairedNodes(at, from, actions)...)
	for _, c := range []report.ComponentName{component.ControllerManager, component.Scheduler} {
		if s.electsLeader(c) {
			conditions = append(conditions, "renewed kube-system "+string(c))
		}
	}
	if name := s.registeredAs(at); name != "" {
		conditions = append(conditions, "renewed kube-node-lease "+name)
		if s.Kubeadm && slices.ContainsFunc(s.needs(at, component.Kubelet), func(x *need.Need) bool { return x.Target == need.MirrorPods }) && s.podSuffix(at) != "" {
			var pods []string
			for _, c := range at.components() {
				pods = append(pods, string(c)+"-"+name)
			}
			conditions = append(conditions, "api -n kube-system get pod "+strings.Join(pods, " ")+" >/dev/null")
		}
	}
	if s.root().Component == component.Extensions {
		conditions = append(conditions, "api api-resources >/dev/null")
	}
	plain, role := prints(s.at(from).Kubectl()+" get --raw /readyz", "ok"), runbook.Summary
	if outcome := s.outcome(); outcome != "" {
		conditions, plain, role = append(conditions, "api"+outcome+" >/dev/null"), s.seeOutcome(from), runbook.Work
	}
	if len(conditions) > 1 && s.last().Check.Command == s.Kubectl()+" get --raw /readyz" { // it has just been checked
		conditions = conditions[1:]
	}
	text := msg.Text("Check that the control plane works again.")
	if same := s.sameCluster(actions); same != "" {
		conditions, text = append(conditions, same), msg.Text("Check that the control plane works again, and that it has the data of this cluster.")
	}
	if calm.Check.Command != "" {
		conditions, text = append(conditions, calm.Check.Command), msg.Sentences(text, calm.Text)
	}
	s.add(from, text, holds(conditions, works).Until(kubeletWait, "the API and the controllers behind it").SeenBy(plain),
		append(calm.Commands, `api() { `+s.at(from).Kubectl()+` --request-timeout=15s "$@"; }`)...)
	s.as(role)
}

// onRepairedNodes are the conditions that the node with the fault, which may be nil, and those that the plan has stopped or is to repair work themselves.
// The other nodes of a cluster would answer for them.
func (s *script) onRepairedNodes(at, from *node, actions []action) (conditions []string) {
	if !s.Kubeadm || len(s.controlPlanes()) < 2 {
		return nil
	}
	for _, n := range s.controlPlanes() {
		if n != at && !slices.Contains(actions, action(resume{n})) && !s.meansToRepair(n) {
			continue
		}
		if server := ownServer(n); server != "" { // it is ready only with its etcd
			conditions = append(conditions, "api"+server+" get --raw /readyz >/dev/null")
		}
		if name := s.registeredAs(n); n != at && name != "" {
			conditions = append(conditions, "renewed kube-node-lease "+name)
		}
	}
	for _, c := range []report.ComponentName{component.ControllerManager, component.Scheduler} {
		if at == from && at.pod(c) != nil && (s.root().Component == c || at.is(c, health.Down, health.Failing) && !s.hasOwnFault(at, c)) {
			conditions = append(conditions, kubeadmScript{s}.probe(at, c).Command+" >/dev/null")
		}
	}
	return conditions
}

// meansToRepair reports a node with grave failures, all of which the plan fixes or are effects of what it fixes.
func (s *script) meansToRepair(n *node) bool {
	failures := slices.DeleteFunc(s.grave(), func(f *report.Finding) bool { return f.Node != n.name })
	leaves := slices.ContainsFunc(ofType[removeMember](s.plan.actions), func(a removeMember) bool { return a.gone == n.member })
	return n.pods.ControlPlane() && !leaves && len(failures) > 0 && !slices.ContainsFunc(failures, func(f *report.Finding) bool { return !s.covers(s.plan, f) })
}

// electsLeader reports whether a component holds the Lease of its own name.
func (c *cluster) electsLeader(name report.ComponentName) bool {
	if c.Is(distro.K3s) { // it elects no leader on SQLite, and its flags are in no manifest
		return false
	}
	return c.first(func(n *node) bool {
		if n.pod(name) == nil {
			return false
		}
		return slices.ContainsFunc(c.settings(n, name).Settings, func(s *config.Setting) bool {
			off := (s.Name == "leader-elect" || s.Name == "leaderElect") && strings.EqualFold(s.Value, "false")
			return off || slices.Contains([]string{"leader-elect-resource-name", "leader-elect-resource-namespace", "resourceName", "resourceNamespace"}, s.Name)
		})
	}) == nil
}

// registeredAs is the name of the Node object of a node, which may be nil. It is "" if that is not known.
func (c *cluster) registeredAs(n *node) string {
	if n == nil || c.root().Reason == reason.ControlPlaneReset {
		return ""
	}
	if c.root().Reason == reason.NodeDeleted {
		return n.name
	}
	if d, renamed := c.root().Defect.(defect.Renamed); renamed && c.where(c.root()) == n && shell.Object(d.Was) == d.Was {
		return d.Was
	}
	if shell.Object(n.name) == n.name && c.isNode(n.name) {
		return n.name
	}
	return c.podSuffix(n)
}

// isNode reports that the cluster has a Node of a name.
func (c *cluster) isNode(name string) bool {
	return c.objects != nil && slices.ContainsFunc(c.objects.List, func(o quorum.NodeObject) bool { return o.Name == name })
}

// sameCluster is the condition that etcd has not started empty, "" for a plan that is not about etcd.
// An API server creates kube-system in an empty etcd.
func (c *cluster) sameCluster(actions []action) string {
	root := c.root()
	if root.Component != component.Etcd && root.Component != component.EtcdCluster && !slices.ContainsFunc(actions, changesEtcd) {
		return ""
	}
	get := func(field string) string {
		return "$(api get namespace kube-system -o jsonpath='{.metadata." + field + "}')"
	}
	for _, a := range ofType[useData](actions) {
		if a.from.Cluster != "" {
			return `test "` + get("uid") + `" = ` + shell.Quote(a.from.Cluster)
		}
	}
	replacesData := slices.ContainsFunc(actions, func(a action) bool {
		switch a.(type) {
		case useData, mountData, restore, useStaged, restoreOwn, rescue, rejoin:
			return true

		}
		return false
	})
	// Data that the plan replaces may be that of an empty start, and have another UID.
	if id, _ := report.Fact[report.Cluster](c.report, report.FactCluster); !replacesData && len(id.UIDs) == 1 {
		return `test "` + get("uid") + `" = ` + shell.Quote(id.UIDs[0])
	}
	if began := cmp.Or(root.ObservedAt, c.report.AsOf); began != nil {
		return "created=" + get("creationTimestamp") + " && [[ $created < " + began.UTC().Format(time.RFC3339) + " ]]"
	}
	return ""
}
