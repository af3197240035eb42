package html

import (
	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// digest offers the digest to copy. The script adds the button.
func (p pen) digest(r *report.Report, text string) g.Node {
	if text == "" {
		return hint(brief.Hint(r, p.say.T("For a colleague or an assistant"), "analyze", "-o", "digest"))
	}
	return h.Div(h.ID("digest"), h.Class("cmd"), h.Data("copy", p.say.T("Copy digest")),
		h.Div(h.Class("bar"), h.Span(p.t("The case on a few pages, for a colleague or an assistant. It has names, addresses and logs."))),
		h.Details(h.Summary(p.t("Read the digest")), h.Pre(h.Code(g.Text(text)))))
}
