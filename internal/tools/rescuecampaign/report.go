package rescuecampaign

import "slices"

// The exit codes of coldplane rescue.
const (
	exitCertain = iota
	exitUncertain
	exitRefused
	exitNothing
)

const certain = "certain"

// A report is what the judge reads of the output of coldplane rescue -o json.
type report struct {
	Revision             int64         `json:"revision"`
	LaterWritesMayBeLost bool          `json:"laterWritesMayBeLost"`
	Gaps                 []gap         `json:"gaps"`
	Auth                 string        `json:"auth"`
	Keys                 []reportedKey `json:"keys"`
	BumpRevision         *int64        `json:"bumpRevision"`
	Sources              []source      `json:"sources"`
}

type source struct {
	Name string `json:"name"`
}

type gap struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

type reportedKey struct {
	Key       string `json:"key"`
	State     string `json:"state"`
	Written   bool   `json:"written"`
	Revision  int64  `json:"revision"`
	Origin    string `json:"origin"`
	Confirmed bool   `json:"confirmed"`
	Reason    string `json:"reason"`
}

func (r *report) inGap(rev int64) bool {
	return slices.ContainsFunc(r.Gaps, func(g gap) bool { return g.From <= rev && rev <= g.To })
}

// asInJSON replaces each byte that is not UTF-8, as a damaged key may have.
func asInJSON(key string) string { return string([]rune(key)) }
