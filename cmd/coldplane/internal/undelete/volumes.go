package undelete

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"coldplane/internal/advice/shell"
)

// rebind decides whether a claim keeps the name of its volume, and says what becomes of the data.
func (f *finder) rebind(claim *object, spec fields) (advice []string) {
	name := spec.text("volumeName")
	if name == "" {
		return nil
	}
	volume := f.object(f.named(f.byKey[volumeKey], "", name))
	pv, readable := decodeAs[corev1.PersistentVolume](f, volume)
	ref := pv.Spec.ClaimRef
	retained := pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimRetain
	switch {
	case ref != nil && (ref.Namespace != claim.namespace || ref.Name != claim.name):
		spec.remove("volumeName")
		return []string{fmt.Sprintf("Its volume %s went to the claim %s/%s, so it gets another.", name, ref.Namespace, ref.Name)}
	case !volume.exists() && retained && f.selects(volume.identity) && f.gone(volume.identity) && f.omission(volume) == none:
		return []string{fmt.Sprintf("Its volume %s was deleted with the policy Retain and is in this export. The data is back only if the storage still exists.", name)}
	case !volume.exists() && retained:
		return []string{fmt.Sprintf("Its volume %s was deleted with the policy Retain, so the storage may still exist. The claim waits for that volume. To export it, add the inputs to:", name),
			indent + "coldplane undelete -A " + shell.Quote("pv/"+name)}
	case !volume.exists():
		spec.remove("volumeName")
		return []string{fmt.Sprintf("Its volume %s was deleted, and the data does not come back. The claim gets a new, empty volume.", name)}
	case readable && ref == nil:
		return []string{fmt.Sprintf("It binds to its volume %s, which is available.", name)}
	}
	// The claim's name stays in the reference, so that no other claim can take the volume.
	const unbind = `"claimRef":{"uid":null,"resourceVersion":null}`
	patch := "kubectl patch pv " + shell.Quote(name) + " --type merge -p "
	if f.FromBackup {
		return []string{fmt.Sprintf("Its volume was %s. If that is gone, remove spec.volumeName to get a new, empty one. If it is Released, bind the new claim to it:", name),
			indent + patch + shell.Quote(`{"spec":{`+unbind+`}}`)}
	}
	if retained {
		return []string{fmt.Sprintf("Its volume %s is retained. To bind the new claim to it:", name), indent + patch + shell.Quote(`{"spec":{`+unbind+`}}`)}
	}
	return []string{fmt.Sprintf("Its volume %s still exists, but may be erased at any moment. To retain it and bind the new claim to it:", name),
		indent + patch + shell.Quote(`{"spec":{"persistentVolumeReclaimPolicy":"Retain",`+unbind+`}}`)}
}
