package bundle

import (
	"archive/tar"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// packed is a tar of a directory, its names below top.
func packed(t *testing.T, dir, top string) string {
	t.Helper()
	p := filepath.Join(t.TempDir(), "input.tar")
	f, err := os.Create(p)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	w := tar.NewWriter(f)
	err = filepath.WalkDir(dir, func(name string, d os.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		rel, _ := filepath.Rel(dir, name)
		if err := w.WriteHeader(&tar.Header{Name: top + filepath.ToSlash(rel), Size: int64(len(b)), Mode: 0o600, Typeflag: tar.TypeReg}); err != nil {
			return err
		}
		_, err = w.Write(b)
		return err
	})
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return p
}

// TestOneLogAlone holds that one log is evidence, whatever shape its times have.
func TestOneLogAlone(t *testing.T) {
	for _, line := range []string{`{"level":"warn","ts":"2026-01-02T03:04:05.678Z","msg":"x"}`, "2026-01-02 03:04:05.678901 I | etcdmain: x", "Jan 02 03:04:05 cp1 etcd[1]: x"} {
		s, err := Open(t.Context(), []string{write(t, map[string]string{"etcd.log": line + "\n"})}, Options{})
		if err != nil {
			t.Errorf("%s: %v", line, err)
			continue
		}
		s.Close()
	}
}

// What people hand over: a node's root, parts of it, and directories around them.
func TestWhatPeopleGive(t *testing.T) {
	node := func(name string) map[string]string {
		return map[string]string{
			"etc/kubernetes/kubelet.conf":                  "user: system:node:" + name + "\n",
			"etc/kubernetes/manifests/etcd.yaml":           "x",
			"etc/kubernetes/manifests/kube-apiserver.yaml": "x",
			"etc/kubernetes/pki/ca.crt":                    "x",
			"etc/kubernetes/pki/apiserver.crt":             "x",
			"etc/kubernetes/pki/etcd/ca.crt":               "x",
		}
	}
	one := write(t, node("cp1"))
	several := map[string]string{}
	for _, n := range []string{"cp1", "cp2"} {
		for f, s := range node(n) {
			several["case 7/"+n+".example/"+f] = s
		}
	}
	many := write(t, several)
	const file = "/etc/kubernetes/pki/ca.crt"
	for _, c := range []struct {
		name, input string
		nodes       string
		path        string // of the file inside the input
	}{
		{"root", one, "cp1", "etc/kubernetes/pki/ca.crt"},
		{"etc/kubernetes", filepath.Join(one, "etc/kubernetes"), "cp1", "pki/ca.crt"},
		{"pki", filepath.Join(one, "etc/kubernetes/pki"), "node", "ca.crt"},
		{"directories of nodes", many, "cp1 cp2", "case 7/cp1.example/etc/kubernetes/pki/ca.crt"},
		{"tar ./", packed(t, one, "./"), "cp1", "etc/kubernetes/pki/ca.crt"},
		{"tar of a directory", packed(t, one, "home/admin/cp1/"), "cp1", "home/admin/cp1/etc/kubernetes/pki/ca.crt"},
		{"tar of kubernetes/", packed(t, filepath.Join(one, "etc/kubernetes"), "kubernetes/"), "cp1", "kubernetes/pki/ca.crt"},
		{"tar of nodes", packed(t, many, ""), "cp1 cp2", "case 7/cp1.example/etc/kubernetes/pki/ca.crt"},
	} {
		s := open(t, c.input)
		var names []string
		for _, n := range s.Nodes {
			names = append(names, n.Name)
		}
		if got := strings.Join(names, " "); got != c.nodes {
			t.Errorf("%s: nodes %q, want %q", c.name, got, c.nodes)
			continue
		}
		f, err := s.Nodes[0].Stat(file)
		if err != nil || f.Ref().Path != c.path {
			t.Errorf("%s: %v, %v", c.name, f, err)
			continue
		}
		if b, err := f.Bytes(10); err != nil || string(b) != "x" {
			t.Errorf("%s: content %q, %v", c.name, b, err)
		}
		if n := len(s.Nodes[0].Glob("/etc/kubernetes/pki/*.crt")); n != 2 {
			t.Errorf("%s: %d certificates are listed", c.name, n)
		}
	}
	// Beside a part of a node nothing is known to be absent.
	n := open(t, filepath.Join(one, "etc/kubernetes/pki")).Nodes[0]
	for p, want := range map[string]Reason{"/etc/kubernetes/manifests": NotCollected, "/etc/kubernetes/admin.conf": NotCollected, "/etc/kubernetes/pki/sa.pub": Absent, "/var/lib/etcd": NotCollected} {
		if _, err := n.Stat(p); ReasonOf(err) != want {
			t.Errorf("%s: %v, want %s", p, err, want)
		}
	}
	if s := open(t, one, one+"/", filepath.Join(one, "etc", "..")); len(s.Nodes) != 1 {
		t.Errorf("one directory named three times gives %d nodes", len(s.Nodes))
	}
}

// Nothing usable: one line that says what it is.
func TestUselessArchives(t *testing.T) {
	inner := write(t, map[string]string{"etc/kubernetes/kubelet.conf": "x"})
	zip := filepath.Join(t.TempDir(), "a.zip")
	if err := os.WriteFile(zip, []byte("PK\x03\x04 and so on"), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, p := range map[string]string{
		"all usable entries in the archive were rejected": packed(t, inner, "/"),
		"no node root":              packed(t, write(t, map[string]string{"a": "x", "b": "y"}), ""),
		"the zip file is truncated": zip,
	} {
		_, err := Open(t.Context(), []string{p}, Options{SpoolDir: t.TempDir()})
		var ie *InputError
		if !errors.As(err, &ie) || !strings.Contains(ie.What, want) || ie.Hint == "" {
			t.Errorf("want %q: %v", want, err)
		}
	}
}

// Files packed by name say nothing of those beside them; a directory packed as a
// whole does.
func TestFilesPackedByName(t *testing.T) {
	dir := write(t, map[string]string{"etc/kubernetes/kubelet.conf": "x", "etc/kubernetes/pki/ca.crt": "x"})
	some := open(t, packed(t, dir, "")).Nodes[0]
	if _, err := some.Stat("/etc/kubernetes/pki/sa.pub"); ReasonOf(err) != NotCollected {
		t.Errorf("beside a file packed by name: %v", err)
	}
	p := filepath.Join(t.TempDir(), "whole.tar")
	f, err := os.Create(p)
	if err != nil {
		t.Fatal(err)
	}
	w := tar.NewWriter(f)
	if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close(), f.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := open(t, p).Nodes[0].Stat("/etc/kubernetes/pki/sa.pub"); ReasonOf(err) != Absent {
		t.Errorf("in a directory packed as a whole: %v", err)
	}
}

// TestNodesOfLogs: under nodes/ a directory is a node, whatever little is in it.
func TestNodesOfLogs(t *testing.T) {
	const line = "2026-01-02 03:04:05.678901 I | etcdmain: x\n"
	s := open(t, write(t, map[string]string{"nodes/cp1/etc/kubernetes/manifests/etcd.yaml": "x", "nodes/cp2/etcd.log": line, "nodes/notes/x.md": "x", "etcdctl/member-list.txt": "x"}))
	var names []string
	for _, n := range s.Nodes {
		names = append(names, n.Name)
	}
	if got := strings.Join(names, " "); got != "cp1 cp2" {
		t.Errorf("nodes %q", got)
	}
}
