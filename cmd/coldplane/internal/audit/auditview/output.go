package auditview

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"

	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/report"
	"coldplane/report/columns"
	reportcsv "coldplane/report/csv"
)

// alignedRows is how many rows of text are aligned together, and so held in memory.
const alignedRows = 2000

// Formats returns the names of the output formats.
func Formats() []string { return []string{"text", "json", "csv"} }

// An Output says how a view is written.
type Output struct {
	Format string // one of Formats
	Width  int    // of the terminal; 0 for no limit
}

// A layout is a view's kind in JSON and its headers in the other formats.
type layout struct {
	kind      string
	text, csv []string
}

// A row has cells, not yet escaped, and is its own JSON.
type row interface {
	text() []string
	csv() []string
}

// A table writes rows as they come. Its first error stays.
type table struct {
	layout
	format  string
	w       *bufio.Writer
	aligned *columns.Writer
	records *csv.Writer
	rows    int
	err     error
}

func (o Output) open(w io.Writer, l layout) *table {
	t := &table{layout: l, format: o.Format, w: bufio.NewWriterSize(w, 64<<10)}
	switch o.Format {
	case "json":
		fmt.Fprintf(t.w, `{"apiVersion":%q,"kind":%q,"items":[`, report.APIVersion, l.kind)
	case "csv":
		t.records = csv.NewWriter(t.w)
		t.records.UseCRLF = true
		t.err = t.records.Write(l.csv)
	default:
		t.aligned = columns.New(t.w, o.Width)
	}
	return t
}

func (t *table) row(r row) {
	switch t.format {
	case "json":
		if t.rows > 0 {
			t.w.WriteByte(',')
		}
		t.json("\n", r)
	case "csv":
		cells := r.csv()
		for i, c := range cells {
			cells[i] = reportcsv.Cell(c)
		}
		t.err = cmp.Or(t.err, t.records.Write(cells))
	default:
		if t.rows == 0 {
			t.line(t.layout.text)
		} else if t.rows%alignedRows == 0 {
			t.err = cmp.Or(t.err, t.aligned.Flush())
		}
		t.line(r.text())
	}
	t.rows++
}

func (t *table) line(cells []string) {
	all := make([]any, len(cells))
	for i, c := range cells {
		all[i] = cmp.Or(c, "-")
	}
	plaintext.Row(t.aligned, all...)
}

func (t *table) json(before string, v any) {
	b, err := json.Marshal(v)
	if err == nil {
		t.w.WriteString(before)
		_, err = t.w.Write(b)
	}
	t.err = cmp.Or(t.err, err)
}

// close ends the table. Only JSON has a place for the summary.
func (t *table) close(s Summary) error {
	switch t.format {
	case "json":
		t.json("\n],\"summary\":", s)
		t.w.WriteString("}\n")
	case "csv":
		t.records.Flush()
	default:
		t.err = cmp.Or(t.err, t.aligned.Flush())
	}
	return cmp.Or(t.err, t.w.Flush()) // bufio keeps the first write error
}
