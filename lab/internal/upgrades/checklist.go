package upgrades

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"coldplane/lab/internal/node"
)

var (
	// readyNode finds the node that a step's text says to wait for.
	readyNode = regexp.MustCompile(`^Wait until (the previous node|the node|\S+) is Ready`)
	// stuckPod finds the namespace in kubectl's two complaints about a pod that it could not evict.
	stuckPod = regexp.MustCompile(`evicting pods/"[^"]+" -n "([^"]+)"|(?:declare no controller[^:]*:|,) ([a-z0-9-]+)/[a-z0-9.-]+`)
)

// follow upgrades the cluster by the printed checklist, and records how that went.
func (t trial) follow(ctx context.Context, a audit, r *record) {
	steps := a.Plan.First
	for _, stage := range a.Plan.Stages {
		steps = append(steps, stage.Steps...)
	}
	for _, s := range steps {
		if r.Failure = t.do(ctx, s, r); r.Failure != "" {
			break
		}
	}
	for _, n := range t.cluster.Nodes {
		if r.Failure == "" && t.until(ctx, n, patience, "upgraded "+r.Target) != nil {
			r.Failure = "broken afterwards"
		}
	}
	if r.Failure == "" && t.until(ctx, t.cluster.Workers[0], patience, "as_user get node $HOSTNAME | grep -E ' Ready .* "+r.Target+"' && applications_work") != nil {
		r.Failure = "applications broken afterwards"
	}
	if r.Failure != "" { // for the transcript
		_ = t.onEach(ctx, "{ journalctl -n 5 -u kubelet; tail -n 2 /var/log/pods/*-${HOSTNAME}_*/*/*.log; } | cut -c-400")
	}
}

// do takes one step as an operator would, and returns how it failed, or "".
func (t trial) do(ctx context.Context, s planStep, r *record) (failure string) {
	nodes := []*node.Node{t.cluster.Node(cmp.Or(s.Node, "cp1"))}
	if strings.HasPrefix(s.Text, "Switch every node") {
		nodes = slices.Concat(t.cluster.Nodes, t.cluster.Workers)
	}
	if strings.HasPrefix(s.Text, "Check that every node is Ready") {
		return "" // it would wait for the Nodes without a machine; follow checks all others
	}
	if m := readyNode.FindStringSubmatch(s.Text); m != nil && nodes[0] != nil {
		name := map[string]string{"the previous node": r.upgraded, "the node": s.Node}[m[1]]
		if name = cmp.Or(name, m[1]); t.cluster.Node(name) == nil {
			return "" // a Node without a machine
		}
		if t.until(ctx, t.cluster.Nodes[0], patience, fmt.Sprintf("kubectl get node %s | grep -E ' Ready.* %s' && works", name, r.Target)) != nil {
			return name + " did not come back"
		}
		r.upgraded = name
	}
	for _, n := range nodes {
		if n == nil || s.Command == "" || strings.Contains(s.Command, " edit ") || strings.Contains(s.Text, "etcd.local.imageTag") {
			continue // a Node without a machine, or a new patch of etcd, which the lab does not have
		}
		out, err := t.run(ctx, n, "as_operator\n"+s.Command)
		for _, m := range stuckPod.FindAllStringSubmatch(out, -1) {
			if namespace := m[1] + m[2]; strings.Contains(out, "the drain is stuck") && !slices.Contains(r.Stuck, namespace) {
				r.Stuck = append(r.Stuck, namespace)
			}
		}
		if strings.Contains(out, "the drain is stuck") && len(r.Stuck) == 0 {
			return "a drain failed on " + n.Name
		} else if err != nil {
			return "a step failed on " + n.Name
		}
	}
	return ""
}
