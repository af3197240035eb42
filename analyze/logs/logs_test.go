package logs

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/bundle/bundletest"
)

// node opens files given by path as one node's evidence.
func node(t *testing.T, files map[string]string, asOf string) *Node {
	t.Helper()
	set := bundletest.Open(t, files)
	o := analyze.Options{}
	if asOf != "" {
		var err error
		if o.AsOf, err = time.Parse(time.RFC3339, asOf); err != nil {
			t.Fatal(err)
		}
	}
	e := analyze.New(t.Context(), set, o)
	n, err := OnNode.Get(e.Ctx(set.Nodes[0]))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

const slow = `{"level":"warn","ts":"2026-01-02T03:04:06.1Z","caller":"wal/wal.go:806","msg":"slow fdatasync","took":"3s","expected-duration":"1s"}`

func TestSameLinesCountOnce(t *testing.T) {
	n := node(t, map[string]string{
		"var/log/pods/kube-system_etcd-cp1_abc/etcd/0.log": "2026-01-02T03:04:06.2Z stderr F " + slow + "\n",
		"crictl/logs/etcd-0-0123456789abc.log":             slow + "\n",
		"crictl/logs/etcd.log":                             slow + "\n",
		"var/log/pods/default_web_x/web/0.log":             "2026-01-02T03:04:06.2Z stderr F " + slow + "\n",
	}, "")
	if c := n.Count(0, "slow-fdatasync"); c != 1 {
		t.Errorf("E05 counted %d times, want once", c)
	}
	if len(n.Streams) != 3 {
		t.Errorf("%d streams: the tenant's container is none", len(n.Streams))
	}
	at, ok := n.First(signature.Etcd, "slow-fdatasync")
	if !ok || at.Ref().Line != 1 || at.Value("took") != "3s" || at.Excerpt() == "" {
		t.Errorf("first: %+v %v", at, ok)
	}
}

// A rotated log may lie beside its packed copy, and that may be cut off.
func TestPackedCopyCountsOnce(t *testing.T) {
	var log strings.Builder
	for i := range 300 {
		at := fmt.Sprintf("2026-01-02T03:%02d:%02d.1Z", i/60, i%60)
		fmt.Fprintf(&log, "%s stderr F %s\n", at, strings.Replace(slow, "2026-01-02T03:04:06.1Z", at, 1))
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write([]byte(log.String())); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	const dir = "var/log/pods/kube-system_etcd-cp1_abc/etcd/"
	for name, cut := range map[string]int{"whole": packed.Len(), "cut off": packed.Len() / 2} {
		n := node(t, map[string]string{
			dir + "0.log": "2026-01-02T04:04:06.2Z stderr F " + slow + "\n", dir + "0.log.20260102-040000": log.String(),
			dir + "0.log.20260102-040000.gz": string(packed.Bytes()[:cut]),
		}, "2026-01-02T05:00:00Z")
		if c := n.Count(0, "slow-fdatasync"); c != 301 {
			t.Errorf("%s: E05 counted %d times, want 301", name, c)
		}
	}
}

func TestSyslogRepeatsItself(t *testing.T) {
	oom := "Jan  2 03:04:05 cp1 kernel: Out of memory: Killed process 7 (etcd) total-vm:1kB\n"
	n := node(t, map[string]string{
		"var/log/syslog":     "Jan  2 03:00:00 cp1 systemd[1]: Started x.\n" + oom + "Jan  2 03:05:00 cp1 systemd[1]: Started y.\n",
		"var/log/kern.log":   oom,
		"var/log/kern.log.1": "Jan  1 03:04:05 cp1 kernel: Out of memory: Killed process 6 (etcd) total-vm:1kB\n",
	}, "2026-01-02T04:00:00Z")
	if c := n.Count(signature.Kernel, "oom-killed-process"); c != 2 {
		t.Errorf("X01 counted %d times, want today's once and yesterday's", c)
	}
}

func TestOtherAttemptIsAnotherStream(t *testing.T) {
	n := node(t, map[string]string{
		"var/log/pods/kube-system_etcd-cp1_abc/etcd/1.log": "2026-01-02T04:00:00Z stderr F x\n",
		"crictl/logs/etcd-0-0123456789abc.log":             slow + "\n",
	}, "")
	if c := n.Count(0, "slow-fdatasync"); c != 1 {
		t.Errorf("E05 counted %d times", c)
	}
}

// TestZoneEast: a kubelet that seems to write in the future writes local time.
func TestZoneEast(t *testing.T) {
	n := node(t, map[string]string{
		"journal/kubelet.log": "I0102 11:59:00.000000 1 a.go:1] \"Node became not ready\" node=\"cp1\"\nI0102 12:00:00.000000 1 a.go:1] x\n",
	}, "2026-01-02T03:00:30Z")
	at, ok := n.First(signature.Kubelet, "node-not-ready")
	if !ok || !at.Time.Equal(time.Date(2026, 1, 2, 2, 59, 0, 0, time.UTC)) {
		t.Errorf("at %v", at.Time)
	}
}

// The runtime writes the node's offset, the kubelet beside it does not.
func TestZoneOfTheRuntime(t *testing.T) {
	n := node(t, map[string]string{
		"var/log/pods/kube-system_etcd-cp1_abc/etcd/0.log": "2026-01-02T03:04:06.2-05:00 stderr F " + slow + "\n",
		"journal/kubelet.log":                              "E0102 03:05:00.000000     900 kubelet_node_status.go:540] \"Error updating node status, will retry\" err=\"x\"\n",
	}, "2026-01-02T08:10:00Z")
	for _, s := range n.Of(signature.Kubelet) {
		if got, want := s.Result.Last.UTC().Format(time.RFC3339), "2026-01-02T08:05:00Z"; got != want {
			t.Errorf("the kubelet's line is of %s, want %s", got, want)
		}
	}
	if !n.Has(signature.Kubelet) {
		t.Error("no log of the kubelet")
	}
}

func TestFileNames(t *testing.T) {
	s, ok := podStream("/var/log/pods/kube-system_etcd-cp1_abc/etcd/12.log.20260102-030405.gz")
	if !ok || s.Attempt != 12 || !s.Rotated || s.Pod != "etcd-cp1" || s.PodUID != "abc" {
		t.Errorf("%+v", s)
	}
	if s := crictlStream("kube-controller-manager-3-ccc731216110c.log"); s.Component != "kube-controller-manager" || s.Attempt != 3 || s.Program != signature.ControllerManager {
		t.Errorf("%+v", s)
	}
	for name, want := range map[string]signature.Emitter{"kubelet.log": signature.Kubelet, "journal-kubelet.log": signature.Kubelet,
		"kernel.json": signature.Kernel, "journal.log": 0, "units.export": 0, "syslog.1": 0, "kern.log": signature.Kernel} {
		if s := unitStream(name); s.Program != want {
			t.Errorf("%s: %v", name, s.Program)
		}
	}
}

// TestJournalFiles reads a dead disk's journal as it lies there: who wrote what,
// and when. The file is described in its package's test.
func TestJournalFiles(t *testing.T) {
	raw := bundletest.Unpack(t, "../../bundle/decode/journal/testdata/compact.journal.zst")
	n := node(t, map[string]string{"var/log/journal/0123/system.journal": string(raw), "var/log/journal/0123/user-1000.journal": string(raw)}, "")
	at, ok := n.Last(signature.Kubelet, "runtime-down")
	if !ok || !at.Time.Equal(time.Date(2026, 5, 31, 23, 0, 19, 0, time.UTC)) || n.Count(0, "runtime-down") != 20 {
		t.Errorf("K63: %+v %v, %d times", at.Hit, ok, n.Count(0, "runtime-down"))
	}
	if c := n.Count(signature.Kernel, "oom-killed-process"); c != 1 {
		t.Errorf("X01: %d", c)
	}
	if !n.Has(signature.Kubelet) || !n.Has(signature.Kernel) || n.Has(signature.APIServer) {
		t.Error("the journal holds the logs of the host's services and of no container")
	}
}

func TestOlderJournalsNameTheCommand(t *testing.T) {
	n := &Node{Unread: []*bundle.File{{Origin: "/var/log/journal/0123/system@1.journal"}}}
	if c := n.JournalCommand(); c != "journalctl -D /var/log/journal/0123 -o export _SYSTEMD_UNIT=kubelet.service _SYSTEMD_UNIT=containerd.service _SYSTEMD_UNIT=crio.service + _TRANSPORT=kernel > journal/units.export" {
		t.Errorf("%q", c)
	}
}
