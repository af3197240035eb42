package redact

import (
	"bytes"
	"slices"
	"strings"
	"testing"
)

func TestAPatchKeepsWhatItsTargetWouldKeep(t *testing.T) {
	for _, patch := range []string{
		"spec:\n  containers:\n  - name: etcd\n    resources: {limits: {memory: 1Gi}}\n  volumes:\n  - {name: ca-certs, $patch: delete}\n",
		"spec:\n  $setElementOrder/containers: [{name: etcd}]\n  volumes: [{name: data, $retainKeys: [name, hostPath]}]\n",
		"- {op: add, path: /spec/containers/0/command/-, value: --event-ttl=3h}\n- {op: remove, path: /spec/priority}\n",
		`[{"op": "add", "path": "/spec/volumes/-", "value": {"name": "logs", "hostPath": {"path": "/var/log/audit"}}}]`,
		"- op: add\n  path: /spec/containers/0/env/-\n  value: {name: GOGC, value: '150'}\n",
		"- {op: move, from: /spec/containers/0/livenessProbe, path: /spec/containers/0/startupProbe}\n",
	} {
		if b := []byte(patch); !ManifestPatch(b) || string(b) != patch {
			t.Errorf("%s\nreads\n%s", patch, b)
		}
	}
	for _, patch := range []string{"maxPods: 250\n", "- {op: replace, path: /authorization/mode, value: AlwaysAllow}\n"} {
		if b := []byte(patch); !ConfigPatch(b) || string(b) != patch {
			t.Errorf("%s\nreads\n%s", patch, b)
		}
	}
}

func TestAPatchLosesItsSecrets(t *testing.T) {
	for _, patch := range []string{
		"spec: {containers: [{name: etcd, env: [{name: PIN, value: hunter}]}]} # hunter\n",
		"metadata: {annotations: {note: hunter}}\n",
		"spec: {$patch: hunter, $setElementOrder/other: [hunter]}\n",
		"staticPodURLHeader: {Authorization: [hunter]}\n",
		"- {op: add, path: /spec/containers/0/command/-, value: --oidc-client-secret=hunter}\n",
		"- {op: add, path: /spec/containers/0/command/-, value: hunter}\n",
		"- {op: replace, path: /spec/containers/0/env/1/value, value: hunter}\n",
		"- {op: add, path: /spec/containers/0/env, value: [{name: PIN, value: hunter}]}\n",
		"- {op: add, path: /spec/containers/0/livenessProbe/httpGet/httpHeaders/0/value, value: hunter}\n",
		"- {op: add, path: /staticPodURLHeader/Authorization, value: [hunter]}\n",
		"- {op: hunter, path: hunter, from: hunter, value: {kind: hunter}, note: hunter}\n",
		"- {op: add, value: {kind: hunter}}\n- hunter\n",
		"- {op: add, path: /kind, path: /other, value: hunter}\n",
		"[hunter\n",
	} {
		for _, mask := range []func([]byte) bool{ManifestPatch, ConfigPatch} {
			b := []byte(patch)
			if mask(b); strings.Contains(string(b), "hunter") {
				t.Errorf("%s\nreads\n%s", patch, b)
			}
		}
	}
}

// FuzzPatch: no patch has a line moved, or leaves what the final scan takes for a secret.
func FuzzPatch(f *testing.F) {
	f.Add([]byte("- {op: add, path: /spec/containers/0/env/-, value: {name: A, value: b}}\n"))
	f.Add([]byte("spec:\n  $setElementOrder/volumes: [{name: a}]\n  volumes: [{name: a, $patch: delete}]\n"))
	scanner := NewScanner()
	f.Fuzz(func(t *testing.T, in []byte) {
		for _, mask := range []func([]byte) bool{ManifestPatch, ConfigPatch} {
			out := bytes.Clone(in)
			mask(out)
			if err := alarm(scanner, out); err != nil || !slices.Equal(lineStarts(in), lineStarts(out)) {
				t.Fatalf("%q became %q: %v", in, out, err)
			}
		}
	})
}
