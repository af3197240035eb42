package rescue

import (
	"strings"

	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/internal/text/msg"
)

// An Unmet is a condition of COMPLETE for which the inputs have no proof.
type Unmet struct {
	Condition string `json:"condition"`
	Reason    string `json:"reason"` // a sentence

	text msg.Text // Reason, as a message
}

// unmet decides whether a result is COMPLETE: it is if nothing is returned. Inputs that contradict
// each other do not get this far. A rollback is judged at its target, so the end of the log does not count for it.
func (r *Result) unmet(d history.Doubts, rollback bool, mayBeTerminating []string) []Unmet {
	out := []Unmet{}
	need := func(condition, format string, lack msg.Text, more ...any) {
		if lack != "" {
			text := msg.Sprintf(format, append(more, lack)...)
			out = append(out, Unmet{condition, text.String(), text})
		}
	}
	if len(r.Gaps) > 0 { // otherwise a later database is the base
		need("base", msg.Const("Keys may be missing or wrong, because %s."), d.Base)
	}
	need("no-gap", msg.Const("Keys that were last written in these revisions may be missing, even by name: %s."), msg.Plain(listGaps(r.Gaps)))
	if !rollback {
		later := msg.Const("Writes after revision %d may be lost, because %s.")
		need("nothing-later", later, d.Later, r.Revision)
		need("majority", later, d.Majority, r.Revision)
		need("log", later, d.Log, r.Revision)
		need("one-history", msg.Const("This may not be the newest history, because %s."), d.Order)
	}
	if n := r.Counts.Uncertain + r.Counts.Lost; n > 0 {
		need("etcd-version", msg.Const("The replay is uncertain, because %s."), d.Version)
		need("keys", msg.Const("Uncertain or lost: %s."), keyCount(n))
	}
	if r.Auth == history.AuthLost {
		need("users", "%s", msg.Text("If etcd's own authentication was enabled, check its users and roles after the restore. Kubernetes does not use it."))
	}
	for _, what := range mayBeTerminating {
		need("no-deletion", msg.Const("The restored cluster may finish a deletion that had begun: %s."), msg.Plain(what))
	}
	return out
}

func listGaps(gaps []history.Span) string {
	const shown = 5
	var ranges []string
	for _, g := range gaps[max(0, len(gaps)-shown):] {
		ranges = append(ranges, g.String())
	}
	if n := len(gaps) - len(ranges); n > 0 {
		ranges = append(ranges, "and "+plaintext.Count(n, "older range"))
	}
	return strings.Join(ranges, ", ")
}
