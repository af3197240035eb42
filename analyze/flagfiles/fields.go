package flagfiles

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// shownField matches the fields whose values may be printed: none of them holds a secret.
var shownField = lazyregexp.New(`\.(?:apiVersion|kind|name|type|level|group|url|claim|prefix|expression|endpoint|timeout|failurePolicy|path|enforce|audit|warn|` +
	`(?:resources|verbs|users|userGroups|namespaces|omitStages|audiences|nonResourceURLs|resourceNames)\[\d+\])$`)

// maxFields bounds the fields kept of one file.
const maxFields = 2000

// fields collects the printable values of a document by their paths.
func fields(v any, at string, into map[string]string) {
	switch v := v.(type) {
	case map[string]any:
		for _, k := range slices.Sorted(maps.Keys(v)) {
			fields(v[k], at+"."+k, into)
		}
	case []any:
		for i, x := range v {
			fields(x, fmt.Sprintf("%s[%d]", at, i), into)
		}
	default:
		if len(into) < maxFields && shownField.MatchString(at) {
			into[at[1:]] = fmt.Sprint(v)
		}
	}
}

// Difference returns the first field in which two files differ, with both values. ok is
// false if they differ only in fields that may hold secrets.
func (c *Content) Difference(other *Content) (field, mine, theirs string, ok bool) {
	names := slices.AppendSeq(slices.Collect(maps.Keys(c.fields)), maps.Keys(other.fields))
	slices.Sort(names)
	for _, name := range names {
		if a, b := c.fields[name], other.fields[name]; a != b && a != masked.Unknown && b != masked.Unknown {
			return name, cmp.Or(a, msg.Const("not set")), cmp.Or(b, msg.Const("not set")), true
		}
	}
	return "", "", "", false
}
