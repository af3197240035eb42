//go:build linux

package collect

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
)

func TestSavedOutput(t *testing.T) {
	n := newTree(t)
	n.put("crictl/inspect/etcd.json", `{"status": {"id": "c1", "exitCode": 2, "startedAt": "2026-05-01T12:00:00+02:00", "finishedAt": "0001-01-01T00:00:00Z"},
		"info": {"config": {"envs": [{"key": "A", "value": "`+n.secret("a variable")+`"}]}}}`)
	n.put("crictl/ps.json", `{"containers": [{"id": "c1", "annotations": {"note": "`+n.secret("an annotation")+`"}}]}`)
	n.put("crictl/info.json", `{"status": {"conditions": [{"type": "RuntimeReady"}]}, "config": {"registry": "`+n.secret("the runtime")+`"}}`)
	n.put("crictl/pods.json", "not JSON "+n.secret("broken JSON"))
	n.put("etcdctl/member-list.txt", "8e9e05c52164694d, started, cp1\n")
	n.put("journal/kubelet.log", "login failed, password="+n.secret("a log")+"\n")
	for _, p := range []string{"etcdctl/get.txt", "notes.txt", "root/linked"} {
		n.canaries["plainword-"+p] = p
		n.put(p, "plainword-"+p)
	}
	if err := os.Symlink("../root/linked", filepath.Join(n.dir, "journal/linked.log")); err != nil {
		t.Fatal(err)
	}
	snapshot, err := storetest.Build("trailer\n" + secretObject(n.secret("a saved snapshot")))
	if err != nil {
		t.Fatal(err)
	}
	n.put("etcd/before.db", string(snapshot))
	n.put("coldplane/KEYS.json", `[{"path": "/etc/kubernetes/pki/ca.key", "mode": "0600"}]`)

	n.put("etcd/facts.json", "[]")

	got, _ := n.collected(func(*Options) {})
	for name, want := range map[string]string{
		"crictl/inspect/etcd.json": `"startedAt": "2026-05-01T10:00:00Z"`, "crictl/ps.json": `"id": "c1"`, "crictl/info.json": "RuntimeReady",
		"etcdctl/member-list.txt": "started, cp1", "journal/kubelet.log": "login failed", "etcd/before.db": "/registry/secrets/a/db",
		"etcd/facts.json": "/etcd/before.db", "coldplane/KEYS.json": "ca.key", "coldplane/MANIFEST.json": "etcdctl/get.txt",
	} {
		if !strings.Contains(got[name], want) {
			t.Errorf("%s lacks %s", name, want)
		}
	}
}

func TestApplicationLogsOfAWholeDiskAreNotSavedOutput(t *testing.T) {
	n := newTree(t)
	for _, p := range []string{"etc/os-release", "usr/x", "var/x", "logs/app.log", "app.log", "etcdctl/alarm-list.txt"} {
		n.put(p, "text\n")
	}
	got, _ := n.collected(func(*Options) {})
	if got["logs/app.log"]+got["app.log"] != "" || got["etcdctl/alarm-list.txt"] == "" {
		t.Error(got["coldplane/MANIFEST.json"])
	}
}
