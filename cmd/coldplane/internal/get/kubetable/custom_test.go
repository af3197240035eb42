package kubetable

import (
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// widgets returns the printer of v2 of a definition whose v1 has another column.
func widgets(t testing.TB, v2 map[string]any) *Printer {
	v2["name"] = "v2"
	v1 := parse(t, `name: v1, additionalPrinterColumns: [{name: Old, type: string, jsonPath: .old}]`)
	return For(schema.GroupVersionKind{Group: "example.com", Version: "v2", Kind: "Widget"}, map[string]any{"spec": map[string]any{"versions": []any{v1, v2}}})
}

func withColumn(t testing.TB, typ, path string) *Printer {
	return widgets(t, map[string]any{"additionalPrinterColumns": []any{map[string]any{"name": "X", "type": typ, "jsonPath": path}}})
}

const widget = `metadata: {name: w, labels: {a.b/c: d}}, big: 10000000, half: 1.5, ok: true, nothing: null, at: "2026-01-01T09:00:00Z",
	list: [a, b], ports: [{port: 80, name: http}, {port: 443, name: https}]`

func TestCustomCells(t *testing.T) {
	o := parse(t, widget)
	for _, c := range []struct {
		typ, path string
		want      any
	}{
		{"string", ".big", "10000000"},
		{"string", ".list", `["a","b"]`},
		{"string", ".list[*]", "a"},
		{"string", `.metadata.labels.a\.b/c`, "d"},
		{"string", ".ports[?(@.port==443)].name", "https"},
		{"string", ".missing", nil},
		{"string", ".list[5]", nil},
		{"integer", `.ports[?(@.name=="http")].port`, int64(80)},
		{"integer", ".half", int64(1)},
		{"integer", ".at", nil},
		{"integer", ".nothing", nil},
		{"number", ".half", 1.5},
		{"boolean", ".ok", true},
		{"boolean", ".big", nil},
		{"date", ".at", "3h"},
		{"date", ".metadata.name", "<invalid>"},
		{"date", ".big", nil},

		{"string", ".list[1:2:9223372036854775807]", "b"},
		{"string", ".ports" + strings.Repeat("[0,0,0,0]", 40), nil},
		{"string", ".ok}{range .list[*]}{@}{end", nil},
	} {
		if got := withColumn(t, c.typ, c.path).Row(o, noon).Cells; !reflect.DeepEqual(got, []any{"w", c.want}) {
			t.Errorf("%s %s: got %#v, want %#v", c.typ, c.path, got, c.want)
		}
	}
}

func TestCustomColumns(t *testing.T) {
	if got := header(widgets(t, map[string]any{})); got != "Name|Age" {
		t.Errorf("without columns: %s", got)
	}
	if got := header(withColumn(t, "xxxx", "xxxxxxxx")); got != "Name|Age" {
		t.Errorf("scrubbed: %s", got)
	}
	p := widgets(t, parse(t, `additionalPrinterColumns: [{name: A, type: integer, priority: 2, jsonPath: .a}, {name: B, jsonPath: ".b["}, {name: C, jsonPath: .c}]`))
	if c := p.Columns(); header(p) != "Name|A" || c[1].Priority != 2 || c[1].Type != "integer" {
		t.Errorf("with a broken path: %v", c)
	}
}
