package fleetreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A section is one table of the text and of the page, worst row first.
type section struct {
	id, menu, title string
	note            string // what the table leaves out
	heads           []string
	rows            []row
}

// A row begins with its cluster, if it has one.
type row struct {
	cluster  *Cluster
	severity report.Severity // marks the first of the cells
	cells    []string
}

// title returns the label and the sentence that open the summary.
func (s *Summary) title() (label string, severity report.Severity, text string) {
	counts := []msg.Text{msg.Sprintf("%d with an ongoing incident", len(s.withStatus(Incident)))}
	formats := map[Status]string{NoReport: msg.Const("%d not analyzed"), Unknown: msg.Const("%d unknown"), Up: msg.Const("%d up")}
	for _, status := range []Status{NoReport, Unknown, Up} {
		if n := len(s.withStatus(status)); n > 0 {
			counts = append(counts, msg.Sprintf(formats[status], n))
		}
	}
	text = s.In.say(msg.Count(len(s.Clusters), "%d cluster: %s", "%d clusters: %s", msg.Join(counts, ", ")))
	switch worst := s.Worst(); {
	case worst.AtLeast(report.High):
		return s.In.label(string(worst)), worst, text
	case s.Incomplete(true):
		return s.In.label("incomplete"), report.Medium, text
	}
	return "OK", "", text
}

// overview returns the lines below the title.
func (s *Summary) overview() []string {
	lines := []string{s.In.say(s.upgradeLine())}
	if dated := s.where(func(c *Cluster) bool { return !c.AsOf.IsZero() }); len(dated) > 0 {
		byTime := func(a, b *Cluster) int { return a.AsOf.Compare(b.AsOf) }
		span := slices.Compact([]string{date(slices.MinFunc(dated, byTime).AsOf), date(slices.MaxFunc(dated, byTime).AsOf)})
		period := msg.Plain(span[0])
		if len(span) > 1 {
			period = msg.Sprintf("%s to %s", span[0], span[1])
		}
		lines = append(lines, s.In.say(msg.Sprintf("Reference times: %s", period))+s.unknownFor(", ", len(s.Clusters)-len(dated)))
	}
	return lines
}

func (s *Summary) upgradeLine() msg.Text {
	targets := s.Targets()
	if s.Target != "" {
		targets = []string{s.Target}
	}
	if len(targets) == 0 {
		return msg.Text("Upgrade: not checked. To check it, run fleet analyze with --target.")
	}
	line := msg.Sprintf("Upgrade to %s", targets[0])
	if s.Target == report.NextMinor {
		line = msg.Text("Upgrade to the next minor version")
	} else if len(targets) > 1 {
		line = msg.Sprintf("Upgrade to different targets (%s)", strings.Join(targets, ", "))
	}
	ready := s.where(func(c *Cluster) bool { return c.Upgrade.State == Ready && !c.Upgrade.Reached })
	line = msg.Sprintf("%s: %d blocked, %d incomplete, %d ready", line, len(s.withUpgrade(Blocked)), len(s.withUpgrade(Incomplete)), len(ready))
	if warned := slices.DeleteFunc(ready, func(c *Cluster) bool { return c.Upgrade.Warnings == 0 }); len(warned) > 0 {
		line = msg.Sprintf("%s (%d with findings to fix first)", line, len(warned))
	}
	if n := len(s.withUpgrade(Ready)) - len(ready); n > 0 {
		line = msg.Sprintf("%s, %d already upgraded", line, n)
	}
	if n := len(s.withUpgrade(NotChecked)); n > 0 {
		line = msg.Sprintf("%s, %d not checked", line, n)
	}
	return line
}

// sections returns the tables that have something to say.
func (s *Summary) sections() []section {
	detail := func(c *Cluster) []string { return []string{s.In.quote(c.Detail)} }
	all := []section{
		s.clusters(), s.incidents(),
		{id: "errors", menu: "Not analyzed", title: msg.Const("Not analyzed"), heads: []string{"Cluster", "Error"}, rows: rowsOf(s.withStatus(NoReport), worstFirst, detail)},
		{id: "unknown", menu: "Unknown", title: msg.Const("State unknown"), heads: []string{"Cluster", "Why"}, rows: rowsOf(s.withStatus(Unknown), worstFirst, detail)},
		s.upgrades(Blocked, "Blocked", msg.Const("Upgrade blocked")),
		s.upgrades(Incomplete, "Incomplete", msg.Const("Upgrade audit incomplete")),
		s.upgrades(NotChecked, "Not checked", msg.Const("Upgrade not checked")),
		s.certificates(), s.databases(), s.findings(),
	}
	for i, x := range all {
		all[i].title, all[i].menu = s.In.quote(x.title), s.In.words().T(x.menu)
	}
	return slices.DeleteFunc(all, func(x section) bool { return len(x.rows) == 0 && x.note == "" })
}

