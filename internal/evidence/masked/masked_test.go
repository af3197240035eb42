package masked

import (
	"testing"

	"coldplane/bundle/redact"
)

func TestWhatTheCollectorMasksIsUnknown(t *testing.T) {
	for arg, want := range map[string]string{
		"--oidc-client-secret=Hunter2": "--oidc-client-secret=" + Unknown,
		"--some-pin=4711":              "--some-pin=" + Unknown,
		"a-word":                       Unknown,
		"--v=1":                        "--v=1",
		"--cluster-dns=1.1.1.1":        "--cluster-dns=1.1.1.1",
		"--secure-port=6443":           "--secure-port=6443",
		"/etc/kubernetes/pki/ca.crt":   "/etc/kubernetes/pki/ca.crt",
	} {
		if got := Value(redact.Args([]string{arg})[0]); got != want {
			t.Errorf("%s reads %s, want %s", arg, got, want)
		}
	}
}
