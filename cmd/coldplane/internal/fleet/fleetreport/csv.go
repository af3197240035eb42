package fleetreport

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"
	"time"

	reportcsv "coldplane/report/csv"
)

// CSV writes a header and one row per cluster. A value that is not known is empty.
func (s *Summary) CSV(out io.Writer) error {
	w := csv.NewWriter(out)
	w.UseCRLF = true // RFC 4180
	var header []string
	(&Cluster{}).fields(func(name, _ string) { header = append(header, name) })
	w.Write(header) // the writer keeps its first error
	for _, c := range s.Clusters {
		var values []string
		c.fields(func(_, value string) { values = append(values, value) })
		w.Write(values)
	}
	w.Flush()
	return w.Error()
}

// fields visits the columns in order.
func (c *Cluster) fields(field func(name, value string)) {
	text := func(name, s string) { field(name, reportcsv.Cell(s)) }
	optional := func(name string, known bool, value string) {
		if !known {
			value = ""
		}
		field(name, value)
	}
	number := func(name string, known bool, n int64) { optional(name, known, strconv.FormatInt(n, 10)) }
	instant := func(name string, t time.Time) { optional(name, !t.IsZero(), t.Format(time.RFC3339)) }

	text("cluster", c.Name)
	text("status", string(c.Status))
	text("detail", c.Detail)
	text("rule", c.Rule)
	instant("as_of", c.AsOf)
	text("control_plane", c.ControlPlane)
	instant("incident_since", c.Since)
	text("worst_severity", string(c.Worst))

	counts, counted := known(c.Counts)
	number("critical_findings", counted, int64(counts.Critical))
	number("high_findings", counted, int64(counts.High))
	number("medium_findings", counted, int64(counts.Medium))
	number("low_findings", counted, int64(counts.Low))
	number("checks_passed", counted, int64(counts.Passed))
	number("checks_skipped", counted, int64(counts.Skipped))

	u := c.Upgrade
	text("upgrade_target", u.Target)
	text("upgrade", string(u.State))
	text("upgrade_why", u.Why)
	number("upgrade_blockers", u.State != NotChecked, int64(u.Blockers))
	number("upgrade_warnings", u.State != NotChecked, int64(u.Warnings))

	cert, _ := known(c.Certificate)
	days, dated := known(cert.DaysLeft)
	instant("cert_expires", cert.NotAfter)
	number("cert_days_left", dated, int64(days))
	text("cert_name", cert.Name)
	text("cert_node", cert.Node)

	db, sized := known(c.Database)
	number("db_bytes", sized, db.Size)
	number("db_quota_bytes", db.Quota > 0, db.Quota)
	optional("db_quota_percent", db.Quota > 0, strconv.FormatFloat(db.percent(), 'f', 2, 64))
	optional("db_nospace_alarm", sized, strconv.FormatBool(db.NoSpace))
	text("db_node", db.Node)

	text("kubernetes_version", strings.Join(c.Kubernetes, " "))
	text("etcd_version", strings.Join(c.Etcd, " "))
}

// known returns what p points to, or the zero value and false.
func known[T any](p *T) (v T, ok bool) {
	if p == nil {
		return v, false
	}
	return *p, true
}
