package pki

import (
	"slices"
	"strings"

	"coldplane/analyze"
	creds "coldplane/analyze/pki"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// ofAnotherRole returns the one CA among those of a role that a flag takes from the file of its node's cluster CA,
// while no other node does. The flag is wrong then, and no CA file is. It returns nil if there is no such CA.
func ofAnotherRole(cl *creds.Cluster, all []*creds.CA) *creds.CA {
	borrowed := slices.DeleteFunc(slices.Clone(all), func(a *creds.CA) bool {
		own := cl.Node(a.Node).CA(creds.ClusterCA)
		return a.Role == creds.ClusterCA || own == nil || own.Source.Path != a.Source.Path || a.Use.Ref.IsZero()
	})
	if len(borrowed) != 1 || slices.ContainsFunc(all, func(a *creds.CA) bool { return a != borrowed[0] && a.Shares(borrowed[0]) }) {
		return nil
	}
	return borrowed[0]
}

// wrongCAFile is the finding about that flag.
func wrongCAFile(what msg.Text, sev report.Severity, wrong *creds.CA, all []*creds.CA) analyze.Finding {
	right := all[slices.IndexFunc(all, func(a *creds.CA) bool { return a != wrong })]
	flag, _, _ := strings.Cut(wrong.Use.Flag, "=")
	return analyze.Finding{
		Node: wrong.Node, Subject: what.String(), Severity: sev, Component: component.Named(wrong.Use.Process),
		Text: msg.Sprintf("%s names %s, which is the cluster CA and not the %s. On %s, the %s is %s.", flag, wrong.Source.Path, what, right.Node.Name, what, describe(right)),
		Evidence: []analyze.Evidence{analyze.See(wrong.Use.Ref, wrong.Use.Flag), analyze.Expect(right.Source.Ref, describe(right).String()),
			analyze.Context(wrong.Source.Ref, describe(wrong).String())},
		Args:   report.Args{Flag: strings.TrimLeft(flag, "-")},
		Defect: defect.Misconfigured{Edit: msg.Sprintf("Set %s to this node's copy of %s from %s. Change no CA file.", flag, right.Source.Path, right.Node.Name)},
	}
}
