package e2e

import (
	"fmt"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"coldplane/internal/text/lazyregexp"
)

var plantMark = lazyregexp.New(`<[a-zA-Z ]+>`)

// planted replaces each <place> in a text with a secret.
func (g *garden) planted(text string) []byte {
	return plantMark.ReplaceAllFunc([]byte(text), func(place []byte) []byte { return []byte(g.one("beside kept structure: " + string(place))) })
}

// besideStructure are objects with secrets next to the references, numbers and standard messages that stay.
func (g *garden) besideStructure() map[string]runtime.Object {
	parse := func(o runtime.Object, text string) runtime.Object {
		if err := yaml.UnmarshalStrict(g.planted("metadata: {name: beside}\n"+text), o); err != nil {
			g.t.Fatal(err)
		}
		return o
	}
	all := map[string]runtime.Object{
		"pods/team/beside": parse(&corev1.Pod{}, `spec:
  securityContext: {sysctls: [{name: a, value: <sysctl>}]}
  containers:
  - env: [{name: A, value: <value>, valueFrom: {secretKeyRef: {name: db, key: password}}}]
    envFrom: [{secretRef: {name: db}}]
    securityContext: {windowsOptions: {gmsaCredentialSpec: <GMSA>}}
    volumeMounts: [{name: a, subPathExpr: <subPathExpr>}]
    readinessProbe: {exec: {command: [<probe command>]}}
    startupProbe: {httpGet: {path: /ready/<probe path>, port: 80}}
  volumes:
  - csi: {driver: d, volumeAttributes: {a: <inline CSI>}}
  - flexVolume: {driver: d, options: {a: <flexVolume>}}
  - gitRepo: {repository: <gitRepo>}
  - projected: {sources: [{serviceAccountToken: {path: token, audience: <audience>}}]}
  - ephemeral: {volumeClaimTemplate: {metadata: {annotations: {a: <claim template>}}, spec: {storageClassName: fast}}}`),
		"persistentvolumes/beside": parse(&corev1.PersistentVolume{},
			`spec: {mountOptions: [<mount option>], csi: {driver: d, volumeHandle: <handle>}, flexVolume: {driver: d, options: {a: <option of a PV>}}}`),
		"ingress/team/beside": parse(&networkingv1.Ingress{}, `spec: {rules: [{host: a.example, http: {paths: [{path: /hook/<Ingress path>}]}}]}`),
		"horizontalpodautoscalers/team/beside": parse(&autoscalingv2.HorizontalPodAutoscaler{},
			"spec: {metrics: [{external: {metric: {name: queue, selector: {matchLabels: {a: <metric selector>}}}}}]}\nstatus: {conditions: [{message: <HPA condition>}]}"),
	}
	for i, message := range []string{
		`Liveness probe failed: <probe output>: connection refused`, `Started container app <after a message>`, `Created pod: <as a name>`,
		`Pulling image "u:<in an image>@r.example/a"`, `MountVolume.SetUp failed for volume "a" : <mount output>`, `0/1 nodes are available: 1 <scheduler plugin>`,
	} {
		name := fmt.Sprint("beside", i)
		all["events/team/"+name] = &corev1.Event{ObjectMeta: metav1.ObjectMeta{Name: name}, Message: string(g.planted(message))}
	}
	return all
}

const crdBesideStructure = `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"things.x.example"},"spec":{"versions":[{"name":"v1",` +
	`"additionalPrinterColumns":[{"name":"A","jsonPath":".spec.a","description":"<column description>"}],"schema":{"openAPIV3Schema":{"default":"<schema default>"}}}]}}`