func rowsOf(clusters []*Cluster, order func(a, b *Cluster) int, cells func(*Cluster) []string) (rows []row) {
	slices.SortStableFunc(clusters, order)
	for _, c := range clusters {
		rows = append(rows, row{cluster: c, cells: cells(c)})
	}
	return rows
}

// clusters has one row for each.
func (s *Summary) clusters() section {
	rows := rowsOf(s.where(func(*Cluster) bool { return true }), worstFirst, func(c *Cluster) []string {
		var counts []string
		if n := c.Counts; n != nil {
			for i, count := range []int{n.Critical, n.High, n.Medium, n.Low} {
				if count > 0 {
					counts = append(counts, fmt.Sprint(count, " ", report.Severities()[i]))
				}
			}
		}
		if c.Upgrade.State != NotChecked && c.Status != NoReport {
			counts = append(counts, "upgrade "+c.Upgrade.label())
		}
		return []string{c.Status.words(), strings.Join(counts, ", ")}
	})
	return section{id: clustersID, title: msg.Const("Clusters"), rows: rows}
}

const clustersID = "clusters"

func (s *Summary) incidents() section {
	rows := rowsOf(s.withStatus(Incident), worstFirst, func(c *Cluster) []string {
		return []string{"control plane " + cmp.Or(c.ControlPlane, report.PlaneUnknown), tagged(s.In.quote(c.Detail), c.Rule)}
	})
	return section{id: "incidents", menu: "Incidents", title: msg.Const("Ongoing incidents"), heads: []string{"Cluster", "State", "Headline"}, rows: rows}
}

// upgrades lists the clusters with a report whose audit is in a state.
func (s *Summary) upgrades(state UpgradeState, menu, title string) section {
	x := section{id: string(state), menu: menu, title: title, heads: []string{"Cluster", "Why"}}
	targets := s.Targets()
	if len(targets) == 0 && s.Target == "" {
		return x
	}
	clusters := s.where(func(c *Cluster) bool { return c.Upgrade.State == state && c.Status != NoReport })
	mostBlockers := func(a, b *Cluster) int { return cmp.Or(b.Upgrade.Blockers-a.Upgrade.Blockers, worstFirst(a, b)) }
	mixed := len(targets) > 1 && (s.Target == "" || s.Target == report.NextMinor) && state != NotChecked
	if mixed {
		x.heads = []string{"Cluster", "Target", "Why"}
	}
	x.rows = rowsOf(clusters, mostBlockers, func(c *Cluster) []string {
		if mixed {
			return []string{c.Upgrade.Target, s.In.quote(c.Upgrade.Why)}
		}
		return []string{s.In.quote(c.Upgrade.Why)}
	})
	return x
}

func (s *Summary) certificates() section {
	known := s.where(func(c *Cluster) bool { return c.Certificate != nil })
	rows := rowsOf(known, func(a, b *Cluster) int { return a.Certificate.NotAfter.Compare(b.Certificate.NotAfter) }, func(c *Cluster) []string {
		cert, left := c.Certificate, "no reference time"
		switch {
		case cert.DaysLeft == nil:
		case *cert.DaysLeft < 0:
			left = "expired"
		default:
			left = plaintext.Count(*cert.DaysLeft, "day") + " left"
		}
		which := on(cert.Name, cert.Node)
		if cert.DaysLeft != nil && !c.AsOf.IsZero() {
			which += ", as of " + date(c.AsOf)
		}
		return []string{date(cert.NotAfter), left, which}
	})
	return section{id: "certificates", menu: "Certificates", title: msg.Const("Next certificate expiries"), note: s.unknownFor("", len(s.Clusters)-len(known)),
		heads: []string{"Cluster", "Expires", "Validity", "Certificate"}, rows: rows}
}

