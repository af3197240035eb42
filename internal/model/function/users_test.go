package function

import (
	"testing"

	"coldplane/analyze"
	"coldplane/bundle/bundletest"
	"coldplane/bundle/hostfacts"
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
		{"the worker alone", "", unanswered, report.NotKnown, report.FunctionUnknown},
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

func TestServicesNeedAConnectionThroughOne(t *testing.T) {
	const ok, lost = `{"step":"tcp","ok":true}`, `{"step":"tcp","error":"i/o timeout"}`
	const unknown, working, failing = report.FunctionUnknown, report.FunctionWorking, report.FunctionFailing
	for _, c := range []struct {
		name, rungs, link, container, serviceRange string
		services, dns                              report.FunctionState
	}{
		{"all connect", ok + "," + ok, "", "kube-proxy", "", working, unknown},
		{"a firewall may stop some", ok + "," + lost, "", "kube-proxy", "", working, unknown},
		{"the node of a DNS pod is lost", ok + "," + lost + `]},{"name":"peer","url":"tcp://192.0.2.2:2380","rungs":[` + lost, "", "kube-proxy", "", working, failing},
		{"that node refuses", ok + "," + lost + `]},{"name":"peer","url":"tcp://192.0.2.2:2380","rungs":[{"step":"tcp","error":"connection refused"}`, "", "kube-proxy", "", working, unknown},
		{"none connects", lost + "," + lost, "", "kube-proxy", "", unknown, unknown},
		{"a cache on the node", ok, "nodelocaldns", "kube-proxy", "", unknown, unknown},
		{"IPVS", ok, "kube-ipvs0", "kube-proxy", "", working, unknown},
		{"nothing says that it is a Service", ok, "", "web", "", unknown, unknown},
		{"in the range, without kube-proxy", ok, "", "web", "fd00::/108,10.96.0.0/12", working, unknown},
		{"outside of the range", ok, "", "kube-proxy", "10.32.0.0/16", unknown, unknown},
	} {
		files := map[string]string{
			"etc/kubernetes/kubelet.conf": "kind: Config\n",
			"probe/ladder.json":           `[{"name":"cluster-dns","url":"tcp://10.96.0.10:53","rungs":[` + c.rungs + `]}]`,
			"crictl/ps.json":              `{"containers":[{"id":"a1","metadata":{"name":"` + c.container + `"},"state":"CONTAINER_RUNNING"}]}`,
			"pods.json": `{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"Pod","metadata":{"name":"coredns","namespace":"kube-system","labels":{"k8s-app":"kube-dns"}},
				"status":{"hostIP":"192.0.2.2","conditions":[{"type":"Ready","status":"True"}]}}]}`,
			hostfacts.InterfacesPath[1:]: `[{"name":"eth0","addresses":["192.0.2.1/24"]}]`,
		}
		if c.link != "" {
			files[hostfacts.InterfacesPath[1:]] = `[{"name":"` + c.link + `","addresses":["10.96.0.10/32"]}]`
		}
		if c.serviceRange != "" {
			files["etc/kubernetes/manifests/kube-apiserver.yaml"] = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: kube-apiserver\nspec:\n  containers:\n" +
				"  - name: kube-apiserver\n    image: kube-apiserver:v1.34.3\n    command:\n    - kube-apiserver\n    - --service-cluster-ip-range=" + c.serviceRange + "\n"
		}
		services, dns := Services(analyze.New(t.Context(), bundletest.Open(t, files), analyze.Options{}).Ctx(nil))
		if services.State != c.services || dns.State != c.dns {
			t.Errorf("%s: Services are %s and DNS is %s, want %s and %s", c.name, services.State, dns.State, c.services, c.dns)
		}
	}
}

func TestTheControlPlaneIsDownIfNoProbeIsAnswered(t *testing.T) {
	const refused, hangs, served = `{"step":"tcp","error":"connection refused"}`, `{"step":"tls","error":"i/o timeout"}`, `{"step":"get","ok":true}`
	for _, c := range []struct{ container, local, want string }{
		{"etcd", refused, report.Dead}, {"kube-apiserver", hangs, report.Dead}, {"kube-apiserver", served, report.PlaneDegraded},
	} {
		set := bundletest.Open(t, map[string]string{
			"probe/ladder.json":                  `[{"name":"endpoint","url":"https://api:6443","rungs":[` + refused + `]},{"name":"local","url":"https://cp1:6443","rungs":[` + c.local + `]}]`,
			"crictl/ps.json":                     `{"containers":[{"id":"a1","metadata":{"name":"` + c.container + `"},"state":"CONTAINER_RUNNING"}]}`,
			"etc/kubernetes/manifests/etcd.yaml": "apiVersion: v1\nkind: Pod\nmetadata: {name: etcd}\nspec: {containers: [{name: etcd, image: etcd}]}\n",
		})
		functions, _ := OfCluster.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(nil))
		if got, why := functions.ControlPlane(); got != c.want {
			t.Errorf("%+v: %s, because %s", c, got, why)
		}
	}
}
