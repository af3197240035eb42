package text

import (
	"strconv"
	"strings"
	"time"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// losses prints what losing each control-plane node, or each failure domain,
// would do.
func (p *printer) losses() {
	q, ok := report.Fact[report.Quorum](p.r, report.FactQuorum)
	if !ok || len(q.Nodes) == 0 {
		return
	}
	p.head(p.say.T("If a control plane node is lost"))
	var rows [][]string
	for _, n := range q.Nodes {
		rows = append(rows, []string{n.Node, n.Domain, brief.Token(n.State, p.say), p.say.T(n.Quorum), n.API, n.VIP, n.CoreDNS})
	}
	p.table(2, []string{p.say.T("node"), p.say.T("domain"), p.say.T("state"), p.say.T("quorum"), p.say.T("API servers"), "VIP", "CoreDNS"}, rows)
	if len(q.Domains) == 0 {
		return
	}
	p.head(p.say.T("If a failure domain is lost"))
	rows = nil
	for _, d := range q.Domains {
		rows = append(rows, []string{d.Name, strings.Join(d.Members, " "), p.say.T(d.Quorum), d.API, d.CoreDNS})
	}
	p.table(2, []string{p.say.T("domain"), p.say.T("members"), p.say.T("quorum"), p.say.T("API servers"), "CoreDNS"}, rows)
}

// texts prints what programs said in their logs that is known, and how often.
func (p *printer) texts() {
	ts, _ := report.Fact[[]report.LogText](p.r, report.FactTexts)
	if len(ts) == 0 {
		return
	}
	p.head(p.say.T("Known log messages"))
	at := func(t *time.Time) string {
		if t == nil {
			return "·"
		}
		return p.say.Local(*t).Format("2006-01-02 15:04:05")
	}
	var rows [][]string
	for _, t := range ts {
		rows = append(rows, []string{t.Node, t.Program, strconv.Itoa(t.Count), at(t.First), at(t.Last), t.Signature + " " + t.Means})
	}
	p.table(2, []string{p.say.T("node"), p.say.T("component"), p.say.T("count"), p.say.T("first"), p.say.T("last"), p.say.T("meaning")}, rows)
}

// versions prints what runs where.
func (p *printer) versions() {
	vs, _ := report.Fact[[]report.Version](p.r, report.FactVersions)
	if len(vs) == 0 {
		return
	}
	p.head(p.say.T("Versions"))
	var rows [][]string
	for _, v := range vs {
		rows = append(rows, []string{v.Node, v.Component, v.Version, p.say.T(v.Source), v.Note})
	}
	p.table(2, []string{p.say.T("node"), p.say.T("component"), p.say.T("version"), p.say.T("source"), p.say.T("note")}, rows)
}
