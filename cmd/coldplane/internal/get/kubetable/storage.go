package kubetable

import (
	"cmp"
	"slices"
)

var (
	volumePhase = derived("Status", func(o object) string {
		if o.deleting() {
			return "Terminating"
		}
		return cmp.Or(o.text("status.phase"), "Pending") // the server defaults it as it reads
	})
	volumeClass = derived("StorageClass", func(o object) string {
		if class, ok := o.child("metadata.annotations")["volume.beta.kubernetes.io/storage-class"]; ok {
			return scalar(class)
		}
		return o.text("spec.storageClassName")
	})
	volumeAttributes = textOr("VolumeAttributesClass", "spec.volumeAttributesClassName", unset)
	volumeMode       = textOr("VolumeMode", "spec.volumeMode", unset).wide()
)

var volumes = kind{columns: []column{
	name,
	textOr("Capacity", "spec.capacity.storage", "0"),
	accessModes("spec.accessModes"),
	text("Reclaim Policy", "spec.persistentVolumeReclaimPolicy"),
	volumePhase,
	pair("Claim", "spec.claimRef", "namespace", "name", ""),
	volumeClass, volumeAttributes,
	text("Reason", "status.reason"),
	age, volumeMode,
}}

var claims = kind{columns: []column{
	name, volumePhase,
	text("Volume", "spec.volumeName"),
	ifBound(textOr("Capacity", "status.capacity.storage", "0")),
	ifBound(accessModes("status.accessModes")),
	volumeClass, volumeAttributes, age, volumeMode,
}}

// ifBound leaves a column empty for a claim that has no volume.
func ifBound(c column) column {
	return scoped(c.Name, func(o object, s scope) any {
		if o.text("spec.volumeName") == "" {
			return ""
		}
		return c.cell(o, s)
	})
}

func accessModes(path string) column {
	return derived("Access Modes", func(o object) string {
		modes := o.strings(path)
		var short []string
		for _, m := range [][2]string{{"ReadWriteOnce", "RWO"}, {"ReadOnlyMany", "ROX"}, {"ReadWriteMany", "RWX"}, {"ReadWriteOncePod", "RWOP"}} {
			if slices.Contains(modes, m[0]) {
				short = append(short, m[1])
			}
		}
		return commas(short)
	})
}

var storageKinds = map[string]kind{
	"CSIDriver": {columns: []column{
		name,
		derived("AttachRequired", func(o object) bool { return o.get("spec.attachRequired") != false }).typed("boolean"),
		boolean("PodInfoOnMount", "spec.podInfoOnMount"),
		boolean("StorageCapacity", "spec.storageCapacity"),
		derived("TokenRequests", tokenAudiences),
		boolean("RequiresRepublish", "spec.requiresRepublish"),
		joined("Modes", "spec.volumeLifecycleModes", none),
		age,
	}},
	"CSINode": {columns: []column{name, count("Drivers", "spec.drivers"), age}},
	"StorageClass": {columns: []column{
		defaultName("storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"),
		text("Provisioner", "provisioner"),
		textOr("ReclaimPolicy", "reclaimPolicy", "Delete"),
		textOr("VolumeBindingMode", "volumeBindingMode", "Immediate"),
		boolean("AllowVolumeExpansion", "allowVolumeExpansion").typed("string"),
		age,
	}},
	"VolumeAttachment": {columns: []column{
		name,
		text("Attacher", "spec.attacher").naming(),
		text("PV", "spec.source.persistentVolumeName"),
		text("Node", "spec.nodeName"),
		boolean("Attached", "status.attached"),
		age,
	}},
	"VolumeAttributesClass": {columns: []column{name, text("DriverName", "driverName"), age}},
}

func tokenAudiences(o object) string {
	if o.len("spec.tokenRequests") == 0 {
		return unset
	}
	return commas(o.each("spec.tokenRequests", "audience"))
}
