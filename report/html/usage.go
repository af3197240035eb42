package html

import (
	"cmp"
	"slices"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/bundle"
	"coldplane/report"
)

const usageTypes = 5 // resource types listed beside a finding

// storeOf returns the database that a capacity finding cites, or nil.
func storeOf(f *report.Finding, stores []report.Store) *report.Store {
	if report.Family(f.Rule) != "CAP" {
		return nil
	}
	for _, e := range f.Evidence {
		if i := slices.IndexFunc(stores, func(s report.Store) bool { return s.Path == e.Path && s.Node == e.Node && len(s.Types) > 0 }); i >= 0 {
			return &stores[i]
		}
	}
	return nil
}

// usage shows what fills a database. Its rows add up to the size of the file.
func (p pen) usage(s *report.Store) g.Node {
	if s == nil {
		return nil
	}
	var rows g.Group
	rest := s.Size - s.Free
	row := func(name, note string, size int64) {
		rows = append(rows, g.If(size > 0, h.Tr(
			h.Th(h.Scope("row"), g.Text(name), g.If(note != "", h.Span(h.Class("note"), g.Text(note)))),
			h.Td(h.Meter(h.Value(plain(size)), h.Max(plain(s.Size)), h.Aria("label", name))), tdSize(size))))
	}
	for _, t := range s.Types[:min(len(s.Types), usageTypes)] {
		if size := t.Live + t.History; size >= s.Size/100 {
			row(report.TypeName(t.Type), p.usageNote(t), size)
			rest -= size
		}
	}
	row(p.say.T("Other data and page overhead"), "", rest)
	row(p.say.T("Free pages"), p.say.T("Defragmentation releases them."), s.Free)
	size := bundle.FormatBytes(s.Size)
	if s.Quota != nil && *s.Quota > 0 {
		size = p.say.T("%s of %s", size, bundle.FormatBytes(*s.Quota))
	}
	return h.Table(h.Class("usage"), h.Caption(p.t("What fills the database"), nodeAfter(s.Node), space, h.A(h.Href("#store"), g.Text(size))), h.TBody(rows))
}

func (p pen) usageNote(t report.StoreType) string {
	note := p.say.T("Objects: %d. Old revisions: %s.", t.Objects, bundle.FormatBytes(t.History))
	if len(t.Namespaces) == 0 {
		return note
	}
	top := slices.MaxFunc(t.Namespaces, func(a, b report.StoreNamespace) int { return cmp.Compare(a.Live+a.History, b.Live+b.History) })
	if top.Namespace != "" && 2*(top.Live+top.History) > t.Live+t.History {
		note += " " + p.say.T("Mostly in namespace %s.", top.Namespace)
	}
	return note
}
