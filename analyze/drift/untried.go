package drift

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/yamlfile"
)

// untried returns the fields that a patch sets or removes, and that the present settings have otherwise.
func untried(now, plain, patched map[string]string) (fields []string) {
	all := maps.Clone(plain)
	maps.Copy(all, patched)
	for _, field := range slices.Sorted(maps.Keys(all)) {
		if patched[field] != plain[field] && patched[field] != now[field] {
			fields = append(fields, field)
		}
	}
	return fields
}

// untriedInPod is untried for a static pod, with the component's flags apart. It leaves out new labels and annotations, which do nothing.
func untriedInPod(now, plain, patched *corev1.Pod) (fields, flags []string) {
	before, own := podFields(plain), "spec.containers["+plain.Name+"]."
	for _, field := range untried(podFields(now), before, podFields(patched)) {
		switch note := strings.HasPrefix(field, "metadata.labels.") || strings.HasPrefix(field, "metadata.annotations."); {
		case strings.HasPrefix(field, own+"command[-") || strings.HasPrefix(field, own+"args[-"):
			flags = append(flags, strings.Trim(field[strings.LastIndexByte(field, '['):], "[-]"))
		case !note || before[field] != "":
			fields = append(fields, field)
		}
	}
	return fields, flags
}

// podFields returns a pod's values by field, such as spec.volumes[etcd-data].hostPath.path.
func podFields(pod *corev1.Pod) map[string]string {
	fields := map[string]string{}
	var walk func(field string, value any)
	walk = func(field string, value any) {
		switch v := value.(type) {
		case nil:
		case map[string]any:
			for key, child := range v {
				walk(strings.TrimPrefix(field+"."+key, "."), child)
			}
		case []any:
			for i, item := range v {
				walk(field+"["+itemKey(item, i)+"]", item)
			}
		default:
			fields[field] = fmt.Sprint(v)
		}
	}
	var root any
	doc, _ := json.Marshal(pod) // a Pod always encodes
	if json.Unmarshal(doc, &root) == nil {
		walk("", root)
	}
	return fields
}

// itemKey tells a list's items apart whatever their order. It holds no value of an argument, which may be a secret.
func itemKey(item any, index int) string {
	switch v := item.(type) {
	case string:
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "-") {
			return name
		}
	case map[string]any:
		for _, key := range []string{"mountPath", "name", "ip"} {
			if name, ok := v[key].(string); ok {
				return name
			}
		}
	}
	return fmt.Sprint(index)
}

// comparePatched sets Untried, UntriedFlags and Pinned. plain is Target without the patches.
func (c *Component) comparePatched(plain *corev1.Pod) {
	if len(c.Patched) == 0 {
		return
	}
	c.Untried, c.UntriedFlags = untriedInPod(&c.Pod.Pod, plain, c.Target)
	if c.Pod.Rewritten(c.Target).ImageTag() != c.Pod.Rewritten(plain).ImageTag() {
		c.Pinned = c.Target.Spec.Containers[0].Image
	}
}

// setPendingApart moves to Pending the edits that the manifest does not have against the pod without patches.
func (c *Component) setPendingApart(unpatched []render.Change) {
	edits := c.Edits
	c.Edits = nil
	for _, e := range edits {
		if slices.ContainsFunc(unpatched, func(u render.Change) bool { return u.Item == e.Item }) {
			c.Edits = append(c.Edits, e)
		} else {
			c.Pending = append(c.Pending, e)
		}
	}
}

// typedFields is fieldsOf with the strings in quotes. The kubelet does not take "200" for 200.
func typedFields(doc *yamlfile.Doc) map[string]string {
	fields := fieldsOf(doc)
	for pointer, value := range fields {
		if n := doc.At(pointer); n != nil && n.Tag == "!!str" {
			fields[pointer] = strconv.Quote(value)
		}
	}
	return fields
}
