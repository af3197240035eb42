package plan_test

import (
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/report"
)

func TestPlanNamesBudgetsThatStopADrain(t *testing.T) {
	const spec = `object
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: stuck, namespace: shop}
status: {expectedPods: 2, currentHealthy: 2, desiredHealthy: 2, disruptionsAllowed: 0}
end
object
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: roomy, namespace: shop}
status: {expectedPods: 2, currentHealthy: 2, desiredHealthy: 1, disruptionsAllowed: 1}
end
object
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: guards-nothing, namespace: shop}
status: {expectedPods: 0, disruptionsAllowed: 0}
end
`
	r := audit(t, "single", "v1.38.0", func(f map[string][]byte) {
		f["etcd/snapshot.db!etcd"] = []byte(spec)
		if err := storetest.Make(f); err != nil {
			t.Fatal(err)
		}
	})
	i := slices.IndexFunc(r.Plan.First, func(s report.Step) bool { return strings.Contains(s.Text, "PodDisruptionBudgets") })
	if i < 0 || !strings.Contains(r.Plan.First[i].Text, "PodDisruptionBudgets: shop/stuck. ") {
		t.Errorf("first steps %+v", r.Plan.First)
	}
}
