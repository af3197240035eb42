package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// compactions is half an hour of the log of a healthy etcd, from 10:00 UTC on a day.
func compactions(day string) (log string) {
	for i := range 7 {
		log += fmt.Sprintf(`{"level":"info","ts":"%sT10:%02d:00.000000Z","caller":"mvcc/kvstore_compaction.go:70","msg":"finished scheduled compaction","compact-revision":%d,"took":"3ms"}`+"\n", day, 5*i, 100*(i+1))
	}
	return log
}

// Ordinary inputs that invite a wrong verdict.
func TestMisreadInputs(t *testing.T) {
	const node = `  metadata:
    name: cp1
    labels: {node-role.kubernetes.io/control-plane: ""}
  status:
    addresses: [{type: InternalIP, address: 192.0.2.11}]
    conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2026-05-31T10:30:00Z"}]
    nodeInfo: {kubeletVersion: v1.34.3}
`
	const scheduler = `  metadata:
    name: kube-scheduler-cp1
    namespace: kube-system
    annotations: {kubernetes.io/config.mirror: a1, kubernetes.io/config.source: file}
    labels: {component: kube-scheduler, tier: control-plane}
  spec:
    nodeName: cp1
    containers: [{name: kube-scheduler, image: "registry.k8s.io/kube-scheduler:v1.34.3", command: [kube-scheduler]}]
  status:
    phase: Running
    containerStatuses:
    - name: kube-scheduler
      restartCount: 9
      state: {waiting: {reason: CrashLoopBackOff}}
      lastState: {terminated: {exitCode: 1, reason: Error, finishedAt: "2026-05-31T10:29:00Z"}}
`
	list := func(kind, item string) string {
		return "apiVersion: v1\nkind: List\nitems:\n- apiVersion: v1\n  kind: " + kind + "\n" + item
	}
	withoutKinds := func(item string) string { return "items:\n-" + item[1:] + "metadata:\n  resourceVersion: \"9\"\n" }
	minikube := func(at string, lines int, etcd string) string {
		return "==> Last Start <==\nLog file created at: 2024/05/31 " + at + "\n" +
			strings.Repeat("I0531 "+at+".000000      20 ssh_runner.go:195] Run: sudo test -d /var/lib/minikube/"+strings.Repeat("a", 80)+"\n", lines) + "\n==> etcd [0a1b2c3d4e5f] <==\n" + etcd
	}
	var slowDisk string
	for _, second := range []int{10, 13, 17} {
		slowDisk += fmt.Sprintf(`{"level":"warn","ts":"2024-05-31T10:00:%d.000000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"2.5s","expected-duration":"1s"}`+"\n", second)
	}
	kubelite := func(at, pid, level, text string) string {
		return fmt.Sprintf("May 31 %s vm1 microk8s.daemon-kubelite[%s]: %s0531 %[1]s.000000    %[2]s kubelet.go:1] %[4]s\n", at, pid, level, text)
	}
	const runtimeDown, registered = `"Skipping pod synchronization" err="container runtime is down"`, `"Successfully registered node" node="vm1"`
	const talos, controller = "support/192.0.2.11/", `{"component": "controller-runtime", "controller": "k8s.KubeletServiceController"`

	for name, c := range map[string]struct {
		begins, has, lacks string
		files              []string
	}{
		"an export beside a log without a host": {"HIGH", "kube-scheduler is in CrashLoopBackOff", "Not read", []string{
			"nodes.yaml", list("Node", node), "pods.yaml", list("Pod", scheduler),
			"apiserver.log", "I0531 10:29:30.000000       1 secure_serving.go:211] Serving securely on [::]:6443\n"}},
		"a log after a long shell trace": {"CRITICAL", "client certificate has expired", "kubelet.log (", []string{
			"kubelet.log", strings.Repeat("+ umount /var/lib/docker/overlay2/"+strings.Repeat("a", 64)+"/merged\n", 500) +
				"E0531 10:00:00.000000       7 bootstrap.go:266] part of the existing bootstrap client certificate in /etc/kubernetes/kubelet.conf is expired: 2026-05-30 00:00:00 +0000 UTC\n" +
				`E0531 10:00:00.000100       7 run.go:72] "command failed" err="failed to run Kubelet: unable to load bootstrap kubeconfig: stat /etc/kubernetes/bootstrap-kubelet.conf: no such file or directory"` + "\n",
			"docker.ps", "CONTAINER ID   IMAGE               COMMAND     CREATED       STATUS       PORTS     NAMES\n0a1b2c3d4e5f   rancher/hyperkube   \"kubelet\"   2 hours ago   Up 2 hours             kubelet\n"}},
		"the last section of minikube logs": {"HIGH", "QRM106", "Not read", []string{"minikube-logs.txt", minikube("09:58:00", 100, slowDisk)}},
		"minikube's year":                   {"UNKNOWN", "As of: 2024-05-31 10:30 UTC", "CAP104", []string{"logs.txt", minikube("09:58:00", 600, compactions("2024-05-31"))}},
		"minikube's local time":             {"UNKNOWN", "As of: 2024-05-31 10:30 UTC", "CAP104", []string{"logs.txt", minikube("15:28:00", 1, compactions("2024-05-31"))}},
		"an audit log without today's times": {"UNKNOWN", "lines of the audit log", "No problems", []string{
			"old.log", strings.NewReplacer("requestReceivedTimestamp", "timestamp", "stageTimestamp", "other").Replace(aliceDid(1, "get", "a") + "\n" + aliceDid(2, "get", "b") + "\n")}},
		"Talos lists items without kinds": {"HIGH", "cp1: kube-scheduler", "damaged", []string{
			"support/kubernetesResources/nodes.yaml", withoutKinds(node), "support/kubernetesResources/systemPods.yaml", withoutKinds(scheduler),
			talos + "service-logs/etcd.log", compactions("2026-05-31")}},
		"Talos retries a write at boot": {"UNKNOWN", "192.0.2.11", "NOD111", []string{
			talos + "controller-runtime.log", "2026-05-31T09:58:00.000Z ERROR controller failed " + controller + `, "error": "error writing kubelet PKI: open /etc/kubernetes/bootstrap-kubeconfig: read-only file system"}` + "\n" +
				"2026-05-31T09:58:00.400Z DEBUG controller starting " + controller + "}\n",
			talos + "service-logs/etcd.log", compactions("2026-05-31")}},
		"MicroK8s failed before a boot": {"UNKNOWN", "vm1", "CRITICAL", []string{
			"inspection-report/snap.microk8s.daemon-kubelite/journal.log", kubelite("10:00:00", "800", "E", runtimeDown) + kubelite("10:00:01", "800", "E", runtimeDown) +
				"-- Boot 0a1b2c3d4e5f0a1b2c3d4e5f0a1b2c3d --\n" + kubelite("10:01:10", "300", "I", `"Started kubelet"`) +
				kubelite("10:01:10", "300", "I", `"Container runtime initialized" containerRuntime="containerd"`) + kubelite("10:01:11", "300", "I", registered) + kubelite("10:03:00", "300", "I", `"Finished syncing"`),
			"inspection-report/snap.microk8s.daemon-containerd/journal.log", `May 31 10:01:00 vm1 microk8s.daemon-containerd[200]: time="2026-05-31T10:01:00Z" level=info msg="containerd successfully booted in 0.1s"` + "\n"}},
	} {
		_, out, _ := coldplane(t, "analyze", attachment(t, c.files...))
		if out = strings.Join(strings.Fields(out), " "); !strings.HasPrefix(out, c.begins) || !strings.Contains(out, c.has) || strings.Contains(out, c.lacks) {
			t.Errorf("%s: want %s with %q and without %q:\n%s", name, c.begins, c.has, c.lacks, out)
		}
	}
}

