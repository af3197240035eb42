package html

import (
	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
)

// needs shows what each component needs and does not get, and where that is configured.
func (p pen) needs(all []report.Need) g.Node {
	if len(all) == 0 {
		return nil
	}
	table := grid{name: p.say.T("Unmet needs"), heads: p.heads("node", "component", "need", "error", "configured in")}
	return p.fold("needs", table.name, table.of(g.Map(all, func(n report.Need) g.Node {
		return h.Tr(td(n.Node), td(string(n.Component)), td(p.say.T(string(n.Kind))+" "+n.Target), td(n.Error), td(n.Place()))
	})))
}
