package brief

import (
	"slices"

	"coldplane/report"
	"coldplane/report/words"
)

// caseIDs are the tickets that the bundles were collected for.
func caseIDs(r *report.Report) (ids []string) {
	for _, in := range r.Inputs {
		if in.CaseID != "" && !slices.Contains(ids, in.CaseID) {
			ids = append(ids, in.CaseID)
		}
	}
	return ids
}

// FingerprintLabel introduces a bundle's fingerprint. That is the checksum of its manifest, so it
// vouches for the files only while they match the manifest.
func FingerprintLabel(in report.Input, say *words.Words) string {
	if in.State != "intact" {
		return Token(in.State, say) + ", " + say.T("fingerprint")
	}
	return say.T("fingerprint")
}
