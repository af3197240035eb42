package kubetable

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// parse decodes the inside of a YAML flow mapping.
func parse(t testing.TB, flow string) map[string]any {
	t.Helper()
	var o map[string]any
	if err := yaml.Unmarshal([]byte("{"+flow+"}"), &o); err != nil {
		t.Fatalf("%s: %v", flow, err)
	}
	return o
}

// builtin returns the printer of "Kind.group".
func builtin(kind string) *Printer { return For(schema.ParseGroupKind(kind).WithVersion("v1"), nil) }

// cells prints the named columns of a row, with bars between them.
func cells(p *Printer, o map[string]any, titles string) string {
	byTitle := map[string]string{}
	row := p.Row(o, noon)
	for i, c := range p.Columns() {
		byTitle[c.Name] = fmt.Sprint(row.Cells[i])
	}
	var out []string
	for title := range strings.SplitSeq(titles, "|") {
		cell, ok := byTitle[title]
		if !ok {
			cell = "no column " + title
		}
		out = append(out, cell)
	}
	return strings.Join(out, "|")
}

func header(p *Printer) string {
	var titles []string
	for _, c := range p.Columns() {
		titles = append(titles, c.Name)
	}
	return strings.Join(titles, "|")
}

func TestDefaultColumns(t *testing.T) {
	p := builtin("Role.rbac.authorization.k8s.io")
	o := parse(t, `metadata: {name: a, creationTimestamp: "2026-01-01T12:00:00+09:00"}`)
	if got := cells(p, o, header(p)); header(p) != "Name|Created At" || got != "a|2026-01-01T03:00:00Z" {
		t.Errorf("got %s under %s", got, header(p))
	}
}
