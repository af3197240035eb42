// Package fleetreport summarizes the records of a fleet, and writes the summary as
// text, HTML, CSV or JSON. It keeps one small row per cluster and no report.
//
// Strings in a Summary come from the reports and are not escaped; each format
// escapes them.
package fleetreport

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"coldplane/cmd/coldplane/internal/fleet"
	"coldplane/report"
)

// A Summary is what is known of a fleet.
type Summary struct {
	APIVersion string    `json:"apiVersion"`
	Kind       string    `json:"kind"`
	Target     string    `json:"target,omitempty"` // the one that was asked for
	Clusters   []Cluster `json:"clusters"`         // in the order of the records
	Findings   []Common  `json:"findings"`         // commonest first

	In *Translation `json:"-"`
}

// A Common is a rule with findings above info, and the number of clusters that have one.
type Common struct {
	Rule     string          `json:"rule"`
	Title    string          `json:"title"`
	Severity report.Severity `json:"severity"` // the highest in any cluster
	Clusters int             `json:"clusters"`
	// BySeverity counts each of those clusters once, by its highest severity.
	BySeverity map[report.Severity]int `json:"clustersBySeverity"`
}

// Summarize reads the records. If target is set, an audit for another one counts as
// not checked. each is called with every record that has a report.
func Summarize(records iter.Seq2[fleet.Record, error], target string, each func(fleet.Record) error) (*Summary, error) {
	s := &Summary{APIVersion: report.APIVersion, Kind: "FleetReport", Target: target, Findings: []Common{}}
	common := map[string]Common{}
	for rec, err := range records {
		if err != nil {
			return nil, err
		}
		s.Clusters = append(s.Clusters, newCluster(rec, target))
		if rec.Report == nil {
			continue
		}
		countFindings(common, rec.Report.Findings)
		if err := each(rec); err != nil {
			return nil, err
		}
	}
	s.Findings = slices.AppendSeq(s.Findings, maps.Values(common))
	slices.SortFunc(s.Findings, func(a, b Common) int {
		return cmp.Or(b.Clusters-a.Clusters, b.Severity.Rank()-a.Severity.Rank(), cmp.Compare(a.Rule, b.Rule))
	})
	return s, nil
}

// countFindings adds one cluster to each rule that has a finding in it.
func countFindings(common map[string]Common, findings []report.Finding) {
	worst := map[string]report.Finding{}
	for _, f := range findings {
		if rule := short(f.Rule); f.Severity.AtLeast(report.Low) && !worst[rule].Severity.AtLeast(f.Severity) {
			worst[rule] = f
		}
	}
	for rule, f := range worst {
		c := common[rule]
		if !c.Severity.AtLeast(f.Severity) {
			c.Rule, c.Title, c.Severity = rule, short(f.Title), f.Severity
		}
		if c.Clusters++; c.BySeverity == nil {
			c.BySeverity = map[report.Severity]int{}
		}
		c.BySeverity[f.Severity]++
		common[rule] = c
	}
}

// where returns the clusters that match, in the order of the records.
func (s *Summary) where(match func(*Cluster) bool) (out []*Cluster) {
	for i := range s.Clusters {
		if c := &s.Clusters[i]; match(c) {
			out = append(out, c)
		}
	}
	return out
}

func (s *Summary) withStatus(status Status) []*Cluster {
	return s.where(func(c *Cluster) bool { return c.Status == status })
}

func (s *Summary) withUpgrade(state UpgradeState) []*Cluster {
	return s.where(func(c *Cluster) bool { return c.Upgrade.State == state })
}

// Targets returns the versions that the clusters were analyzed for, oldest first.
func (s *Summary) Targets() []string {
	targets := map[string]bool{}
	for _, c := range s.where(func(c *Cluster) bool { return c.Upgrade.Target != "" }) {
		targets[c.Upgrade.Target] = true
	}
	return slices.SortedFunc(maps.Keys(targets), compareVersions)
}

// Worst returns the highest severity in the fleet. An ongoing incident and a blocked
// upgrade count as at least high.
func (s *Summary) Worst() (worst report.Severity) {
	for _, c := range s.Clusters {
		if c.Worst.AtLeast(worst) {
			worst = c.Worst
		}
		if (c.Status == Incident || c.Upgrade.State == Blocked) && !worst.AtLeast(report.High) {
			worst = report.High
		}
	}
	return worst
}

// Has reports whether a cluster's upgrade is in one of the states.
func (s *Summary) Has(states ...UpgradeState) bool {
	return slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return slices.Contains(states, c.Upgrade.State) })
}

// Incomplete reports whether a cluster has no report, or none for the target that was
// asked for. If strict, an unknown cluster and an incomplete audit count too.
func (s *Summary) Incomplete(strict bool) bool {
	return slices.ContainsFunc(s.Clusters, func(c Cluster) bool {
		return c.Status == NoReport || s.Target != "" && c.Upgrade.State == NotChecked ||
			strict && (c.Status == Unknown || c.Upgrade.State == Incomplete)
	})
}
