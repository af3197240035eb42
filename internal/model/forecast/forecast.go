// Package forecast says which rules, and which evidence, can judge files that no component has run with yet.
// The audit of an upgrade and the check of a recovery plan both compare such a run with one on the present files.
package forecast

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/report"
)

// Rules selects those that can find a fault in the manifests or in the kubelet's settings.
func Rules(all []*analyze.Rule) []*analyze.Rule {
	return slices.DeleteFunc(slices.Clone(all), func(r *analyze.Rule) bool {
		return r.Symptom || !slices.ContainsFunc([]string{"STA", "NOD", "PKI", "EXT", "ADM401", "DIR101"}, func(id string) bool { return strings.HasPrefix(r.ID, id) })
	})
}

// FromFiles hides the logs and the containers, which tell only of the present. The stored data stays as it is.
func FromFiles() []analyze.Assumption {
	return []analyze.Assumption{logs.OnNode.Unobserved(), cri.OnNode.Unobserved(),
		objects.Any.Unchanged(), objects.Cluster.Unchanged(), etcddb.OnNode.Unchanged(), etcdwal.OnNode.Unchanged(), quorum.Joined.Unchanged()}
}

// IsAmong reports whether some findings have one already, and as grave.
func IsAmong(findings []report.Finding, f report.Finding) bool {
	return slices.ContainsFunc(findings, func(old report.Finding) bool { return old.ID == f.ID && old.Severity.AtLeast(f.Severity) })
}
