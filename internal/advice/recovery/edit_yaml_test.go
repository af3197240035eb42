package recovery

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
)

const pod = `# kept
spec:
  containers:
  - command:
    - etcd
    env: [{name: HTTPS_PROXY, value: 'http://a|b&c'}]
    image: etcd:1 # pinned
    resources:
      limits:
        memory: 8Mi

      requests:
        cpu: 1
    securityContext: {runAsUser: 7}
    volumeMounts:
    - readOnly: true
      mountPath: /a
  hostNetwork: true
`

// TestFields checks the diff of each change, and that sed makes the same text of the file.
func TestFields(t *testing.T) {
	const main = "/spec/containers/0"
	for want, f := range map[string]field{
		"-    image: etcd:1 # pinned\n+    image: etcd:2 # pinned":                                                          {main + "/image", "etcd:2"},
		"-      limits:\n-        memory: 8Mi":                                                                              {main + "/resources/limits/memory", nil},
		"-    securityContext: {runAsUser: 7}":                                                                              {main + "/securityContext/runAsUser", nil},
		"-    - readOnly: true\n-      mountPath: /a\n+    - mountPath: /a":                                                 {main + "/volumeMounts/0/readOnly", nil},
		"+    - mountPath: /b\n+      name: b":                                                                              {main + "/volumeMounts/-", map[string]any{"name": "b", "mountPath": "/b"}},
		"-    env: [{name: HTTPS_PROXY, value: 'http://a|b&c'}]\n+    env: [{name: HTTPS_PROXY, value: 'http://a|b&c'}, x]": {main + "/env/-", "x"},
		"-\n+  volumes:\n+  - v":                                                                                            {"/spec/volumes/-", "v"},
	} {
		after := withFields(pod, f)
		e, ok := editTo(pod, after)
		if !ok {
			t.Errorf("%s: no edit", f.pointer)
			continue
		}
		if got := strings.Join(e.diff, "\n"); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", f.pointer, got, want)
		}
		if got := runSed(t, e, pod); got != after {
			t.Errorf("%s: sed writes\n%s", f.pointer, got)
		}
	}
	for _, pointer := range []string{main + "/absent", main + "/volumeMounts/-1/readOnly", "/spec/containers/1/image"} {
		if withFields(pod, field{main + "/image", "etcd:2"}, field{pointer, nil}) != pod {
			t.Errorf("%s: a change that cannot be made leaves others made", pointer)
		}
	}
}

func TestEditLeavesAChangedLineAlone(t *testing.T) {
	e, _ := editTo("a\nb=1\nc\n", "a\nc\n")
	if now := "a\nd=2\nb=1\nc\n"; runSed(t, e, now) != now {
		t.Error("it removes another line")
	}
}

func runSed(t *testing.T, e *edit, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if version, _ := exec.Command("sed", "--version").Output(); !strings.Contains(string(version), "GNU") {
		testenv.Missing(t, "needs GNU sed")
	}
	out, err := exec.Command("sh", "-c", e.sed("", file)).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

func TestIdentityComesLastAndNoKeyIsTouched(t *testing.T) {
	for before, after := range map[string]string{
		"resources:\n- resources: [secrets]\n  providers:\n  - aescbc:\n      keys:\n      - secret: REDACTED  \n": "  - identity: {}\n",
		"resources:\n  - resources: [secrets]\n    providers:\n      - kms: {name: a}\n":                           "      - identity: {}\n",
		"resources:\n- resources: [secrets]\n  providers: [{kms: {name: a}}]\n":                                    "",
	} {
		if got := withIdentity(before, []int{0}); got != before+after {
			t.Errorf("%q became %q", before, got)
		}
	}
}
