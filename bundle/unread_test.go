package bundle

import (
	"path/filepath"
	"strings"
	"testing"
)

func unreadPaths(s *Set) string {
	var out []string
	for _, in := range s.Inputs {
		for _, u := range in.Unread() {
			out = append(out, u.Path)
		}
	}
	return strings.Join(out, " ")
}

func TestCleanedExports(t *testing.T) {
	const pod = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n"
	const podJSON = `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}`
	for _, c := range []struct {
		text   string
		pods   int
		unread string
	}{
		{"apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Pod\n  metadata:\n    name: a\nkind: List\n", 1, ""},
		{`{"apiVersion": "v1", "kind": "PodList", "items": [{"metadata": {"name": "a"}}]}`, 1, ""},
		{pod + "status:\n  phase: Running\n", 1, ""},
		{podJSON + `, "status": {"phase": "Running"}}`, 1, ""},
		{podJSON + `, "status": {"phase": "", "a": {}}}`, 0, "x.yaml"},
		{pod + "status:\n  loadBalancer: {}\n", 0, "x.yaml"},
		{pod + "  uid: b\n---\n" + strings.Replace(pod, "name: a", "name: b", 1) + "status: {}\n", 1, "x.yaml"},
	} {
		s, pods := open(t, fileOf(t, "x.yaml", c.text)), 0
		if e := s.Export(); e != nil {
			pods = len(e.Objects("pods", ""))
		}
		if got := unreadPaths(s); pods != c.pods || got != c.unread {
			t.Errorf("%s: %d pods, not read: %q", c.text, pods, got)
		}
	}
}

func TestFilesLeftOnANode(t *testing.T) {
	log := gzipped(etcdLine)
	s := open(t, write(t, map[string]string{"etc/kubernetes/a": "x", "root/a.txt.gz": log, "home/bob/b.gz": log, "opt/x/c.txt": etcdLine,
		"root/notes.txt": "hello", "root/.profile": "x", "opt/x/tool": "\x00"}))
	if got := len(s.Nodes[0].LooseLogs()); got != 3 {
		t.Errorf("%d logs", got)
	}
	for range s.Nodes[0].Saved() { // a search that finds nothing is no use
	}
	if got := unreadPaths(s); got != "home/bob/b.gz opt/x/c.txt root/a.txt.gz root/notes.txt" {
		t.Errorf("not read: %s", got)
	}
}

func TestWALGoesWithItsDatabase(t *testing.T) {
	const db, wal = "SQLite format 3\x00", "\x37\x7f\x06\x82\x00frames"
	for _, names := range [][2]string{{"s.db", "s.db-wal"}, {"s.db.gz", "s.db-wal.gz"}, {"s.db", "s.db-wal.gz"}, {"s.db.gz", "s.db-wal"}} {
		files := map[string]string{names[0]: db, names[1]: wal}
		for name, text := range files {
			if strings.HasSuffix(name, ".gz") {
				files[name] = gzipped(text)
			}
		}
		dir := write(t, files)
		a, b := filepath.Join(dir, names[0]), filepath.Join(dir, names[1])
		for _, paths := range [][]string{{dir}, {a}, {a, b}, {b, a}, {fileOf(t, "x.zip", zipped(t, files))}} {
			s := open(t, paths...)
			f, err := s.Nodes[0].Stat("/state.db-wal")
			if err != nil {
				t.Fatal(paths, err)
			}
			if got, _ := f.Bytes(100); string(got) != wal || len(s.Problems) > 0 || unreadPaths(s) != "" {
				t.Errorf("%v: %q, problems %v, not read %q", paths, got, s.Problems, unreadPaths(s))
			}
		}
	}
	s := open(t, write(t, map[string]string{"s.db": db, "s.db-wal.gz": gzipped("\x00other")}))
	if got := unreadPaths(s); got != "s.db-wal.gz" {
		t.Errorf("not read: %q", got)
	}
}
