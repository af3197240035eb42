package html

import (
	"reflect"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// maxText is the most runes of one string that the page shows.
const maxText = 2000

// clean returns a copy of the report whose every string is visible: escaping
// keeps markup out, but lets control and bidi characters through.
func clean(r *report.Report) *report.Report {
	typed := *r
	typed.Facts = map[string]any{}
	for k, v := range r.Facts {
		typed.Facts[k] = v
	}
	// Facts of a saved report are maps; give the known ones their types first.
	fact[report.Banner](&typed, report.FactBanner)
	fact[report.Matrix](&typed, report.FactMatrix)
	fact[[]report.Need](&typed, report.FactNeeds)
	fact[[]report.Series](&typed, report.FactSeries)
	fact[[]report.Lane](&typed, report.FactStates)
	fact[[]report.Outage](&typed, report.FactIncidents)
	fact[[]report.Member](&typed, report.FactMembers)
	fact[report.Quorum](&typed, report.FactQuorum)
	fact[[]report.Store](&typed, report.FactStore)
	fact[[]report.Certificate](&typed, report.FactCertificates)
	fact[[]report.Version](&typed, report.FactVersions)
	fact[[]report.NodeInventory](&typed, report.FactInventory)
	fact[report.Topology](&typed, report.FactTopology)
	fact[report.Incident](&typed, report.FactIncident)
	fact[report.Cluster](&typed, report.FactCluster)
	fact[[]report.LogText](&typed, report.FactTexts)
	return visible(reflect.ValueOf(&typed), "").Interface().(*report.Report)
}

func fact[T any](r *report.Report, key string) {
	if v, ok := report.Fact[T](r, key); ok {
		r.Facts[key] = v
	} else {
		delete(r.Facts, key)
	}
}

var scriptRun = lazyregexp.New(`[^\n\\]+`)

// visibleScript is report.Visible for text that is copied into a shell: it is not shortened, and
// its line breaks and backslashes stay as they are.
func visibleScript(s string) string {
	return string(scriptRun.ReplaceAllFunc([]byte(s), func(b []byte) []byte { return []byte(report.Visible(string(b), 0)) }))
}

// visible copies a value with its strings made visible. Unexported fields
// (inside time.Time) are kept as they are.
func visible(v reflect.Value, field string) reflect.Value {
	switch v.Kind() {
	case reflect.String:
		out := reflect.New(v.Type()).Elem()
		switch field {
		case "Command", "Check", "Diff":
			out.SetString(visibleScript(v.String()))
		default:
			out.SetString(report.Visible(v.String(), maxText))
		}
		return out
	case reflect.Pointer:
		if v.IsNil() {
			return v
		}
		out := reflect.New(v.Type().Elem())
		out.Elem().Set(visible(v.Elem(), field))
		return out
	case reflect.Interface:
		if v.IsNil() {
			return v
		}
		out := reflect.New(v.Type()).Elem()
		out.Set(visible(v.Elem(), field))
		return out
	case reflect.Slice:
		if v.IsNil() {
			return v
		}
		out := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		for i := range v.Len() {
			out.Index(i).Set(visible(v.Index(i), field))
		}
		return out
	case reflect.Map:
		if v.IsNil() {
			return v
		}
		out := reflect.MakeMap(v.Type())
		for it := v.MapRange(); it.Next(); {
			out.SetMapIndex(it.Key(), visible(it.Value(), field))
		}
		return out
	case reflect.Struct:
		out := reflect.New(v.Type()).Elem()
		out.Set(v)
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				out.Field(i).Set(visible(v.Field(i), f.Name))
			}
		}
		return out
	}
	return v
}
