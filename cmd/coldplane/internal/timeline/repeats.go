package timeline

import (
	"fmt"
	"time"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// repeatWithin is the longest pause after which a log message is still a repeat of the row before.
const repeatWithin = 2 * time.Minute

var total = lazyregexp.New(` \(\d+ times in total\)$`)

// withoutRepeats makes one row of a log message that comes again and again, with the time of its last line.
func withoutRepeats(events []report.Event) (out []report.Event) {
	type row struct {
		index, lines int
		text, total  string
	}
	rows := map[[3]string]*row{}
	for _, e := range events {
		text := total.ReplaceAllString(e.Text, "")
		key := [3]string{e.Node, e.Source, text}
		r := rows[key]
		if r == nil || e.Change != nil || e.Until != nil || e.Kind == report.EventOnset || e.Time.Sub(end(out[r.index])) > repeatWithin {
			rows[key], out = &row{index: len(out), lines: 1, text: text, total: e.Text[len(text):]}, append(out, e)
			continue
		}
		if r.lines++; len(e.Text) > len(text) {
			r.total = e.Text[len(text):]
		}
		if first := &out[r.index]; r.total != "" {
			first.Text, first.Until = text+r.total, &e.Time
		} else {
			first.Text, first.Until = fmt.Sprintf("%s (%d times)", text, r.lines), &e.Time
		}
	}
	return out
}
