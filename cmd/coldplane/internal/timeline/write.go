package timeline

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/pseudonym"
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

// rows are the events, with the onset marked among them.
func (t *Timeline) rows() []report.Event {
	if t.Onset == nil {
		return t.Events
	}
	onset := *t.Onset
	onset.Text = ">>> " + onset.Text
	i := sort.Search(len(t.Events), func(i int) bool { return t.Events[i].Time.Unix() > onset.Time.Unix() })
	return slices.Insert(slices.Clone(t.Events), i, onset)
}

const timeLayout = "2006-01-02 15:04:05"

// cells are an event's time, node, component and text.
func cells(e report.Event) [4]string {
	text := e.Text
	if e.Until != nil {
		text += " (until " + bundle.FormatTime(*e.Until) + ")"
	}
	if e.NodeTime != nil {
		text += " (node clock: " + bundle.FormatTime(*e.NodeTime) + ")"
	}
	return [4]string{e.Time.UTC().Format(timeLayout), cmp.Or(e.Node, "-"), cmp.Or(string(e.Component), e.Source), text}
}

func (t *Timeline) text(w io.Writer, width int) error {
	rows := [][4]string{{"TIME (UTC)", "NODE", "COMPONENT", "EVENT"}}
	for _, e := range t.rows() {
		row := cells(e)
		for i, c := range row {
			row[i] = strings.ReplaceAll(report.Visible(c, 0), "\t", " ")
		}
		rows = append(rows, row)
	}
	// Long names are shortened here, so that the table never shortens the time.
	names := make([]int, 2)
	for _, r := range rows {
		names[0], names[1] = max(names[0], columns.Width(r[1])), max(names[1], columns.Width(r[2]))
	}
	if width > 0 {
		const gapsAndText = 3*2 + 24
		columns.Narrow(names, width-len(timeLayout)-gapsAndText)
	}
	table := columns.New(w, width)
	for _, r := range rows {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", r[0], columns.Cell(r[1], names[0]), columns.Cell(r[2], names[1]), r[3])
	}
	return table.Flush()
}

func (t *Timeline) markdown(w io.Writer) error {
	// A pipe ends a cell even in a code span, and parsers disagree about \\|.
	pipes := strings.NewReplacer(`\|`, `\ \|`, `|`, `\|`)
	code := func(s string) string { return pipes.Replace(markdown.Code(s, 0)) }
	b := bufio.NewWriter(w)
	fmt.Fprint(b, "| Time (UTC) | Node | Component | Event |\n|---|---|---|---|\n")
	for _, e := range t.rows() {
		c := cells(e)
		fmt.Fprintf(b, "| %s | %s | %s | %s |\n", c[0], code(c[1]), code(c[2]), code(c[3]))
	}
	return b.Flush()
}
