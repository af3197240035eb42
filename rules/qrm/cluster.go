package qrm

import (
	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// live tells clusters of running or stopped members from those that only a
// saved snapshot knows.
func live(c *quorum.Cluster) bool {
	for _, s := range c.Sources {
		if !s.Snapshot {
			return true
		}
	}
	return len(c.Sources) == 0
}

// subject names a cluster in findings: the only one needs no id.
func subject(v *quorum.View, c *quorum.Cluster, what string) string {
	n := 0
	for _, x := range v.Clusters {
		if live(x) {
			n++
		}
	}
	if n < 2 || c.ID == 0 {
		return what
	}
	return what + " of cluster " + quorum.ID(c.ID)
}

// claims is the evidence of what sources say of a member: one of each kind and
// node, the deciding source first.
func claims(m *quorum.Member) []analyze.Evidence {
	var out []analyze.Evidence
	seen := map[string]bool{}
	for _, x := range m.Claims {
		if seen[x.Ref.Path] || len(out) >= 8 {
			continue
		}
		seen[x.Ref.Path] = true
		out = append(out, analyze.Context(x.Ref, string(x.Source.Kind)+": "+x.Text))
	}
	return out
}

// proofs is the evidence of a member's life, at most three of it.
func proofs(m *quorum.Member) []analyze.Evidence {
	var out []analyze.Evidence
	for _, p := range m.Proofs {
		if p.Life == m.Life && len(out) < 3 {
			out = append(out, analyze.Context(p.Ref, p.Text))
		}
	}
	return out
}

// nodeName names one of several nodes in a message.
func nodeName(n *bundle.Node) msg.Text {
	if n == nil || n.Name == "" {
		return msg.Text("an unnamed node")
	}
	return msg.Plain(n.Name)
}

// nodeKey names a node in a subject. Baselines match on it.
func nodeKey(n *bundle.Node) string {
	if n == nil || n.Name == "" {
		return "the cluster's files"
	}
	return n.Name
}
