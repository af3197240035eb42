package recovery

import (
	"slices"
	"strings"

	"coldplane/analyze/quorum"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// joining are the reasons that a member which was added and cannot start shows as.
var joining = []report.Reason{reason.MemberMismatch, reason.MemberNotStarted, reason.DataDirEmpty, reason.MembersDown}

// machineOf returns the collected node whose etcd is configured with a member's peer URLs, or nil.
func (c *cluster) machineOf(m *quorum.Member) *node {
	return c.first(func(n *node) bool {
		urls := n.etcdSetting("initial-advertise-peer-urls")
		return urls != "" && sameItems(urls, strings.Join(m.PeerURLs, ","))
	})
}

// sameItems reports whether two lists with commas differ in their order at most.
func sameItems(a, b string) bool {
	return slices.Equal(slices.Sorted(strings.SplitSeq(a, ",")), slices.Sorted(strings.SplitSeq(b, ",")))
}

// peersWithout are the entries of --initial-cluster for all members but some. ok is false if one has no name.
func (c *cluster) peersWithout(except ...*quorum.Member) (peers []peer, ok bool) {
	for _, m := range c.etcd.Members {
		if m.Ghost || slices.Contains(except, m) {
			continue
		}
		if m.Name == "" {
			return nil, false
		}
		peers = append(peers, peer{m.Name, m.PeerURLs})
	}
	return peers, true
}

// joinMember corrects the flags of a member that was added and has never started. It needs no
// quorum, which a cluster of one has lost when it added the second.
//
// A member that did start and has lost its data cannot be corrected: the leader counts on entries
// that it no longer has.
func joinMember(c *cluster, root *report.Finding) *plan {
	if !c.Kubeadm {
		return nil
	}
	if c.etcd == nil || !slices.ContainsFunc(c.etcd.Members, func(m *quorum.Member) bool { return m.ID != 0 }) {
		if n := c.where(root); n != nil && n.etcdFile() != "" && root.Reason == reason.MemberMismatch {
			return c.withoutMemberList()
		}
		return nil
	}
	i := slices.IndexFunc(c.etcd.Members, func(m *quorum.Member) bool { return !m.Ghost && m.NeverStarted() && m.Life != quorum.Alive })
	if i < 0 {
		return nil
	}
	m := c.etcd.Members[i]
	n := c.machineOf(m)
	if about := c.memberOf(root); about != m && (about != nil || root.Component == component.Etcd && c.where(root) != n) {
		return nil
	}
	if n == nil {
		if o := c.objects.Of(m); o != nil && o.ControlPlane && c.node(o.Name).files == nil {
			return withoutNodes([]*node{c.node(o.Name)}, msg.Text("Its etcd flags and log show whether the member can be corrected or must be removed."))
		}
		return nil
	}
	peers, named := c.peersWithout(m)
	own, ok := n.peer()
	if d := n.dirs.At(n.dataDir()); !named || !ok || d != nil && d.Segments() > 0 || // with a write-ahead log, etcd ignores these flags
		slices.ContainsFunc(peers, func(p peer) bool { return p.name == own.name }) {
		return nil
	}
	var changes []report.Change
	for _, x := range []report.Change{set("initial-cluster", initialCluster(append(peers, own))), set("initial-cluster-state", "existing")} {
		if x.Path = n.etcdFile(); !sameItems(n.etcdSetting(x.Flag), x.Value) {
			changes = append(changes, x)
		}
	}
	if len(changes) == 0 {
		return nil
	}
	p := &plan{title: msg.Sprintf("Correct --%s on %s, so that its etcd member can join", changes[0].Flag, n.name),
		actions: []action{editFile{n, component.Etcd, changes}}}
	if m.Learner {
		via := c.healthyMember([]*node{n})
		if via == nil {
			return nil
		}
		p.actions = append(p.actions, promote{via, m})
	}
	p.actions = append(p.actions, await{n, component.Etcd})
	if n.pod(component.APIServer) != nil {
		p.actions = append(p.actions, restart{node: n, components: []report.ComponentName{component.APIServer}}) // it has been crashing, and would wait for its back-off
	}
	p.fixes = slices.DeleteFunc(c.findings(joining...), func(f *report.Finding) bool { return c.memberOf(f) != m && f.Node != n.name })
	return p
}
