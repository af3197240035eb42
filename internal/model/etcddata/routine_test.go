package etcddata

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyUsersChangesCount(t *testing.T) {
	// An entry is "MANAGER HOUR [SUBRESOURCE]". Hour 0 stands for no time.
	object := func(kind string, generation int, entries ...string) string {
		var managed []string
		for _, e := range entries {
			f := append(strings.Fields(e), "")
			at := fmt.Sprintf(`, time: "2026-05-01T0%s:00:00Z"`, f[1])
			if f[1] == "0" {
				at = ""
			}
			managed = append(managed, fmt.Sprintf("{manager: %s, operation: Update, subresource: %q%s}", f[0], f[2], at))
		}
		version := "v1"
		if generation > 0 {
			version = "apps/v1"
		}
		return fmt.Sprintf("object\n{apiVersion: %s, kind: %s, metadata: {name: web, namespace: shop, uid: u, generation: %d, managedFields: [%s]}}\nend\n",
			version, kind, generation, strings.Join(managed, ", "))
	}
	const kcm = "kube-controller-manager"
	deployment := object("Deployment", 1, "kubectl 1", kcm+" 1 status")
	for name, c := range map[string]struct {
		shared, later string
		objects       int
	}{
		"the status of a Deployment": {deployment, object("Deployment", 1, "kubectl 1", kcm+" 2 status"), 0},
		"its spec":                   {deployment, object("Deployment", 2, "kubectl 2", kcm+" 2 status"), 1},
		"its metadata":               {deployment, object("Deployment", 1, "kubectl 2", kcm+" 1 status"), 1},
		"an autoscaler":              {deployment, object("Deployment", 2, "kubectl 1", kcm+" 0 scale", kcm+" 2 status"), 0},
		"a second kubectl scale":     {object("Deployment", 2, "kubectl 0 scale"), object("Deployment", 3, "kubectl 0 scale", kcm+" 2 status"), 1},
		"no managedFields":           {object("StatefulSet", 1), object("StatefulSet", 1), 0},
		"the status of a quota":      {object("ResourceQuota", 0, "helm 1", kcm+" 1 status"), object("ResourceQuota", 0, "helm 1", kcm+" 2 status"), 0},
		"a ConfigMap, in one second": {object("ConfigMap", 0, "helm 1"), object("ConfigMap", 0, "helm 1"), 1},
		"a new ReplicaSet":           {"", object("ReplicaSet", 1, kcm+" 1", kcm+" 1 status"), 0},
		"a new claim":                {"", object("PersistentVolumeClaim", 0, kcm+" 1"), 1},
		"a new Deployment":           {"", deployment, 1},
	} {
		used, other := dirWith(t, "/used", original+c.shared+renewals), dirWith(t, "/other", original+c.shared+c.later)
		if diff := other.Beyond(used); diff.Objects != c.objects || diff.Relation != Diverged {
			t.Errorf("%s: %+v, want %d objects", name, diff, c.objects)
		}
	}
}
