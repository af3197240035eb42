package bench

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
)

// peerShapes are the generated databases.
var peerShapes = map[string]string{
	"node":      peerSpec(10, 1),
	"256MiB":    peerSpec(256, 1),
	"key-dense": peerSpec(48, 64),
	"205MiB":    peerSpec(205, 1),
	"2GiB":      peerSpec(2048, 1),
	"valid":     validSpec(256),
	"serve":     serveSpec(),
}

// inputDir is where an input is generated. Below COLDPLANE_BENCH_KEEP it stays, for a profiler.
func inputDir(t *testing.B) string { return cmp.Or(os.Getenv("COLDPLANE_BENCH_KEEP"), t.TempDir()) }

// shapes returns the usual ones, unless COLDPLANE_BENCH_DB names the user's database.
func shapes(usual ...string) []string {
	if own := os.Getenv("COLDPLANE_BENCH_DB"); own != "" {
		return []string{own}
	}
	return usual
}

// peerFile returns the path of a database: a generated one, or else the file of that name.
func peerFile(t *testing.B, name string) string {
	db := filepath.Join(inputDir(t), name)
	if spec, generated := peerShapes[name]; !generated && name != withLog {
		return name
	} else if _, err := os.Stat(db); err == nil {
		return db
	} else if name == withLog {
		writeWithLog(t, db)
	} else if err := storetest.Write(db, spec); err != nil {
		t.Fatal(err)
	}
	syscall.Sync() // or the writing would go on beside the runs
	return db
}

