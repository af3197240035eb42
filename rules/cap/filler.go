package cap

import (
	"coldplane/analyze"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/space"
	"coldplane/report"
)

// noSpace describes a member's database that is full, or nearly so.
func (m member) noSpace(p *analyze.Pass) (d defect.NoSpace) {
	survey, err := space.Survey.Try(p, m.node)
	if err != nil {
		return d
	}
	d.Usage = survey(m.db)
	d.Early = !d.Usage.Alarm
	if !m.quota.Off && !m.quota.Refuted(m.s) {
		d.Quota = m.quota.Bytes
	}
	// After a cleanup, what is left is not what filled the database.
	if 3*m.s.Pages.InUse >= max(m.s.Pages.DBSize, d.Quota) {
		d.Filler = d.Usage.Filler
	}
	return d
}

// aboutFiller is about for the type that takes most of the database, if there is one.
func (m member) aboutFiller() report.Args {
	if types := space.Types(m.s); len(types) > 0 && 2*types[0].RecBytes > m.s.RecBytes {
		return about(types[0].Type)
	}
	return report.Args{}
}
