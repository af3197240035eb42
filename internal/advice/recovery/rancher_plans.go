package recovery

import (
	"slices"
	"strings"

	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// renewOnRancher rotates the certificates of the servers, and then restarts the agents.
func renewOnRancher(c *cluster, root *report.Finding) *plan {
	renewable := func(f *report.Finding) bool {
		n, asOf := c.where(f), c.report.AsOf
		early := f.Reason == reason.CertificateExpired && asOf != nil && f.Args.Expires.After(*asOf) // the clock is wrong
		if n == nil || early {
			return false
		}
		// Older releases leave the serving certificates in tls/kube-* to their components.
		return strings.HasPrefix(f.Args.Path, c.at(n).DataDir+"/") && !strings.HasPrefix(f.Args.Path, c.at(n).PKIDir+"/kube-")
	}
	if !renewable(root) || len(c.findings(reason.CAExpired, reason.CADiffers, reason.ClockWrong)) > 0 {
		return nil
	}
	p := &plan{fixes: slices.DeleteFunc(c.findings(expiry...), func(f *report.Finding) bool { return !renewable(f) })}
	due := func(n *node) bool {
		return c.where(root) == n || slices.ContainsFunc(p.fixes, func(f *report.Finding) bool { return c.where(f) == n })
	}
	var servers []*node
	if slices.ContainsFunc(c.controlPlanes(), due) { // certificates that were issued together expire together, also on nodes that were not collected
		servers = slices.DeleteFunc(c.controlPlanes(), func(n *node) bool { return !due(n) && n.files != nil })
	}
	slices.SortStableFunc(servers, func(a, b *node) int { // those that work keep their quorum meanwhile
		return rank(c.etcdCertificateExpired(b)) - rank(c.etcdCertificateExpired(a))
	})
	nodes := slices.Concat(servers, c.filter(func(n *node) bool { return due(n) && c.isAgent(n) }))
	for _, n := range nodes {
		p.actions = append(p.actions, renew{node: n})
	}
	p.title = msg.Sprintf("Renew the certificates on %s and restart the control plane", names(nodes))
	if len(servers) == 0 {
		p.title = msg.Sprintf("Restart the agent on %s to renew its certificates", names(nodes))
	}
	return p
}

// etcdCertificateExpired reports whether a server's etcd has an expired certificate. One that was
// not collected is taken to be like any that was.
func (c *cluster) etcdCertificateExpired(n *node) bool {
	return slices.ContainsFunc(c.findings(reason.CertificateExpired), func(f *report.Finding) bool {
		on := c.where(f)
		return on != nil && (on == n || n.files == nil) && strings.HasPrefix(f.Args.Path, c.at(on).PKIDir+"/etcd/")
	})
}

// startOnRancher starts every stopped server, because one alone may have no quorum.
func startOnRancher(c *cluster, root *report.Finding) *plan {
	first := c.where(root)
	unit := c.at(first).Unit(component.Server)
	p := &plan{}
	var nodes []*node
	for _, f := range append([]*report.Finding{root}, c.findings()...) {
		n := c.where(f)
		if n == nil || strings.TrimSuffix(f.Args.StoppedUnit, ".service") != unit || c.isAgent(n) != c.isAgent(first) {
			continue
		}
		if p.fixes = append(p.fixes, f); !slices.Contains(nodes, n) {
			nodes, p.actions = append(nodes, n), append(p.actions, startService{node: n, component: component.Server})
		}
	}
	if !slices.Contains(p.fixes, root) {
		return nil
	}
	p.title = msg.Sprintf("Start %s on %s", unit, names(nodes))
	return p
}

// leftOthers reports a server that started empty, and whose old cluster may have had members that still run.
func (c *cluster) leftOthers(root *report.Finding) bool {
	empty, _ := root.Defect.(defect.DataDirEmpty)
	n := c.where(root)
	if !c.Rancher() || n == nil {
		return false
	}
	if empty.Moved == "" || n.dirs.At(empty.Moved) == nil {
		return empty.Started // its new cluster does not tell who was in the old one
	}
	old := n.data.At(empty.Moved).Store
	return old == nil || len(old.Members) > 1
}
