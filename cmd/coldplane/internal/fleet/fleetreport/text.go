package fleetreport

import (
	"fmt"
	"io"

	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/internal/text/msg"
	"coldplane/report/columns"
)

// Text writes the summary for a terminal of width columns, with at most top rows in
// each section. Either may be 0, for no limit.
func (s *Summary) Text(out io.Writer, width, top int) error {
	w := columns.New(out, width)
	label, _, title := s.title()
	plaintext.Row(w, label+"  "+title)
	for _, line := range s.overview() {
		plaintext.Row(w, line)
	}
	hidden := false
	for _, x := range s.sections() {
		fmt.Fprintln(w)
		shown, rest := cut(x.rows, top)
		heading := x.title
		if len(rest) > 0 {
			heading += " " + s.In.say(msg.Sprintf("(%d shown, %d more)", len(shown), len(rest)))
			hidden = true
		}
		if x.note != "" {
			heading += ": " + x.note
		}
		plaintext.Row(w, heading)
		for _, r := range shown {
			var cells []any
			if r.cluster != nil {
				cells = append(cells, r.cluster.Name)
			}
			for _, cell := range r.cells {
				cells = append(cells, cell)
			}
			fmt.Fprint(w, "  ")
			plaintext.Row(w, cells...)
		}
	}
	fmt.Fprintf(w, "\n%s\n", s.In.say(versionsTitle))
	for _, p := range s.programs() {
		plaintext.Row(w, "  "+p.name, p.line(2*top))
	}
	if hidden {
		fmt.Fprintf(w, "\n%s\n", s.In.say(msg.Text("All rows: --top 0")))
	}
	return w.Flush()
}
