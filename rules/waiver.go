package rules

import (
	"slices"
	"time"

	"coldplane/bundle"
	"coldplane/internal/text/inputname"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Waiver accepts a finding, with a reason and a last day.
type Waiver struct {
	Rule    string    `json:"rule"`    // id
	Node    string    `json:"node"`    // "" for any
	Subject string    `json:"subject"` // "" for any
	Reason  string    `json:"reason"`
	Expires time.Time `json:"expires"` // zero: never
}

// withCurrentNames returns the waivers with today's name for a node that earlier releases named after its loose file.
func withCurrentNames(ws []Waiver, inputs []report.Input) []Waiver {
	ws = slices.Clone(ws)
	for i, w := range ws {
		if slices.ContainsFunc(inputs, func(in report.Input) bool { return in.Node == w.Node }) {
			continue
		}
		for _, in := range inputs {
			if loose := in.Format == string(bundle.FormatLog) || in.Format == string(bundle.FormatFile); loose && in.Node != "" && inputname.MadeFrom(w.Node, in.Path) {
				ws[i].Node = in.Node
			}
		}
	}
	return ws
}

// expired says in words that a finding was waived and is not any more; "" when
// it never was.
func expired(f report.Finding, ws []Waiver, asOf time.Time) msg.Text {
	for _, w := range ws {
		if w.Rule == f.Rule && (w.Node == "" || w.Node == f.Node) && (w.Subject == "" || w.Subject == f.Subject) &&
			!w.Expires.IsZero() && !asOf.IsZero() && !asOf.Before(w.Expires) {
			return msg.Sprintf("Its waiver expired on %s (%s).", w.Expires.UTC().Format(time.DateOnly), w.Reason)
		}
	}
	return ""
}

// waive takes waived findings out. An expired waiver does not count; the
// finding says so.
func waive(messages *msg.Table, fs []report.Finding, rs []report.Result, ws []Waiver, asOf time.Time) (open, waived []report.Finding, results []report.Result) {
	open = []report.Finding{}
	left := map[string]bool{}
	gone := map[string]bool{}
	for _, f := range fs {
		i := slices.IndexFunc(ws, func(w Waiver) bool {
			return w.Rule == f.Rule && (w.Node == "" || w.Node == f.Node) && (w.Subject == "" || w.Subject == f.Subject) &&
				(w.Expires.IsZero() || asOf.IsZero() || asOf.Before(w.Expires))
		})
		key := f.Rule + "\x00" + f.Node
		if i < 0 {
			f.Message = messages.Render(msg.Sentences(msg.Plain(f.Message), expired(f, ws, asOf)))
			open = append(open, f)
			left[key], left[f.Rule] = true, true
			continue
		}
		f.Waiver = &report.Waiver{Reason: ws[i].Reason}
		if !ws[i].Expires.IsZero() {
			f.Waiver.Expires = ws[i].Expires.UTC().Format(time.DateOnly)
		}
		waived = append(waived, f)
		gone[key], gone[f.Rule] = true, true
	}
	results = slices.Clone(rs)
	for i, r := range results {
		key := r.Rule + "\x00" + r.Subject
		if r.Subject == "cluster" {
			key = r.Rule // its findings may be about one node
		}
		if r.Outcome == report.Fail && gone[key] && !left[key] {
			results[i].Outcome = report.Suppressed
		}
	}
	return open, waived, results
}