func (s *Summary) databases() section {
	known := s.where(func(c *Cluster) bool { return c.Database != nil && (c.Database.Quota > 0 || c.Database.NoSpace) })
	alarmFirst := func(a, b *Cluster) int {
		return cmp.Or(cmp.Compare(alarm(b.Database), alarm(a.Database)), fullerFirst(a.Database, b.Database))
	}
	rows := rowsOf(known, alarmFirst, func(c *Cluster) []string {
		d := c.Database
		size := bundle.FormatBytes(d.Size)
		if d.Quota > 0 {
			size += " of " + bundle.FormatBytes(d.Quota)
		}
		return []string{cmp.Or(used(d), "unknown"), on(size, d.Node) + alarm(d)}
	})
	return section{id: "databases", menu: "Databases", title: msg.Const("etcd databases nearest their quota"), note: s.unknownFor("", len(s.Clusters)-len(known)),
		heads: []string{"Cluster", "Used", "Size"}, rows: rows}
}

func alarm(d *Database) string {
	if d.NoSpace {
		return ", NOSPACE alarm"
	}
	return ""
}

// used is the used part of the quota, or "" if that is not known.
func used(d *Database) string {
	if d == nil || d.Quota == 0 {
		return ""
	}
	return fmt.Sprintf("%.1f%%", d.percent())
}

func (s *Summary) findings() section {
	x := section{id: "findings", menu: "Findings", title: msg.Const("Commonest findings"), heads: []string{"Highest severity", "Found in", "Finding"}}
	for _, f := range s.Findings {
		text := tagged(s.In.quote(f.Title), f.Rule)
		for _, lower := range report.Severities() {
			if n := f.BySeverity[lower]; n > 0 && lower != f.Severity {
				text = s.In.say(msg.Sprintf("%s, and %s in %d more", text, s.In.words().T(string(lower)), n))
			}
		}
		x.rows = append(x.rows, row{severity: f.Severity, cells: []string{s.In.label(string(f.Severity)), s.In.say(msg.Count(f.BySeverity[f.Severity], "%d cluster", "%d clusters")), text}})
	}
	return x
}

// A program is Kubernetes or etcd, with its versions in use.
type program struct {
	name     string
	versions []string // oldest first, each with its number of clusters
	unknown  int
}

func (s *Summary) programs() []program {
	count := func(name string, of func(*Cluster) []string) program {
		p, clusters := program{name: name}, map[string]int{}
		for i := range s.Clusters {
			versions := of(&s.Clusters[i])
			if len(versions) == 0 {
				p.unknown++
			}
			for _, v := range versions {
				clusters[v]++
			}
		}
		for _, v := range slices.SortedFunc(maps.Keys(clusters), compareVersions) {
			p.versions = append(p.versions, v+" ("+strconv.Itoa(clusters[v])+")")
		}
		return p
	}
	return []program{
		count("Kubernetes", func(c *Cluster) []string { return c.Kubernetes }),
		count("etcd", func(c *Cluster) []string { return c.Etcd }),
	}
}

// line lists the oldest versions; top is 0 for all.
func (p program) line(top int) string {
	shown, rest := cut(p.versions, top)
	if shown = slices.Clone(shown); len(rest) > 0 {
		shown = append(shown, plaintext.Count(len(rest), "newer version"))
	}
	if p.unknown > 0 {
		shown = append(shown, fmt.Sprintf("unknown (%d)", p.unknown))
	}
	return strings.Join(shown, ", ")
}

const versionsTitle = msg.Text("Versions in use (clusters)")

// cut splits a list after top items; top is 0 for all.
func cut[T any](all []T, top int) (shown, rest []T) {
	if top == 0 || top >= len(all) {
		return all, nil
	}
	return all[:top], all[top:]
}

func (s *Summary) unknownFor(lead string, clusters int) string {
	if clusters == 0 {
		return ""
	}
	return lead + s.In.say(msg.Count(clusters, "unknown for %d cluster", "unknown for %d clusters"))
}

func on(what, node string) string {
	if node == "" {
		return what
	}
	return what + " on " + node
}

func date(t time.Time) string { return t.Format(time.DateOnly) }
