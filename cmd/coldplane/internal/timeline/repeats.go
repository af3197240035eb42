package timeline

import (
	"time"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// repeatWithin is the longest pause after which a log message is still a repeat of the row before.
const repeatWithin = 2 * time.Minute

var total = lazyregexp.New(` \(\d+ times in total\)$`)

// withoutRepeats makes one row of a log message that comes again and again, with the time of its last line.
func (t *Timeline) withoutRepeats() (out []report.Event) {
	type row struct {
		index, lines int
		text, total  string
	}
	rows := map[[3]string]*row{}
	for _, e := range t.Events {
		text := total.ReplaceAllString(e.Text, "")
		key := [3]string{e.Node, e.Source, text}
		r := rows[key]
		if r == nil || e.Change != nil || e.Until != nil || e.Kind == report.EventOnset || e.Time.Sub(end(out[r.index])) > repeatWithin {
			rows[key], out = &row{index: len(out), lines: 1, text: text, total: e.Text[len(text):]}, append(out, e)
			out[len(out)-1].Text = t.translated(e.Text)
			continue
		}
		if r.lines++; len(e.Text) > len(text) {
			r.total = e.Text[len(text):]
		}
		if first := &out[r.index]; r.total != "" {
			first.Text, first.Until = t.translated(text+r.total), &e.Time
		} else {
			first.Text, first.Until = t.say(msg.Sprintf("%s (%d times)", t.translated(text), r.lines)), &e.Time
		}
	}
	return out
}
