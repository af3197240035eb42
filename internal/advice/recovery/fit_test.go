package recovery_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

func writeIn(t *testing.T, root, file, content string) {
	t.Helper()
	file = filepath.Join(root, file)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// The plan for expired certificates stops the kubelet, which runs.
func TestPlanRepairsWhatBlocksAStart(t *testing.T) {
	const config, flags = "/var/lib/kubelet/config.yaml", "/var/lib/kubelet/kubeadm-flags.env"
	for name, c := range map[string]struct {
		edits           [][3]string
		plan, want, not string
	}{
		"nothing": {nil, "renew-certificates", `systemctl stop kubelet`, `swapoff|CONTAINER_RUNTIME_ENDPOINT`},
		"swap": {[][3]string{{config, "failSwapOn: false", "failSwapOn: true"}, {"/host/node.json", `"swaps": []`, `"swaps": [{"device": "/swap.img"}]`}},
			"renew-certificates", `swapoff -a.*systemctl stop kubelet`, `(?s)stop kubelet.*swapoff`},
		"a removed flag":                {[][3]string{{flags, `="`, `="--network-plugin=cni `}}, "renew-certificates", `Remove --network-plugin.*systemctl stop kubelet`, `(?s)stop kubelet.*network-plugin`},
		"a flag without a known repair": {[][3]string{{flags, `="`, `="--nothing-like-it=1 `}}, "", `^: Fix STA203 first`, `systemctl`},
		"another runtime":               {[][3]string{{config, "/var/run/containerd/containerd.sock", "/var/run/cri-dockerd.sock"}}, "renew-certificates", `export CONTAINER_RUNTIME_ENDPOINT=unix:///var/run/cri-dockerd.sock.*stop_containers running`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := unpacked(t, testdata+"corpus/certificates-expired/cp1.tar.zst")
			for _, e := range c.edits {
				replaceIn(t, root+e[0], e[1], e[2])
			}
			expectAdvice(t, analyzed(t, time.Time{}, root), c.plan, c.want, c.not)
		})
	}
}

// Only the kubelet starts a container that a plan has stopped.
func TestNoRestartWithoutAKubelet(t *testing.T) {
	const running = "\"activeState\": \"active\",\n  \"subState\": \"running\",\n  \"fileState\": \"enabled\",\n  \"result\": \"success\",\n  \"mainPID\": 108"
	for name, c := range map[string]struct{ unit, plan, want, not string }{
		"stopped": {`"activeState": "inactive", "subState": "dead", "fileState": "enabled", "result": "success"`, "fix-flag", `--leader-elect\b.*Start the kubelet service|Start the kubelet service.*--leader-elect\b`, ""},
		"failing": {`"activeState": "activating", "subState": "auto-restart", "fileState": "enabled", "result": "exit-code"`, "", `^: Fix NOD106 first`, `stop_containers|crictl stop`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := unpacked(t, testdata+"corpus/scheduler-flag-typo/cp1.tar.zst")
			replaceIn(t, root+"/host/units.json", running, c.unit)
			replaceIn(t, root+"/host/processes.json", "\"comm\": \"kubelet\",\n  \"exe\": \"/usr/bin/kubelet\",\n  \"args\": [\n   \"/usr/bin/kubelet\"", `"comm": "sleep", "args": ["sleep"`)
			expectAdvice(t, analyzed(t, time.Time{}, root), c.plan, c.want, c.not)
		})
	}
}

func TestStaticPodPathIsCorrected(t *testing.T) {
	root := unpacked(t, testdata+"corpus/untouched-one/cp1.tar.zst")
	replaceIn(t, root+"/var/lib/kubelet/config.yaml", "staticPodPath: /etc/kubernetes/manifests", "staticPodPath: /etc/kubernetes/manifest")
	expectAdvice(t, analyzed(t, time.Time{}, root), "fix-static-pod-path", `staticPodPath: /etc/kubernetes/manifests.*restart kubelet`, "")
}

// A member that gave the collector its list runs, although its advertised URL refuses connections.
func TestMemberThatAnswersIsUp(t *testing.T) {
	root := unpacked(t, testdata+"corpus/untouched-one/cp1.tar.zst")
	writeIn(t, root, "etcd/status.json", `[{"endpoint": "https://10.77.0.11:2379", "error": "dial tcp 10.77.0.11:2379: connect: connection refused", "health": false}]`)
	quorum, _ := report.Fact[report.Quorum](analyzed(t, time.Time{}, root), report.FactQuorum)
	if quorum.AliveMin != 1 {
		t.Errorf("%d members are up, want 1", quorum.AliveMin)
	}
}

func TestKubeadmGetsThePatches(t *testing.T) {
	root := unpacked(t, testdata+"corpus/kubelet-config-lost/cp1.tar.zst")
	writeIn(t, root, "etc/kubernetes/patches/kubeletconfiguration.yaml", "maxPods: 200\n")
	expectAdvice(t, analyzed(t, time.Time{}, root), "kubelet-config", `phase kubelet-config --patches /etc/kubernetes/patches`, "")
}