// peerNodes returns a directory of n nodes of the sample incident, each with db as its database.
func peerNodes(t *testing.B, db string, n int) string {
	dir := t.TempDir()
	for i := range n {
		node := filepath.Join(dir, "nodes", fmt.Sprintf("cp%d", i+1))
		own := filepath.Join(node, "var/lib/etcd/member/snap/db")
		sample := os.DirFS(filepath.Join(incident, "nodes", fmt.Sprintf("cp%d", i%3+1)))
		if err := errors.Join(os.CopyFS(node, sample), os.Remove(own), os.Link(db, own)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// peerSpec is a database of about the size, filled as Kubernetes fills one.
// Its events are multiplied by events.
func peerSpec(mib, events int) string {
	var b strings.Builder
	put := func(per64 int, format string) { fmt.Fprintf(&b, "put "+format+"\n", max(1, per64*mib/64)) }
	b.WriteString("member 1f name=cp1 peer=https://10.0.0.11:2380 client=https://10.0.0.11:2379\n")
	put(1, "/registry/namespaces/kube-system count=%d size=200 gvk=v1/Namespace")
	for i := range 4 {
		ns := fmt.Sprintf("team-%d", i)
		put(125, "/registry/secrets/"+ns+"/s count=%d size=40000 gvk=v1/Secret")
		put(100, "/registry/configmaps/"+ns+"/c count=%d size=20000 gvk=v1/ConfigMap")
		put(350, "/registry/pods/"+ns+"/p count=%d size=5000 gvk=v1/Pod times=3")
		put(2500*events, "/registry/events/"+ns+"/e count=%d size=900 gvk=v1/Event")
	}
	put(200, "/registry/leases/kube-node-lease/n count=%d size=500 gvk=coordination.k8s.io/v1/Lease times=20")
	b.WriteString("trailer\n")
	return b.String()
}

// validSpec has about the numbers and sizes of peerSpec, with objects that can be decoded.
func validSpec(mib int) string {
	var b strings.Builder
	object := func(count, times int, version, kind, namespace, name, fields string) {
		fmt.Fprintf(&b, "object count=%d times=%d\napiVersion: %s\nkind: %s\nmetadata: {name: %q, namespace: %q, creationTimestamp: '2026-01-01T00:00:00Z'}\n%s\nend\n",
			count, times, version, kind, name, namespace, fields)
	}
	b.WriteString("member 1f name=cp1 peer=https://10.0.0.11:2380 client=https://10.0.0.11:2379\n")
	object(1, 1, "v1", "Namespace", "", "kube-system", "status: {phase: Active}")
	for i := range mib / 20 { // a namespace takes about 20 MiB
		ns := fmt.Sprint("app-", i)
		object(1, 1, "v1", "Namespace", "", ns, "status: {phase: Active}")
		object(160, 1, "v1", "Secret", ns, "s-#####", "data: {key: "+strings.Repeat("YWJj", 40000/3)+"}")
		object(128, 1, "v1", "ConfigMap", ns, "c-#####", "data: {key: "+strings.Repeat("abcd", 5000)+"}")
		b.WriteString(validPods(i))
		object(3200, 1, "v1", "Event", ns, "e-#####", "involvedObject: {kind: Pod, namespace: "+ns+", name: 'web-7d9c6b8f5d-#####'}\n"+
			"type: Normal\nreason: Pulled\nsource: {component: kubelet}\nlastTimestamp: '2026-01-01T00:00:00Z'\nmessage: "+strings.Repeat("pulled ", 100))
	}
	object(3*mib, 20, "coordination.k8s.io/v1", "Lease", "kube-node-lease", "node-#####", "spec: {holderIdentity: 'node-#####', leaseDurationSeconds: 40, renewTime: '2026-01-01T00:10:00.000000Z'}")
	return b.String() + "trailer\n"
}

// serveSpec is the database of 2 GiB with pods that can be decoded, in 100 namespaces.
func serveSpec() string {
	var b strings.Builder
	for line := range strings.Lines(peerSpec(2048, 1)) {
		if !strings.Contains(line, "gvk=v1/Pod") && line != "trailer\n" {
			b.WriteString(line)
		}
	}
	for i := range 100 {
		b.WriteString(validPods(i))
	}
	return b.String() + "trailer\n"
}

// validPods are the pods of the namespace app-n.
func validPods(n int) string {
	var env, managed []string
	for i := range 34 {
		env = append(env, fmt.Sprintf("{name: SETTING_%d, value: value-of-the-setting-%[1]d}", i))
		managed = append(managed, fmt.Sprintf(`'k:{"name":"SETTING_%d"}': {".": {}, "f:name": {}, "f:value": {}}`, i))
	}
	return fmt.Sprintf(servedPod, n, strings.Join(env, ", "), strings.Join(managed, ", "))
}

// servedPod takes about 5,000 bytes, as the pods of peerSpec do.
const servedPod = `object count=448 times=3
apiVersion: v1
kind: Pod
metadata:
  name: "web-7d9c6b8f5d-#####"
  generateName: web-7d9c6b8f5d-
  namespace: app-%[1]d
  uid: "0c0ffee0-0000-4000-8000-0000000#####"
  creationTimestamp: "2026-01-01T00:00:00Z"
  labels: {app: web, pod-template-hash: 7d9c6b8f5d}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-7d9c6b8f5d, uid: 0c0ffee0-0000-4000-8000-000000000000, controller: true}]
  managedFields:
  - {manager: kube-controller-manager, operation: Update, apiVersion: v1, time: "2026-01-01T00:00:00Z", fieldsType: FieldsV1,
     fieldsV1: {"f:spec": {"f:containers": {'k:{"name":"web"}': {"f:env": {%[3]s}}}}}}
spec:
  nodeName: "node-#####"
  serviceAccountName: default
  restartPolicy: Always
  containers:
  - name: web
    image: registry.example.com/shop/web:1.2.3
    env: [%[2]s]
    ports: [{containerPort: 8080, name: http, protocol: TCP}]
    resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}
    readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 10}
    volumeMounts: [{name: kube-api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}]
  tolerations:
  - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
  - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
  volumes:
  - name: kube-api-access
    projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}}]}
status:
  phase: Running
  hostIP: 10.0.0.21
  podIP: 10.244.1.7
  podIPs: [{ip: 10.244.1.7}]
  qosClass: Burstable
  startTime: "2026-01-01T00:00:00Z"
  conditions:
  - {type: Initialized, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}
  - {type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:05Z"}
  - {type: ContainersReady, status: "True", lastTransitionTime: "2026-01-01T00:00:05Z"}
  - {type: PodScheduled, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}
  containerStatuses:
  - name: web
    ready: true
    started: true
    image: registry.example.com/shop/web:1.2.3
    imageID: registry.example.com/shop/web@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    containerID: containerd://0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    state: {running: {startedAt: "2026-01-01T00:00:02Z"}}
end
`
