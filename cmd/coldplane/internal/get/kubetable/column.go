package kubetable

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/duration"
)

// What the API server prints for a value that is not there.
const (
	none    = "<none>"
	unset   = "<unset>"
	unknown = "<unknown>"
)

type column struct {
	metav1.TableColumnDefinition
	cell           func(object, scope) any
	added, removed int // minor releases, or zero
}

func (c column) wide() column            { c.Priority = 1; return c }
func (c column) typed(typ string) column { c.Type = typ; return c }
func (c column) naming() column          { c.Format = "name"; return c }
func (c column) from(minor int) column   { c.added = minor; return c }
func (c column) before(minor int) column { c.removed = minor; return c }

var (
	name      = text("Name", "metadata.name").naming()
	age       = elapsed("Age", "metadata.creationTimestamp", unknown)
	createdAt = derived("Created At", func(o object) string {
		return o.time("metadata.creationTimestamp").UTC().Format(time.RFC3339)
	}).typed("date")
)

// scoped is a column that depends on the time or the release. Like the server's, its declared
// type is string unless it is changed, whatever the cells hold.
func scoped[T any](title string, cell func(object, scope) T) column {
	return column{
		TableColumnDefinition: metav1.TableColumnDefinition{Name: title, Type: "string"},
		cell:                  func(o object, s scope) any { return cell(o, s) },
	}
}

// derived is a column that depends on the object alone.
func derived[T any](title string, cell func(object) T) column {
	return scoped(title, func(o object, _ scope) T { return cell(o) })
}

func text(title, path string) column { return textOr(title, path, "") }

func textOr(title, path, absent string) column {
	return derived(title, func(o object) string { return cmp.Or(o.text(path), absent) })
}

func integer(title, path string) column {
	return derived(title, func(o object) int64 { return o.int(path) }).typed("integer")
}

func boolean(title, path string) column {
	return derived(title, func(o object) bool { return o.bool(path) }).typed("boolean")
}

func count(title, path string) column {
	return derived(title, func(o object) int64 { return o.len(path) }).typed("integer")
}

// elapsed is a column for the time since a timestamp.
func elapsed(title, path, absent string) column {
	return scoped(title, func(o object, s scope) string {
		if !o.has(path) {
			return absent
		}
		return s.since(o.time(path))
	})
}

// joined is a column for a list of strings.
func joined(title, path, absent string) column {
	return derived(title, func(o object) string { return cmp.Or(commas(o.strings(path)), absent) })
}

// pair is a column for two fields of an optional reference, with a slash between them.
func pair(title, path, first, second, absent string) column {
	return derived(title, func(o object) string {
		if ref := o.child(path); ref != nil {
			return ref.text(first) + "/" + ref.text(second)
		}
		return absent
	})
}

// labelSet is a column for a map of labels.
func labelSet(title, path string) column {
	return derived(title, func(o object) string { return labels.FormatLabels(o.stringMap(path)) })
}

// labelQuery is a column for a label selector.
func labelQuery(title, path string) column {
	return derived(title, func(o object) string { return metav1.FormatLabelSelector(labelSelector(o.child(path))) })
}

func labelSelector(o object) *metav1.LabelSelector {
	s := &metav1.LabelSelector{MatchLabels: o.stringMap("matchLabels")}
	for _, e := range o.list("matchExpressions") {
		s.MatchExpressions = append(s.MatchExpressions, metav1.LabelSelectorRequirement{
			Key: e.text("key"), Operator: metav1.LabelSelectorOperator(e.text("operator")), Values: e.strings("values")})
	}
	return s
}

// defaultName is the name of a class, marked if one of the annotations makes it the default.
func defaultName(annotations ...string) column {
	return derived("Name", func(o object) string {
		for _, key := range annotations {
			if o.annotation(key) == "true" {
				return o.text("metadata.name") + " (default)"
			}
		}
		return o.text("metadata.name")
	}).naming()
}

func (s scope) since(t time.Time) string {
	if t.IsZero() {
		return unknown
	}
	return duration.HumanDuration(s.now.Sub(t))
}

func commas(list []string) string { return strings.Join(list, ",") }

// abridged joins up to limit items, and says how many of the total that leaves out.
func abridged(items []string, sep string, limit, total int) string {
	if total <= limit || len(items) < limit {
		return strings.Join(items, sep)
	}
	return fmt.Sprintf("%s + %d more...", strings.Join(items[:limit], sep), total-limit)
}

// appendNonEmpty adds a separator and a suffix to s, unless the suffix is empty.
func appendNonEmpty(s, sep, suffix string) string {
	if suffix == "" {
		return s
	}
	return s + sep + suffix
}
