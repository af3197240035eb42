package change

import (
	"strings"
	"testing"
)

func TestEditedFields(t *testing.T) {
	corefile := func(plugins string) map[string]string {
		return map[string]string{"Corefile": ".:53 {\n" + plugins + "\n}"}
	}
	proxy := func(text string) map[string]string { return map[string]string{"config.conf": text} }
	for _, c := range []struct {
		name    string
		was, is map[string]string
		want    string
	}{
		{"kube-system/coredns", corefile("errors\nkubernetes a {\npods insecure\n}"), corefile("errors"), "kubernetes (a) removed"},
		{"kube-system/coredns", corefile("kubernetes a {\npods insecure\n}"), corefile("kubernetes a {\n pods verified\n}"), "kubernetes.pods changed from insecure to verified"},
		{"kube-system/kube-proxy", proxy("mode: a\nipvs: {strictARP: false, min: null}"), proxy("ipvs:\n  strictARP: true\nmode: a"), "ipvs.strictARP changed from false to true"},
		{"kube-system/kube-proxy", proxy("hostnameOverride: xxxx"), proxy("hostnameOverride: xxxxx"), ""},
		{"kube-system/kube-proxy", proxy(`hostnameOverride: ""`), proxy("hostnameOverride: xxxxx"), "hostnameOverride changed"},
	} {
		var got []string
		for _, f := range editedFields(addOnSettings[c.name](c.was), addOnSettings[c.name](c.is)) {
			got = append(got, fieldText(f).String())
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%v to %v: got %q, want %q", c.was, c.is, got, c.want)
		}
	}
}
