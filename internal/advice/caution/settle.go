package caution

import (
	"slices"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// Settle leaves a report with one line of advice on etcd's members and data.
//
// Each finding's steps are written as if it were the only one, so one may order what another
// forbids: to remove a member, to restart or upgrade etcd, to restore. The most urgent finding
// keeps its steps, and the others wait for it.
func Settle(r *report.Report) {
	root := r.HeadlineFinding()
	first, wait := root, report.Step{Text: "Fix the root cause first. Then collect and analyze again."}
	if root == nil || r.Recovery == nil && len(r.Verdict.DoNot) == 0 && !urgent(root) {
		first, wait = mostUrgent(r), report.Step{Text: "Fix the most severe etcd finding first. Then collect and analyze again."}
	}
	if first == nil || first.EndedAt != nil || !first.Severity.AtLeast(report.High) && !slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return urgent(&f) }) {
		return
	}
	for i := range r.Findings {
		f := &r.Findings[i]
		switch {
		case f == first || f == root || len(f.Fix) == 0 || f.Fix[0] == FixedByPlan || f.Fix[0] == AfterPlan:
		case slices.ContainsFunc(r.Recoveries(), func(x *report.Recovery) bool { return x.Finding == f.ID }):
		case f.Reason == reason.DataOutsideHostPath: // its warning protects data that has no other copy
		case r.Recovery == nil && f.Rule == first.Rule && f.Reason == first.Reason: // the same on another node
		case disturbsEtcd(f), first.Reason == reason.ClockWrong && reason.ClassOf(f.Reason) == reason.Credential:
			f.Fix = []report.Step{wait}
		}
	}
	if q, ok := report.Fact[report.Quorum](r, report.FactQuorum); ok && first.Reason != reason.MembersDown && disturbsEtcd(first) {
		q.Recovery = nil
		r.Facts[report.FactQuorum] = q
	}
}

// WithoutCause takes out of a report that has found no root cause all advice to remove a member or to replace data.
func WithoutCause(r *report.Report) {
	keep := report.Step{Text: "Leave etcd's members and data as they are until the cause is known."}
	for i := range r.Findings {
		f := &r.Findings[i]
		if first := slices.IndexFunc(f.Fix, func(s report.Step) bool { return s.Hazard|s.Guards != 0 }); first >= 0 { // the later steps build on it
			f.Fix = append(f.Fix[:first:first], keep)
		}
	}
}

// The steps of findings that a recovery plan fixes, and of those that it may change.
var (
	FixedByPlan = report.Step{Text: "Follow the recovery plan. This finding needs no other change."}
	AfterPlan   = report.Step{Text: "Follow the recovery plan first. Then collect and analyze again."}
)

func ofEtcd(f *report.Finding) bool {
	return f.Component == component.Etcd || f.Component == component.EtcdCluster
}

// urgent reports whether a finding is about an etcd that fails now.
func urgent(f *report.Finding) bool {
	return ofEtcd(f) && f.EndedAt == nil && f.Kind != report.Risk && f.Severity.AtLeast(report.High)
}

// mostUrgent returns the most severe of the urgent findings, or nil.
func mostUrgent(r *report.Report) (first *report.Finding) {
	for i := range r.Findings {
		if f := &r.Findings[i]; urgent(f) && (first == nil || f.Severity.Rank() > first.Severity.Rank()) {
			first = f
		}
	}
	return first
}

// disturbsEtcd reports whether the steps of a finding change etcd's members, data or version, or forbid that.
func disturbsEtcd(f *report.Finding) bool {
	if f.Reason == reason.OutdatedVersion {
		return ofEtcd(f)
	}
	return ofEtcd(f) && f.Severity.AtLeast(report.Medium) &&
		(slices.Contains([]reason.Class{reason.Data, reason.Restore, reason.Membership}, reason.ClassOf(f.Reason)) ||
			slices.Contains([]report.Reason{reason.MembersDown, reason.NoLeader, reason.MemberLagging, reason.NearQuota, reason.Fragmentation}, f.Reason))
}
