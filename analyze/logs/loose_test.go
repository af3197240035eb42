package logs

import (
	"os"
	"path/filepath"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/observed"
)

// TestLoose: a log is known by what stands in it, whatever it is called; what is
// no log is none.
func TestLoose(t *testing.T) {
	for _, x := range []struct {
		name, text string
		by         signature.Emitter // of the stream; 0: lines of several programs
		log        bool
	}{
		{"out.txt", "2026-01-02 03:04:05.678901 I | etcdmain: etcd Version: 3.3.10\n", signature.Etcd, true},
		{"7f1d-json.log", `{"log":"2026-01-02 03:04:05.678901 I | raft: 1 became leader at term 2\n","stream":"stderr","time":"2026-01-02T03:04:05.7Z"}` + "\n", signature.Etcd, true},
		{"a", `{"level":"warn","ts":"2026-01-02T03:04:05.678Z","caller":"rafthttp/http.go:1","msg":"x"}` + "\n", signature.Etcd, true},
		{"join", "[preflight] Running pre-flight checks\n[check-etcd] Checking\n", signature.Kubeadm, true},
		{"last-boot", "[  811.120011] EXT4-fs error (device sdb1)\n", signature.Kernel, true},
		{"my-apiserver.log", "I0102 03:04:05.678901       1 server.go:1] x\n", signature.APIServer, true},
		{"saved", "Jan 02 03:04:05 cp1 kubelet[1]: I0102 03:04:05.678901       1 server.go:1] x\nJan 02 03:04:06 cp1 systemd[1]: x\n", signature.Kubelet, true},
		{"syslog.txt", "Jan 02 03:04:05 cp1 kubelet[1]: I0102 03:04:05.678901       1 server.go:1] x\nJan 02 03:04:06 cp1 cron[7]: x\n", 0, true},
		{"units.export", "__REALTIME_TIMESTAMP=1796054029263160\nSYSLOG_IDENTIFIER=kubelet\nMESSAGE=one\n\n", 0, true},
		{"kubelet-error.txt", "Error: failed to parse kubelet flag: unknown flag: --x\n", signature.Kubelet, true},
		{"last-words.txt", "panic: tocommit(216) is out of range [lastIndex(114)]. Was the raft log corrupted, truncated, or lost?\n", 0, true},
		{"kubectl-get-pods.txt", "NAMESPACE     NAME          READY   STATUS    RESTARTS   AGE\n", signature.Events, true},
		{"session.txt", "$ kubectl logs kube-scheduler-cp1 -n kube-system\nI0102 03:04:05.678901       1 server.go:1] x\n", signature.Scheduler, true},
		{"two.txt", "$ kubectl logs etcd-cp1\n$ kubectl logs kube-scheduler-cp1\nI0102 03:04:05.678901       1 server.go:1] x\n", signature.Scheduler, true},
		{"dead.txt", `E0102 03:04:05.678901       1 run.go:72] "command failed" err="open /etc/kubernetes/pki/apiserver-etcd-client.crt: no such file or directory"` + "\n", signature.APIServer, true},
		{"store.txt", "I0102 03:04:04.678901       1 a.go:1] x\nF0102 03:04:05.678901       1 instance.go:226] Error creating leases: x\n", signature.APIServer, true},
		{"anyone.txt", `E0102 03:04:05.678901       1 run.go:72] "command failed" err="open /etc/kubernetes/pki/ca.crt: no such file or directory"` + "\n", 0, true},
		{"picked.txt", `E0102 03:04:05.678901    1873 kubelet.go:1] "Something new" err="x"` + "\n", signature.Kubelet, true},
		{"mixed.txt", "E0102 03:04:05.678901    1873 kubelet.go:1] x\nE0102 03:04:06.678901    1873 status.go:71] x\n", 0, true},
		{"head-cut.txt", `run.go:72] "command failed" err="unrecognized feature gate: X"` + "\n", 0, true},
		{"ansible.txt", `fatal: [cp1]: FAILED! => {"stderr": "[preflight] Some fatal errors occurred:\n\t[ERROR Port-2379]: Port 2379 is in use"}` + "\n", signature.Kubeadm, true},
		{"notes.txt", "We restarted etcd after lunch.\n", 0, false},
		{"etcd.txt", "the member on cp1 is slow\n", 0, false},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, x.name), []byte(x.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Mkdir(filepath.Join(dir, "listing"), 0o700); err != nil {
			t.Fatal(err)
		}
		s, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{})
		if err != nil {
			t.Fatal(x.name, err)
		}
		got, _ := (&Node{Node: s.Nodes[0], seen: &observed.Node{}}).loose(t.Context(), nil)
		s.Close()
		switch {
		case len(got) == 1 != x.log:
			t.Errorf("%s: taken for a log: %v", x.name, len(got) == 1)
		case x.log && got[0].Program != x.by:
			t.Errorf("%s is of %v, want %v", x.name, got[0].Program, x.by)
		}
	}
}

// TestStrange: a log of a program that is not known is not a log without complaints.
func TestStrange(t *testing.T) {
	for text, strange := range map[string]bool{
		"2026-01-02 03:04:05 INFO  starting the shop\n":                                                                           true,
		"I0102 03:04:05.678901       1 shop.go:1] open\n":                                                                         true,
		"2026-01-02 03:04:05.678901 I | etcdmain: etcd Version: 3.3.10\n":                                                         false,
		"I0102 03:04:05.678901       1 leaderelection.go:257] attempting to acquire leader lease kube-system/kube-scheduler...\n": false,
	} {
		p := filepath.Join(t.TempDir(), "a.log")
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := bundle.Open(t.Context(), []string{p}, bundle.Options{})
		if err != nil {
			t.Fatal(err)
		}
		_, err = OnNode.Get(analyze.New(t.Context(), s, analyze.Options{}).Ctx(s.Nodes[0]))
		s.Close()
		if (bundle.ReasonOf(err) == bundle.Unsupported) != strange {
			t.Errorf("%q: %v", text, err)
		}
	}
}
