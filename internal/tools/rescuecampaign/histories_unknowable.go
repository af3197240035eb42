package rescuecampaign

import (
	"slices"
	"strings"
)

// unknowable reports whether a key is wrong by changed bytes inside a record that has no second source.
func (j *historyJudge) unknowable(inputs []*input, h *hearing, key string) bool {
	for _, in := range inputs {
		if len(in.files.changed) == 0 {
			continue
		}
		for _, r := range in.layout.records {
			if (r.key == key && h.changedInside(in.files, r, key) || h.renamed(in.files, r, key)) && !j.secondSource(inputs, in, r) {
				return true
			}
		}
	}
	return false
}

// secondSource reports whether an undamaged database or log holds a record of an input. Those
// of other histories do not count, because a rescue may leave them out.
func (j *historyJudge) secondSource(inputs []*input, of *input, r storedRecord) bool {
	var id string
	for _, e := range j.life.Branches[of.Branch].History {
		if w := j.life.writes[e.Label.ID]; w != nil && !w.repeated && e.Key == r.key && e.Version.Revision == r.revision {
			id = e.Label.ID
		}
	}
	same := func(o storedRecord) bool { return o.key == r.key && o.revision == r.revision }
	return slices.ContainsFunc(inputs, func(in *input) bool {
		return in.Branch == of.Branch && (in.hasLog() && in.log.labels[id] > 0 || !in.files.databaseDamaged && slices.ContainsFunc(in.layout.records, same))
	})
}

// unknowableExport is unknowable for an exported object, which is known by its name or by its write.
func (j *historyJudge) unknowableExport(inputs []*input, suffix string, w *labelledWrite) bool {
	for _, in := range inputs {
		for _, r := range in.layout.records {
			ours := strings.HasSuffix(r.key, suffix) || w != nil && w.Key == r.key
			if ours && slices.ContainsFunc(in.files.changed, r.message.contains) && !j.secondSource(inputs, in, r) {
				return true
			}
		}
	}
	return false
}
