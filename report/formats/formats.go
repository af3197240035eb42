// Package formats is the list of all report formats by name.
package formats

import (
	"io"
	"slices"

	"coldplane/internal/metrics"
	"coldplane/report"
	"coldplane/report/csv"
	"coldplane/report/html"
	"coldplane/report/internal/digest"
	"coldplane/report/jsonfmt"
	"coldplane/report/junit"
	"coldplane/report/markdown"
	"coldplane/report/sarif"
	"coldplane/report/text"
)

// wideColumns is the least width of the wide form.
const wideColumns = 160

// All returns the formats. "csv" is the table of findings; "csv-NAME" are the
// other tables.
func All() map[string]report.Renderer {
	all := map[string]report.Renderer{
		"text":      text.Write,
		"wide":      wide,
		"checklist": text.Checklist,
		"json":      func(w io.Writer, r *report.Report, _ report.Options) error { return jsonfmt.JSON(w, r) },
		"yaml":      func(w io.Writer, r *report.Report, _ report.Options) error { return jsonfmt.YAML(w, r) },
		"markdown":  markdown.Write,
		"sarif":     sarif.Write,
		"junit":     junit.Write,
		"html":      html.Write,
		"csv":       csv.Table("findings"),
	}
	all[metrics.Format] = metrics.Write
	for _, t := range csv.Tables() {
		all["csv-"+t] = csv.Table(t)
	}
	return all
}

// Digest writes the case for a colleague or an assistant. Unlike those of All, it fails unless the report has a report.CaseFile.
func Digest(w io.Writer, r *report.Report, o report.Options) error { return digest.Write(w, r, o) }

func wide(w io.Writer, r *report.Report, o report.Options) error {
	o.Wide, o.Width = true, max(o.Width, wideColumns)
	return text.Write(w, r, o)
}

// Names returns the names of the formats, sorted.
func Names() []string {
	var out []string
	for n := range All() {
		out = append(out, n)
	}
	slices.Sort(out)
	return out
}

// A DiffRenderer writes a comparison in one format.
type DiffRenderer func(w io.Writer, d *report.Diff, o report.Options) error

// Diffs returns the formats of a comparison.
func Diffs() map[string]DiffRenderer {
	return map[string]DiffRenderer{
		"text": text.Diff,
		"wide": func(w io.Writer, d *report.Diff, o report.Options) error {
			o.Wide, o.Width = true, max(o.Width, wideColumns)
			return text.Diff(w, d, o)
		},
		"json":     func(w io.Writer, d *report.Diff, _ report.Options) error { return jsonfmt.WriteJSON(w, d) },
		"yaml":     func(w io.Writer, d *report.Diff, _ report.Options) error { return jsonfmt.WriteYAML(w, d) },
		"markdown": markdown.Diff,
		"html":     html.Diff,
	}
}
