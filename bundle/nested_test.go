package bundle

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var boltFile = string(make([]byte, 16)) + "\xed\xda\x0c\xed" + string(make([]byte, 8172))

const etcdLine = "2026-01-02 03:04:05.678901 I | etcdmain: x\n"

func gzipped(s string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(s))
	_ = w.Close()
	return b.String()
}

func zipped(t *testing.T, files map[string]string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range sortedKeys(files) {
		w, err := z.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = io.WriteString(w, files[name])
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func tarred(t *testing.T, files map[string]string) string {
	var hs []tar.Header
	var bodies []string
	for _, name := range sortedKeys(files) {
		hs, bodies = append(hs, tar.Header{Name: name}), append(bodies, files[name])
	}
	return string(tarball(t, hs, bodies...))
}

func fileOf(t *testing.T, name, content string) string {
	return filepath.Join(write(t, map[string]string{name: content}), name)
}

// contents lists every file of every node, and what is not read whatever the analysis does.
func contents(s *Set) string {
	var out []string
	var list func(n *Node, dir string)
	list = func(n *Node, dir string) {
		files, _ := n.ReadDir(dir)
		for _, f := range files {
			if f.Mode.IsDir() {
				list(n, f.Origin)
			} else if _, err := f.Bytes(1 << 20); err == nil {
				out = append(out, n.Name+":"+f.Origin)
			}
		}
	}
	for _, n := range s.All() {
		list(n, "/")
	}
	for _, in := range s.Inputs {
		for _, u := range in.Unread() {
			out = append(out, "unread:"+filepath.Base(u.Path))
		}
	}
	return strings.Join(out, " ")
}

func TestDirectoryAndArchivesAgree(t *testing.T) {
	root := map[string]string{"etc/kubernetes/kubelet.conf": "system:node:cp1"}
	const conf = "cp1:/etc/kubernetes/kubelet.conf"
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"litter":           {map[string]string{"etc/kubernetes/a": "x", "etc/kubernetes/._a": "x", "__MACOSX/b": "x", ".DS_Store": "x"}, "case:/etc/kubernetes/a"},
		"snapshot":         {map[string]string{"backups/monday.gz": gzipped(boltFile)}, "monday:/monday.db"},
		"nested root":      {map[string]string{"a/b/n.tgz": gzipped(tarred(t, root)), "etcd.log": etcdLine}, conf + " cp1:/etcd.log"},
		"data directories": {map[string]string{"m1/member/snap/db": boltFile, "m2/member/snap/db": boltFile}, "m1:/member/snap/db m2:/member/snap/db"},
		"snapshot in a root": {map[string]string{"etc/kubernetes/kubelet.conf": "system:node:cp1", "s.db.gz": gzipped(boltFile)},
			conf + " cp1:/etcd/s.db cp1:/s.db.gz"},
		"zip of a node": {map[string]string{"yamls/cluster/v1/nodes.yaml": "x", "nodes/n1.zip": zipped(t, map[string]string{"n1/logs/etcd.log": etcdLine})}, "n1:/logs/etcd.log"},
		"SQLite":        {map[string]string{"k3s.db": "SQLite format 3\x00", "k3s.db-wal": "\x00"}, "k3s:/state.db k3s:/state.db-wal"},
		"unread": {map[string]string{"cp1/etc/kubernetes/kubelet.conf": "system:node:cp1", "screen.png": "\x89PNG\x00", "cut.tgz": "\x1f\x8b\x08", "README": "x", "old/notes.doc": "text"},
			conf + " unread:cut.tgz unread:notes.doc unread:screen.png"},
		"deep certificate": {map[string]string{"a/b/c/ca.crt": "x", "a/d/e/f/ca.crt": "x", "z": "\x00"},
			"case:/a/b/c/ca.crt case:/a/d/e/f/ca.crt case:/etc/kubernetes/pki/ca.crt case:/z unread:z"},
	} {
		wrapped, windows := map[string]string{}, map[string]string{}
		for f, s := range c.files {
			wrapped["case/"+f], windows[strings.ReplaceAll("case/"+f, "/", `\`)] = s, s
		}
		for form, p := range map[string]string{
			"directory":   filepath.Join(write(t, wrapped), "case"),
			"tar":         fileOf(t, "x.tar", tarred(t, wrapped)),
			"tar.gz.gz":   fileOf(t, "x.tar.gz.gz", gzipped(gzipped(tarred(t, wrapped)))),
			"zip":         fileOf(t, "case.zip", zipped(t, c.files)),
			"Windows zip": fileOf(t, "x.zip", zipped(t, windows)),
		} {
			if got := contents(open(t, p)); got != c.want {
				t.Errorf("%s, %s:\n got %s\nwant %s", name, form, got, c.want)
			}
		}
	}
}

func TestNestingDepth(t *testing.T) {
	data := tarred(t, map[string]string{"etc/kubernetes/a": "x"})
	for depth := 2; depth <= maxNesting+1; depth++ {
		data = zipped(t, map[string]string{"inner": data})
		s, err := Open(t.Context(), []string{fileOf(t, "x.zip", data)}, Options{SpoolDir: t.TempDir()})
		if deep := depth > maxNesting; deep != (err != nil) || deep && !strings.Contains(err.Error(), "nested more than 4 deep") {
			t.Errorf("depth %d: %v", depth, err)
		}
		if err == nil {
			s.Close()
		}
	}
}

func TestNestedArchivesShareLimits(t *testing.T) {
	files := map[string]string{}
	for i := range 8 {
		files[fmt.Sprintf("cp%d.zip", i)] = zipped(t, map[string]string{"etc/kubernetes/a": strings.Repeat("x", 300<<10)})
	}
	s, err := Open(t.Context(), []string{fileOf(t, "x.zip", zipped(t, files))}, Options{SpoolDir: t.TempDir(), Limits: Limits{TotalBytes: 1 << 20}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	unread := s.Inputs[len(s.Inputs)-1].Unread()
	if len(s.Nodes) != 3 || len(unread) != 5 || !strings.Contains(unread[0].Why, "limit archive-bytes") {
		t.Errorf("nodes %s, unread %v", nodesOf(s), unread)
	}
}

func TestZipThatLies(t *testing.T) {
	for want, size := range map[string]uint64{"limit archive-bytes": 1 << 50, "zip bomb": 1 << 30, "cannot be decompressed": 3} {
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		w, _ := z.CreateRaw(&zip.FileHeader{Name: "etc/kubernetes/a", CompressedSize64: 5, UncompressedSize64: size})
		_, _ = io.WriteString(w, "12345")
		_ = z.Close()
		s, err := Open(t.Context(), []string{fileOf(t, "x.zip", b.String())}, Options{SpoolDir: t.TempDir()})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(s.Inputs[0].Refusals)
			s.Close()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%d bytes declared: %s", size, got)
		}
	}
}

func TestBackupsInSystemDirectories(t *testing.T) {
	s := open(t, write(t, map[string]string{"etc/kubernetes/a": "x", "var/backups/etcd/a/old.db": boltFile, "var/backups/new.db.gz": gzipped(boltFile)}))
	var got []string
	for _, f := range s.Nodes[0].Backups() {
		got = append(got, f.Origin)
	}
	if slices.Sort(got); len(s.Nodes) != 1 || !slices.Equal(got, []string{"/var/backups/etcd/a/old.db", "/var/backups/new.db"}) {
		t.Errorf("%d nodes, backups %v", len(s.Nodes), got)
	}
}

func TestJournalsOfAMustGather(t *testing.T) {
	s := open(t, write(t, map[string]string{
		"cluster-scoped-resources/core/nodes/m1.yaml":   "apiVersion: v1\nkind: Node\nmetadata: {name: m1, uid: u}\n",
		"host_service_logs/masters/kubelet_service.log": "Aug 03 09:10:29.000000 m1 hyperkube[1]: a\nAug 03 09:10:30.000000 m2 hyperkube[1]: b\n",
	}))
	if len(s.Nodes) != 2 || len(s.Nodes[0].LooseLogs()) != 1 || len(s.Nodes[1].LooseLogs()) != 1 {
		t.Errorf("nodes: %v", s.Nodes)
	}
}

func TestUnreadUntilUsed(t *testing.T) {
	s := open(t, write(t, map[string]string{"etc/kubernetes/a": "x", "extra.yaml": "a: b", "var/backups/old.db": boltFile}))
	f, err := s.Nodes[0].Stat("/extra.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if c, err := f.Peek(); err == nil {
		c.Close()
	}
	if got := s.Inputs[0].Unread(); len(got) != 2 {
		t.Errorf("before: %v", got)
	}
	_, _ = f.Bytes(100)
	if got := s.Inputs[0].Unread(); len(got) != 1 || got[0].Path != "var/backups/old.db" {
		t.Errorf("after: %v", got)
	}
}

func TestLogOfSeveralWriters(t *testing.T) {
	line := func(host, clock string) string {
		return "Jan 02 " + clock + " " + host + " kubelet[1]: of " + host + "\n"
	}
	const dump = "{\n    \"kind\": \"NodeList\",\n    \"items\": []\n}\n==== START logs for container etcd of pod kube-system/etcd-cp1 ====\n" + etcdLine +
		"==== END logs for container etcd of pod kube-system/etcd-cp1 ====\n==== START logs for container app of pod default/app ====\nother\n"
	for _, c := range []struct {
		text string
		want []string
	}{
		{line("cp1", "03:00:00") + "  more\n" + line("cp2", "03:00:01"), []string{line("cp1", "03:00:00") + "  more\n\n", "\n\n" + line("cp2", "03:00:01")}},
		{line("b", "03:00:05") + line("a", "03:00:01"), []string{"\n" + line("a", "03:00:01"), line("b", "03:00:05") + "\n"}},
		{line("ubuntu", "03:00:00") + line("cp1", "03:00:01"), []string{line("ubuntu", "03:00:00") + line("cp1", "03:00:01")}}, // renamed
		{dump, []string{"\n\n\n\n\n" + etcdLine + "\n\n\n"}},
	} {
		p := fileOf(t, "all.txt", c.text)
		for _, in := range []string{p, filepath.Dir(p)} {
			var got []string
			for _, n := range open(t, in).Nodes {
				f := append(n.LooseLogs(), n.Glob("/crictl/logs/*")...)[0]
				b, _ := f.Bytes(1 << 20)
				r, done := f.Part.Select(bytes.NewReader(b))
				b, _ = io.ReadAll(r)
				done()
				got = append(got, string(b))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%q: %q", c.text, got)
			}
		}
	}
}

// What a paste did is undone, except in a node's own directories: there it is the fault.
func TestPastedText(t *testing.T) {
	const pasted = "Here it is:\n```yaml\na:\u00a0b\nc:\u00a0d\ne:\u00a0f\n```\n"
	n := open(t, write(t, map[string]string{"kubeadm-config.yaml": pasted, "etc/kubernetes/manifests/x.yaml": pasted})).Nodes[0]
	for p, want := range map[string]string{"/kubeadm-config.yaml": "\n\na: b\nc: d\ne: f\n\n", "/etc/kubernetes/manifests/x.yaml": pasted} {
		f, _ := n.Stat(p)
		if b, err := f.Bytes(100); err != nil || string(b) != want {
			t.Errorf("%s: %q, %v", p, b, err)
		}
	}
}
