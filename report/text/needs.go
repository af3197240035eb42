package text

// needs prints what each component needs and does not get, and where that is configured.
func (p *printer) needs() {
	all := p.r.UnmetNeeds()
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
