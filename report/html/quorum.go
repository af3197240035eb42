package html

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/bundle"
	"coldplane/report"
	"coldplane/report/internal/brief"
	"coldplane/report/words"
)

// quorumView is the members, their arithmetic and the picture of both.
type quorumView struct {
	Quorum   *report.Quorum
	Members  []report.Member
	Picture  *picture
	Clusters int // different cluster ids among the members
}

func newQuorum(r *report.Report, say *words.Words) *quorumView {
	ms, _ := report.Fact[[]report.Member](r, report.FactMembers)
	q, ok := report.Fact[report.Quorum](r, report.FactQuorum)
	if !ok && len(ms) == 0 {
		return nil
	}
	v := &quorumView{Members: ms}
	if ok {
		v.Quorum = &q
	}
	clusters := map[string]bool{}
	for _, m := range ms {
		clusters[m.Cluster] = true
	}
	v.Clusters = len(clusters)
	if len(ms) > 0 && len(ms) <= 60 {
		v.Picture = membersPicture(ms, say)
	}
	return v
}

func (p pen) quorum(v *quorumView) g.Node {
	if v == nil {
		return nil
	}
	var text, losses g.Node
	if q := v.Quorum; q != nil {
		text = g.Group{
			h.P(h.Class("big"), p.status(q.State), space, g.Text(q.Text)),
			h.Dl(h.Class("facts"), p.fact("voters", number(q.Voters)), p.fact("learners", number(q.Learners)), p.fact("needed for quorum", number(q.Need)),
				p.fact("members up", p.between(q.AliveMin, q.AliveMax)), p.fact("failures tolerated", p.between(max(q.ToleranceMin, 0), max(q.ToleranceMax, 0)))),
		}
		losses = p.losses(q)
	}
	return p.fold("quorum", p.say.T("Quorum"), text, p.picture(v.Picture),
		g.If(v.Clusters > 1, h.P(h.Class("warn"), p.t("The members belong to %d different clusters.", v.Clusters))),
		losses, p.members(v.Members))
}

func number(n int) g.Node { return g.Text(strconv.Itoa(n)) }

func (p pen) between(low, high int) g.Node {
	if low == high {
		return number(low)
	}
	return p.t("%d to %d", low, high)
}

// losses is what more losses would do: of any voters, of a failure domain, of a
// node.
func (p pen) losses(q *report.Quorum) g.Node {
	more := grid{name: p.say.T("If more members fail"), titled: true, heads: p.heads("failures", "members up", "quorum", "note")}
	domain := grid{name: p.say.T("If a failure domain is lost"), titled: true, heads: p.heads("domain", "members", "quorum")}
	node := grid{name: p.say.T("If a control plane node is lost"), titled: true, class: "sortable", heads: p.heads("node", "domain", "state", "quorum", "API servers", "VIP", "CoreDNS")}
	return g.Group{
		h.Div(h.Class("two"),
			g.If(len(q.Losses) > 0, more.of(g.Map(q.Losses, func(l report.Loss) g.Node {
				return h.Tr(h.Td(h.Class("num"), number(l.Lost)), h.Td(h.Class("num"), number(l.Left)), h.Td(p.status(l.Quorum)), td(l.Text))
			}))),
			g.If(len(q.Domains) > 0, domain.of(g.Map(q.Domains, func(d report.Domain) g.Node {
				return h.Tr(td(d.Name), h.Td(joined(d.Members)), h.Td(p.status(d.Quorum)))
			})))),
		g.If(len(q.Nodes) > 0, node.of(g.Map(q.Nodes, func(n report.NodeLoss) g.Node {
			return h.Tr(td(n.Node), td(n.Domain), h.Td(p.status(n.State)), h.Td(p.status(n.Quorum)), td(n.API), td(n.VIP), td(n.CoreDNS))
		}))),
		g.If(len(q.Recovery) > 0, g.Group{h.P(p.t("Recover the members in this order:")), h.Ol(g.Map(q.Recovery, func(r report.Recover) g.Node {
			return h.Li(h.Strong(g.Text(r.Node)), g.Text(": "+r.Text))
		}))}),
	}
}

