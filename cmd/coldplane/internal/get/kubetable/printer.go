// Package kubetable does for decoded objects what the Kubernetes API server does for a
// request of a Table, and for label and field selectors.
//
// The columns and their values are those of Kubernetes 1.30 to 1.37: pkg/printers and
// pkg/registry of kubernetes/kubernetes, the apiextensions-apiserver and the kube-aggregator.
// Cells hold text from the objects unescaped.
package kubetable

import (
	"math"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// A kind is how the objects of one type are printed and selected.
type kind struct {
	columns    []column
	fields     map[string]field // other than the name and namespace
	conditions func(object) []metav1.TableRowCondition
	order      func(a, b map[string]any) int
	custom     bool // its columns are JSONPath queries
}

// A scope is what a cell depends on besides its object.
type scope struct {
	now   time.Time
	minor int // of the Kubernetes release
}

// groups holds the built-in kinds that have their own columns or fields, by API group.
var groups = map[string]map[string]kind{
	"":                             coreKinds,
	"admissionregistration.k8s.io": admissionKinds,
	"apiextensions.k8s.io":         {"CustomResourceDefinition": definitions},
	"apiregistration.k8s.io":       {"APIService": apiServices},
	"apps":                         appsKinds,
	"autoscaling":                  {"HorizontalPodAutoscaler": autoscalers},
	"batch":                        batchKinds,
	"certificates.k8s.io":          certificateKinds,
	"coordination.k8s.io":          coordinationKinds,
	"discovery.k8s.io":             {"EndpointSlice": endpointSlices},
	"events.k8s.io":                {"Event": events},
	"flowcontrol.apiserver.k8s.io": flowControlKinds,
	"networking.k8s.io":            networkingKinds,
	"node.k8s.io":                  {"RuntimeClass": runtimeClasses},
	"policy":                       {"PodDisruptionBudget": disruptionBudgets},
	"rbac.authorization.k8s.io":    {"RoleBinding": bindings, "ClusterRoleBinding": bindings},
	"resource.k8s.io":              deviceKinds,
	"scheduling.k8s.io":            {"PriorityClass": priorityClasses},
	"storage.k8s.io":               storageKinds,
}

// A Printer makes the table of one type. It is safe for concurrent use.
type Printer struct {
	kind  kind
	minor int
	shown []column // those of the release
}

// For returns the printer of a type, as in the newest release of Kubernetes. crd is the
// type's CustomResourceDefinition as decoded JSON, or nil.
func For(gvk schema.GroupVersionKind, crd map[string]any) *Printer {
	k, builtin := groups[gvk.Group][gvk.Kind]
	switch {
	case builtin:
	case crd != nil:
		k = customKind(crd, gvk.Version)
	default:
		k.columns = []column{name, createdAt}
	}
	return (&Printer{kind: k}).Release(0)
}

// Release returns the same type's printer as in Kubernetes 1.minor. Zero means the newest.
func (p *Printer) Release(minor int) *Printer {
	if minor <= 0 {
		minor = math.MaxInt
	}
	shown := slices.DeleteFunc(slices.Clone(p.kind.columns), func(c column) bool {
		return minor < c.added || c.removed != 0 && minor >= c.removed
	})
	return &Printer{p.kind, minor, shown}
}

// Columns describes the cells of a row. Those with a priority above zero are for -o wide.
func (p *Printer) Columns() []metav1.TableColumnDefinition {
	defs := make([]metav1.TableColumnDefinition, len(p.shown))
	for i, c := range p.shown {
		defs[i] = c.TableColumnDefinition
	}
	return defs
}

// Row returns the cells and conditions of an object, with ages as of now. A cell is a string,
// int64, float64, bool or nil. A field of the wrong type counts as absent.
func (p *Printer) Row(object map[string]any, now time.Time) metav1.TableRow {
	row := metav1.TableRow{Cells: make([]any, len(p.shown))}
	var t tripwire
	if !p.kind.custom && hasRedacted(object) {
		object = t.wire(object).(map[string]any)
	}
	for i, c := range p.shown {
		t.tripped = false
		if row.Cells[i] = c.cell(object, scope{now, p.minor}); t.tripped && c.Format != "name" {
			row.Cells[i] = resources.Redacted
		}
	}
	if p.kind.conditions != nil {
		row.Conditions = p.kind.conditions(object)
	}
	return row
}

// Order returns the comparison by which the API server sorts the rows of a list, or nil if it
// keeps the order of the keys, as it does for all types but FlowSchema.
func (p *Printer) Order() func(a, b map[string]any) int { return p.kind.order }
