package resources

// converts reports whether Convert can give the objects another version than their own.
func (t Type) converts() bool {
	return t.Key == crdKey || t.Key == apiServiceKey || t.CRD != nil && !t.webhook
}

// Convert changes a decoded object to one of the type's Versions, as an API server does
// when it reads it. This concerns custom resources without a conversion webhook, and CRDs
// and APIServices, which etcd holds as v1beta1, and Events in EventsGroup. Other objects
// keep their version.
func (t Type) Convert(object map[string]any, version string) {
	if t.Key == "statefulsets" {
		typeClaimTemplates(object)
	}
	if t.IsEvent() && t.Group == EventsGroup && object["apiVersion"] == "v1" {
		ConvertEvent(object, EventsGroup)
	}
	if !t.converts() || object == nil {
		return
	}
	if t.Key == crdKey {
		crdToV1(object)
	}
	object["apiVersion"] = t.Group + "/" + version
}

// crdToV1 moves the fields of a v1beta1 CRD to where v1 has them.
func crdToV1(crd map[string]any) {
	spec, _ := crd["spec"].(map[string]any)
	if spec == nil || crd["apiVersion"] != "apiextensions.k8s.io/v1beta1" {
		return
	}
	crd["apiVersion"] = "apiextensions.k8s.io/v1"
	versions, _ := spec["versions"].([]any)
	if len(versions) == 0 {
		versions = []any{map[string]any{"name": spec["version"], "served": true, "storage": true}}
		spec["versions"] = versions
	}
	delete(spec, "version")
	for shared, own := range map[string]string{"validation": "schema", "subresources": "subresources",
		"additionalPrinterColumns": "additionalPrinterColumns", "selectableFields": "selectableFields"} {
		for _, v := range versions {
			// The bound keeps a small object from growing without limit when it is printed.
			if v, ok := v.(map[string]any); ok && spec[shared] != nil && v[own] == nil && len(versions) <= maxSharingVersions {
				v[own] = spec[shared]
			}
		}
		delete(spec, shared)
	}
	for _, v := range versions {
		v, _ := v.(map[string]any)
		columns, _ := v["additionalPrinterColumns"].([]any)
		for _, c := range columns {
			c, _ := c.(map[string]any)
			move(c, "JSONPath", c, "jsonPath")
		}
	}
	if spec["preserveUnknownFields"] == false {
		delete(spec, "preserveUnknownFields")
	}
	if c, ok := spec["conversion"].(map[string]any); ok && c["strategy"] == "Webhook" {
		webhook := map[string]any{}
		move(c, "webhookClientConfig", webhook, "clientConfig")
		move(c, "conversionReviewVersions", webhook, "conversionReviewVersions")
		c["webhook"] = webhook
	}
}

const maxSharingVersions = 32

func move(from map[string]any, name string, to map[string]any, newName string) {
	if value, ok := from[name]; ok {
		delete(from, name)
		to[newName] = value
	}
}

// typeClaimTemplates adds what an API server adds to a StatefulSet when it reads it.
func typeClaimTemplates(statefulSet map[string]any) {
	spec, _ := statefulSet["spec"].(map[string]any)
	claims, _ := spec["volumeClaimTemplates"].([]any)
	for _, c := range claims {
		if c, ok := c.(map[string]any); ok {
			c["apiVersion"], c["kind"] = "v1", "PersistentVolumeClaim"
		}
	}
}
