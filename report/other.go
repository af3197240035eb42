package report

import (
	"fmt"
	"slices"
	"strings"
)

// OtherCluster says that two reports are of different clusters; "" when they
// are not, or when it cannot be told. The namespace kube-system has the same
// uid as long as a cluster lives, through every restore. Where one report does
// not know it, only another etcd cluster together with another CA makes another
// cluster, as for the nodes of one input (BUN102).
func OtherCluster(a, b *Report) string {
	x, ok := Fact[Cluster](a, FactCluster)
	y, ok2 := Fact[Cluster](b, FactCluster)
	switch {
	case !ok || !ok2:
		return ""
	case len(x.UIDs) > 0 && len(y.UIDs) > 0:
		if disjoint(x.UIDs, y.UIDs) {
			return fmt.Sprintf("these are different clusters: the namespace kube-system has the UIDs %s and %s", strings.Join(x.UIDs, ", "), strings.Join(y.UIDs, ", "))
		}
		return ""
	case disjoint(x.Etcd, y.Etcd) && disjoint(x.CAs, y.CAs):
		return fmt.Sprintf("these are different clusters: the etcd cluster IDs are %s and %s, and the CAs differ", strings.Join(x.Etcd, ", "), strings.Join(y.Etcd, ", "))
	}
	return ""
}

// disjoint reports whether both lists hold something and nothing in common.
func disjoint(a, b []string) bool {
	return len(a) > 0 && len(b) > 0 && !slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}
