package metrics

import (
	"maps"
	"slices"
	"time"

	"coldplane/report"
)

// EvidenceTime is the time that a report's evidence is from, or the zero time. It is that of the
// node that was collected first, and never a time given with --as-of, so that nothing stale looks fresh.
func EvidenceTime(r *report.Report) time.Time {
	collected := map[string]time.Time{}
	for _, in := range r.Inputs {
		if in.CollectedAt != nil && in.CollectedAt.After(collected[in.Node]) {
			collected[in.Node] = *in.CollectedAt
		}
	}
	switch {
	case len(collected) > 0:
		return slices.MinFunc(slices.Collect(maps.Values(collected)), time.Time.Compare)
	case r.StateAsOf != nil:
		return *r.StateAsOf
	case r.AsOf != nil && r.AsOfSource != "given":
		return *r.AsOf
	}
	return time.Time{}
}

// lastBackup is the time of the last write in the newest restorable backup, or the zero time.
func lastBackup(r *report.Report) (last time.Time) {
	for _, f := range slices.Concat(r.Findings, r.Suppressed) {
		if f.Args.BackedUp.After(last) {
			last = f.Args.BackedUp
		}
	}
	return last
}
