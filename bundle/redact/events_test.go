package redact

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestEventMessages(t *testing.T) {
	for _, message := range []string{ // what stands between bars is overwritten
		`Successfully assigned shop/web-5d9c7b8f6-x2x7q to w1.example.com`,
		`Successfully pulled image "reg.example:5000/a/web:V1.2" in 1.2s (1m3.5s including waiting). Image size: 123 bytes.`,
		`Back-off restarting failed container app in pod web-0_shop(0b1f6c1e-5a0e-4c59-9f0e-0d5c2f6a7b11)`,
		`0/3 nodes are available: 1 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }, 2 Insufficient cpu. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.`,
		`(combined from similar events): Created pod: web-abcde`,
		`Readiness probe failed: HTTP probe failed with statuscode: 503`,
		`0/3 nodes are available: 3 |plugin says hunter2|`,
		`Liveness probe failed: |mysql -phunter2|`,
		`Liveness probe failed: |Get "http://10.0.0.1/hunter2"|: connection refused`,
		`MountVolume.SetUp failed for volume "v" : |mount -o pass=hunter2|`,
		`|Pulling image "me:hunter2@reg.example/web"|`,
		`|Started container app with hunter2|`,
		"|Started container app\nhunter2|",
		`|hunter2: not found|`,
	} {
		parts := strings.Split(message, "|")
		got := []byte(strings.Join(parts, ""))
		if len(parts) > 1 {
			parts[1] = strings.Repeat("x", len(parts[1]))
		}
		for range 2 {
			if maskEventMessage(got); string(got) != strings.Join(parts, "") {
				t.Errorf("%s became %s", message, got)
			}
		}
	}
}

func TestRoutes(t *testing.T) {
	for path, want := range map[string]string{
		"/api/v1beta1/oauth2(/|$)(.*)": "/api/v1beta1/oauth2(/|$)(.*)",
		"/.well-known/healthCheck":     "/.well-known/healthCheck",
		"/hook/0b1f6c1e-abcd/run":      "/hook/1x1x1x1x-xxxx/run",
		"/bot12345:AAHdq":              "/xxx11111:xxxxx",
		"/ready?k=letmein":             "/ready?k=xxxxxxx",
	} {
		got := []byte(path)
		if maskRoute(got); string(got) != want {
			t.Errorf("%s became %s, want %s", path, got, want)
		}
	}
}

// An earlier release overwrote "privileged: false" with what decodes as true.
func TestRemainsOfAnEarlierRelease(t *testing.T) {
	const key = "/registry/pods/shop/web"
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Args: []string{"overwritten"}, SecurityContext: &corev1.SecurityContext{Privileged: new(false)}}}}}
	for v, want := range map[*Values]bool{baseLevel(): false, valuesLevel(): true} {
		value := protoValue(t, pod, "v1", "Pod")
		v.Scrub([]byte(key), value)
		if got := RemainsOf(key, value, false).Field("spec").Field("containers").Field("securityContext").Holds(nil); got != want {
			t.Errorf("holds the securityContext: %t, want %t", got, want)
		}
	}
}
