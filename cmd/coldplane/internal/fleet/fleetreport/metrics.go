package fleetreport

import "coldplane/internal/metrics"

// AddMetrics adds each cluster's status and the result of its upgrade audit. An audit for
// another target than the summary's is left out.
func (s *Summary) AddMetrics(set *metrics.Set) {
	var all []string
	for _, status := range statuses {
		all = append(all, string(status))
	}
	for _, c := range s.Clusters {
		scope := set.Cluster(c.Name)
		scope.FleetStatus(string(c.Status), all)
		scope.Upgrade(c.Upgrade.Target, string(c.Upgrade.State))
	}
}