func TestPlansAfterAttemptedRepairs(t *testing.T) {
	for _, c := range []struct{ input, plan, want, not string }{
		{"restored-into-new-directory", "align-kubeadm-config", `member update.*Restart kube-controller-manager.*--etcd-data-dir /var/lib/etcd-restore`, `Stop etcd|etcd\.yaml`},
		{"nospace", "free-space", `Confirm that the NOSPACE alarm is still set.*compact`, ""},
		{"reset-half-restored", "restore-snapshot", `Confirm that.*Stop etcd.*kubelet-start.*kubeconfig kubelet.*start etcd on the restored.*phase kubelet-config`, ""},
	} {
		expectAdvice(t, analyzed(t, time.Time{}, testdata+"corpus/"+c.input), c.plan, c.want, c.not)
	}
}

func TestUnknownIntentIsAChoice(t *testing.T) {
	r := analyzed(t, time.Time{}, testdata+"corpus/kubeadm-reverts-moved-data-dir")
	if r.Recovery != nil || len(r.Choices) != 2 {
		t.Fatalf("%d choices: %s", len(r.Choices), r.Verdict.Summary)
	}
	for i, want := range [][2]string{{"/var/lib/etcd", "loses what only /data/etcd has"}, {"/data/etcd", "only /var/lib/etcd has. What the cluster has written since"}} {
		if x := r.Choices[i]; x.Keeps.Path != want[0] || !strings.Contains(x.Loses, want[1]) {
			t.Errorf("option %d keeps %s: %s", i+1, x.Keeps.Path, x.Loses)
		}
	}
	r.Recovery, r.Verdict.Do = &r.Choices[1], r.Choices[1].Steps
	expectAdvice(t, r, "use-data-dir", `Confirm that.*Stop etcd.*Mount /data/etcd .*--etcd-data-dir /data/etcd`, "")
}

func TestTooManyOptionsAreNoPlan(t *testing.T) {
	single, err := os.ReadFile(testdata + "incident/nodes/cp1/var/lib/etcd-restored/member/snap/db")
	if err != nil {
		t.Fatal(err)
	}
	for nodes, options := range map[int]int{6: 6, 12: 0} {
		dir := t.TempDir()
		for i := range nodes {
			if err := os.CopyFS(fmt.Sprintf("%s/nodes/cp%d", dir, i+1), os.DirFS(fmt.Sprintf("%sincident/nodes/cp%d", testdata, i%3+1))); err != nil {
				t.Fatal(err)
			}
			if i%3 > 0 { // each is then a cluster of its own
				writeIn(t, fmt.Sprintf("%s/nodes/cp%d", dir, i+1), "var/lib/etcd/member/snap/db", string(single))
			}
		}
		if r := analyzed(t, time.Time{}, dir); r.Recovery != nil || len(r.Choices) != options || len(r.HeadlineFinding().Fix) == 0 {
			t.Errorf("%d nodes have %d options, want %d and no other plan: %s", nodes, len(r.Choices), options, r.Verdict.Summary)
		}
	}
}

func TestSlowAbandonedMembersAreStoppedFirst(t *testing.T) {
	r := analyzed(t, time.Time{}, testenv.Shared(t, "faults4/three-forced-then-peers-return.tar.zst"))
	expectAdvice(t, r, "finish-new-cluster", `cp2: Stop etcd.*cp3: Stop etcd.*cp1: Edit .*member add cp2 .*member add cp3 `, "")
	if last := r.Verdict.Do[len(r.Verdict.Do)-1].Check; strings.Count(last, "--server") != 3 {
		t.Errorf("the last check leaves a node out: %s", last)
	}
}

func TestConfirmationStopsThePlanOfAMemberThatWorksAgain(t *testing.T) {
	step := analyzed(t, time.Time{}, testdata+"corpus/corrupt-database").Verdict.Do[1]
	for status, want := range map[string]string{"000": "confirmed\npassed\n", "503": "confirmed\npassed\n", "200": "\n"} {
		bash := exec.Command(testenv.Tool(t, "bash"), "-c", "checked=passed; curl() { echo "+status+"; }\n"+step.Check+"\necho $checked")
		bash.Env = []string{"PATH=" + pathWith(t, nil)}
		if out, _ := bash.CombinedOutput(); string(out) != want {
			t.Errorf("HTTP %s: %q, want %q", status, out, want)
		}
	}
}

func TestExpiredCertificatesDoNotBringBackTwoClusters(t *testing.T) {
	r := analyzed(t, time.Date(2029, 1, 1, 0, 0, 0, 0, time.UTC), testdata+"demo")
	expectAdvice(t, r, "replace-member", `cp2: Back up the credentials and issue a new kubelet.conf.*cp2: Restart .*cp1: Stop etcd.*cp1: Back up and renew`, `(?s)cp1: Back up and renew.*cp1: Stop etcd`)
}

// Without the flag, the survivor would never have quorum again.
func TestForceFlagWithoutEffectIsNotJustRemoved(t *testing.T) {
	root := unpacked(t, testdata+"corpus/quorum-lost/cp1.tar.zst")
	replaceIn(t, root+"/etc/kubernetes/manifests/etcd.yaml", "    - --name=", "    - --force-new-cluster\n    - --name=")
	expectAdvice(t, analyzed(t, time.Time{}, root), "force-new-cluster", `permanently gone on cp2, cp3.*cluster of one member.*Remove --force-new-cluster again`, "")
}

