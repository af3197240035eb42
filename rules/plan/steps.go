package plan

import (
	"fmt"
	"slices"

	"coldplane/analyze/releases"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/recipe"
)

const (
	asAdmin        = "export KUBECONFIG=/etc/kubernetes/admin.conf"
	restartKubelet = "systemctl daemon-reload && systemctl restart kubelet"
	etcdHealthy    = "etcdctl endpoint health --cluster"
	// listedWorkers is how many workers get steps of their own.
	listedWorkers = 3
)

// A leg is one minor of the way; the last one ends at the target.
type leg struct {
	minor    int
	least    releases.Version // what has come this far runs it or a newer one
	packages string           // version as packages are asked for
	apply    string           // argument of kubeadm upgrade apply
	title    string
}

func (p *planner) legTo(minor int) leg {
	if minor == p.target.Minor && (!p.plan.LatestPatch || minor == p.from.Minor) {
		v := p.target.String()
		return leg{minor, p.target, v, "v" + v, "v" + v}
	}
	return leg{minor, releases.Version{Major: 1, Minor: minor}, fmt.Sprintf("1.%d", minor), `"$(kubeadm version -o short)"`, fmt.Sprintf("v1.%d.x (latest patch)", minor)}
}

// done reports whether something is known to have come this far already.
func (l leg) done(v releases.Version) bool { return !v.IsZero() && !v.Less(l.least) }

// A checklist is the steps of one leg.
type checklist struct {
	*planner
	leg
	steps []report.PlanStep
}

func (c *checklist) add(node string, text msg.Text, commands ...string) {
	c.steps = append(c.steps, report.PlanStep{Node: node, Text: c.e.Render(text), Command: c.script(commands...)})
}

// nodeSteps take every node to one minor: control plane first, one at a time.
func (p *planner) nodeSteps(l leg) []report.PlanStep {
	c := &checklist{planner: p, leg: l}
	if command := p.pkgs.source(l.minor); command != "" {
		c.add("", msg.Sprintf("Switch every node to the package repository for 1.%d. Each minor version has its own repository.", l.minor), command)
	}
	c.controlPlane()
	workers := slices.DeleteFunc(slices.Clone(p.workers), func(m *machine) bool { return l.done(m.kubelet) })
	if len(workers) <= listedWorkers {
		for _, m := range workers {
			c.worker(m)
		}
	} else {
		c.worker(workers[0])
		c.add("", msg.Sentences(msg.Sprintf("Repeat the last three steps for the other workers, a few at a time: %s.", msg.List(names(workers[1:]), 10)), c.crio(workers[1:]...)))
	}
	c.add("", msg.Text("Check that every node is Ready on the new version and all kube-system pods are running before you continue."),
		asAdmin, "kubectl wait --for=condition=Ready nodes -l kubernetes.io/hostname --timeout=5m",
		"kubectl -n kube-system wait --for=condition=Ready pods --field-selector 'status.phase!=Succeeded,status.phase!=Failed' --timeout=5m",
		"kubectl get nodes -o wide", fmt.Sprintf("! kubectl get nodes --no-headers | grep -vF ' v1.%d.'", l.minor))
	return c.steps
}

func (c *checklist) controlPlane() {
	// An upgrade that was begun goes on: where a node has the new version, the others follow it.
	applied := slices.ContainsFunc(c.control, func(m *machine) bool { return c.done(m.apiServer) })
	if c.cfg != nil {
		v, ok := releases.Parse(c.cfg.KubernetesVersion)
		applied = applied && ok && c.done(v)
	}
	var previous, members string // what to wait for
	if c.local {
		members = waitFor(etcdHealthy)
	}
	for _, m := range c.control {
		flag, why := c.kubeadmFlags(m, c.minor)
		switch kubeadm := c.install("kubeadm"); {
		case c.done(m.apiServer):
		case !applied:
			c.add(m.name, msg.Sentences(msg.Sprintf("Install kubeadm 1.%d, review its upgrade plan, then apply it.", c.minor), why), kubeadm, "kubeadm upgrade plan "+c.apply, "kubeadm upgrade apply "+c.apply+flag)
			applied = true
		default:
			c.add(m.name, msg.Sentences(msg.Sprintf("Wait until the previous node is Ready and every etcd member is healthy. Then install kubeadm 1.%d and upgrade this node.", c.minor), why),
				asAdmin, previous, members, kubeadm, "kubeadm upgrade node"+flag)
		}
		previous = ready(m, "")
		if !c.done(m.kubelet) {
			c.add(m.name, msg.Sentences(msg.Sprintf("Drain the node and upgrade its kubelet and kubectl to 1.%d. Draining deletes the data in emptyDir volumes.", c.minor), c.crio(m)),
				asAdmin, drain(m), c.install("kubelet", "kubectl"), restartKubelet)
			c.add(m.name, msg.Text("Wait until the node is Ready on the new version. Then allow pods on it again."), c.uncordon(m)...)
		}
	}
}

