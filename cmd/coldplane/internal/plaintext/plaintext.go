// Package plaintext formats the untranslated text and tables that commands print.
package plaintext

import (
	"fmt"
	"io"
	"strings"

	"coldplane/report"
)

// Cell makes text from an input safe for a terminal and for one cell of a table.
func Cell(s string) string { return strings.ReplaceAll(report.Visible(s, 0), "\t", " ") }

// Row writes a line of escaped cells for a columns.Writer to align.
func Row(w io.Writer, cells ...any) {
	for i, c := range cells {
		if i > 0 {
			fmt.Fprint(w, "\t")
		}
		fmt.Fprint(w, Cell(fmt.Sprint(c)))
	}
	fmt.Fprintln(w)
}

// Count writes a number with its noun: "1 entry", "2 entries".
func Count[T int | int64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	if stem, ok := strings.CutSuffix(noun, "ry"); ok {
		noun = stem + "rie"
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
