package diagnosis

import (
	"slices"
	"strings"

	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/report"
)

// withDataAtStake returns the defect of a finding. That of a full disk gains what the node has of etcd's
// data, because whoever makes room deletes backups first.
func (d *Diagnosis) withDataAtStake(f *report.Finding) any {
	switch f.Defect.(type) {
	case defect.Full, defect.LowSpace:
	default:
		if f.Defect != any(defect.SomeDiskFull) {
			return f.Defect
		}
	}
	full := defect.FullWithData{Disk: f.Defect, Damage: d.damageOn(f.Node)}
	for _, n := range d.Engine.Set().Nodes {
		if data, err := etcddata.OnNode.Get(d.Engine.Ctx(n)); err == nil && n.Name == f.Node {
			full.Keep = strings.Join(data.WorthKeeping(), ", ")
		}
	}
	return full
}

// damageOn returns the rule of a finding that etcd cannot go on with its data on a node, or "".
func (d *Diagnosis) damageOn(node string) string {
	i := slices.IndexFunc(d.Report.Findings, func(f report.Finding) bool {
		lost, isLost := f.Defect.(defect.DataLost)
		_, isEmpty := f.Defect.(defect.DataDirEmpty)
		return (isLost && !lost.Torn || isEmpty) && f.Node == node && f.EndedAt == nil && f.Severity.AtLeast(report.High) && f.Confidence != report.Possible
	})
	if i < 0 {
		return ""
	}
	return d.Report.Findings[i].Rule
}
