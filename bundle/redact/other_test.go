package redact

import (
	"strings"
	"testing"
)

func TestProxySettingsStayWithoutCredentials(t *testing.T) {
	forms := map[string]func(name, value string) string{
		"manifest": func(name, value string) string {
			b := []byte("kind: Pod\nspec:\n  containers:\n  - env:\n    - name: " + name + "\n      value: " + value + "\n")
			Manifest(b)
			return string(b)
		},
		"kubeadm": func(name, value string) string {
			b := []byte("kind: ClusterConfiguration\napiServer:\n  extraEnvs:\n  - name: " + name + "\n    value: " + value + "\n")
			Config(b)
			return string(b)
		},
		"unit": func(name, value string) string {
			b := []byte("[Service]\nEnvironment=\"" + name + "=" + value + "\"\n")
			Arguments(b)
			return string(b)
		},
		"environment file": func(name, value string) string {
			b := []byte(name + "=" + value + "\n")
			Arguments(b)
			return string(b)
		},
	}
	for form, masked := range forms {
		for _, c := range []struct {
			name, value string
			stays       bool
		}{
			{"NO_PROXY", "localhost,10.0.0.0/8,.svc", true},
			{"https_proxy", "http://proxy.example:3128", true},
			{"HTTPS_PROXY", "http://ana:hunter@proxy.example:3128", false},
			{"HTTPS_PROXY", "http://hunter@proxy.example", false},
			{"HTTPS_PROXY", "http://proxy.example/?key=hunter", false},
			{"HTTPS_PROXY", "ana:hunter", false},
			{"PROXY_LOGIN", "hunter", false},
		} {
			if got := masked(c.name, c.value); strings.Contains(got, c.value) != c.stays || strings.Contains(got, "hunter") {
				t.Errorf("%s: %s=%s reads\n%s", form, c.name, c.value, got)
			}
		}
	}
}

func TestProxyPasswordWithoutSchemeLeavesLogs(t *testing.T) {
	for _, line := range []string{"env HTTPS_PROXY=ana:hunter@proxy.example:3128", `{"http_proxy": "ana:hunter@proxy.example"}`} {
		if got := String(line); strings.Contains(got, "hunter") || !strings.Contains(got, "@proxy.example") {
			t.Error(got)
		}
	}
}

func TestOtherConfigKeepsOnlyListedFields(t *testing.T) {
	b := []byte("kind: AuthorizationConfiguration\nauthorizers:\n- type: Webhook\n  webhook:\n    failurePolicy: Deny\n    matchConditions:\n    - expression: user == 'hunter'\n")
	OtherConfig(b)
	if got := string(b); !strings.Contains(got, "type: Webhook") || !strings.Contains(got, "Deny") || strings.Contains(got, "hunter") {
		t.Error(got)
	}
}
