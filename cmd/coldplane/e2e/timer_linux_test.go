package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"coldplane/bundle/hostfacts"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

// The broken file is only in the bundle before the latest.
func TestCauseOutlivesItsRepair(t *testing.T) {
	t.Parallel()
	bundles := corpusArgs(t, "../timer/*.tar.zst")
	const missing = `cp1: kube-controller-manager cannot start, because the file /etc/kubernetes/controller-manager.conf is missing`
	expectText(t, flatOutput(t, append([]string{"analyze"}, bundles...)...), "^RECOVERED .* Cause "+missing, "Issue a new controller-manager.conf")

	// Without the log of the new process, nothing shows that its crash loop has ended.
	latest := t.TempDir()
	unpack(t, bundles[1], latest)
	logs, _ := filepath.Glob(latest + "/var/log/pods/*/kube-controller-manager/12.log")
	if len(logs) != 1 || os.Remove(logs[0]) != nil {
		t.Fatal("cannot remove", logs)
	}
	bundles[1] = latest
	const cause = `As of the bundle of 2027-01-02 22:35:\d\dZ: ` + missing
	expectText(t, flatOutput(t, append([]string{"analyze"}, bundles...)...), "Incident at 2027-01-02 22:33 UTC: "+cause, "Issue a new controller-manager.conf")
	expectText(t, flatOutput(t, append([]string{"timeline", "--summary"}, bundles...)...), "Cause: "+cause, "ONGOING.*Cause: not found")
}

// The timer's service sees every file system as read-only. That must not look like a fault of the node.
func TestSlowSandboxOfTheCollectorIsNotTheNodes(t *testing.T) {
	if os.Getuid() != 0 {
		testenv.Missing(t, "mount namespaces need root")
	}
	disk, bundle := t.TempDir(), filepath.Join(t.TempDir(), "cp1.tar.zst")
	const (
		node    = `mount -t tmpfs disk "$1" && unshare --mount sh -ec "$0" sh "$@"; exit`
		service = `mount -o remount,bind,ro "$1"; "$2" collect --only host --low-priority=false -o "$3"`
	)
	cmd := exec.Command(testenv.Tool(t, "unshare"), "--mount", "--net", "--pid", "--fork", "--mount-proc", "sh", "-c", node, service, disk, clitest.Program(t), bundle)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var mounts []hostfacts.Mount
	if err := json.Unmarshal(storedFiles(t, bundle)["host/mounts.json"], &mounts); err != nil {
		t.Fatal(err)
	}
	if i := slices.IndexFunc(mounts, func(m hostfacts.Mount) bool { return m.MountPoint == disk }); i < 0 || mounts[i].ReadOnly {
		t.Errorf("%s is not writable in %+v", disk, mounts)
	}
}
