package text

import "coldplane/report"

// needs prints what each component needs and does not get, and where that is configured.
func (p *printer) needs() {
	all, _ := report.Fact[[]report.Need](p.r, report.FactNeeds)
	if len(all) == 0 {
		return
	}
	p.head(p.say.T("Unmet needs"))
	for _, n := range all {
		p.para(4, "  ", string(n.Component)+p.on(n.Node)+": "+p.say.T(string(n.Kind))+" "+n.Target)
		p.para(6, "    ", p.say.T("error")+": "+n.Error)
		if place := n.Place(); place != "" {
			p.para(6, "    ", p.say.T("configured in")+": "+place)
		}
	}
}
