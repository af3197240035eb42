package text

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/tw"

	"coldplane/bundle"
	"coldplane/internal/text/gist"
	"coldplane/report"
	"coldplane/report/internal/brief"
)

const maxCell = 360 // bytes of a cell before the table's own limits

// table prints rows with aligned columns, no wider than the page. Cells are
// made visible first: the library passes control characters through.
func (p *printer) table(indent int, head []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	clean := func(row []string) []string {
		out := make([]string, len(row))
		for i, c := range row {
			out[i] = report.Visible(gist.Elide(c, maxCell), 0)
		}
		return out
	}
	widths := make([]int, len(head))
	for _, row := range append([][]string{head}, rows...) {
		for i, c := range clean(row) {
			widths[i] = max(widths[i], cells.StringWidth(c)+2)
		}
	}
	natural := 0
	for _, w := range widths {
		natural += w
	}
	var b strings.Builder
	opts := []tablewriter.Option{
		tablewriter.WithEastAsian(tw.Off),
		tablewriter.WithHeaderAutoFormat(tw.Off),
		tablewriter.WithHeaderAlignment(tw.AlignLeft), tablewriter.WithRowAlignment(tw.AlignLeft),
		tablewriter.WithRendition(tw.Rendition{
			Borders:  tw.BorderNone,
			Settings: tw.Settings{Separators: tw.SeparatorsNone, Lines: tw.LinesNone},
		}),
		tablewriter.WithPadding(tw.Padding{Right: "  ", Overwrite: true}),
	}
	if natural > p.o.Width-indent {
		opts = append(opts, tablewriter.WithMaxWidth(p.o.Width-indent))
	}
	t := tablewriter.NewTable(&b, opts...)
	t.Header(clean(head))
	for _, r := range rows {
		if err := t.Append(clean(r)); err != nil {
			return
		}
	}
	if err := t.Render(); err != nil {
		return
	}
	for l := range strings.Lines(b.String()) {
		p.line("%s%s", safe(strings.Repeat(" ", indent)), safe(strings.TrimRight(l, " \n")))
	}
}

// matrix prints what is alive per node, a row per question. More nodes than
// fit become a list.
func (p *printer) matrix() {
	m, ok := report.Fact[report.Matrix](p.r, report.FactMatrix)
	if !ok || len(m.Rows) == 0 {
		return
	}
	subjects, names, cell := m.Grid()
	p.line("")
	if 26+12*len(subjects) > p.o.Width {
		for _, n := range names {
			p.para(6, "  ", brief.Name(n.Name, p.say)+": "+p.byState(subjects, func(s string) *report.MatrixRow { return cell(n, s) }))
		}
		p.line("")
		return
	}
	for _, plane := range []struct{ id, head string }{{report.PlaneOfControl, "control plane"}, {report.PlaneOfUsers, "user traffic"}} {
		var rows [][]string
		subjects := slices.DeleteFunc(slices.Clone(subjects), func(s string) bool {
			return !slices.ContainsFunc(names, func(n report.Question) bool {
				return (n.Plane == report.PlaneOfUsers) == (plane.id == report.PlaneOfUsers) && cell(n, s) != nil
			})
		})
		for _, n := range names {
			if (n.Plane == report.PlaneOfUsers) != (plane.id == report.PlaneOfUsers) {
				continue
			}
			row, known := []string{brief.Name(n.Name, p.say)}, false
			for _, s := range subjects {
				c := cell(n, s)
				known = known || c != nil && c.State != report.NotKnown
				row = append(row, p.seen(c))
			}
			if known {
				rows = append(rows, row)
			}
		}
		if len(rows) > 0 {
			p.table(2, append([]string{brief.Name(plane.head, p.say)}, subjects...), rows)
			p.line("")
		}
	}
}

// maxOfState is how many nodes of one state are named; more are counted.
const maxOfState = 6

// byState says a row of the matrix where there is no room for a table: the
// worst state first, with the names of those in it.
func (p *printer) byState(subjects []string, cell func(string) *report.MatrixRow) string {
	in := map[string][]string{}
	for _, s := range subjects {
		if c := cell(s); c != nil {
			in[c.State] = append(in[c.State], s)
		}
	}
	worst := []string{report.Dead, report.PlaneDown, report.PlaneDegraded, report.LastSeen, report.NotKnown}
	states := slices.SortedFunc(maps.Keys(in), func(a, b string) int {
		ia, ib := slices.Index(worst, a), slices.Index(worst, b)
		return cmp.Or(cmp.Compare(uint(ia), uint(ib)), cmp.Compare(a, b)) // one that is not listed comes last
	})
	var parts []string
	for _, s := range states {
		who := strings.Join(in[s][:min(len(in[s]), maxOfState)], ", ")
		switch more := len(in[s]) - maxOfState; {
		case more <= 0:
		case s == report.Dead:
			who += " " + p.say.T("and %d more", more)
		default:
			who = p.say.T("%d nodes", len(in[s]))
		}
		parts = append(parts, brief.Token(s, p.say)+" "+who)
	}
	return strings.Join(parts, "; ")
}

