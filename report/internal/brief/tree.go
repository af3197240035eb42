package brief

import (
	"slices"

	"coldplane/report"
	"coldplane/report/words"
)

// A Node is a finding of the causal chain, with what follows from it directly.
type Node struct {
	Finding *report.Finding
	Effects []*Node
	Link    report.ChainLink
}

// Tree returns the causal chain as a tree, or nil if the report has none. A link that names no
// earlier one as its cause hangs below the last that explains it, else below the root.
func Tree(r *report.Report) *Node {
	var nodes []*Node
	for _, link := range r.Verdict.Chain {
		f := r.Find(link.Finding)
		if f == nil {
			continue
		}
		node, parent := &Node{Finding: f, Link: link}, 0
		for i, n := range nodes {
			if n.Finding.ID == link.Cause || link.Cause == "" && slices.Contains(f.ExplainedBy, n.Finding.ID) {
				parent = i
			}
		}
		if len(nodes) > 0 {
			nodes[parent].Effects = append(nodes[parent].Effects, node)
		}
		nodes = append(nodes, node)
	}
	if len(nodes) == 0 {
		return nil
	}
	return nodes[0]
}

// Grounds says how the root is known, or that an effect follows.
func (n *Node) Grounds(say *words.Words) string {
	if n.Link.Cause == "" {
		return say.Grounds(n.Link.Grounds)
	}
	return Link(n.Link.Grounds, say)
}

// Link says how an effect is known to follow from its cause; "" for a report that does not say.
func Link(grounds report.Grounds, say *words.Words) string {
	return map[report.Grounds]string{report.GroundsNamed: say.T("Its error points to that cause."), report.GroundsMeasured: say.T("A measurement ties it to that cause."),
		report.GroundsNecessary: say.T("That cause always has this effect.")}[grounds]
}
