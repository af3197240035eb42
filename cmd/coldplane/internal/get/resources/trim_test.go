package resources

import (
	"reflect"
	"testing"
)

func TestWithoutManagedFields(t *testing.T) {
	v := openDatabase(t, "object\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: m, namespace: x, managedFields: [{manager: a}, {manager: b}]}\ndata: {color: red}\nend\n")
	for value := range v.Read(list(t, v, "cm", Query{Namespace: "x"}).Entries[:1]) {
		want, _ := value.Object()
		meta, _ := want["metadata"].(map[string]any)
		if meta["managedFields"] == nil {
			t.Fatalf("the whole object is %v", want)
		}
		delete(meta, "managedFields")
		if got, err := value.WithoutManagedFields().Object(); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	}
}
