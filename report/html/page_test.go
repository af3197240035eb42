package html_test

import (
	"slices"
	"strings"
	"testing"

	nethtml "golang.org/x/net/html"

	"coldplane/report"
	"coldplane/report/internal/brief"
	"coldplane/report/reporttest"
	"coldplane/report/words"
)

// find returns the elements of a report's page that have a tag or a class.
func find(t *testing.T, r *report.Report, name string) (out []*nethtml.Node) {
	t.Helper()
	doc, err := nethtml.Parse(strings.NewReader(render(t, r, report.Options{})))
	if err != nil {
		t.Fatal(err)
	}
	walk(doc, func(n *nethtml.Node) {
		if n.Data == name || attr(n, "class") == name {
			out = append(out, n)
		}
	})
	if len(out) == 0 {
		t.Fatalf("the page has no %s", name)
	}
	return out
}

func text(n *nethtml.Node) string {
	var b strings.Builder
	for d := range n.Descendants() {
		if d.Type == nethtml.TextNode {
			b.WriteString(d.Data)
		}
	}
	return b.String()
}

func withFindings(fs ...report.Finding) *report.Report {
	r := reporttest.Empty()
	r.Findings = fs
	return r
}

func TestOpensWithMenuAndBrief(t *testing.T) {
	r := reporttest.Sample()
	b := brief.Of(r, words.For("en"))
	header := find(t, r, "header")[0]
	if header.PrevSibling.Data != "nav" {
		t.Error("the menu is not above the verdict")
	}
	for _, want := range append(b.Status, b.Label, strings.TrimSuffix(b.Title, "."), b.Next) {
		if !strings.Contains(text(header), want) {
			t.Errorf("the top of the page lacks %q", want)
		}
	}
}

func TestNoInternalTokens(t *testing.T) {
	r := reporttest.Sample()
	r.Findings[0].Evidence[0].Offset = 29555
	page := text(find(t, r, "header")[0]) + text(find(t, r, "main")[0])
	for _, token := range []string{"C-08", "not-collected", "not-applicable", "last-seen", "at-risk", "+29555"} {
		if strings.Contains(page, token) {
			t.Errorf("the page shows %q", token)
		}
	}
}

func TestEvidenceOpens(t *testing.T) {
	const line = `{"level":"warn","msg":"slow disk"}`
	all := find(t, withFindings(report.Finding{ID: "a", Evidence: []report.Evidence{
		{Path: "a.yaml", Line: 8, Context: &report.Context{FirstLine: 7, Lines: []string{"before", "<here>\x1b", "after"}}},
		{Path: "0.log", Line: 3, Excerpt: line},
	}}), "ev")
	var lines []string
	walk(all[0], func(n *nethtml.Node) {
		if n.Data == "li" {
			lines = append(lines, attr(n, "data-line")+" "+text(n)+" "+attr(n, "aria-current"))
		}
	})
	if want := []string{"7 before ", `8 <here>\x1b true`, "9 after "}; !slices.Equal(lines, want) {
		t.Errorf("context %q, want %q", lines, want)
	}
	if summary := all[1].FirstChild; text(summary) != "0.log:3slow disk" || text(summary.NextSibling) != line {
		t.Errorf("evidence without context: %q", text(all[1]))
	}
}

func TestTree(t *testing.T) {
	r := withFindings(report.Finding{ID: "a", Message: "A."}, report.Finding{ID: "b", Message: "B."}, report.Finding{ID: "c", Message: "C."}, report.Finding{ID: "d", Message: "D."})
	r.Verdict.Chain = []report.ChainLink{{Finding: "a"}, {Finding: "b", Cause: "a"}, {Finding: "c", Cause: "a"}, {Finding: "d", Cause: "b"}}
	var got []string
	walk(find(t, r, "tree")[0], func(n *nethtml.Node) {
		if n.Data != "a" {
			return
		}
		s := text(n)
		for up := range n.Ancestors() {
			if up.Data == "li" {
				s = ">" + s
			}
		}
		got = append(got, s)
	})
	if want := []string{">A.", ">>B.", ">>>D.", ">>C."}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestCommandsPerNode(t *testing.T) {
	var got []string
	for _, n := range find(t, withFindings(report.Finding{ID: "a", Fix: []report.Step{
		{Node: "cp1", Command: "printf 'a\\n' &&\nsync", Check: "ls &&\npwd"},
		{Node: "w1", Command: "drain\n# on the worker:\nupgrade\n# again on the control plane:\nuncordon"},
	}}), "cmd") {
		got = append(got, text(n.FirstChild)+"|"+text(n.LastChild))
	}
	want := []string{"on cp1|printf 'a\\n' &&\nsync", "on cp1|ls &&\npwd", "|drain", "on the worker|upgrade", "on the control plane|uncordon"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestUsageBesideCapacityFinding(t *testing.T) {
	db := []report.Evidence{{Path: "b/db"}}
	r := withFindings(report.Finding{ID: "a", Rule: "DIR102", Evidence: db}, report.Finding{ID: "b", Rule: "CAP101", Evidence: db}, report.Finding{ID: "c", Rule: "CAP102", Evidence: db})
	r.Facts = map[string]any{report.FactStore: []report.Store{
		{Path: "a/db", Size: 100, Types: []report.StoreType{{Type: "pods", Live: 90}}},
		{Path: "b/db", Size: 100, Free: 20, Types: []report.StoreType{{Type: "configmaps", Live: 70, Namespaces: []report.StoreNamespace{{Namespace: "junk", Live: 60}}}}},
	}}
	tables := find(t, r, "usage")
	if len(tables) != 1 || attr(tables[0].Parent, "data-rule") != "CAP101" {
		t.Errorf("%d tables, want one in CAP101", len(tables))
	}
	for _, want := range []string{"configmaps", "namespace junk", "70 B", "10 B", "20 B"} {
		if !strings.Contains(text(tables[0]), want) {
			t.Errorf("%q lacks %q", text(tables[0]), want)
		}
	}
}
