package bundle

import (
	"archive/tar"
	"bytes"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
)

// listed makes a tar of lines "NAME", "NAME=CONTENT" and "NAME>TARGET": in the bytes
// of a tar a checksum guards every name from the fuzzer.
func listed(list []byte) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for line := range strings.SplitSeq(string(list[:min(len(list), 4<<10)]), "\n") {
		name, content, _ := strings.Cut(line, "=")
		h := tar.Header{Name: name, Size: int64(len(content)), Mode: 0o644}
		if name, target, ok := strings.Cut(name, ">"); ok {
			h = tar.Header{Name: name, Typeflag: tar.TypeSymlink, Linkname: target}
		}
		if w.WriteHeader(&h) == nil {
			_, _ = w.Write([]byte(content)) // links and directories take none
		}
	}
	_ = w.Close() // a tar without its end is an input too
	return b.Bytes()
}

// FuzzIndex: whatever the bytes of a tar, or the names in it, indexing ends; every name
// in the tree lies inside it; and no more is kept in memory than the limit says. Of
// whichever tool's layout it is taken to be, its nodes can be listed and read.
func FuzzIndex(f *testing.F) {
	for _, list := range []string{
		"etc/hostname=cp1\n../../etc/passwd=x\netc/l>/\netc/kubernetes>../k\nk/manifests/etcd.yaml=kind: Pod",
		"coldplane/HEADER.json={\"format\":1,\"node\":\"a\"}\nx\ncoldplane/MANIFEST.json={\"entries\":[{\"path\":\"x\",\"stored\":true},{\"path\":\"l\",\"source\":{\"type\":\"link\",\"link\":\"x\"}}],\"dirs\":[\"/\"],\"absent\":[\"/y\"]}",
		"nodes/a/etc/kubernetes/admin.conf\nnodes/b/var/lib/etcd/member/snap/db\nkubeadm-config.yaml",
		"member/snap/db\nmember/wal/0.wal",
		"a/etcd.log=x\nb/kubelet.log=x\nmanifests/etcd.yaml=kind: Pod\npki/ca.crt",
		"s/sos_commands/logs/journalctl_--no-pager=x\ns/sos_commands/crio/crictl_ps=x\ns/etc/kubernetes/kubelet.conf=a: ***** SCRUBBED BASE64 PEM *****",
		"nodes.json={}\nkube-system/pods.json={}\nkube-system/etcd-a/logs.txt=x",
		"s/version.yaml\ns/cluster-resources/nodes.json\ns/cluster-resources/pods/logs/kube-system/etcd-a/etcd.log=x",
		"timestamp\nq/timestamp\nq/cluster-scoped-resources/a\nq/etcd_info/a.json={}\nq/namespaces/openshift-etcd/pods/etcd-a/etcd/etcd/logs/current.log=x",
	} {
		f.Add([]byte(list), true)
	}
	f.Add(listed([]byte("etc/hostname=cp1\netc/l>/")), false)
	f.Add([]byte("E0505 15:59:49.432822 7 kubelet.go:6] \"Failed\"\n"), false)
	f.Fuzz(func(t *testing.T, b []byte, isList bool) {
		if isList {
			b = listed(b)
		}
		var mem int64
		dir := t.TempDir()
		limits := Limits{Entries: 500, EntryBytes: 1 << 20, TotalBytes: 4 << 20, MemoryTotal: 1 << 20}.withDefaults()
		x := &indexer{ctx: t.Context(), limits: limits, mem: &mem, spool: &spool{dir: dir, limit: 1 << 20}, tree: newMemTree()}
		defer x.spool.close()
		_ = x.index(bytes.NewReader(b)) // an error is an answer
		if mem > limits.MemoryTotal {
			t.Fatalf("%d bytes in memory", mem)
		}
		for name := range x.tree.nodes {
			if name != "" && name != "." && !filepath.IsLocal(name) {
				t.Fatalf("%q leads outside", name)
			}
		}
		input := filepath.Join(dir, "input")
		if err := os.WriteFile(input, b, 0o600); err != nil {
			t.Fatal(err)
		}
		set, err := Open(t.Context(), []string{input}, Options{Limits: limits, SpoolDir: dir})
		if err != nil {
			return
		}
		defer set.Close()
		for _, n := range set.Nodes {
			readTree(t, n, "/")
		}
	})
}

func readTree(t *testing.T, n *Node, dir string) {
	files, _ := n.ReadDir(dir) // an error is an answer
	for _, f := range files {
		if path.Dir(f.Origin) != dir || f.Origin == dir {
			t.Fatalf("%q is listed in %q", f.Origin, dir)
		}
		if f.Mode.IsDir() {
			readTree(t, n, f.Origin)
		} else if f, err := n.Stat(f.Origin); err == nil {
			_, _ = f.Bytes(1 << 20)
		}
	}
}
