package text

import "path"

// notRead names the files that were given and not read.
func (p *printer) notRead() {
	first := true
	for _, in := range p.r.Inputs {
		for _, f := range in.NotRead {
			if first {
				p.head(p.say.T("Not read"))
				first = false
			}
			name := f.Path
			if len(p.r.Inputs) > 1 {
				name = path.Base(in.Path) + "/" + name
			}
			p.para(4, "  ", name+": "+p.say.T(f.Why))
		}
		if in.MoreNotRead > 0 {
			p.line("  %s", p.s.dim(p.say.T("and %d more", in.MoreNotRead)))
		}
	}
}
