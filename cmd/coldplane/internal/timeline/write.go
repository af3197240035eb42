package timeline

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"
	"time"

	"coldplane/bundle/redact"
	"coldplane/cmd/coldplane/internal/pseudonym"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/columns"
	"coldplane/report/csv"
	"coldplane/report/jsonfmt"
	"coldplane/report/markdown"
)

// Formats lists what Write accepts.
func Formats() []string { return []string{"text", "json", "yaml", "csv", "markdown"} }

// Write writes the timeline in one of Formats. Text is wrapped to width unless that is 0.
func (t *Timeline) Write(w io.Writer, format string, width int) error {
	switch format {
	case "json":
		return jsonfmt.WriteJSON(w, t)
	case "yaml":
		return jsonfmt.WriteYAML(w, t)
	case "csv":
		return csv.Table("timeline")(w, &report.Report{Timeline: t.Events}, report.Options{})
	}
	if len(t.Events) == 0 {
		_, err := fmt.Fprintln(w, t.WhyEmpty())
		return err
	}
	if t.Anonymized != "" {
		if _, err := fmt.Fprint(w, pseudonym.Notice, "\n\n"); err != nil {
			return err
		}
	}
	if format == "markdown" {
		return t.markdown(w)
	}
	return t.text(w, width)
}

// rows are the events without repeats, with the onset marked among them.
func (t *Timeline) rows() []report.Event {
	rows := t.withoutRepeats()
	if t.Onset == nil {
		return rows
	}
	onset := *t.Onset
	onset.Text = ">>> " + t.translated(onset.Text)
	return slices.Insert(rows, sort.Search(len(rows), func(i int) bool { return rows[i].Time.Unix() > onset.Time.Unix() }), onset)
}

// cells are an event's time, node, component and text.
func (t *Timeline) cells(e report.Event) [4]string {
	withZone := time.DateTime + " MST"
	if t.zone == time.UTC {
		withZone = time.DateTime + "Z"
	}
	text := string(redact.Display([]byte(e.Text)))
	if e.Until != nil && e.Change != nil {
		text = t.say(msg.Sprintf("%s (by %s)", text, e.Until.In(t.zone).Format(withZone)))
	} else if e.Until != nil && e.Until.Unix() != e.Time.Unix() {
		text = t.say(msg.Sprintf("%s (until %s)", text, e.Until.In(t.zone).Format(withZone)))
	}
	if e.NodeTime != nil {
		text = t.say(msg.Sprintf("%s (node clock: %s)", text, e.NodeTime.In(t.zone).Format(withZone)))
	}
	return [4]string{e.Time.In(t.zone).Format(time.DateTime), cmp.Or(e.Node, "-"), cmp.Or(string(e.Component), e.Source), text}
}

// leastText is the width of a column in which events can still be read.
const leastText = 56

func (t *Timeline) text(w io.Writer, width int) error {
	events := t.rows()
	rows := [][4]string{{t.say(msg.Sprintf("TIME (%s)", t.words().Zone(events[0].Time))), t.say(msg.Text("NODE")), t.say(msg.Text("COMPONENT")), t.say(msg.Text("EVENT"))}}
	nodes, components := len("NODE"), len("COMPONENT")
	for _, e := range events {
		row := t.cells(e)
		for i, c := range row {
			row[i] = strings.ReplaceAll(report.Visible(c, 0), "\t", " ")
		}
		rows, nodes, components = append(rows, row), max(nodes, columns.Width(row[1])), max(components, columns.Width(row[2]))
	}
	const gaps = 3 * 2
	if width > 0 && width-len(time.DateTime)-nodes-components-gaps < leastText {
		return narrowText(w, rows[1:], t.words().Zone(events[0].Time), width)
	}
	table := columns.New(w, width)
	for _, r := range rows {
		fmt.Fprintln(table, strings.Join(r[:], "\t"))
	}
	return table.Flush()
}

// narrowText puts each date above its events, and the node and the component before the text.
func narrowText(w io.Writer, rows [][4]string, zone string, width int) error {
	table, today := columns.New(w, width), ""
	for _, r := range rows {
		date, clock, _ := strings.Cut(r[0], " ")
		if date != today {
			today = date
			fmt.Fprintf(table, "%s (%s)\n", date, zone)
		}
		fmt.Fprintf(table, "%s\t%s: %s\n", clock, strings.TrimPrefix(r[1]+" "+r[2], "- "), r[3])
	}
	return table.Flush()
}

func (t *Timeline) markdown(w io.Writer) error {
	code := func(s string) string { return pipes.Replace(markdown.Code(s, 0)) }
	b, rows := bufio.NewWriter(w), t.rows()
	fmt.Fprintf(b, "%s\n|---|---|---|---|\n", t.say(msg.Sprintf("| Time (%s) | Node | Component | Event |", t.words().Zone(rows[0].Time))))
	for _, e := range rows {
		c := t.cells(e)
		fmt.Fprintf(b, "| %s | %s | %s | %s |\n", c[0], code(c[1]), code(c[2]), code(c[3]))
	}
	return b.Flush()
}
