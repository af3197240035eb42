package plan_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"coldplane/report"
)

// The same setting gets the same result from kubeadm-config and from a patch.
func TestPendingSettings(t *testing.T) {
	const ready, blocked, open = report.PlanReady, report.PlanBlocked, report.PlanUnknown
	for _, c := range []struct{ component, flag, state, says string }{
		{"etcd", "feature-gates=TxnModeWriteWithSharedBuffer=true", ready, ""},
		{"etcd", "feature-gates=FastLeaseKeepAlive=true", ready, ""}, // new in the target's etcd
		{"etcd", "feature-gates=CompactHashCheck=true", open, ""},
		{"etcd", "feature-gates=APIResponseCompression=true", blocked, "APIResponseCompression"},
		{"etcd", "feature-gates=kube:TxnModeWriteWithSharedBuffer=true", blocked, "kube:TxnMode"},
		{"etcd", "feature-gates=CompactHashCheck=yes", blocked, "Name=true"},
		{"etcd", "feature-gates=LeaseCheckpointPersist=true", blocked, "LeaseCheckpoint=true"},
		{"etcd", "max-concurrent-streams=4294967294", ready, ""},
		{"etcd", "max-concurrent-streams=4294967296", blocked, "at most 4294967295"},
		{"etcd", "quota-backend-bytes=9223372036854775808", blocked, "at most 9223372036854775807"},
		{"etcd", "auto-compaction-retention=9999999h", blocked, "too large"},
		{"etcd", "auto-compaction-retention=9999999", open, ""}, // etcd takes it, and its hours overflow
		{"kube-apiserver", "event-ttl=9999999h", blocked, "at most 2562047h"},
		{"kube-apiserver", "feature-gates=InitialCorruptCheck=false", blocked, "InitialCorruptCheck"},
		{"kube-apiserver", "feature-gates=ExtendWebSocketsToKubelet=false", ready, ""},
		{"kube-controller-manager", "terminated-pod-gc-threshold=2147483648", blocked, "at most 2147483647"},
		{"kube-scheduler", "kube-api-qps=1e39", blocked, "at most 3.4"},
	} {
		for source, set := range map[string]func(*testing.T, map[string][]byte, string, string){"kubeadm-config": inExtraArgs, "patch": inPatches} {
			t.Run(source+" "+c.component+" "+c.flag, func(t *testing.T) {
				r := audit(t, "ha", "v1.37.2", func(f map[string][]byte) { clean(t, f); set(t, f, c.component, c.flag) })
				if r.Plan.State != c.state {
					t.Fatalf("%s, want %s: %s", r.Plan.State, c.state, r.Plan.Summary)
				}
				for _, id := range r.Plan.Blockers {
					if text := r.Find(id).Message; !strings.Contains(text, c.says) {
						t.Errorf("%q, want %q", text, c.says)
					}
				}
			})
		}
	}
}

func inExtraArgs(t *testing.T, f map[string][]byte, component, flag string) {
	name, value, _ := strings.Cut(flag, "=")
	args := fmt.Sprintf("extraArgs: [{name: %s, value: '%s'}]", name, value)
	old := map[string]string{"kube-apiserver": "apiServer: {}", "kube-controller-manager": "controllerManager: {}", "kube-scheduler": "scheduler: {}"}[component]
	with := strings.Replace(old, "{}", "{"+args+"}", 1)
	if component == "etcd" {
		old, with = "      local:\n", "      local:\n        "+args+"\n"
	}
	if !bytes.Contains(f["kubeadm-config.yaml"], []byte(old)) {
		t.Fatalf("kubeadm-config has no %q", old)
	}
	f["kubeadm-config.yaml"] = bytes.Replace(f["kubeadm-config.yaml"], []byte(old), []byte(with), 1)
}

func inPatches(_ *testing.T, f map[string][]byte, component, flag string) {
	for _, node := range []string{"cp1", "cp2", "cp3"} {
		f["nodes/"+node+"/etc/kubernetes/patches/"+component+"+json.yaml"] = fmt.Appendf(nil, "- {op: add, path: /spec/containers/0/command/-, value: '--%s'}\n", flag)
	}
}

func TestChecklistTakesCRIOAlong(t *testing.T) {
	for version, want := range map[string]int{"cri-o://1.36.1": 3, "cri-o://1.37.0": 0, "containerd://2.2.0": 0} {
		r := audit(t, "ha", "v1.37.2", func(f map[string][]byte) { cleanWith(t, f, version) })
		got := 0
		for _, s := range r.Plan.Stages[0].Steps {
			got += strings.Count(s.Text, "Before you uncordon "+s.Node+", also upgrade CRI-O there to 1.37")
		}
		if got != want || r.Plan.State != report.PlanReady {
			t.Errorf("%s: %d steps name CRI-O, want %d: %s", version, got, want, r.Plan.Summary)
		}
	}
}
