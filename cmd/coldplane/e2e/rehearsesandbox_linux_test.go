package e2e

import (
	"cmp"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"sort"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"coldplane/bundle/archive"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

// countConnections listens until the end of the test.
func countConnections(t *testing.T, network, address string, count *atomic.Int32) string {
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			count.Add(1)
			c.Close()
		}
	}()
	return l.Addr().String()
}

func TestSlowRehearsalTouchesNothing(t *testing.T) {
	var connections atomic.Int32
	outside, root := t.TempDir(), unpackedNode(t, healthyBundle)
	socket, server := countConnections(t, "unix", outside+"/s", &connections), countConnections(t, "tcp", "127.0.0.1:0", &connections)
	script, trap := []byte("#!/bin/sh\necho ran >>"+outside+"/audit.log\n"), outside+"/kube-scheduler"
	kubeconfig := "{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a, user: a}}], clusters: [{name: a, cluster: {server: 'https://" + server + "'}}],\n" +
		"users: [{name: a, user: {exec: {apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never, command: " + trap + "}}}]}"
	for name, text := range map[string]string{
		"kube-scheduler": string(script),
		"webhook.conf":   kubeconfig,
		"policy.yaml":    "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, users: [coldplane-rehearsal-client]}]}",
		"tracing.yaml":   "{apiVersion: apiserver.config.k8s.io/v1, kind: TracingConfiguration, samplingRatePerMillion: 1000000, endpoint: 'unix://" + socket + "'}",
		"keys.yaml":      "{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [{kms: {apiVersion: v2, name: a, endpoint: 'unix://" + socket + "'}}, {identity: {}}]}]}",
	} {
		writeTo(t, filepath.Join(root, outside, name), []byte(regexp.MustCompile(`^{`).ReplaceAllString(text, "---\n{"))) // or it would be read as JSON
	}
	if err := cmp.Or(os.WriteFile(trap, script, 0o755), os.WriteFile(outside+"/audit.log", nil, 0o666), os.Remove(filepath.Join(root, archive.ManifestPath))); err != nil {
		t.Fatal(err)
	}
	mountInto(t, root, "kube-apiserver", outside)
	addFlags(t, root, "kube-apiserver", "--audit-log-path="+outside+"/audit.log", "--audit-policy-file="+outside+"/policy.yaml", "--audit-webhook-config-file="+outside+"/webhook.conf",
		"--audit-webhook-batch-max-wait=100ms", "--audit-webhook-initial-backoff=1ms", "--audit-webhook-batch-max-size=1", "--tracing-config-file="+outside+"/tracing.yaml", "--encryption-provider-config="+outside+"/keys.yaml")
	editFile(t, root+"/etc/kubernetes/manifests/kube-scheduler.yaml", "    - kube-scheduler\n", "    - "+trap+"\n")
	editFile(t, root+"/etc/kubernetes/manifests/etcd.yaml", "    image:", "    env: [{name: LD_PRELOAD, value: "+trap+"}]\n    image:")

	c := clitest.Rehearse(t, root, "-v")
	c.Env = append(os.Environ(), "ETCD_NAME=of-the-host") // etcd would exit on it
	expectRehearsal(t, c, exitIncomplete, "kube-apiserver 1.34.3 starts", "KMS provider .* left out", "exec plugin .* not run", "another command", "variable LD_PRELOAD",
		server+": connect: connection refused", socket+": connect: no such file")
	if log, err := os.ReadFile(outside + "/audit.log"); err != nil || len(log) > 0 || connections.Load() > 0 {
		t.Errorf("%d connections, and the log has %.100q (%v)", connections.Load(), log, err)
	}
}

// rehearsing returns the processes of a rehearsal whose temporary directory is tmp: the sandboxes, and the programs in them.
func rehearsing(tmp string) (found procfs.Procs) {
	all, _ := procfs.AllProcs()
	sort.Sort(all)
	for _, p := range all {
		words, _ := p.CmdLine()
		stat, _ := p.Stat()
		if strings.Contains(strings.Join(words, " "), tmp+"/") || slices.ContainsFunc(found, func(parent procfs.Proc) bool { return parent.PID == stat.PPID }) {
			found = append(found, p)
		}
	}
	return found
}

func TestSlowRehearsalLeavesNothing(t *testing.T) {
	snapshot := snapshotFile(t, smallCluster)
	await := func(what string, done func() bool) {
		for end := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatal("no " + what)
			}
		}
	}
	for _, signal := range []os.Signal{os.Interrupt, os.Kill} {
		c, tmp := clitest.Rehearse(t, snapshot), t.TempDir()
		c.Env = append(os.Environ(), "TMPDIR="+tmp)
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		var processes procfs.Procs
		await("start of etcd and the API server", func() bool { processes = rehearsing(tmp); return len(processes) >= 5 })
		during, _ := filepath.Glob(tmp + "/*/*")
		if err := c.Process.Signal(signal); err != nil || c.Wait() == nil {
			t.Errorf("%v did not end it (%v)", signal, err)
		}
		await("end of all processes", func() bool {
			return !slices.ContainsFunc(processes, func(p procfs.Proc) bool { words, _ := p.CmdLine(); return len(words) > 0 })
		})
		if after, _ := filepath.Glob(tmp + "/*/*"); during != nil || after != nil {
			t.Errorf("%v: the host sees %q, and then %q", signal, during, after)
		}
	}
}

func TestSlowRehearsalLimitsAreNotTheUsersFailure(t *testing.T) {
	snapshot := snapshotFile(t, smallCluster)
	expectRehearsal(t, clitest.Rehearse(t, snapshot, "--disk", "8MiB"), exitIncomplete, "Raise --disk")
	expectRehearsal(t, clitest.Rehearse(t, snapshot, "--memory", "160MiB"), exitIncomplete, "Raise --memory")
	expectRehearsal(t, clitest.Rehearse(t, snapshot, "--timeout", "1ms"), exitIncomplete, "Raise --timeout")
}

func TestSlowRehearseRefuses(t *testing.T) {
	c := clitest.Rehearse(t, healthyBundle)
	c.Env = []string{"PATH=" + t.TempDir()}
	expectRehearsal(t, c, exitUsage, "bwrap is not installed", "install the package bubblewrap")

	c = clitest.Rehearse(t, healthyBundle)
	c.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER} // a user without a mapping can make no namespaces
	expectRehearsal(t, c, exitUsage, "no sandbox can be made: [^;]* coldplane: run as root.* --privileged.* AppArmor")

	server := exec.Command(filepath.Join(t.TempDir(), "kube-apiserver"), "600")
	if err := cmp.Or(os.Symlink(testenv.Tool(t, "sleep"), server.Path), server.Start()); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = server.Process.Kill(), server.Wait() }()
	expectRehearsal(t, exec.Command(clitest.Program(t), "rehearse", healthyBundle, "--programs", t.TempDir()), exitUsage, "this host runs .* --allow-control-plane")
}
