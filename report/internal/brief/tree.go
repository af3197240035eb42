package brief

import (
	"slices"

	"coldplane/report"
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
