package upg

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/flagvalue"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
)

// missingFiles is the rule that finds the files that a component lacks.
const missingFiles = "STA202"

// forecast returns what the ordinary rules find after the upgrade. It is empty if they could not run, which leaves the rule open.
func forecast(p *analyze.Pass) *upgraded.Forecast {
	f, err := upgraded.Faults.Try(p, nil)
	if err != nil {
		p.UnknownErr(bundle.KindManifests, p.Node(), err)
		return &upgraded.Forecast{}
	}
	return f
}

// reportedBy names the rule that reports a finding about an upgraded node.
func reportedBy(p *analyze.Pass, f report.Finding) string {
	_, rejected := f.Defect.(defect.Flag)
	switch {
	case f.Rule == "STA203" && strings.HasPrefix(f.Subject, "pod of "):
		return "" // newValues has it
	case f.Rule == "STA203" && strings.HasPrefix(f.Subject, "container of "):
	case f.Rule == missingFiles, f.Rule == "STA203" && f.Reason == reason.InvalidConfigFile && f.Component != component.Kubelet:
		return "UPG303"
	case f.Rule == "STA203" && rejected && !inPatch(p, f.Evidence[0]):
		return "UPG301" // with UPG403, also for the nodes that were not collected
	case f.Rule == "STA203" && slices.ContainsFunc(refusedValues(p), func(r flagvalue.Refusal) bool { return r.Label() == f.Subject }):
		return "UPG301"
	case f.Rule == "NOD104":
		return "UPG503" // also without the kubelet's configuration
	}
	return "UPG305"
}

func inPatch(p *analyze.Pass, e report.Evidence) bool {
	return slices.ContainsFunc(p.Nodes(), func(n *bundle.Node) bool {
		dir := drift.PatchDir(n)
		return n.Name == e.Node && dir != "" && strings.Contains("/"+e.Path, dir+"/")
	})
}

// foretold makes a finding about an upgraded node one of the audit.
func foretold(p *analyze.Pass, f report.Finding, fix ...report.Step) analyze.Finding {
	out := analyze.Finding{Node: nodeNamed(p, f.Node), Subject: f.Subject, Severity: report.Critical, Confidence: f.Confidence, Component: f.Component, Fix: fix,
		Text: msg.Sprintf("After the upgrade: %s", msg.Plain(f.Message))}
	for _, e := range f.Evidence {
		ref := bundle.Ref{Input: e.Input, Node: e.Node, Path: e.Path, Line: e.Line, Pointer: e.Pointer, Offset: e.Offset, Key: e.Key, Rev: e.Revision}
		out.Evidence = append(out.Evidence, analyze.Evidence{Ref: ref, Excerpt: e.Excerpt, Role: e.Role})
	}
	return out
}

// nodeNamed returns a node of the input, or nil.
func nodeNamed(p *analyze.Pass, name string) *bundle.Node {
	for _, n := range p.Nodes() {
		if n.Name == name {
			return n
		}
	}
	return nil
}
