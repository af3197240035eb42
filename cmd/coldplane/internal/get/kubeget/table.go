package kubeget

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/report"
)

// A Table is kubectl's default format: a table for each type. Deleted objects have the
// columns of their storage and deletion instead of those of their type.
type Table struct {
	Wide, NoHeaders         bool
	ShowLabels, ShowStorage bool
	LabelColumns            []string
}

// A row collects the cells of an object with their titles.
type row struct{ header, cells []string }

func (r *row) add(title, cell string) {
	r.header, r.cells = append(r.header, title), append(r.cells, cell)
}

func (t *Table) render(res *Result, g *group, it *item, o object) error {
	var r row
	head, _ := o.Head() // an unreadable object keeps its row
	deleted := o.view.Moment().Deleted
	if deleted || res.request.AllNamespaces && g.typ.Namespaced {
		r.add("NAMESPACE", o.Namespace)
	}
	prefix := ""
	if res.severalTypes {
		prefix = g.kind() + "/"
	}
	if deleted {
		r.add("NAME", prefix+o.Name)
		r.addStorage(o, head, t.Wide || t.ShowStorage)
		r.addDeletion(o)
	} else {
		r.addTyped(g, o, ageFrom(o.view, head), prefix, t.Wide)
		if t.ShowStorage {
			r.addStorage(o, head, true)
		}
	}
	for _, label := range t.LabelColumns {
		r.add(strings.ToUpper(path.Base(label)), head.Labels[label])
	}
	if t.ShowLabels {
		r.add("LABELS", formatLabels(head.Labels))
	}
	g.header, it.cells = r.header, r.cells
	if g.printer.Order() != nil {
		it.fields = o.fields
	}
	return nil
}

// ageFrom is the view's time. That of a past revision is an estimate, which an object that
// was written by then may correct.
func ageFrom(v *resources.View, h objects.Head) time.Time {
	now := v.Now()
	if written := resources.Written(h); v.Moment().Revision > 0 && written.After(now) {
		return written
	}
	return now
}

// addTyped adds the columns that the API server has for the type.
func (r *row) addTyped(g *group, o object, now time.Time, prefix string, wide bool) {
	cells := g.printer.Row(o.fields, now).Cells
	named := false
	for i, c := range g.printer.Columns() {
		if c.Priority != 0 && !wide {
			continue
		}
		text := ""
		switch {
		case c.Format == "name" && !named:
			text, named = prefix+o.Name, true
			if cell, _ := cells[i].(string); strings.HasPrefix(cell, o.Name+" ") { // "fast (default)"
				text = prefix + cell
			}
		case o.err != nil:
			text = "<unknown>"
		case cells[i] != nil:
			text = fmt.Sprint(cells[i])
		}
		if end := strings.IndexAny(text, "\f\n\r"); end >= 0 && c.Format != "name" {
			text = text[:end] + "..."
		}
		r.add(strings.ToUpper(c.Name), text)
	}
}

func (r *row) addStorage(o object, h objects.Head, all bool) {
	history := o.view.HasHistory()
	if history {
		r.add("REVISION", strconv.FormatInt(o.Revision, 10))
	}
	created, size := "", ""
	if !h.Created.IsZero() {
		created = bundle.FormatTime(h.Created)
	}
	r.add("CREATED", created)
	if o.Len() > 0 {
		size = bundle.FormatBytes(int64(o.Len()))
	}
	if history {
		r.add("SIZE", size)
	}
	if !all {
		return
	}
	r.add("UID", h.UID)
	var last objects.Manager
	for _, m := range h.Managers {
		if !m.Time.Before(last.Time) {
			last = m
		}
	}
	r.add("LAST WRITER", last.Name)
	if history {
		r.add("KEY", o.Key)
	} else {
		r.add("FILE", o.Source.String())
	}
}

func (r *row) addDeletion(o object) {
	r.add("DELETED AT REVISION", strconv.FormatInt(o.Tombstone, 10))
	when := ""
	if t, ok := o.view.TimeOf(o.Tombstone); ok {
		when = "about " + bundle.FormatTime(t)
	}
	r.add("DELETED AT", when)
}

func formatLabels(labels map[string]string) string {
	var pairs []string
	for name, value := range labels {
		pairs = append(pairs, name+"="+value)
	}
	slices.Sort(pairs)
	return cmp.Or(strings.Join(pairs, ","), "<none>")
}

func (t *Table) write(w io.Writer, res *Result) error {
	separator := ""
	for _, g := range res.groups {
		if len(g.items) == 0 {
			continue
		}
		header := g.header
		var rows [][]string
		for _, it := range g.items {
			rows = append(rows, it.cells)
			if len(it.sources) > 0 {
				header = append(slices.Clip(g.header), "FOUND IN")
				rows[len(rows)-1] = append(slices.Clip(it.cells), strings.Join(it.sources, ", "))
			}
		}
		if t.NoHeaders {
			header = nil
		} else {
			fmt.Fprint(w, separator)
			separator = "\n"
		}
		if err := writeTable(w, header, rows); err != nil {
			return err
		}
	}
	return nil
}

// maxCell bounds the characters of a cell that others are padded to.
const maxCell = 4096

// writeTable lays out rows as kubectl does, with their text escaped.
func writeTable(w io.Writer, header []string, rows [][]string) error {
	const minWidth, padding = 6, 3
	tw := tabwriter.NewWriter(w, minWidth, 0, padding, ' ', 0)
	if header != nil {
		rows = slices.Insert(rows, 0, header)
	}
	for _, cells := range rows {
		for i, cell := range cells {
			if i == len(cells)-1 {
				fmt.Fprintln(tw, report.VisibleCommand(cell))
			} else if len(cell) > maxCell {
				fmt.Fprint(tw, report.Visible(cell, maxCell), "\t")
			} else {
				fmt.Fprint(tw, report.VisibleCommand(cell), "\t")
			}
		}
	}
	return tw.Flush()
}