// A bundle keeps enough of no_proxy to show that a webhook that times out is not called through the proxy.
func TestNoProxyIsNotBlamedInABundle(t *testing.T) {
	c := change(t)
	c.store(`object
{apiVersion: v1, kind: Service, metadata: {name: check, namespace: shop}, spec: {clusterIP: 10.96.0.9, ports: [{port: 443}]}}
end
object
{apiVersion: v1, kind: Endpoints, metadata: {name: check, namespace: shop}, subsets: [{addresses: [{ip: 10.244.0.9}], ports: [{port: 443}]}]}
end
object
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: check}
webhooks:
- name: check.shop.example
  clientConfig: {service: {namespace: shop, name: check}, caBundle: ` + b64(c.read("etc/kubernetes/pki/ca.crt")) + `}
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]
  sideEffects: None
  admissionReviewVersions: [v1]
end
`)
	c.replace(serverManifest, "    image: ", "    env: [{name: https_proxy, value: 'http://proxy:3128'}, {name: no_proxy, value: 'localhost,127.0.0.1,192.0.2.0/24,10.0.0.0/8,.svc,.cluster.local'}]\n    image: ")
	failed := func(minute string) string {
		return "2026-05-12T09:" + minute + ":50.000000000Z stderr F W0512 09:" + minute + `:50.000000       1 dispatcher.go:225] Failed calling webhook, failing closed check.shop.example: ` +
			`failed calling webhook "check.shop.example": failed to call webhook: Post "https://check.shop.svc:443/?timeout=10s": context deadline exceeded` + "\n"
	}
	c.write("var/log/pods/kube-system_kube-apiserver-cp2_u1/kube-apiserver/0.log", failed("25")+failed("27")+failed("29"))
	for _, input := range []string{c.root, c.bundle("--since", "1000000h")} {
		if r := reportOf(t, input, "--as-of", sampleCollected); len(findings(r, "ADM104")) > 0 || len(findings(r, "ADM101")) != 1 {
			t.Errorf("%s: ADM101 %+v, ADM104 %+v", input, findings(r, "ADM101"), findings(r, "ADM104"))
		}
	}

	// The same input shows the fault if no_proxy lacks the Services.
	c.replace(serverManifest, ",10.0.0.0/8,.svc,.cluster.local", "")
	one(t, reportOf(t, c.root, "--as-of", sampleCollected), "ADM104")
}
