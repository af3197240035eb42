package undelete

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func TestClean(t *testing.T) {
	parse := func(text string) fields {
		o := map[string]any{}
		if err := yaml.Unmarshal([]byte("{"+text+"}"), &o); err != nil {
			t.Fatal(err)
		}
		return o
	}
	for _, c := range []struct{ name, typeKey, stored, want string }{
		{"metadata", "configmaps",
			`metadata: {name: a, uid: u, resourceVersion: "1", generation: 2, creationTimestamp: t, deletionTimestamp: t, deletionGracePeriodSeconds: 0, managedFields: [{}],
			finalizers: [foregroundDeletion, example.com/mine], annotations: {kubectl.kubernetes.io/last-applied-configuration: x}}, status: {a: b}`,
			`metadata: {name: a, finalizers: [example.com/mine]}`},
		{"namespace", namespaceKey,
			`metadata: {labels: {kubernetes.io/metadata.name: a, team: b}}, spec: {finalizers: [kubernetes]}`, `metadata: {labels: {team: b}}`},
		{"allocated", serviceKey,
			`spec: {clusterIP: 10.0.0.1, clusterIPs: [10.0.0.1], healthCheckNodePort: 30001, ports: [{port: 80, nodePort: 30002}]}`, `spec: {ports: [{port: 80}]}`},
		{"headless", serviceKey, `spec: {clusterIP: None, clusterIPs: [None]}`, `spec: {clusterIP: None, clusterIPs: [None]}`},
		{"chosen by a client", serviceKey,
			`metadata: {managedFields: [{fieldsV1: {"f:spec": {"f:clusterIP": {}, "f:ports": {'k:{"port":80,"protocol":"TCP"}': {"f:nodePort": {}}}}}}]},
			spec: {clusterIP: 10.0.0.10, ports: [{port: 80, protocol: TCP, nodePort: 30080}, {port: 80, protocol: UDP, nodePort: 30002}]}`,
			`metadata: {}, spec: {clusterIP: 10.0.0.10, ports: [{port: 80, protocol: TCP, nodePort: 30080}, {port: 80, protocol: UDP}]}`},
		{"job", "jobs",
			`metadata: {labels: {job-name: a}}, spec: {selector: {}, template: {metadata: {labels: {app: a, controller-uid: u, batch.kubernetes.io/controller-uid: u}}}}`,
			`metadata: {}, spec: {template: {metadata: {labels: {app: a}}}}`},
		{"manual selector", "jobs", `spec: {manualSelector: true, selector: {}}`, `spec: {manualSelector: true, selector: {}}`},
		{"pod", "pods",
			`spec: {nodeName: w1, priority: 0, preemptionPolicy: Never, overhead: {}, ephemeralContainers: [{}], volumes: [{name: kube-api-access-abcde}, {name: data}],
			containers: [{volumeMounts: [{name: kube-api-access-abcde}]}],
			tolerations: [{key: node.kubernetes.io/not-ready, tolerationSeconds: 300}, {key: node.kubernetes.io/unreachable, tolerationSeconds: 5}]}`,
			`spec: {volumes: [{name: data}], containers: [{}], tolerations: [{key: node.kubernetes.io/unreachable, tolerationSeconds: 5}]}`},
		{"claim", claimKey,
			`metadata: {annotations: {pv.kubernetes.io/bind-completed: "yes", volume.kubernetes.io/selected-node: w1}, finalizers: [kubernetes.io/pvc-protection]}`, `metadata: {}`},
		{"volume", volumeKey, `spec: {claimRef: {name: a, uid: u, resourceVersion: "1"}}`, `spec: {claimRef: {name: a}}`},
		{"token", secretKey,
			`metadata: {annotations: {kubernetes.io/service-account.name: a, kubernetes.io/service-account.uid: u}}, type: kubernetes.io/service-account-token, data: {token: dA==}`,
			`metadata: {annotations: {kubernetes.io/service-account.name: a}}, type: kubernetes.io/service-account-token`},
		{"aggregated", "clusterroles", `aggregationRule: {}, rules: [{}]`, `aggregationRule: {}`},
	} {
		got := parse(c.stored)
		clean(c.typeKey, got)
		if diff := cmp.Diff(parse(c.want), got); diff != "" {
			t.Errorf("%s: %s", c.name, diff)
		}
	}
}
