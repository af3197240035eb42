package html

import (
	"cmp"
	"slices"
	"strings"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// overview is the pictures of the first screen: the nodes and their components, what the cause is about, and the states over time.
func (p pen) overview(v *view) g.Node {
	var states g.Node
	if s := v.States; s != nil {
		w := s.focus()
		slow := v.Brief.Root != nil && v.Brief.Root.Reason == "SlowRequests"
		states = p.states(s, "states", w, maxNodes, p.series(s.series, w, func(x report.Series) bool { return x.Name == report.SeriesEtcdLatency || slow && x.IsLatency() }))
	}
	return h.Div(h.Class("overview"), h.Div(p.components(v), p.subject(v), p.root(v)), states)
}

// columns are the components of the grid, with their short names.
var columns = []column{{"container-runtime", "runtime"}, {"server", "server"}, {"kubelet", "kubelet"}, {"etcd", "etcd"},
	{"kube-apiserver", "API server"}, {"kube-controller-manager", "controller manager"}, {"kube-scheduler", "scheduler"}}

type column struct {
	of   report.ComponentName
	name string
}

var ofMatrix = map[string]report.SpanState{report.Alive: report.SpanWorking, report.Dead: report.SpanDown, report.PlaneDegraded: report.SpanFailing}

// cellsOf returns the state of each component: now, or else for most of the incident that the report is about.
func cellsOf(v *view, past *report.Outage) (nodes []string, state map[report.Subject]report.SpanState) {
	state = map[report.Subject]report.SpanState{}
	set := func(node string, of report.ComponentName, s report.SpanState) {
		if state[report.Subject{Node: node, Component: of}] = cmp.Or(s, report.SpanUnknown); !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	matrix, _ := report.Fact[report.Matrix](v.Report, report.FactMatrix)
	for _, row := range matrix.Rows {
		if of := report.ComponentName(row.Name); past == nil && row.Subject != report.SubjectAll && slices.ContainsFunc(columns, func(c column) bool { return c.of == of }) {
			set(row.Subject, of, ofMatrix[row.State])
		}
	}
	for _, l := range cmp.Or(v.States, &statesView{}).lanes {
		if s := stateOf(l, past); l.Node != "" && (s != report.SpanUnknown || state[l.Subject] == "") {
			set(l.Node, l.Component, s)
		}
	}
	members, _ := report.Fact[[]report.Member](v.Report, report.FactMembers)
	for _, m := range members {
		if name := cmp.Or(m.Node, m.Name); past == nil && name != "" && !slices.Contains(nodes, name) {
			set(name, "etcd", ofMatrix[m.State])
		}
	}
	slices.Sort(nodes)
	return nodes, state
}

func stateOf(l report.Lane, past *report.Outage) report.SpanState {
	if past == nil {
		return l.Spans[len(l.Spans)-1].State
	}
	if i := slices.IndexFunc(past.Impact, func(x report.Impact) bool { return x.Subject == l.Subject }); i >= 0 {
		return past.Impact[i].State
	}
	middle := past.From.Add(past.To.Sub(past.From) / 2)
	return l.Spans[max(0, slices.IndexFunc(l.Spans, func(s report.Span) bool { return s.To.After(middle) }))].State
}

func (p pen) components(v *view) g.Node {
	const mostNodes = 8
	past, caption := brief.LastIncident(v.Report), p.say.T("During the incident")
	if past == nil || past.To == nil || !v.Brief.Past {
		past, caption = nil, p.say.T("Last known state")
	}
	nodes, state := cellsOf(v, past)
	known, heads := false, g.Group{h.Th(h.Scope("col"), p.t("node"))}
	var shown []report.ComponentName
	for _, c := range columns {
		if slices.ContainsFunc(nodes, func(n string) bool { return state[report.Subject{Node: n, Component: c.of}] != "" }) {
			shown, heads = append(shown, c.of), append(heads, h.Th(h.Scope("col"), g.Text(c.name)))
		}
	}
	for _, s := range state {
		known = known || s != report.SpanUnknown
	}
	return g.If(known, h.Table(h.Class("cells"), h.Caption(g.Text(caption)), h.THead(h.Tr(heads)), h.TBody(g.Map(nodes[:min(len(nodes), mostNodes)], func(node string) g.Node {
		return h.Tr(h.Th(h.Scope("row"), h.TitleAttr(node), g.Text(node)), g.Map(shown, func(of report.ComponentName) g.Node {
			s := state[report.Subject{Node: node, Component: of}]
			if s == "" {
				return h.Td()
			}
			return h.Td(h.Class(spanClass(s)), g.Text(cmp.Or(map[report.SpanState]string{report.SpanWorking: p.say.T("up"), report.SpanUnknown: "?"}[s], brief.Token(string(s), p.say))))
		}))
	}))))
}

// subject is the picture of what the headline is about, if that is the database, the members or certificates.
func (p pen) subject(v *view) g.Node {
	root := v.Brief.Root
	if root == nil || v.Brief.Past {
		return nil
	}
	switch f := v.byID[root.ID]; {
	case f != nil && f.Store != nil:
		return p.usage(f.Store)
	case root.Reason == "CertificateExpired" || root.Reason == "CertificateExpiresSoon":
		return p.expiries(v.Certs)
	case v.Quorum != nil && len(v.Quorum.Members) > 1 && (root.Component == "etcd" || root.Component == "etcd-cluster"):
		return p.clusters(v.Quorum.Members)
	}
	return nil
}

// clusters shows each etcd cluster as a box with its members.
func (p pen) clusters(all []report.Member) g.Node {
	var ids []string
	for _, m := range all {
		if !slices.Contains(ids, m.Cluster) {
			ids = append(ids, m.Cluster)
		}
	}
	return h.Div(h.Class("clusters"), g.Map(ids[:min(len(ids), 4)], func(id string) g.Node {
		members := slices.DeleteFunc(slices.Clone(all), func(m report.Member) bool { return m.Cluster != id })
		return h.Div(h.B(g.Text(strings.TrimSpace(p.say.T("etcd cluster")+" "+id))), h.Ul(g.Map(members[:min(len(members), 7)], func(m report.Member) g.Node {
			return h.Li(g.Text(cmp.Or(m.Name, m.ID)), space, p.status(m.State), g.If(m.Leader, g.Group{g.Text(", "), p.t("leader")}))
		})))
	}))
}

// expiries lists the certificates that expire first, one row for each day.
func (p pen) expiries(v *certsView) g.Node {
	if v == nil {
		return nil
	}
	const mostDays, mostNames = 3, 4
	var days []string
	byDay := map[string][]report.Certificate{}
	for _, c := range v.Rows {
		if day := c.NotAfter.UTC().Format(time.DateOnly); c.DaysLeft != nil {
			if byDay[day] = append(byDay[day], c); len(byDay[day]) == 1 {
				days = append(days, day)
			}
		}
	}
	slices.Sort(days)
	return h.Table(h.Class("usage"), h.Caption(h.A(h.Href("#certificates"), p.t("Certificates"))), h.TBody(g.Map(days[:min(len(days), mostDays)], func(day string) g.Node {
		certs := byDay[day]
		var names []string
		for _, c := range certs {
			if name := cmp.Or(c.Role, c.Subject); !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		left, state := p.say.T("expires"), report.SpanWorking
		if at := cmp.Or(certs[0].AsOf, &time.Time{}); certs[0].NotAfter.Before(*at) {
			left, state = p.say.T("expired"), report.SpanDown
		}
		return h.Tr(h.Th(h.Scope("row"), h.Class("id "+spanClass(state)), g.Text(left+" "+day)),
			h.Td(h.ColSpan("2"), joined(names[:min(len(names), mostNames)]), g.If(len(names) > mostNames, g.Text(" "+p.say.T("and %d more", len(names)-mostNames)))))
	})))
}
