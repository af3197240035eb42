package html

import (
	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

const evenColumns = 6 // so many subjects share the width evenly

func (p pen) matrix(planes []planeView) g.Node {
	if planes == nil {
		return nil
	}
	return p.fold("matrix", p.say.T("State"),
		h.P(h.Class("note"), p.t("Each row is checked separately. For example, a Node can still be Ready after its kubelet has stopped.")),
		g.Map(planes, func(v planeView) g.Node {
			t := grid{name: brief.Name(v.Head, p.say), titled: true, class: "matrix", heads: append(p.heads("component"), v.Subjects...)}
			if len(v.Subjects) <= evenColumns {
				t.class += " even"
			}
			return t.of(g.Map(v.Rows, func(r planeRow) g.Node {
				return h.Tr(h.Th(h.Scope("row"), g.Text(brief.Name(r.Name, p.say))), g.Map(r.Cells, p.answer))
			}))
		}))
}

func (p pen) answer(r *report.MatrixRow) g.Node {
	if r == nil {
		return h.Td(h.Span(h.Class("none"), h.TitleAttr(p.say.T("not checked")), g.Text("·")))
	}
	return h.Td(p.status(r.State), p.stampAfter(r.Time), h.Span(h.Class("how"), shortened(r.Text)),
		g.Map(r.Evidence, func(e report.Evidence) g.Node { return p.evidence(e, r.Subject) }))
}

// nodes is the inventory, with the versions and how they are known.
func (p pen) nodes(v *view) g.Node {
	if len(v.Inventory) == 0 {
		return nil
	}
	t := grid{name: p.say.T("Nodes"), heads: p.heads("node", "role", "components", "etcd data directory", "reference time")}
	return p.fold("nodes", t.name, p.topology(v.Topology),
		t.of(g.Map(v.Inventory, func(n report.NodeInventory) g.Node {
			return h.Tr(h.Th(h.Scope("row"), g.Text(n.Node)), h.Td(h.Class("id"), joined(n.Roles)),
				h.Td(g.Map(n.Components, func(c report.Component) g.Node {
					return g.Group{h.Span(h.Class("chip"), h.TitleAttr(c.Path), g.Text(c.Name+" "+c.Version)), space}
				})),
				h.Td(g.If(n.DataDir != "", h.Code(h.Class("id"), g.Text(n.DataDir)))),
				h.Td(p.stampAfter(n.AsOf), p.timeSource(n.AsOfSource), g.If(n.AsOfDetail != "", g.Text(": "+n.AsOfDetail))))
		})),
		p.versions(v.Versions))
}

func (p pen) topology(t *report.Topology) g.Node {
	if t == nil {
		return nil
	}
	return h.P(
		g.If(t.KubernetesVersion != "", g.Text("Kubernetes "+t.KubernetesVersion+", ")),
		g.If(t.ControlPlaneEndpoint != "", g.Group{p.t("endpoint"), space, h.Code(g.Text(t.ControlPlaneEndpoint)), g.Text(", ")}),
		g.Text("etcd "), p.word(t.Etcd),
		g.If(len(t.EtcdEndpoints) > 0, g.Group{g.Text(" ("), joined(t.EtcdEndpoints), g.Text(")")}),
		space, h.Code(h.Class("place"), g.Text(t.Source)))
}

func (p pen) versions(vs []report.Version) g.Node {
	t := grid{name: p.say.T("Versions"), class: "sortable", heads: p.heads("node", "component", "version", "source", "note")}
	return g.If(len(vs) > 0, folded(g.Text(t.name), t.of(g.Map(vs, func(v report.Version) g.Node {
		return h.Tr(td(v.Node), td(v.Component), td(v.Version),
			h.Td(p.t(v.Source), g.If(v.Path != "", g.Group{space, h.Code(h.Class("place"), g.Text(v.Path))})), td(v.Note))
	}))))
}
