package rules

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/bundletest"
	"coldplane/internal/model/health"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// exportSummary says what the facts make of an export, one line for each thing counted.
func exportSummary(t *testing.T, input string) []string {
	set, err := bundle.Open(t.Context(), []string{input}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	e := analyze.New(t.Context(), set, analyze.Options{})
	s, err := objects.Any.Get(e.Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	count := map[string]int{}
	for _, n := range s.Nodes().Items {
		ready := slices.ContainsFunc(n.Value.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == "Ready" && c.Status == "True" })
		count[fmt.Sprintf("Nodes %s ready=%v", n.Value.Status.NodeInfo.KubeletVersion, ready)]++
	}
	count["pods in kube-system"] = len(s.PodsIn("kube-system").Items)
	count["validating"], count["mutating"], count["APIServices"] = len(s.ValidatingWebhooks().Items), len(s.MutatingWebhooks().Items), len(s.APIServices().Items)
	for _, ns := range []string{"default", "openshift-etcd", "openshift-kube-scheduler"} {
		count["events in "+ns] = len(s.EventsIn(ns).Items)
	}
	for _, n := range set.Nodes {
		count["nodes"]++
		d, err := staticpod.Manifests.Get(e.Ctx(n))
		if err != nil {
			continue
		}
		count["mirror pods"] += len(d.Pods())
		h, _ := health.OnNode.Get(e.Ctx(n))
		for _, c := range staticpod.Components() {
			status := h.Of(report.ComponentName(c))
			count[fmt.Sprintf("%s %s restarts=%d", c, status.Now().State, status.Restarts())]++
		}
		count["etcd image "+d.Component("etcd").ImageTag()]++
	}
	if saved, err := etcdctl.OnNode.Of(e.Ctx(nil), set.Shared); err == nil {
		count["empty alarm lists"], count["unread etcdctl outputs"] = len(saved.NoAlarms), len(saved.Unread)
		for _, h := range saved.Health {
			count[fmt.Sprintf("endpoints healthy=%v", h.Healthy)]++
		}
	}
	var out []string
	for _, what := range slices.Sorted(maps.Keys(count)) {
		out = append(out, fmt.Sprintf("%d %s", count[what], what))
	}
	return out
}

// The values are those of the .md file beside each archive.
func TestSlowForeignExports(t *testing.T) {
	for name, want := range map[string][]string{
		"troubleshoot-k3s-2021": {"1 Nodes v1.20.2+k3s1 ready=true", "1 nodes", "6 pods in kube-system", "6 events in default"},
		"troubleshoot-kubeadm": {"3 Nodes v1.23.5 ready=true", "1 nodes", "15 pods in kube-system", "5 mirror pods", "1 etcd image 3.5.1-0", "1 etcd up restarts=0",
			"1 kube-apiserver up restarts=0", "1 kube-controller-manager up restarts=1", "1 kube-scheduler up restarts=1"},
		"harvester": {"1 Nodes v1.21.7+rke2r1 ready=true", "1 nodes", "19 pods in kube-system", "6 mirror pods", "66 APIServices", "7 validating", "5 mutating",
			"1 etcd up restarts=0", "1 kube-apiserver up restarts=0"},
		"insights": {"2 Nodes v1.20.0+2817867 ready=true", "1 etcd up restarts=2"},
		"must-gather-aws": {"6 Nodes v1.21.1+38b3ecc ready=true", "3 nodes", "9 APIServices", "242 events in openshift-etcd", "225 events in openshift-kube-scheduler",
			"3 etcd up restarts=0", "3 kube-apiserver up restarts=0", "3 kube-scheduler up restarts=0", // a sidecar restarted
			"1 empty alarm lists", "0 unread etcdctl outputs", "3 endpoints healthy=true"},
		"must-gather-metal": {"6 Nodes v1.22.0-rc.0+75ee307 ready=true", "3 nodes", "9 APIServices", "215 events in openshift-etcd", "281 events in openshift-kube-scheduler",
			"3 etcd up restarts=0", "3 kube-controller-manager up restarts=0", "3 endpoints healthy=true"},
	} {
		t.Run(name, func(t *testing.T) {
			input := testenv.Shared(t, "foreign/"+name+".tar.zst")
			got := exportSummary(t, input)
			for _, line := range want {
				if !slices.Contains(got, line) {
					t.Errorf("no %q in %q", line, got)
				}
			}
			if i := slices.IndexFunc(got, func(s string) bool { return strings.HasSuffix(s, "healthy=false") }); i >= 0 {
				t.Error(got[i])
			}
		})
	}
}

func TestHeadsOfAnExportWithinNamespaces(t *testing.T) {
	configMap := func(namespace, created string) string {
		return fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c","namespace":%q,"uid":"u","creationTimestamp":%q}}`, namespace, created)
	}
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string]string{
		"nodes.json":      exported("Node", exportedNode("cp1", "True")),
		"configmaps.json": exported("ConfigMap", configMap("kube-system", "2026-06-01T00:00:00Z"), configMap("shop", "fails if it is decoded")),
	})
	set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	s, err := objects.Any.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(nil))
	if err != nil {
		t.Fatal(err)
	}
	if all := s.Heads("configmaps", ""); all.Failed != 1 {
		t.Errorf("%d of all ConfigMaps fail, want 1", all.Failed)
	}
	for _, typ := range []string{"configmaps", "minions"} {
		if got := s.HeadsWithin(typ, []string{"kube-system"}); len(got.Items) != 1 || got.Failed != 0 {
			t.Errorf("%s: %+v", typ, got)
		}
	}
}