func (p pen) members(ms []report.Member) g.Node {
	t := grid{name: p.say.T("etcd members"), titled: true, class: "sortable",
		heads: p.heads("name", "id", "node", "role", "state", "version", "term", "index", "revision", "size", "peer URLs")}
	return g.If(len(ms) > 0, t.of(g.Map(ms, func(m report.Member) g.Node {
		role := p.say.T("voter")
		if m.Learner {
			role = p.say.T("learner")
		}
		if m.Leader {
			role += " ★ " + p.say.T("leader")
		}
		return h.Tr(td(m.Name), h.Td(h.Code(h.Class("id"), g.Text(m.ID))), td(m.Node), td(role),
			h.Td(h.Class("told"), p.status(m.State), space, shortened(m.Why), p.stampAfter(m.Time)), td(m.Version),
			tdKnown(int64(m.Term), plain), tdKnown(int64(m.Index), plain), tdKnown(m.Revision, plain), tdKnown(m.Size, bundle.FormatBytes), h.Td(codes("id", m.PeerURLs)))
	})))
}

func plain(n int64) string { return strconv.FormatInt(n, 10) }

// tdKnown is a cell with a number; 0 is one that nobody knows.
func tdKnown(n int64, write func(int64) string) g.Node {
	if n == 0 {
		return tdNumber(n, "")
	}
	return tdNumber(n, write(n))
}

// membersPicture draws each member as a circle in the box of its failure domain;
// members of another cluster stand in boxes of their own.
func membersPicture(ms []report.Member, say *words.Words) *picture {
	type group struct {
		name string
		ms   []report.Member
	}
	var groups []group
	clusters := map[string]bool{}
	for _, m := range ms {
		clusters[m.Cluster] = true
	}
	for _, m := range ms {
		name := m.Domain
		if name == "" {
			name = say.T("failure domain unknown")
		}
		if len(clusters) > 1 && m.Cluster != "" {
			if name = say.T("cluster %s", m.Cluster); m.Domain != "" {
				name += " · " + m.Domain
			}
		}
		i := slices.IndexFunc(groups, func(g group) bool { return g.name == name })
		if i < 0 {
			i = len(groups)
			groups = append(groups, group{name: name})
		}
		groups[i].ms = append(groups[i].ms, m)
	}
	slices.SortStableFunc(groups, func(a, b group) int { return cmp.Compare(a.name, b.name) })
	p := &picture{W: 960, ID: "members", Label: say.T("etcd members by failure domain")}
	const size, gap = 150.0, 14.0
	x, y, high := 0.0, 0.0, 178.0
	for _, g := range groups {
		inner := size * float64(len(g.ms))
		w := max(inner+gap, 210) // room for the name of a cluster
		if x > 0 && x+w > float64(p.W) {
			x, y = 0, y+high+gap
		}
		perRow := max(1, int((float64(p.W)-gap)/size))
		rows := (len(g.ms) + perRow - 1) / perRow
		w = min(w, float64(p.W))
		pad := max((w-inner)/2, gap/2)
		p.rect(x, y, w, high*float64(rows), "domain", "")
		p.text(x+10, y+20, "start", "small", fit(g.name, w-16))
		for i, m := range g.ms {
			p.member(x+pad+size*(float64(i%perRow)+0.5), y+high*float64(i/perRow)+84, m, say)
		}
		y += high * float64(rows-1)
		x += w + gap
	}
	p.H = int(y + high + 2)
	return p
}

func (p *picture) member(x, y float64, m report.Member, say *words.Words) {
	name := m.Name
	if name == "" {
		name = m.ID
	}
	class := "member " + stateClass(m.State)
	if m.Learner {
		class += " learner"
	}
	title := strings.Join([]string{name, m.ID, m.Node, brief.Token(m.State, say), m.Why}, " ")
	p.circle(x, y, 36, class, title)
	p.text(x, y+7, "middle", "mark "+stateClass(m.State), stateMark(m.State))
	if m.Leader {
		p.text(x, y-42, "middle", "small", "★ "+say.T("leader"))
	}
	role := say.T("voter")
	if m.Learner {
		role = say.T("learner")
	}
	p.text(x, y+56, "middle", "strong", fit(name, 145))
	p.text(x, y+74, "middle", "small", fit(fmt.Sprintf("%s, %s", role, brief.Token(m.State, say)), 145))
}

func stateClass(s string) string {
	switch s {
	case report.Alive, report.PlaneUp, report.Good, "held":
		return "good"
	case report.Dead, report.PlaneDown, report.Bad, "lost":
		return "bad"
	case report.LastSeen, report.PlaneDegraded, "at-risk":
		return "fair"
	}
	return "unknown"
}

func stateMark(s string) string {
	switch stateClass(s) {
	case "good":
		return "●"
	case "bad":
		return "✕"
	case "fair":
		return "◐"
	}
	return "?"
}
