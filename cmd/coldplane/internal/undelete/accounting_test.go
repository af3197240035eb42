package undelete

import (
	"testing"

	"coldplane/cmd/coldplane/internal/rescue/history"
)

func TestRangeDeletions(t *testing.T) {
	s := newScript(t)
	s.putDeleted("configmaps/shop/a", "")
	for prefix, complete := range map[string]bool{
		"/": false, "/registry/configmaps": false, "/registry/configmaps/shop/": false, "/registry/configmaps/shop/b": false, "/registry/gone.example/": false,
		"/registry/configmaps/shop2/": true, "/registry/events/": true, "/registry/clusterroles/": true, "/calico/": true,
	} {
		t.Log(prefix)
		s.ranges = []history.RangeDeletion{{Key: prefix, End: prefixEnd(prefix), By: s.revision}}
		s.export(shop).has("ConfigMap/a").complete(complete)
	}
}

func TestObjectsThatWereCreatedAgain(t *testing.T) {
	s := newScript(t)
	s.put("configmaps/shop/a", "data: {v: original}")
	s.put("secrets/shop/db", "data: {v: YQ==}")
	s.deleteNamespace()
	s.put("namespaces/shop", "spec: {finalizers: [kubernetes]}")
	s.put("configmaps/shop/a", "data: {v: default}")
	s.put("secrets/shop/db", "data: {v: Yg==}")
	s.export(shop).has("").complete(true).says("--previous.\n# - ConfigMap shop/a\n# - Secret shop/db\n", "same content.\n# - Namespace shop\n")
	s.export(query("configmaps", "a")).has("").complete(false)
	s.export(Request{Namespace: "shop", Previous: true}).has("ConfigMap/a").says("v: original", "kubectl replace", "Left out: 1 Secret")
	s.delete("configmaps/shop/a")
	s.export(shop).says("v: default", "An earlier object of this name")
	s.export(Request{Namespace: "shop", Previous: true}).has("ConfigMap/a").says("v: original")
}

func TestFromBackup(t *testing.T) {
	s := newScript(t)
	s.put("deployments/shop/web", "")
	s.put("replicasets/shop/web-1", controlledBy("apps/v1", "Deployment", "web"))
	s.put("configmaps/shop/a", controlledBy("apps/v1", "Deployment", "web"))
	s.put("jobs/shop/running", "")
	s.putDeleted("configmaps/shop/old", "")
	s.export(Request{Namespace: "shop", FromBackup: true}).has("Namespace/shop ConfigMap/a Deployment/web Job/running").complete(true).
		says("suspend: true", "- ConfigMap shop/old")
	one := query("configmaps", "a")
	one.FromBackup = true
	if r := s.export(one).has("ConfigMap/a"); r.objects["ConfigMap/a"].object("metadata")["ownerReferences"] != nil {
		t.Errorf("the owner's UID may be gone:\n%s", r.text)
	}
	one.Queries[0].Name = "absent"
	s.export(one).has("").complete(false)
}
