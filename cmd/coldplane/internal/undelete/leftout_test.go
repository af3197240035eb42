package undelete

import (
	"fmt"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/rescue/history"
)

func TestWhatAnOperatorOwnsIsExported(t *testing.T) {
	s := newScript(t)
	s.put("example.com/widgets/shop/pg", "")
	for _, typ := range []string{claimKey, secretKey, "configmaps", "statefulsets"} {
		s.put(typ+"/shop/pg", controlledBy("example.com/v1", "Widget", "pg"))
	}
	for _, typ := range []string{claimKey, secretKey, podKey} {
		s.put(typ+"/shop/pg-0", controlledBy("apps/v1", "StatefulSet", "pg"))
	}
	s.deleteNamespace()
	s.export(Request{Namespace: "shop", Secrets: true}).complete(true).says("manages.\n# - Pod shop/pg-0\n", "It belonged to Widget pg").
		has("Namespace/shop Secret/pg Secret/pg-0 ConfigMap/pg PersistentVolumeClaim/pg PersistentVolumeClaim/pg-0 Widget/pg StatefulSet/pg")
	s.export(shop).says("--out FILE.\n# - Secret shop/pg\n# - Secret shop/pg-0\n")
}

func TestNothingFinishedStartsAgain(t *testing.T) {
	s := newScript(t)
	s.putDeleted("jobs/shop/done", "status: {conditions: [{type: Complete, status: 'True'}]}")
	s.putDeleted("pods/shop/done-a", controlledBy("batch/v1", "Job", "done"))
	s.putDeleted("jobs/shop/running", "status: {conditions: [{type: Failed, status: 'False'}]}")
	s.putDeleted("pods/shop/bare", "spec: {restartPolicy: Never}, status: {phase: Succeeded}")
	s.putDeleted("pods/shop/server", terminating+", spec: {restartPolicy: Always}, status: {phase: Failed}")
	r := s.export(shop).has("Job/running Pod/server").complete(true).
		says("export one.\n# - Job shop/done\n# - Pod shop/bare\n", "owner is left out.\n# - Pod shop/done-a\n")
	if strings.Contains(r.text, "suspend") || strings.Contains(r.text, "schedulingGates") {
		t.Errorf("what was running is held back:\n%s", r.text)
	}
	s.export(query(jobKey, "done")).has("Job/done").says("\n  suspend: true")
	s.export(query(podKey, "bare")).has("Pod/bare").says("\n  schedulingGates:")

	s.put("jobs/shop/stale", "")
	s.lose("jobs/shop/stale")
	s.delete("jobs/shop/stale")
	s.export(shop).says("Job shop/stale: It may have finished", "\n  suspend: true")
}

func TestEverythingLeftOutIsNamed(t *testing.T) {
	s := newScript(t)
	for i := range 30 {
		s.putDeleted(fmt.Sprint("events/shop/e", i), "")
	}
	if got := strings.Join(s.export(shop).Notices(), "\n"); strings.Count(got, "- Event shop/e") != 30 {
		t.Errorf("without YAML:\n%s", got)
	}
	s.putDeleted("configmaps/shop/a", "")
	r := s.export(shop).has("ConfigMap/a").says("and 20 more")
	for i := range 30 {
		r.says(fmt.Sprintf("# - Event shop/e%d\n", i))
	}
}

func TestLostObjectOfAnUnknownType(t *testing.T) {
	s := newScript(t)
	s.delete("other.example/gadgets/shop/a")
	s.export(shop).complete(false).says("Lost: gadgets.other.example shop/a")
}

func TestDependentsOfAnOwnerThatCannotBeExported(t *testing.T) {
	for _, value := range []string{"", `{"apiVersion":"apps/v1","kind":"Deploymenu","metadata":{"name":"web","namespace":"shop"}}`} {
		s := newScript(t)
		s.add("deployments/shop/web", history.Version{Lost: value == ""}, []byte(value))
		s.put("replicasets/shop/web-1", controlledBy("apps/v1", "Deployment", "web"))
		s.put("pods/shop/web-1-a", controlledBy("apps/v1", "ReplicaSet", "web-1"))
		s.deleteNamespace()
		s.export(shop).has("Namespace/shop ReplicaSet/web-1").says(": Deployment shop/web").complete(false)
	}
}

func TestLostValueIsNoEarlierDeletion(t *testing.T) {
	s := newScript(t)
	s.logBegins = s.revision
	s.lose("configmaps/shop/a")
	s.terminateNamespace()
	s.add("configmaps/shop/a", history.Version{Deleted: true, Estimated: true}, nil)
	s.export(shop).says("Lost: ConfigMap shop/a").complete(false)
}

func TestTombstoneThatMayBeLost(t *testing.T) {
	s := newScript(t)
	s.put("configmaps/shop/a", "")
	s.put("configmaps/shop/certain", "")
	s.uncertain = []history.Key{{Version: s.versions["/registry/configmaps/shop/a"][0], State: history.Uncertain, Reason: history.MayHaveChanged}}
	s.export(shop).has("").says("Not exported: ConfigMap shop/a").complete(false)
	s.delete("namespaces/shop")
	s.export(shop).has("Namespace/shop ConfigMap/a").says("The record of its deletion is lost")
}
