package correlate

import (
	"cmp"
	"net"
	"slices"

	"coldplane/internal/model/component"
	"coldplane/report"
)

// A party is a component on a node, or on any if the node is "".
type party struct {
	node      string
	component report.ComponentName
}

func partyOf(f *report.Finding) party { return party{f.Node, f.Component} }

// is reports the same program: a Node stands for its kubelet.
func (p party) is(o party) bool {
	kubelet := func(c report.ComponentName) bool { return c == component.Node || c == component.Kubelet }
	return (p.component == o.component || kubelet(p.component) && kubelet(o.component)) && !differ(p.node, o.node)
}

// A walk follows the needs of a report from a failure down to what provides them.
type walk []report.Need

// causes reports whether a finding names the cause of an unmet need.
func (w walk) causes(f *report.Finding) bool {
	return f.ID != "" && slices.ContainsFunc(w, func(n report.Need) bool { return n.Cause == f.ID })
}

// slows reports whether a is a bottleneck of something that b's component needs. A connection to it is met all the same.
func (w walk) slows(a, b *report.Finding) bool {
	return slices.ContainsFunc(w, func(n report.Need) bool { return n.Kind == report.NeedSpeed && n.Cause == a.ID }) && w.leads(a, b, anyNeed)
}

// repeats reports whether b is about a need whose cause a names.
func (w walk) repeats(a, b *report.Finding) bool {
	return slices.ContainsFunc(w, func(n report.Need) bool { return n.Cause == a.ID && slices.Contains(n.Findings, b.ID) })
}

// waits reports whether needs that are seen to be unmet lead from b's component to a.
func (w walk) waits(a, b *report.Finding) bool {
	reached := []party{partyOf(a)}
	has := func(p party) bool { return slices.ContainsFunc(reached, p.is) }
	for grown := true; grown; {
		grown = false
		for _, n := range w {
			waits := n.State == report.NeedUnmet && n.Cause == "" && n.Provider != "" && has(party{n.ProviderNode, n.Provider}) || n.Cause != "" && n.Cause == a.ID
			if p := (party{n.Node, n.Component}); waits && !slices.Contains(reached, p) {
				reached, grown = append(reached, p), true
			}
		}
	}
	return slices.ContainsFunc(reached[1:], partyOf(b).is)
}

// The needs that a walk may pass through.
func anyNeed(report.Need) bool   { return true }
func notMet(n report.Need) bool  { return n.State != report.NeedMet }
func toStart(n report.Need) bool { return n.Kind == report.NeedStart }

// leads reports whether b's component depends on a's, at any distance, through some kind of needs.
func (w walk) leads(a, b *report.Finding, through func(report.Need) bool) bool {
	goal, from := partyOf(a), partyOf(b)
	if component.Shared(goal.component) {
		goal.node = ""
	}
	host, _, _ := net.SplitHostPort(b.Args.Address)
	remote := host != "" && host != "localhost" && !net.ParseIP(host).IsLoopback()
	if component.SeesAllNodes(from.component) {
		from.node = ""
	}
	reached := []party{from}
	for i := 0; i < len(reached); i++ {
		if i > 0 && reached[i].component == component.Server { // it holds what it depends on
			continue
		}
		for _, n := range w.needsOf(reached[i]) {
			next := party{cmp.Or(n.ProviderNode, reached[i].node), n.Provider}
			if !through(n) {
				continue
			}
			if next.component == goal.component && (!differ(next.node, goal.node) || i == 0 && remote && !toStart(n)) {
				return true
			}
			if !slices.Contains(reached, next) {
				reached = append(reached, next)
			}
		}
	}
	return false
}

// needsOf returns a party's usual needs. Where the evidence shows who provides one and whether it
// is met, that takes its place.
func (w walk) needsOf(p party) (out []report.Need) {
	for _, usual := range component.Needs(p.component) {
		known := len(out)
		for _, n := range w {
			if n.Node == p.node && n.Provider == usual.Provider && p.is(party{n.Node, n.Component}) && n.Kind != report.NeedRequest {
				n.Kind = usual.Kind
				out = append(out, n)
			}
		}
		if len(out) == known {
			out = append(out, usual)
		}
	}
	return out
}

// Upstream reports whether a component is the same as another, or something that it depends on.
func Upstream(c, of report.ComponentName) bool {
	return c == of || walk{}.leads(&report.Finding{Component: c}, &report.Finding{Component: of}, anyNeed)
}
