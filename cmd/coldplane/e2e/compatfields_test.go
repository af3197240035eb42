package e2e

import (
	"cmp"
	"encoding"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/report"
	"coldplane/report/certtable"
)

// compatFacts are the types behind Report.Facts, which is a map of any.
var compatFacts = map[string]reflect.Type{
	report.FactInventory:    reflect.TypeFor[[]report.NodeInventory](),
	report.FactTopology:     reflect.TypeFor[report.Topology](),
	report.FactBanner:       reflect.TypeFor[report.Banner](),
	report.FactMatrix:       reflect.TypeFor[report.Matrix](),
	report.FactFunctions:    reflect.TypeFor[[]report.Function](),
	report.FactMembers:      reflect.TypeFor[[]report.Member](),
	report.FactQuorum:       reflect.TypeFor[report.Quorum](),
	report.FactStore:        reflect.TypeFor[[]report.Store](),
	report.FactCertificates: reflect.TypeFor[[]report.Certificate](),
	report.FactVersions:     reflect.TypeFor[[]report.Version](),
	report.FactIncident:     reflect.TypeFor[report.Incident](),
	report.FactCluster:      reflect.TypeFor[report.Cluster](),
	report.FactTexts:        reflect.TypeFor[[]report.LogText](),
	report.FactNeeds:        reflect.TypeFor[[]report.Need](),
	report.FactStates:       reflect.TypeFor[[]report.Lane](),
	report.FactIncidents:    reflect.TypeFor[[]report.Outage](),
	report.FactCaseFile:     reflect.TypeFor[report.CaseFile](),
	report.FactSeries:       reflect.TypeFor[[]report.Series](),
}

// JSON fields are only added. The types are compared, not a sample of output, which
// would lack the optional fields that happen to be empty in it.
func TestCompatJSONFields(t *testing.T) {
	for _, release := range releases {
		typeShapes().keep(t, filepath.Join(releasedDir, release, "json-fields.txt"))
	}
}

func typeShapes() jsonShapes {
	now := jsonShapes{}
	now.add("report", reflect.TypeFor[report.Report](), false, nil)
	now.add("diff", reflect.TypeFor[report.Diff](), false, nil)
	now.add("certs", reflect.TypeFor[certtable.Table](), false, nil)
	for key, typ := range compatFacts {
		now.add("report.facts."+key, typ, true, nil)
	}
	return now
}

// keep checks that every field in a file of recorded shapes is still there, with no other
// type and no new mark.
func (s jsonShapes) keep(t *testing.T, file string) {
	t.Helper()
	for line := range strings.Lines(string(readFile(t, file))) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		words := strings.Fields(line)
		if len(words) < 2 {
			t.Fatalf("%q is not PATH TYPE [optional] [null]", line)
		}
		path, was := words[0], words[1:]
		is, ok := s[path]
		if !ok {
			t.Errorf("%s is renamed or dropped", path)
		} else if slices.ContainsFunc(is, func(w string) bool { return !slices.Contains(was, w) }) {
			t.Errorf("%s is %v, was %v", path, is, was)
		}
	}
}

// jsonShapes has, for the path of a field, its JSON type and then "optional" if it may
// be left out and "null" if it is a pointer that may be written as null.
type jsonShapes map[string][]string

// add records a value and all that is in it; outer are the structs around it.
func (s jsonShapes) add(path string, t reflect.Type, optional bool, outer []reflect.Type) {
	var marks []string
	if optional {
		marks = []string{"optional"}
	} else if t.Kind() == reflect.Pointer {
		marks = []string{"null"}
	}
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	kind := "any"
	switch v := reflect.Zero(t); {
	case t == reflect.TypeFor[time.Time]():
		kind = "time"
	case t.Kind() == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		kind = "string"
	case t.Kind() == reflect.Bool:
		kind = "boolean"
	case v.CanInt(), v.CanUint():
		kind = "integer"
	case v.CanFloat():
		kind = "number"
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		kind = "array"
		s.add(path+"[]", t.Elem(), false, outer)
	case t.Kind() == reflect.Map:
		kind = "object"
		s.add(path+".*", t.Elem(), false, outer)
	case t.Kind() == reflect.Struct:
		kind = "object"
		if !slices.Contains(outer, t) {
			s.addFields(path, t, append(outer, t))
		}
	}
	s[path] = append([]string{kind}, marks...)
}

func (s jsonShapes) addFields(path string, t reflect.Type, outer []reflect.Type) {
	for f := range t.Fields() {
		tag := f.Tag.Get("json")
		name, rest, _ := strings.Cut(tag, ",")
		options := strings.Split(rest, ",")
		switch {
		case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct:
			s.addFields(path, f.Type, outer)
		case f.IsExported() && tag != "-":
			if slices.Contains(options, "string") {
				f.Type = reflect.TypeFor[string]()
			}
			s.add(path+"."+cmp.Or(name, f.Name), f.Type, slices.Contains(options, "omitempty") || slices.Contains(options, "omitzero"), outer)
		}
	}
}
