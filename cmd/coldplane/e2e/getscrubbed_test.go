package e2e

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
)

// In structuredObjects, a scrub overwrites "hunter2", 4242 and nothing else.
const structuredObjects = `object
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: default, labels: {axis: x}}
spec:
  containers:
  - name: app
    args: [hunter2]
    securityContext: {privileged: false}
    readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 5}
    envFrom: [{secretRef: {name: db}}]
    env: [{name: A, value: hunter2}, {name: PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]
  volumes:
  - {name: a, emptyDir: {}}
  - {name: b, persistentVolumeClaim: {claimName: data}}
  - {name: c, configMap: {name: settings, items: [{key: k, path: app.conf}]}}
  - {name: d, csi: {driver: csi.example, volumeAttributes: {a: hunter2}}}
  - {name: e, flexVolume: {driver: cifs, options: {a: hunter2}}}
  - {name: f, hostPath: {path: /var/log}}
end
object
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: default}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  maxReplicas: 9
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]
status: {currentReplicas: 3}
end
object
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: default, annotations: {snippet: hunter2}}
spec:
  tls: [{hosts: [shop.example], secretName: shop-tls}]
  rules: [{host: shop.example, http: {paths: [{path: /cart, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
end
object
apiVersion: v1
kind: Event
metadata: {name: web.1, namespace: default}
message: "Liveness probe failed: hunter2"
end
object
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status', description: hunter2}
    - {name: Size, type: integer, jsonPath: .spec.size}
end
object
apiVersion: example.com/v1
kind: Widget
metadata: {name: w, namespace: default}
spec: {size: 4242, word: hunter2}
status: {conditions: [{type: Ready, status: "True"}]}
end
`

// structuredDatabase returns a database of structuredObjects and its scrubbed copy.
func structuredDatabase(t *testing.T, level string) (original, scrubbed string) {
	db, err := storetest.Build(structuredObjects)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string]string{"a.db": string(db)})
	original, scrubbed = filepath.Join(dir, "a.db"), filepath.Join(dir, "b.db")
	if code, _, errs := coldplane(t, "scrub", original, scrubbed, "--level", level); code != 0 {
		t.Fatal(errs)
	}
	return original, scrubbed
}

func TestGetScrubbedKeepsStructure(t *testing.T) {
	for level, redact := range map[string]*strings.Replacer{"values": strings.NewReplacer("hunter2", "<redacted>", "4242", "<redacted>"), "secrets": strings.NewReplacer()} {
		original, scrubbed := structuredDatabase(t, level)
		for _, format := range []string{"yaml", "wide"} {
			_, want, _ := coldplane(t, "get", "po,hpa,ing,ev,crd,widgets", original, "-o", format)
			_, got, errs := coldplane(t, "get", "po,hpa,ing,ev,crd,widgets", scrubbed, "-o", format)
			if !strings.Contains(want, "4242") || !strings.Contains(want, "70") || !strings.Contains(want, "shop.example") || !slices.Equal(strings.Fields(got), strings.Fields(redact.Replace(want))) {
				t.Errorf("%s: %s%s\nof the original:\n%s", level, errs, got, want)
			}
		}
	}
}

func TestGetScrubbedShowsNoZeros(t *testing.T) {
	_, scrubbed := structuredDatabase(t, "structure")
	for format, want := range map[string]string{
		"text": "web <redacted> <redacted> <redacted> <redacted> <redacted> ",
		"yaml": "spec: <redacted> status: <redacted>",
		"custom-columns=A:.spec.maxReplicas,B:.spec.metrics[0].type,C:.other": "<redacted> <redacted> <none>",
		"jsonpath={range .items[*]}{.metadata.name}={.spec.maxReplicas}{end}": "web=<redacted>",
	} {
		if _, got, errs := coldplane(t, "get", "hpa", scrubbed, "-o", format); !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("%s: %s%s", format, got, errs)
		}
	}
}

func TestGetFromAllNodes(t *testing.T) {
	const three, other = "../../../testdata/corpus/untouched-three/", "../../../testdata/corpus/untouched-one/cp1.tar.zst"
	code, out, errs := coldplane(t, "get", "node", "cp2", three+"cp1.tar.zst", three+"cp2.tar.zst", three+"cp3.tar.zst", "-o", "name")
	if code != 0 || out != "node/cp2\n" || !strings.Contains(errs, "one of 3 databases") {
		t.Errorf("exit %d: %s%s", code, out, errs)
	}
	code, out, errs = coldplane(t, "get", "nodes", three+"cp2.tar.zst", other)
	if code != exitUsage || out != "" || !strings.Contains(errs, "2 different clusters") || !strings.Contains(errs, other) {
		t.Errorf("exit %d: %s%s", code, out, errs)
	}
}