// exported writes the items of a list as the API server does; kind is "" for kubectl's List.
func exported(kind string, items ...string) string {
	return fmt.Sprintf("{\"apiVersion\":\"v1\",\"kind\":\"%sList\",\"items\":[\n%s\n]}\n", kind, strings.Join(items, ",\n"))
}

func exportedNode(name, ready string) string {
	return fmt.Sprintf(`{"apiVersion":"v1","kind":"Node","metadata":{"name":%q,"uid":"u","labels":{"node-role.kubernetes.io/control-plane":""}},`+
		`"status":{"conditions":[{"type":"Ready","status":%q,"lastHeartbeatTime":"2026-06-01T00:00:00Z"}]}}`, name, ready)
}

func exportedMirror(component, flag, status string) string {
	return fmt.Sprintf(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"%s-cp1","namespace":"kube-system","uid":"u","annotations":{"kubernetes.io/config.mirror":"h"}},`+
		`"spec":{"nodeName":"cp1","containers":[{"name":%[1]q,"image":"%[1]s:v1.34.1","command":[%[1]q,%q]}]},"status":{"containerStatuses":[{"name":%[1]q,%[3]s}]}}`, component, flag, status)
}

const (
	crashed      = `"lastState":{"terminated":{"exitCode":1,"startedAt":"2026-05-31T23:58:00Z","finishedAt":"2026-05-31T23:58:01Z"}}`
	crashLooping = `"restartCount":9,"state":{"waiting":{"reason":"CrashLoopBackOff"}},` + crashed
	readyAgain   = `"ready":true,"restartCount":1,"state":{"running":{"startedAt":"2026-05-31T23:59:30Z"}},` + crashed
	readyForLong = `"ready":true,"state":{"running":{"startedAt":"2026-05-01T00:00:00Z"}}`
	exportedHook = `{"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingWebhookConfiguration","metadata":{"name":"policy","uid":"u"},"webhooks":[{"name":"h.example",` +
		`"clientConfig":{"service":{"namespace":"policy","name":"hook"}},"rules":[{"operations":["*"],"apiGroups":[""],"resources":["pods"]}]}]}`
	exportedService = `{"apiVersion":"v1","kind":"Service","metadata":{"name":"hook","namespace":"policy","uid":"u"}}`
)

func TestRulesOverExports(t *testing.T) {
	const (
		nodes, pods, services = "cluster-resources/nodes.json", "cluster-resources/pods/kube-system.json", "cluster-resources/services/policy.json"
		hooks, mutating       = "cluster-resources/validatingwebhookconfigurations.json", "cluster-resources/mutatingwebhookconfigurations.json"
		endpoints             = "cluster-resources/endpoints/policy.json"
	)
	cp1, hook := exported("Node", exportedNode("cp1", "True")), exported("", exportedHook)
	scheduler := func(status string) string { return exported("Pod", exportedMirror("kube-scheduler", "--v=2", status)) }
	servers := func(url string) string {
		return exported("Pod", exportedMirror("kube-apiserver", "--etcd-servers="+url, readyForLong))
	}
	subsets := func(s string) string {
		return exported("Endpoints", `{"metadata":{"name":"hook","namespace":"policy","uid":"u"},"subsets":[`+s+`]}`)
	}
	namespaces := exported("Namespace", `{"metadata":{"name":"default","uid":"u"}}`, `{"metadata":{"name":"kube-system","uid":"u"}}`)
	type files = map[string]string
	for _, c := range []struct {
		name, rule, want string // want is an outcome, or the severity of the finding
		files            files
	}{
		{"CrashLoopBackOff", "STA302", "high", files{nodes: cp1, pods: scheduler(crashLooping)}},
		{"Ready after a crash", "STA302", "low", files{nodes: cp1, pods: scheduler(readyAgain)}},
		{"Ready", "STA302", "pass", files{nodes: cp1, pods: scheduler(readyForLong)}},
		{"status of a silent kubelet", "STA302", "unknown", files{nodes: exported("Node", exportedNode("cp1", "Unknown")), pods: scheduler(readyForLong)}},
		{"NotReady Node", "HAV202", "medium", files{nodes: exported("Node", exportedNode("cp1", "Unknown"))}},
		{"no mirror pod is not a missing manifest", "STA102", "unknown", files{nodes: cp1, pods: scheduler(readyForLong)}},
		{"files are not seen", "STA101", "unknown", files{nodes: cp1, pods: scheduler(readyForLong)}},
		{"flag of a mirror pod", "STA201", "critical", files{pods: servers("https://10.0.0.1:2380")}},
		{"masked flag", "STA201", "unknown", files{pods: servers("https://***HIDDEN***:2379")}},
		{"all Nodes", "HAV403", "info", files{nodes: cp1, pods: servers("https://127.0.0.1:2379")}},
		{"some Nodes", "HAV403", "unknown", files{"saved.json": exported("", exportedNode("cp1", "True")) + servers("https://127.0.0.1:2379")}},
		{"Services not exported", "ADM101", "unknown", files{hooks: hook, mutating: "[]"}},
		{"Service absent", "ADM101", "critical", files{hooks: hook, services: exported("Service")}},
		{"Services cut off", "ADM101", "unknown", files{hooks: hook, mutating: "[]", services: `{"kind":"ServiceList","items":[{"meta`}},
		{"endpoints not exported", "ADM101", "unknown", files{hooks: hook, mutating: "[]", services: exported("Service", exportedService)}},
		{"no endpoints", "ADM101", "critical", files{hooks: hook, services: exported("Service", exportedService), endpoints: subsets("")}},
		{"ready endpoints", "ADM101", "pass", files{"cluster-resources/namespaces.json": namespaces, hooks: hook, mutating: "[]",
			services: exported("Service", exportedService), endpoints: subsets(`{"addresses":[{"ip":"10.1.0.1"}]}`)}},
		{"webhooks not exported", "ADM103", "unknown", files{nodes: cp1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, content := t.TempDir(), map[string][]byte{}
			for name, text := range c.files {
				content[name] = []byte(text)
			}
			bundletest.Write(t, dir, content)
			r := evaluateDir(t, dir, slices.DeleteFunc(All(), func(r *analyze.Rule) bool { return r.ID != c.rule }))
			got := ""
			for _, f := range r.Findings {
				got = cmp.Or(got, string(f.Severity))
			}
			if got = cmp.Or(got, string(r.Results[0].Outcome)); got != c.want {
				t.Errorf("%s is %s, want %s: %+v %+v", c.rule, got, c.want, r.Results, r.Findings)
			}
		})
	}
}

// BenchmarkMustGather analyzes the must-gather in COLDPLANE_BENCH_GATHER, or made ones of
// which the second has ten times the objects.
func BenchmarkMustGather(b *testing.B) {
	run := func(b *testing.B, dir string) {
		for b.Loop() {
			set, err := bundle.Open(b.Context(), []string{dir}, bundle.Options{SpoolDir: b.TempDir()})
			if err != nil {
				b.Fatal(err)
			}
			if _, err := Evaluate(b.Context(), set, Options{Options: analyze.Options{AsOf: time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)}}); err != nil {
				b.Fatal(err)
			}
			set.Close()
		}
	}
	if dir := os.Getenv("COLDPLANE_BENCH_GATHER"); dir != "" {
		run(b, dir)
		return
	}
	for _, namespaces := range []int{100, 1000} {
		b.Run(fmt.Sprint(namespaces, "-namespaces"), func(b *testing.B) {
			dir := b.TempDir()
			bundletest.Write(b, dir, map[string][]byte{"cluster-scoped-resources/core/nodes.yaml": benchList("Node", "", 3, 100)})
			for i := range namespaces {
				ns := fmt.Sprint("team-", i)
				bundletest.Write(b, dir, map[string][]byte{
					"namespaces/" + ns + "/core/pods.yaml":       benchList("Pod", ns, 30, 200),
					"namespaces/" + ns + "/core/configmaps.yaml": benchList("ConfigMap", ns, 20, 400),
					"namespaces/" + ns + "/core/events.yaml":     benchList("Event", ns, 200, 20),
				})
			}
			run(b, dir)
		})
	}
}

// benchList is a YAML list of n objects with some lines of 50 bytes each.
func benchList(kind, namespace string, n, lines int) []byte {
	out := []byte("apiVersion: v1\nitems:\n")
	for i := range n {
		out = fmt.Appendf(out, "- apiVersion: v1\n  kind: %s\n  metadata:\n    name: o%d\n    namespace: %s\n    uid: u\n    annotations:\n", kind, i, namespace)
		for j := range lines {
			out = fmt.Appendf(out, "      example.com/key-%04d: some-value-of-it-%08d\n", j, i)
		}
	}
	return fmt.Appendf(out, "kind: %sList\n", kind)
}