func TestSnapshotOfTheEmptyClusterIsNotRestored(t *testing.T) {
	root := unpacked(t, testdata+"corpus/data-dir-emptied/cp1.tar.zst")
	dated := func(name, written string) string {
		return `{"path": "/backup/` + name + `", "modTime": "2027-06-01T00:00:00Z", "lastWrite": "` + written + `T00:00:00Z", "sealed": true, "verified": true}`
	}
	writeIn(t, root, "host/backups.json", "["+dated("cron.db", "2027-05-01")+","+dated("older.db", "2026-11-01")+","+dated("good.db", "2026-12-01")+"]")
	expectAdvice(t, analyzed(t, time.Time{}, root), "restore-snapshot", `snapshot restore /backup/good\.db`, "")
}

func TestForcedMemberWithoutDataIsNotKept(t *testing.T) {
	const dir = testdata + "corpus/untouched-three/"
	root := unpacked(t, dir+"cp1.tar.zst")
	replaceIn(t, root+"/etc/kubernetes/manifests/etcd.yaml", "mountPath: /var/lib/etcd", "mountPath: /data")
	replaceIn(t, root+"/etc/kubernetes/manifests/etcd.yaml", "    - --name=", "    - --force-new-cluster\n    - --name=")
	expectAdvice(t, analyzed(t, time.Time{}, root, dir+"cp2.tar.zst", dir+"cp3.tar.zst"), "replace-member", `cp1: Stop etcd.*force-new-cluster`, `cp[23]: Stop etcd`)
}

func TestEmptyStartIsFoundAfterEtcdWasStopped(t *testing.T) {
	root := unpacked(t, testdata+"corpus/data-dir-emptied/cp1.tar.zst")
	if err := errors.Join(os.RemoveAll(root+"/var/log/pods"), os.Rename(root+"/etc/kubernetes/manifests/etcd.yaml", root+"/etc/kubernetes/etcd.yaml")); err != nil {
		t.Fatal(err)
	}
	expectAdvice(t, analyzed(t, time.Time{}, root), "restore-snapshot", `snapshot restore /var/backups/`, "back into the kubelet")
}

func TestManifestWithTheForceFlagIsNotJustMovedBack(t *testing.T) {
	const manifest, parked = "etc/kubernetes/manifests/etcd.yaml", "etc/kubernetes/etcd.yaml"
	root := unpacked(t, testdata+"corpus/quorum-lost/cp1.tar.zst") + "/"
	replaceIn(t, root+manifest, "    - --name=", "    - --force-new-cluster\n    - --name=")
	for _, quote := range []string{`"`, `"/`} { // its entry and its origin
		replaceIn(t, root+"coldplane/MANIFEST.json", quote+manifest, quote+parked)
	}
	err := os.Rename(root+manifest, root+parked)
	for _, seenRunning := range []string{"crictl", "host", "var/log", "probe"} {
		err = errors.Join(err, os.RemoveAll(root+seenRunning))
	}
	if err != nil {
		t.Fatal(err)
	}
	expectAdvice(t, analyzed(t, time.Time{}, root), "return-manifests", `Remove --force-new-cluster.*drops the other members.*back into the kubelet`, "")
}

func TestFaultIsConfirmedWithExpiredCertificates(t *testing.T) {
	expired := time.Date(2029, 1, 1, 0, 0, 0, 0, time.UTC)
	expectAdvice(t, analyzed(t, expired, testdata+"corpus/nospace"), "free-space", `certs renew.*Confirm that the NOSPACE alarm is still set.*compact`, "")
	expectAdvice(t, analyzed(t, expired, testdata+"corpus/data-dir-emptied"), "restore-snapshot", `Confirm that etcd's directory still holds the same data.*Stop etcd`, "")
}

func TestLineThatThePlanCorrectsIsNoObstacle(t *testing.T) {
	root := unpacked(t, testdata+"corpus/untouched-one/cp1.tar.zst")
	replaceIn(t, root+"/etc/containerd/config.toml", "version = 2\n", "version = 2\ndisabled_plugins = [\"io.containerd.grpc.v1.cri\"]\n")
	writeIn(t, root, "journal/kubelet.log", unknownCRIService(analyzed(t, time.Time{}, root).AsOf))
	if err := os.RemoveAll(root + "/crictl"); err != nil {
		t.Fatal(err)
	}
	expectAdvice(t, analyzed(t, time.Time{}, root), "fix-runtime", `restart containerd`, "")
}

func unknownCRIService(at *time.Time) string {
	return strings.Repeat(at.Format("2006-01-02T15:04:05.000000-0700")+" cp1 kubelet[169]: "+at.Format("E0102 15:04:05.000000")+
		`     169 generic.go:256] "GenericPLEG: Unable to retrieve pods" err="rpc error: code = Unimplemented desc = unknown service runtime.v1.RuntimeService"`+"\n", 5)
}
