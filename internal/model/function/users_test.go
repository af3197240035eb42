package function

import (
	"testing"

	"coldplane/analyze"
	"coldplane/bundle/bundletest"
	"coldplane/report"
)

func TestAWorkerMayBeCutOff(t *testing.T) {
	const served, unanswered = `{"step":"get","ok":true,"status":200}`, `{"step":"get","error":"EOF"}`
	for _, c := range []struct {
		name, cp1, w1, plane string
		kubectl              report.FunctionState
	}{
		{"both read", served, served, report.Alive, report.FunctionWorking},
		{"only the worker fails", served, unanswered, report.Alive, report.FunctionUnknown},
		{"the worker alone", "", unanswered, report.PlaneDegraded, report.FunctionUnknown},
		{"both fail", unanswered, unanswered, report.Dead, report.FunctionFailing},
	} {
		files := map[string]string{}
		for node, x := range map[string]struct{ rung, container string }{"cp1": {c.cp1, "kube-apiserver"}, "w1": {c.w1, "web"}} {
			if x.rung != "" {
				files["nodes/"+node+"/etc/kubernetes/kubelet.conf"] = "kind: Config\n"
				files["nodes/"+node+"/probe/ladder.json"] = `[{"name":"endpoint","url":"https://api:6443","rungs":[{"step":"tcp","ok":true},` + x.rung + `]}]`
				files["nodes/"+node+"/crictl/ps.json"] = `{"containers":[{"id":"a1","metadata":{"name":"` + x.container + `"},"state":"CONTAINER_RUNNING"}]}`
			}
		}
		ctx := analyze.New(t.Context(), bundletest.Open(t, files), analyze.Options{}).Ctx(nil)
		functions, err := OfCluster.Get(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if plane, _ := functions.ControlPlane(); plane != c.plane || Kubectl(ctx, functions).State != c.kubectl {
			t.Errorf("%s: the control plane is %s and kubectl %s, want %s and %s", c.name, plane, Kubectl(ctx, functions).State, c.plane, c.kubectl)
		}
	}
}
