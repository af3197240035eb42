package correlate

import (
	"slices"

	"coldplane/internal/model/component"
	"coldplane/report"
)

// A party is a component on a node, or on any if the node is "".
type party struct {
	node      string
	component name
}

func partyOf(f *report.Finding) party { return party{f.Node, f.Component} }

func (p party) is(o party) bool {
	return programOf(p.component) == programOf(o.component) && !differ(p.node, o.node)
}

// programOf is the component itself, except that a Node stands for its kubelet.
func programOf(c name) name {
	if c == component.Node {
		return component.Kubelet
	}
	return c
}

// A walk follows the unmet needs of a report from a cause to everything that waits for it.
type walk []report.Need

// causes reports whether a finding names the cause of an unmet need.
func (w walk) causes(f *report.Finding) bool {
	return slices.ContainsFunc(w, func(n report.Need) bool { return len(n.Findings) > 0 && n.Findings[0] == f.ID })
}

// repeats reports whether b is about a need whose cause a names.
func (w walk) repeats(a, b *report.Finding) bool {
	return slices.ContainsFunc(w, func(n report.Need) bool {
		return len(n.Findings) > 1 && n.Findings[0] == a.ID && slices.Contains(n.Findings[1:], b.ID)
	})
}

// leads reports whether unmet needs lead from b's component to a, at any distance.
func (w walk) leads(a, b *report.Finding) bool {
	reached := []party{partyOf(a)}
	has := func(p party) bool { return slices.ContainsFunc(reached, p.is) }
	for grown := true; grown; {
		grown = false
		for _, n := range w {
			waits := len(n.Findings) == 0 && n.Provider != "" && has(party{n.ProviderNode, n.Provider}) || len(n.Findings) > 0 && n.Findings[0] == a.ID
			if p := (party{n.Node, n.Component}); waits && !slices.Contains(reached, p) {
				reached, grown = append(reached, p), true
			}
		}
	}
	return slices.ContainsFunc(reached[1:], func(p party) bool { return p.is(partyOf(b)) })
}
