package kubetable

import (
	"encoding/json"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A recordedTable is a response of kube-apiserver 1.34.3 in the lab, cut to a few rows. Each
// has its object from kubectl get -o json, without secrets and bulky fields.
type recordedTable struct {
	Kind    string
	At      time.Time
	Columns []metav1.TableColumnDefinition
	Rows    []struct {
		Cells      []any
		Conditions []metav1.TableRowCondition
		Object     map[string]any
	}
}

func TestTablesEqualThoseOfARealServer(t *testing.T) {
	data, err := os.ReadFile("testdata/tables-1.34.json")
	if err != nil {
		t.Fatal(err)
	}
	var tables []recordedTable
	if err := json.Unmarshal(data, &tables); err != nil {
		t.Fatal(err)
	}
	crds := map[string]map[string]any{}
	for _, table := range tables {
		for _, row := range table.Rows {
			if o := object(row.Object); o.text("kind") == "CustomResourceDefinition" {
				crds[o.text("spec.names.kind")+"."+o.text("spec.group")] = o
			}
		}
	}
	for _, table := range tables {
		t.Run(table.Kind, func(t *testing.T) {
			table.compare(t, For(schema.ParseGroupKind(table.Kind).WithVersion("v1"), crds[table.Kind]).Release(34))
		})
	}
}

func (table recordedTable) compare(t *testing.T, p *Printer) {
	if diff := cmp.Diff(table.Columns, p.Columns(), cmpopts.IgnoreFields(metav1.TableColumnDefinition{}, "Description")); diff != "" {
		t.Fatalf("columns (-server +ours):\n%s", diff)
	}
	var objects []map[string]any
	for _, row := range table.Rows {
		// The server gives an IPAddress one more cell than it has columns.
		want, _ := json.Marshal(metav1.TableRow{Cells: row.Cells[:len(table.Columns)], Conditions: row.Conditions})
		got, err := json.Marshal(p.Row(row.Object, table.At))
		if err != nil || string(got) != string(want) {
			t.Errorf("got %s, %v\nwant %s", got, err, want)
		}
		objects = append(objects, row.Object)
	}
	if order := p.Order(); order != nil && !slices.IsSortedFunc(objects, order) {
		t.Error("the server has another order")
	}
}
