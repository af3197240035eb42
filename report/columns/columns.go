// Package columns lays out text for a terminal: cells below one another, wide
// letters counted as two columns, nothing broken where the terminal ends.
package columns

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/mattn/go-runewidth"

	"coldplane/internal/text/lazyregexp"
)

// A Writer takes text with cells between tabs, as text/tabwriter does: it
// aligns them, counts wide letters as two, and fits them into a terminal of width
// columns. Width 0 takes as much room as it needs.
type Writer struct {
	out   io.Writer
	width int
	buf   bytes.Buffer // not laid out yet
	ready bytes.Buffer
}

// New returns a writer for a terminal of width columns.
func New(out io.Writer, width int) *Writer { return &Writer{out: out, width: width} }

const (
	between   = 2  // blanks between columns
	leastRoom = 12 // columns that a column keeps
	fairRoom  = 24 // columns that are kept for last cells, which may go on below
	labelRoom = 40 // how far right a label may reach that its text stays beside
)

// Width is how many columns a text takes.
func Width(s string) int { return measure.StringWidth(s) }

// measure is the same everywhere, whatever the locale.
var measure = &runewidth.Condition{EastAsianWidth: false, StrictEmojiNeutral: true}

// Write keeps text until Flush.
func (c *Writer) Write(p []byte) (int, error) { return c.buf.Write(p) }

// Flush writes everything that was collected.
func (c *Writer) Flush() error {
	c.layOut()
	_, err := c.ready.WriteTo(c.out)
	return err
}

func (c *Writer) layOut() {
	var rows [][]string
	for l := range strings.Lines(c.buf.String()) {
		rows = append(rows, strings.Split(strings.TrimSuffix(l, "\n"), "\t"))
	}
	c.buf.Reset()
	var out strings.Builder
	for len(rows) > 0 {
		n := 1 // a table ends where a line has other cells
		for n < len(rows) && len(rows[n]) == len(rows[0]) && len(rows[0]) > 1 {
			n++
		}
		if len(rows[0]) == 1 {
			prose(&out, rows[0][0], c.width)
		} else {
			table(&out, rows[:n], c.width)
		}
		rows = rows[n:]
	}
	c.ready.WriteString(out.String())
}

// table writes rows whose columns stand below one another. Where they do not fit,
// the widest are narrowed: their long cells lose their middle.
func table(out *strings.Builder, rows [][]string, width int) {
	var wide []int // per column; a row's last cell needs no room behind it
	for _, r := range rows {
		for i, cell := range r[:len(r)-1] {
			if i == len(wide) {
				wide = append(wide, 0)
			}
			wide[i] = max(wide[i], Width(cell))
		}
	}
	for _, r := range rows {
		if n := len(r) - 1; width > 0 {
			Narrow(wide[:n], width-between*n-min(Width(r[n]), fairRoom))
		}
	}
	for _, r := range rows {
		var line strings.Builder
		x := 0
		for i, cell := range r[:len(r)-1] {
			line.WriteString(Cell(cell, wide[i]) + strings.Repeat(" ", between))
			x += wide[i] + between
		}
		line.WriteString(hang(r[len(r)-1], x, x, width))
		out.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
}

// Narrow takes from the widest columns until all fit the room, or none is left
// that may lose anything.
func Narrow(wide []int, room int) {
	for sum := total(wide); sum > room; sum-- {
		i := slices.Index(wide, slices.Max(wide))
		if wide[i] <= leastRoom {
			return
		}
		wide[i]--
	}
}

func total(ns []int) (sum int) {
	for _, n := range ns {
		sum += n
	}
	return sum
}

// Cell fills a text up to a width. One that is too wide loses its middle: paths
// and keys differ at their ends.
func Cell(s string, width int) string {
	if Width(s) <= width {
		return measure.FillRight(s, width)
	}
	head := measure.Truncate(s, width/3, "")
	return measure.FillRight(head+measure.TruncateLeft(s, Width(s)-(width-Width(head)-1), "…"), width)
}

var label = lazyregexp.New(`^ *(?:\S+ )*\S+ {2,}`)

// prose writes a line without cells. What is broken off stands below the text
// behind the line's label, or below its beginning.
func prose(out *strings.Builder, line string, width int) {
	indent := len(line) - len(strings.TrimLeft(line, " "))
	if l := label.FindString(line); l != "" && Width(l) <= labelRoom {
		indent = Width(l)
	}
	out.WriteString(hang(line, 0, indent, width) + "\n")
}

// Hang breaks a line between words to a width, unless that is 0, and indents its further lines.
func Hang(line string, indent, width int) string { return hang(line, 0, indent, width) }

// hang breaks text that begins at column x between words; further lines begin
// at column indent. A word that fits no line stays whole.
func hang(text string, x, indent, width int) string {
	if width <= 0 || x+Width(text) <= width {
		return text
	}
	var out strings.Builder
	for i, word := range strings.Split(text, " ") {
		w := Width(word)
		switch {
		case i == 0:
		case x+1+w > width && x > indent:
			out.WriteString("\n" + strings.Repeat(" ", indent))
			x = indent
		default:
			out.WriteByte(' ')
			x++
		}
		out.WriteString(word)
		x += w
	}
	return out.String()
}
