// Package upgradeflags writes the flags that every kubeadm upgrade needs on a node.
package upgradeflags

import (
	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/patchdir"
)

// A Node is what those flags depend on.
type Node struct {
	Patches  string // the directory; kubeadm does not remember it
	CgroupV1 bool
}

// Of describes the node of a context.
func Of(c *analyze.Ctx) Node {
	n := Node{Patches: patchdir.Of(c.Node()).Path}
	if h, err := host.Machine.Get(c); err == nil {
		n.CgroupV1 = h.CgroupV2 != nil && !*h.CgroupV2
	}
	return n
}

// Refused reports that kubeadm of a minor version rejects the host's cgroups, whatever the kubelet's setting (CHANGELOG-1.35).
func (n Node) Refused(minor int) bool { return n.CgroupV1 && minor >= 35 }

// For returns the flags for kubeadm of a minor version, with a space in front.
func (n Node) For(minor int) (flags string) {
	if n.Patches != "" {
		flags = " --patches " + shell.Quote(n.Patches)
	}
	if n.Refused(minor) {
		flags += " --ignore-preflight-errors=SystemVerification"
	}
	return flags
}
