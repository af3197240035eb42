package text

import "path"

const maxNotRead = 8 // files of one input, without Wide

// notRead names the files that were given and not read.
func (p *printer) notRead() {
	first := true
	for _, in := range p.r.Inputs {
		files := in.NotRead
		if !p.o.Wide {
			files = files[:min(len(files), maxNotRead)]
		}
		for _, f := range files {
			if first {
				p.head("Not read")
				first = false
			}
			name := f.Path
			if len(p.r.Inputs) > 1 {
				name = path.Base(in.Path) + "/" + name
			}
			p.para(4, "  ", name+": "+p.say.T(f.Why))
		}
		if more := len(in.NotRead) - len(files) + in.MoreNotRead; more > 0 && p.o.Wide {
			p.line("  %s", p.s.dim(p.say.T("%d more files", more)))
		} else if more > 0 {
			p.line("  %s", p.s.dim(p.say.T("… and %d more (-o wide)", more)))
		}
	}
}
