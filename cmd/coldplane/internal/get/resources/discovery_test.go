package resources

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"coldplane/bundle/decode/kubevalue"
)

const widgetCRD = `object
apiVersion: apiextensions.k8s.io/v1beta1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {plural: widgets, kind: Widget, shortNames: [wg], categories: [all]}
  version: v1beta1
  versions: [{name: v1beta1, served: true, storage: true}, {name: v1, served: true}, {name: v2, served: false}]
  validation: {openAPIV3Schema: {type: object}}
  additionalPrinterColumns: [{name: Size, type: integer, JSONPath: .spec.size}]
end
`

func TestDiscovery(t *testing.T) {
	v := openDatabase(t, widgetCRD+"put /registry/masterleases/10.0.0.1 value=x\n")
	w, err := v.Lookup("wg")
	if err != nil || w.Stored || w.Namespaced || w.APIVersion != "example.com/v1" || !slices.Equal(w.Versions, []string{"v1", "v1beta1"}) {
		t.Fatalf("widgets are %+v, %v", w, err)
	}
	if text, _ := json.Marshal(w.CRD); strings.Count(string(text), `"jsonPath":".spec.size"`) != 3 || strings.Contains(string(text), "openAPI") {
		t.Errorf("the CRD is %s", text)
	}
	for name, want := range map[string]string{"po": "pods", "Deployment.v1.apps": "deployments", "svc": "services/specs", "masterleases": "masterleases", "pods.apps": ""} {
		if got, _ := v.Lookup(name); got.Key != want {
			t.Errorf("%s is %q, want %q", name, got.Key, want)
		}
	}
	if slices.ContainsFunc(v.Types(), func(t Type) bool { return t.Key == "masterleases" }) {
		t.Error("an internal key is a type")
	}
	if got, err := openSaved(t).Lookup("pods"); err == nil {
		t.Errorf("an export without pods has %+v", got)
	}

	crds, _ := v.Lookup("crd")
	crd, _ := v.Object(list(t, v, "crd", Query{}).Entries[0])
	crds.Convert(crd, crds.Version)
	if text, _ := json.Marshal(crd); crd["apiVersion"] != "apiextensions.k8s.io/v1" || strings.Count(string(text), `"schema":{"openAPI`) != 3 {
		t.Errorf("as v1 the CRD is %s", text)
	}
}

func TestDeletedCRDStillDescribesItsObjects(t *testing.T) {
	v := openDatabase(t, widgetCRD+`put /registry/example.com/widgets/w json=example.com/v1beta1/Widget
delete /registry/example.com/widgets/w
delete /registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com
`)
	if w, err := v.Lookup("wg"); err != nil || w.Kind != "Widget" || !w.Stored {
		t.Errorf("widgets are %+v, %v", w, err)
	}
}

func TestObjectsAsAnAPIServerReadsThem(t *testing.T) {
	scrubbed := []byte("a secret")
	kubevalue.Fill(scrubbed)
	v := openDatabase(t, `object
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: shop, managedFields: [{manager: one}, {manager: two}], labels: {app: db}}
spec: {volumeName: `+strconv.Quote(strings.ToValidUTF8(string(scrubbed), "\ufffd"))+`}
end
`)
	claims, _ := v.Lookup("pvc")
	for value := range v.Read(list(t, v, "pvc", Query{}).Entries) {
		brief, err := value.Brief().Object()
		claims.Convert(brief, claims.Version)
		got := fmt.Sprint(brief)
		if err != nil || strings.Contains(got, "manager") || !strings.Contains(got, "app:db") || !strings.Contains(got, "phase:Pending") || !strings.Contains(got, "volumeName:<redacted>") {
			t.Errorf("in brief: %s, %v", got, err)
		}
		if whole, _ := value.Object(); !strings.Contains(fmt.Sprint(whole), "manager:two") {
			t.Errorf("Brief changed the value: %v", whole)
		}
	}
}
