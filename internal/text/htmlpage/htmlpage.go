// Package htmlpage is the frame of coldplane's HTML pages: one style sheet, one
// script, and a content security policy that allows nothing else.
package htmlpage

import (
	"bufio"
	"crypto/sha256"
	_ "embed" // the static files
	"encoding/base64"
	"io"
	"strings"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"
)

var (
	//go:embed style.css
	styleSheet string
	//go:embed script.js
	scriptText string
)

// Write writes a document.
func Write(w io.Writer, n g.Node) error {
	b := bufio.NewWriter(w)
	if err := n.Render(b); err != nil {
		return err
	}
	return b.Flush()
}

// Document puts a page around the attributes and parts of its body. The script
// needs a button with the ID "theme" among them.
func Document(lang, title string, body ...g.Node) g.Node {
	style, script := uncommented(styleSheet), uncommented(scriptText)
	policy := "default-src 'none'; style-src '" + digest(style) + "'; script-src '" + digest(script) + "'; base-uri 'none'; form-action 'none'"
	return h.Doctype(h.HTML(h.Lang(lang),
		h.Head(
			h.Meta(h.Charset("utf-8")),
			h.Meta(g.Attr("http-equiv", "Content-Security-Policy"), h.Content(policy)),
			h.Meta(h.Name("viewport"), h.Content("width=device-width, initial-scale=1")),
			h.Meta(h.Name("referrer"), h.Content("no-referrer")),
			h.Meta(h.Name("color-scheme"), h.Content("light dark")),
			h.TitleEl(g.Text("coldplane: "+title)),
			h.StyleEl(g.Raw(style)),
		),
		h.Body(g.Group(body),
			h.Div(h.ID("said"), h.Class("said"), h.Role("status"), h.Aria("live", "polite")),
			h.Script(g.Raw(script)),
		),
	))
}

// uncommented is a static file without its comment lines.
func uncommented(file string) string {
	var out strings.Builder
	out.WriteByte('\n')
	for l := range strings.Lines(file) {
		s := strings.TrimSpace(l)
		if s == "" || strings.HasPrefix(s, "//") || strings.HasPrefix(s, "/*") && strings.HasSuffix(s, "*/") {
			continue
		}
		out.WriteString(l)
	}
	return out.String()
}

func digest(s string) string {
	sum := sha256.Sum256([]byte(s))
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}