func (c *checklist) worker(m *machine) {
	admin := ""
	if len(c.control) > 0 {
		admin = c.control[0].name
	}
	flag, why := c.kubeadmFlags(m, c.minor)
	c.add(admin, msg.Sprintf("Drain the worker %s. Draining deletes the data in emptyDir volumes.", m.name), asAdmin, drain(m))
	c.add(m.name, msg.Sentences(msg.Sprintf("Upgrade kubeadm, the kubelet and kubectl to 1.%d.", c.minor), why, c.crio(m)),
		c.install("kubeadm"), "kubeadm upgrade node"+flag, c.install("kubelet", "kubectl"), restartKubelet)
	c.add(admin, msg.Sprintf("Wait until %s is Ready on the new version. Then allow pods on it again.", m.name), c.uncordon(m)...)
}

// crio asks for the CRI-O of this minor version on the nodes that have an older one. It has
// no command, because the input does not show where the package comes from.
func (c *checklist) crio(nodes ...*machine) msg.Text {
	behind := slices.DeleteFunc(slices.Clone(nodes), func(m *machine) bool { return m.crio.IsZero() || m.crio.Minor >= c.minor })
	if len(behind) == 0 {
		return ""
	}
	return msg.Sprintf("Before you uncordon %s, also upgrade CRI-O there to 1.%d and restart it. Its minor version goes with that of Kubernetes.", msg.List(names(behind), 10), c.minor)
}

func drain(m *machine) string {
	return "kubectl drain " + recipe.Object(m.name) + " --ignore-daemonsets --delete-emptydir-data --timeout=15m"
}

func (c *checklist) uncordon(m *machine) []string {
	return []string{asAdmin, ready(m, c.pattern()), "kubectl uncordon " + recipe.Object(m.name)}
}

// install installs packages. Where that is left to the reader, the step stops until it is done.
func (c *checklist) install(names ...string) string {
	command := c.pkgs.get(c.packages, names...)
	if c.pkgs.install != "" {
		return command
	}
	version := map[string]string{"kubeadm": "kubeadm version -o short", "kubelet": "kubelet --version"}[names[0]]
	return fmt.Sprintf("%s\n{ %s | grep -E '%s' || { echo 'STOP: install %s %s, then repeat this step' >&2; false; }; }", command, version, c.pattern(), names[0], c.packages)
}

// kubeadmFlags returns the flags that kubeadm upgrade of a minor version needs on a node, and why.
// A node that was not collected is taken to have the cgroups of those that were.
func (p *planner) kubeadmFlags(m *machine, minor int) (flags string, why msg.Text) {
	n := m.flags
	if n.Refused(minor) {
		why = msg.Text("The host uses cgroup v1, which kubeadm's SystemVerification rejects.")
	} else if !m.collected && slices.ContainsFunc(slices.Concat(p.control, p.workers), func(o *machine) bool { return o.flags.Refused(minor) }) {
		n.CgroupV1, why = true, msg.Text("kubeadm's SystemVerification rejects cgroup v1, which other nodes use. Omit the flag if this host has cgroup v2.")
	}
	if n.Patches != "" {
		why = msg.Sentences(why, msg.Text("The audit assumes that the patches are applied."))
	}
	return n.For(minor), why
}