// seen words one cell of the matrix.
func (p *printer) seen(c *report.MatrixRow) string {
	switch {
	case c == nil:
		return "·"
	case c.State == report.LastSeen && c.Time != nil:
		at, layout := p.say.Local(*c.Time), "2006-01-02 15:04"
		if p.r.AsOf != nil && at.Year() == p.say.Local(*p.r.AsOf).Year() {
			layout = "01-02 15:04"
			if at.YearDay() == p.say.Local(*p.r.AsOf).YearDay() {
				layout = "15:04:05"
			}
		}
		return brief.Token(c.State, p.say) + " " + at.Format(layout)
	}
	return brief.Token(c.State, p.say)
}

func (p *printer) members() {
	ms, _ := report.Fact[[]report.Member](p.r, report.FactMembers)
	if len(ms) == 0 {
		return
	}
	p.head(p.say.T("etcd members"))
	clusters := map[string]bool{}
	for _, m := range ms {
		clusters[m.Cluster] = true
	}
	if len(clusters) > 1 {
		p.para(2, "  ", p.say.T("The members belong to %d different clusters.", len(clusters)))
	}
	var rows [][]string
	for _, m := range ms {
		role := p.say.T("voter")
		if m.Learner {
			role = p.say.T("learner")
		}
		if m.Leader {
			role += ", " + p.say.T("leader")
		}
		if len(clusters) > 1 && m.Cluster != "" {
			role += " (" + m.Cluster + ")"
		}
		rows = append(rows, []string{m.Name, m.ID, m.Node, role, brief.Token(m.State, p.say), m.Version, known(m.Revision, strconv.FormatInt(m.Revision, 10)), known(m.Size, bundle.FormatBytes(m.Size)), strings.Join(m.PeerURLs, " ")})
	}
	p.table(2, []string{p.say.T("name"), "id", p.say.T("node"), p.say.T("role"), p.say.T("state"), p.say.T("version"), p.say.T("revision"), p.say.T("size"), "peer URLs"}, rows)
}

func (p *printer) stores() {
	ss, _ := report.Fact[[]report.Store](p.r, report.FactStore)
	for _, s := range ss {
		p.head(p.say.T("etcd database"))
		quota := p.say.T("unknown")
		if s.Quota != nil {
			quota = bundle.FormatBytes(*s.Quota) + " (" + s.QuotaSource + ")"
		}
		inUse, free := p.say.T("unknown"), p.say.T("unknown")
		if s.InUse > 0 {
			inUse = bundle.FormatBytes(s.InUse)
		}
		if s.AfterComp != nil {
			free = bundle.FormatBytes(s.Free)
		}
		p.para(4, "  ", fmt.Sprintf("%s %s: %s, %s %s, %s %s, %s %s", s.Node, s.Path, bundle.FormatBytes(s.Size), p.say.T("in use"), inUse, p.say.T("free"), free, p.say.T("quota"), quota))
		var rows [][]string
		for i, t := range s.Types {
			if i == 20 {
				break
			}
			rows = append(rows, []string{report.TypeName(t.Type), bundle.FormatBytes(t.Live), bundle.FormatBytes(t.History), fmt.Sprint(t.Objects)})
		}
		p.table(2, []string{p.say.T("type"), p.say.T("live"), p.say.T("history"), p.say.T("objects")}, rows)
	}
}

func (p *printer) certificates() {
	cs, _ := report.Fact[[]report.Certificate](p.r, report.FactCertificates)
	if len(cs) == 0 {
		return
	}
	p.head(p.say.T("Certificates"))
	cs = slices.Clone(cs)
	slices.SortStableFunc(cs, func(a, b report.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	var rows [][]string
	for _, c := range cs {
		days := "?"
		if c.DaysLeft != nil {
			days = fmt.Sprint(*c.DaysLeft)
		}
		expires := "?"
		if !c.NotAfter.IsZero() {
			expires = c.NotAfter.UTC().Format(time.DateOnly)
		}
		rows = append(rows, []string{c.Node, c.Path, c.Subject, expires, days, p.say.T(c.Chain), p.say.T(c.KeyMatch)})
	}
	p.table(2, []string{p.say.T("node"), p.say.T("file"), p.say.T("subject"), p.say.T("expires"), p.say.T("days"), p.say.T("chain"), p.say.T("key")}, rows)
}

func (p *printer) timeline() {
	if len(p.r.Timeline) == 0 {
		return
	}
	p.head(p.say.T("Timeline"))
	for _, e := range p.r.Timeline {
		s := e.Text
		if e.Until != nil {
			s += " (" + p.say.T("until %s", p.clock(*e.Until, e.Time)) + ")"
		}
		if e.NodeTime != nil {
			s += " (" + p.say.T("node clock: %s", p.clock(*e.NodeTime, e.Time)) + ")"
		}
		p.para(26, safe("  "+p.say.Local(e.Time).Format("2006-01-02 15:04:05.0")+"  "), strings.TrimSpace(e.Node+" "+e.Source)+": "+s)
	}
}

// clock is a time beside another one: its date stands there when it is another day's.
func (p *printer) clock(t, beside time.Time) string {
	return strings.TrimPrefix(p.say.Time(t), p.say.Local(beside).Format(time.DateOnly+" "))
}

// known is a number's text, or nothing: zero is not known, and no database has
// revision 0 or no bytes.
func known(n int64, text string) string {
	if n == 0 {
		return "?"
	}
	return text
}
