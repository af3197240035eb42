package fleetreport

import (
	"slices"
	"strings"
	"time"

	"coldplane/cmd/coldplane/internal/fleet"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Status says whether a cluster works.
type Status string

// Statuses, worst first.
const (
	Incident Status = "incident"
	NoReport Status = "error"
	Unknown  Status = "unknown"
	Up       Status = "up"
)

var statuses = []Status{Incident, NoReport, Unknown, Up}

func (s Status) words() string {
	if s == NoReport {
		return "not analyzed"
	}
	return string(s)
}

// A Cluster is the row of one cluster. What is not known is empty or nil.
type Cluster struct {
	Name         string          `json:"name"`
	Status       Status          `json:"status"`
	Detail       string          `json:"detail,omitempty"` // the incident's headline, the error, or why it is unknown
	Rule         string          `json:"rule,omitempty"`   // of that headline
	AsOf         time.Time       `json:"asOf,omitzero"`
	ControlPlane string          `json:"controlPlane,omitempty"`
	Since        time.Time       `json:"incidentSince,omitzero"`
	Worst        report.Severity `json:"worstSeverity,omitempty"`
	Counts       *Counts         `json:"counts,omitempty"`
	Upgrade      Upgrade         `json:"upgrade"`
	Certificate  *Certificate    `json:"certificate,omitempty"`
	Database     *Database       `json:"database,omitempty"`
	Kubernetes   []string        `json:"kubernetesVersions,omitempty"` // oldest first
	Etcd         []string        `json:"etcdVersions,omitempty"`
}

// Counts are a cluster's findings by severity and its checks by outcome.
type Counts struct {
	Critical int `json:"critical"`
	High     int `json:"high"`
	Medium   int `json:"medium"`
	Low      int `json:"low"`
	Passed   int `json:"checksPassed"`
	Skipped  int `json:"checksSkipped"` // for lack of data, or because they failed to run
}

func newCluster(rec fleet.Record, target string) Cluster {
	c := Cluster{Name: rec.Cluster, Status: NoReport, Detail: short(rec.Error), Upgrade: Upgrade{State: NotChecked}}
	r := rec.Report
	if r == nil {
		return c
	}
	outcomes := r.Outcomes()
	c.Counts = &Counts{r.Count(report.Critical), r.Count(report.High), r.Count(report.Medium), r.Count(report.Low),
		outcomes[report.Pass], outcomes[report.Unknown] + outcomes[report.Errored]}
	if r.AsOf != nil {
		c.AsOf = r.AsOf.UTC()
	}
	if worst := r.Worst(); worst.Rank() >= 0 {
		c.Worst = worst
	}
	if v := r.Verdict; v.Control == report.PlaneUp || failing(v.Control) {
		c.ControlPlane = v.Control
	}
	c.setStatus(r)
	c.Upgrade, c.Certificate, c.Database = upgradeOf(r, target), nextExpiry(r), fullestDatabase(r)
	c.Kubernetes, c.Etcd = versionsOf(r)
	return c
}

func failing(plane string) bool { return plane == report.PlaneDown || plane == report.PlaneDegraded }

// setStatus calls a cluster up only if its report shows that.
func (c *Cluster) setStatus(r *report.Report) {
	v, flaws := r.Verdict, fleet.Flaws(r)
	c.Status = Unknown
	switch {
	case v.Incident == report.IncidentOngoing || failing(v.Control):
		c.Status = Incident
		rule, text := headline(r)
		c.Rule, c.Detail = rule, text.String()
		if in, ok := report.Fact[report.Incident](r, report.FactIncident); ok {
			c.Since = in.From.UTC()
		}
	case flaws != "":
		c.Detail = short(flaws)
	case v.Incident != report.IncidentNone && v.Incident != report.IncidentEnded && v.Control == report.PlaneUp:
		c.Detail = msg.Const("The report does not say whether there is an incident. Analyze the cluster again.")
	case v.Control != report.PlaneUp:
		c.Detail = msg.Const("The input does not show whether the control plane runs.")
	case failing(v.UserPlane):
		c.Detail = msg.Const("Workloads are not ready, but no control plane incident was found.")
	case r.Outcomes()[report.Pass] == 0:
		c.Detail = msg.Const("No check passed.")
	default:
		c.Status = Up
	}
}

// headline states an ongoing incident.
func headline(r *report.Report) (rule string, text msg.Text) {
	f, lead := r.HeadlineFinding(), msg.Text("")
	if candidates := r.Verdict.Candidates; len(candidates) > 0 {
		f, lead = r.Find(candidates[0].Finding), msg.Sprintf("One of %d possible causes:", len(candidates))
	}
	if f == nil || f.Kind == report.Risk || f.EndedAt != nil {
		return "", msg.Text("The control plane is not healthy, and the cause was not found.")
	}
	return short(f.Rule), msg.Sentences(lead, msg.Plain(firstSentence(f)))
}

// firstSentence is the beginning of a finding's message, after its node.
func firstSentence(f *report.Finding) string {
	if f.Node == "" {
		return short(report.Sentence(f.Message))
	}
	return short(f.Node + ": " + report.Sentence(f.Message))
}

// worstFirst orders by status, then by the control plane and the highest severity.
func worstFirst(a, b *Cluster) int {
	rank := func(c *Cluster) []int {
		return []int{slices.Index(statuses, c.Status), -slices.Index([]string{report.PlaneDegraded, report.PlaneDown}, c.ControlPlane), -c.Worst.Rank()}
	}
	return slices.Compare(rank(a), rank(b))
}

// maxText is the most runes that are kept of a report's text.
const maxText = 300

// short returns a bounded copy of a text, so that a row keeps nothing of its report.
func short(s string) string { return clip(s, maxText) }

// clip shortens a text to whole words, unless it has only one.
func clip(s string, runes int) string {
	for i := range s {
		if runes--; runes < 0 {
			if space := strings.LastIndexByte(s[:i+1], ' '); space > 0 {
				i = space
			}
			return strings.TrimRight(s[:i], " ,;:") + "…"
		}
	}
	return strings.Clone(s)
}
