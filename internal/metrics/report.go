package metrics

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"time"

	"coldplane/report"
)

// Format is the name of the format.
const Format = "prometheus"

// Write is the report.Renderer of the format.
func Write(w io.Writer, r *report.Report, _ report.Options) error {
	var s Set
	s.Only().Report(r)
	if p := r.Plan; p != nil {
		s.Only().Upgrade(p.Target, p.Outcome())
	}
	return s.Write(w)
}

// WriteCertificates writes the result of a run of the rules about certificates alone.
// evidence is the zero time if it is not known.
func WriteCertificates(w io.Writer, certs []report.Certificate, found []report.Finding, evidence time.Time) error {
	var s Set
	s.Only().addTime(evidenceTime, evidence)
	s.Only().certificates(certs)
	read := len(slices.DeleteFunc(slices.Clone(certs), func(c report.Certificate) bool { return c.NotAfter.IsZero() }))
	s.Only().add(certificatesRead, float64(read))
	if len(found)+read > 0 {
		s.Only().severities(certificateFindings, found)
	}
	return s.Write(w)
}

// Report adds all that a report says, except the result of its upgrade audit.
func (s Scope) Report(r *report.Report) {
	s.set.notice = cmp.Or(s.set.notice, r.Anonymized)
	s.addTime(evidenceTime, EvidenceTime(r))
	s.addState(controlPlane, r.Verdict.Control, []string{report.PlaneUp, report.PlaneDegraded, report.PlaneDown})
	s.addState(incident, string(r.Verdict.Incident), []string{string(report.IncidentNone), string(report.IncidentEnded), string(report.IncidentOngoing)})
	if f := r.HeadlineFinding(); f != nil {
		s.add(headline, 1, f.Rule, string(f.Severity))
	}
	outcomes := r.Outcomes()
	for _, o := range []report.Outcome{report.Pass, report.Fail, report.Unknown, report.NotApplicable, report.Suppressed, report.Errored} {
		s.add(checks, float64(outcomes[o]), string(o))
	}
	if len(r.Findings)+outcomes[report.Pass]+outcomes[report.Suppressed] > 0 { // else nothing was checked
		s.severities(findings, r.Findings)
	}
	certs, _ := report.Fact[[]report.Certificate](r, report.FactCertificates)
	s.certificates(certs)
	stores, _ := report.Fact[[]report.Store](r, report.FactStore)
	s.databases(stores)
	s.addTime(backupTime, lastBackup(r))
}

// Upgrade adds the result of an upgrade audit, if it is a report.Plan's Outcome.
func (s Scope) Upgrade(target, outcome string) {
	s.addState(upgrade, outcome, []string{"ready", "blocked", "incomplete"}, target)
}

// FleetStatus adds which of all statuses a cluster has in its fleet.
func (s Scope) FleetStatus(status string, all []string) { s.addState(fleetStatus, status, all) }

func (s Scope) severities(g gauge, found []report.Finding) {
	counts := map[report.Severity]int{}
	for _, f := range found {
		counts[f.Severity]++
	}
	for _, severity := range report.Severities() {
		s.add(g, float64(counts[severity]), string(severity))
	}
}

// certificates adds, of those with the same labels, the one that expires first.
func (s Scope) certificates(certs []report.Certificate) {
	firstToExpire := func(a, b report.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }
	for _, c := range slices.SortedStableFunc(slices.Values(certs), firstToExpire) {
		s.addTime(certificateExpiry, c.NotAfter, c.Node, cmp.Or(c.Origin, c.Path), c.Role, strconv.FormatBool(len(c.UsedBy) > 0))
	}
}

// assumedQuota is the source of a quota that nothing in the input states.
const assumedQuota = "etcd's default, assumed"

// databases adds, of those with the same labels, the largest.
func (s Scope) databases(stores []report.Store) {
	largestFirst := func(a, b report.Store) int { return cmp.Compare(b.Size, a.Size) }
	for _, db := range slices.SortedStableFunc(slices.Values(stores), largestFirst) {
		if db.Size > 0 {
			s.add(databaseSize, float64(db.Size), db.Node, db.Path)
		}
		if db.Quota != nil && *db.Quota > 0 && db.QuotaSource != assumedQuota {
			s.add(databaseQuota, float64(*db.Quota), db.Node, db.Path)
		}
	}
}
