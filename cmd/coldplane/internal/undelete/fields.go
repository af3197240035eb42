package undelete

import "slices"

// fields are a decoded JSON object. What is absent or of another type reads as empty.
type fields map[string]any

func (f fields) object(path ...string) fields {
	for _, name := range path {
		f, _ = f[name].(map[string]any)
	}
	return f
}

func (f fields) objects(name string) (list []fields) {
	items, _ := f[name].([]any)
	for _, item := range items {
		if o, ok := item.(map[string]any); ok {
			list = append(list, o)
		}
	}
	return list
}

func (f fields) text(name string) string {
	s, _ := f[name].(string)
	return s
}

func (f fields) remove(names ...string) {
	for _, name := range names {
		delete(f, name)
	}
}

// removeFrom removes fields of an object, and that object if it becomes empty.
func (f fields) removeFrom(object string, names ...string) {
	o := f.object(object)
	if o.remove(names...); len(o) == 0 {
		delete(f, object)
	}
}

// removeItems removes items of a list, and that list if it becomes empty.
func (f fields) removeItems(list string, unwanted func(item any) bool) {
	items, _ := f[list].([]any)
	if items = slices.DeleteFunc(items, unwanted); len(items) == 0 {
		delete(f, list)
	} else {
		f[list] = items
	}
}

// removeObjects is removeItems for a list of objects.
func (f fields) removeObjects(list string, unwanted func(fields) bool) {
	f.removeItems(list, func(item any) bool {
		o, _ := item.(map[string]any)
		return unwanted(o)
	})
}
