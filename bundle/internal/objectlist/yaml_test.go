package objectlist

import "testing"

func TestMetadataOnOneLine(t *testing.T) {
	var h yamlHead
	h.add(0, []byte(`metadata: {name: a, namespace: "b", uid: c, labels: {name: other}}`+"\n"))
	if h.Name != "a" || h.Namespace != "b" || !h.Served {
		t.Errorf("%+v", h.Item)
	}
}
