package timeline

import "coldplane/cmd/coldplane/internal/pseudonym"

// Anonymize returns a copy of the timeline with pseudonyms.
func (t *Timeline) Anonymize(names *pseudonym.Table) (*Timeline, error) {
	out, err := pseudonym.Apply(names, t)
	if err != nil {
		return nil, err
	}
	out.all, out.changes, out.zone, out.Anonymized = t.all, t.changes, t.zone, pseudonym.Notice // of all, only times are shown
	return out, nil
}
