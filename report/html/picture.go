package html

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mattn/go-runewidth"
	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"
)

// A picture is an SVG drawing: a box of units with shapes in it. Colours are
// classes of the style sheet, so that it follows light and dark.
type picture struct {
	W, H   int
	Label  string // what a screen reader says
	ID     string
	Shapes []shape
}

// A shape is a rectangle, line, circle or text. Title is its tooltip.
type shape struct {
	Kind       string // "rect", "line", "circle", "text"
	X, Y, W, H float64
	Class      string
	Text       string
	Title      string
	Anchor     string // of text: "start", "middle", "end"
}

func (p *picture) rect(x, y, w, h float64, class, title string) {
	p.Shapes = append(p.Shapes, shape{Kind: "rect", X: x, Y: y, W: max(w, 0), H: max(h, 0), Class: class, Title: title})
}

// line goes from x, y to w, h.
func (p *picture) line(x, y, w, h float64, class string) {
	p.Shapes = append(p.Shapes, shape{Kind: "line", X: x, Y: y, W: w, H: h, Class: class})
}

func (p *picture) circle(x, y, r float64, class, title string) {
	p.Shapes = append(p.Shapes, shape{Kind: "circle", X: x, Y: y, W: r, Class: class, Title: title})
}

func (p *picture) text(x, y float64, anchor, class, text string) {
	p.Shapes = append(p.Shapes, shape{Kind: "text", X: x, Y: y, Anchor: anchor, Class: class, Text: text})
}

// at writes a coordinate shortly.
func at(name string, f float64) g.Node {
	return g.Attr(name, strings.TrimSuffix(strings.TrimRight(strconv.FormatFloat(f, 'f', 1, 64), "0"), "."))
}

func (p pen) picture(v *picture) g.Node {
	if v == nil {
		return nil
	}
	return h.Div(h.Class("scroll"), h.TabIndex("0"), h.Role("group"), h.Aria("label", v.Label),
		h.SVG(h.ID(v.ID), g.Attr("viewBox", fmt.Sprintf("0 0 %d %d", v.W, v.H)), h.Role("img"), h.Aria("label", v.Label),
			g.Map(v.Shapes, shape.node)))
}

func (s shape) node() g.Node {
	class, title := h.Class(s.Class), g.If(s.Title != "", g.El("title", g.Text(s.Title)))
	switch s.Kind {
	case "rect":
		return g.El("rect", class, at("x", s.X), at("y", s.Y), at("width", s.W), at("height", s.H), title)
	case "line":
		return g.El("line", class, at("x1", s.X), at("y1", s.Y), at("x2", s.W), at("y2", s.H))
	case "circle":
		return g.El("circle", class, at("cx", s.X), at("cy", s.Y), at("r", s.W), title)
	}
	return g.El("text", class, at("x", s.X), at("y", s.Y), g.Attr("text-anchor", s.Anchor), g.Text(s.Text))
}

// cells measures text the same way everywhere, whatever the locale.
var cells = &runewidth.Condition{EastAsianWidth: false, StrictEmojiNeutral: true}

// fit cuts text to so many units of width, at about seven units a column.
func fit(s string, width float64) string {
	n := int(width / 7.2)
	if n < 3 {
		return ""
	}
	return cells.Truncate(s, n, "…")
}

func percent(part, whole int64) string {
	if whole <= 0 {
		return ""
	}
	return fmt.Sprintf("%.0f%%", 100*float64(part)/float64(whole))
}
