package brief

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/report"
)

const maxTypes = 6 // lines

// routine are the types that change all the time in a healthy cluster.
var routine = map[string]bool{"events": true, "leases": true, "masterleases": true, "peerserverleases": true, "ranges": true}

// objects lists the types with deleted objects first, and routine changes last.
func (x *differ) objects(d *report.Diff) {
	say := x.say
	if d.Objects == nil {
		if d.NoObjects != "" {
			x.Warnings = append(x.Warnings, say.T("Objects were not compared: %s", d.NoObjects))
		}
		return
	}
	types := slices.DeleteFunc(slices.Clone(d.Objects), func(t report.ObjectChange) bool { return t.Differs() == 0 })
	slices.SortStableFunc(types, func(a, b report.ObjectChange) int {
		return cmp.Or(b.OnlyA-a.OnlyA, b.Recreated-a.Recreated, b.Differs()-a.Differs())
	})
	if d.Damaged && len(types) > 0 {
		x.Warnings = append(x.Warnings, say.T("An etcd database is damaged. Objects that could not be read appear as added or deleted."))
	}
	var items, last []Item
	var counts []string
	limit := maxTypes
	for _, t := range types {
		switch {
		case !routine[t.Type]:
			if items = append(items, x.objectType(t)); t.OnlyA > 0 {
				limit = min(max(limit, len(items)), maxGrave)
			}
		case x.wide:
			last = append(last, x.objectType(t))
		default:
			counts = append(counts, say.T("%s (%d)", x.resource(t.Type), t.Differs()))
		}
	}
	if same := len(d.Objects) - len(types); same > 0 && x.wide {
		last = append(last, Item{Text: say.T("Resource types without changes: %d", same)})
	}
	if len(counts) > 0 {
		last = append(last, Item{Text: say.T("Routine changes: %s", strings.Join(counts, ", "))})
	}
	x.hidden = x.hidden || len(types) > 0 && !x.wide
	x.list(say.T("Objects"), append(x.limited(items, limit), last...))
}

func (x *differ) objectType(t report.ObjectChange) Item {
	say := x.say
	var item Item
	var parts []string
	for _, kind := range []struct {
		count int
		text  string
		keys  []string
	}{
		{t.OnlyA, say.T("%d deleted", t.OnlyA), t.SamplesA},
		{t.Recreated, say.T("%d recreated", t.Recreated), t.Others},
		{t.OnlyB, say.T("%d added", t.OnlyB), t.SamplesB},
		{t.Changed, say.T("%d changed", t.Changed), t.Edited},
	} {
		if kind.count == 0 {
			continue
		}
		var objects []string
		for _, key := range kind.keys {
			objects = append(objects, objectName(t.Type, key))
		}
		if !x.wide {
			objects = objects[:min(len(objects), maxNames)]
		}
		all := len(objects) == kind.count
		if !all {
			objects = append(objects, say.T("and %d more", kind.count-len(objects)))
		}
		switch {
		case x.wide:
			item.Below = append(item.Below, kind.text+":")
			for _, name := range objects {
				item.Below = append(item.Below, "  "+name)
			}
		case len(parts) == 0 && (all || t.OnlyA+t.Recreated > 0): // only the first kind is named
			kind.text = some(kind.text, objects)
		}
		parts = append(parts, kind.text)
	}
	if x.wide && t.Unchanged > 0 {
		parts = append(parts, say.T("%d unchanged", t.Unchanged))
	}
	item.Text = x.resource(t.Type) + ": " + strings.Join(parts, ", ")
	return item
}

// resource names a type as kubectl does, and in words if kubectl does not show it.
func (x *differ) resource(typ string) string {
	switch typ {
	case "masterleases", "peerserverleases":
		return x.say.T("API server leases")
	case "ranges":
		return x.say.T("Service IP and port allocations")
	}
	typ = report.TypeName(typ)
	if group, name, ok := strings.Cut(typ, "/"); ok {
		return name + "." + group
	}
	return typ
}

// objectName is the NAMESPACE/NAME in an etcd key.
func objectName(typ, key string) string {
	if _, name, ok := strings.Cut(key, "/"+typ+"/"); ok {
		return name
	}
	return key
}
