package apiserver

// at returns a field of a decoded object, or nil.
func at(object map[string]any, path ...string) any {
	var v any = object
	for _, name := range path {
		m, _ := v.(map[string]any)
		v = m[name]
	}
	return v
}

func stringAt(object map[string]any, path ...string) string {
	s, _ := at(object, path...).(string)
	return s
}

func objectsAt(object map[string]any, path ...string) (objects []map[string]any) {
	list, _ := at(object, path...).([]any)
	for _, v := range list {
		if o, ok := v.(map[string]any); ok {
			objects = append(objects, o)
		}
	}
	return objects
}
