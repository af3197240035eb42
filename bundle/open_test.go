package bundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
)

// write makes files below a new directory; a name ending in "/" is a
// directory, a content beginning with "->" a symbolic link.
func write(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range sortedKeys(files) {
		p := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		c := files[name]
		var err error
		switch {
		case name[len(name)-1] == '/':
			err = os.MkdirAll(p, 0o755)
		case len(c) > 2 && c[:2] == "->":
			err = os.Symlink(c[2:], p)
		default:
			err = os.WriteFile(p, []byte(c), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func open(t *testing.T, paths ...string) *Set {
	t.Helper()
	s, err := Open(t.Context(), paths, Options{Digest: true, SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func TestAbsentAndNotCollected(t *testing.T) {
	dir := write(t, map[string]string{
		"etc/kubernetes/manifests/etcd.yaml": "    - --name=cp1\n",
		"etc/kubernetes/pki/ca.crt":          "x",
		"etc/kubernetes/link":                "->/etc/kubernetes/pki/ca.crt",
		"etc/kubernetes/out":                 "->../../../../../../etc/passwd",
		"etc/kubernetes/loop":                "->loop",
	})
	s := open(t, dir)
	if len(s.Nodes) != 1 || s.Nodes[0].Name != "cp1" {
		t.Fatalf("nodes = %v", s.Nodes)
	}
	n := s.Nodes[0]
	for p, want := range map[string]Reason{
		"/etc/kubernetes/pki/ca.crt":            "",
		"/etc/kubernetes/link":                  "",
		"/etc/kubernetes/pki/sa.pub":            Absent,
		"/etc/kubernetes/manifests/sched.yaml":  Absent,
		"/etc/kubernetes/pki/etcd/ca.crt":       NotCollected,
		"/var/lib/etcd/member":                  NotCollected,
		"/var/lib/kubelet":                      NotCollected,
		"/kubeadm-config.yaml":                  NotCollected,
		"/etc/kubernetes/out":                   NotCollected, // stays inside: /etc/passwd of the node
		"/etc/kubernetes/loop":                  Absent,
		"/etc/kubernetes/pki/ca.crt/below-file": Absent,
	} {
		_, err := n.Stat(p)
		if got := ReasonOf(err); got != want {
			t.Errorf("%s: %q (%v), want %q", p, got, err, want)
		}
	}
	if f, err := n.Stat("/etc/kubernetes/link"); err != nil || f.Resolved != "/etc/kubernetes/pki/ca.crt" {
		t.Errorf("link resolved to %v, %v", f, err)
	}
	if got := len(n.Glob("/etc/kubernetes/*/*.crt")); got != 1 {
		t.Errorf("glob found %d files", got)
	}
	f, _ := n.Stat("/etc/kubernetes/manifests")
	if _, err := f.Bytes(10); ReasonOf(err) != NotRegular {
		t.Errorf("directory read as a file: %v", err)
	}
}

func tarball(t testing.TB, hs []tar.Header, bodies ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for i := range hs {
		h := hs[i]
		if h.Mode == 0 {
			h.Mode = 0o644
		}
		body := ""
		if i < len(bodies) {
			body = bodies[i]
			h.Size = int64(len(body))
		}
		if err := w.WriteHeader(&h); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write([]byte(body)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestHostileTar(t *testing.T) {
	data := tarball(t, []tar.Header{
		{Name: "./etc/kubernetes/manifests/etcd.yaml"},
		{Name: "etc/kubernetes/manifests/etcd.yaml"},
		{Name: "../../etc/cron.d/x"},
		{Name: "/etc/shadow"},
		{Name: "etc/kubernetes/a\\b"},
		{Name: "etc/kubernetes/hard", Typeflag: tar.TypeLink, Linkname: "/etc/shadow"},
		{Name: "etc/kubernetes/fifo", Typeflag: tar.TypeFifo},
		{Name: "etc/kubernetes/manifests/etcd.yaml/below"},
	}, "first", "second", "x", "x", "x", "", "", "x")
	p := filepath.Join(t.TempDir(), "cp1.tar")
	if err := os.WriteFile(p, data, 0o600); err != nil {
		t.Fatal(err)
	}
	s := open(t, p)
	in := s.Inputs[0]
	if len(in.Refusals) != 7 {
		t.Errorf("%d refusals: %v", len(in.Refusals), in.Refusals)
	}
	f, err := s.Nodes[0].Stat("/etc/kubernetes/manifests/etcd.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if b, err := f.Bytes(100); err != nil || string(b) != "first" {
		t.Errorf("content %q, %v", b, err)
	}
	if _, err := s.Nodes[0].Stat("/etc/kubernetes/hard"); ReasonOf(err) != Refused {
		t.Errorf("hard link: %v", err)
	}
	s.WaitDigests()
	if in.SHA256 == "" {
		t.Error("no digest")
	}
}

func TestTruncatedArchiveKeepsWhatItHas(t *testing.T) {
	var b bytes.Buffer
	w, _ := zstd.NewWriter(&b)
	big := bytes.Repeat([]byte{1, 2, 3, 4, 5, 6, 7}, 1<<20)
	w.Write(tarball(t, []tar.Header{{Name: "etc/kubernetes/a"}, {Name: "var/lib/etcd/member/snap/db"}}, "small", string(big)))
	w.Close()
	p := filepath.Join(t.TempDir(), "x.tar.zst")
	os.WriteFile(p, b.Bytes()[:b.Len()/2], 0o600)
	s := open(t, p)
	if s.Inputs[0].State != "damaged" {
		t.Errorf("state %q", s.Inputs[0].State)
	}
	if _, err := s.Nodes[0].Stat("/etc/kubernetes/a"); err != nil {
		t.Error(err)
	}
}

func TestInputErrors(t *testing.T) {
	dir := t.TempDir()
	mk := func(name, body string) string {
		p := filepath.Join(dir, name)
		os.MkdirAll(filepath.Dir(p), 0o755)
		os.WriteFile(p, []byte(body), 0o644)
		return p
	}
	os.Mkdir(filepath.Join(dir, "empty"), 0o755)
	for name, p := range map[string]string{
		"missing": filepath.Join(dir, "nothing"), "empty dir": filepath.Join(dir, "empty"), "empty file": mk("zero.db", ""),
		"no root": filepath.Dir(mk("stuff/readme", "x")), "cut gzip": mk("g.tgz", "\x1f\x8b\x08"),
		"binary": mk("bin", "\x00\x01\x02\x03"),
	} {
		_, err := Open(context.Background(), []string{p}, Options{})
		var ie *InputError
		if !errors.As(err, &ie) || ie.Hint == "" {
			t.Errorf("%s: %v", name, err)
		}
	}
	good := write(t, map[string]string{"etc/kubernetes/manifests/x": ""})
	s := open(t, good, filepath.Join(dir, "zero.db"))
	if len(s.Problems) != 1 {
		t.Errorf("problems: %v", s.Problems)
	}
}

func TestSparseMemberTakesNoRoom(t *testing.T) {
	x := &spool{dir: t.TempDir(), limit: 1 << 20}
	c, err := x.write(bytes.NewReader(append(make([]byte, 8<<20), 7)), 8<<20+1, make([]byte, spoolBlock))
	if err != nil {
		t.Fatal(err)
	}
	r, _ := c.open()
	b := make([]byte, 1)
	if _, err := r.ReadAt(b, 8<<20); err != nil || b[0] != 7 {
		t.Errorf("%v %v", b, err)
	}
	if x.used > spoolBlock {
		t.Errorf("%d bytes used", x.used)
	}
	x.close()
}

func TestOpenTimeLimit(t *testing.T) {
	p := filepath.Join(t.TempDir(), "x.tar")
	os.WriteFile(p, tarball(t, []tar.Header{{Name: "etc/kubernetes/a"}}, "x"), 0o600)
	_, err := Open(t.Context(), []string{p}, Options{Limits: Limits{OpenTime: time.Nanosecond}})
	if err == nil {
		t.Error("no error past the time limit")
	}
}

// What an archive held behind its damage is not known to be absent.
func TestNothingIsAbsentBehindDamage(t *testing.T) {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	w := tar.NewWriter(z)
	if err := w.WriteHeader(&tar.Header{Name: "etc/kubernetes/manifests/", Mode: 0o700, Typeflag: tar.TypeDir}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"etc/kubernetes/manifests/etcd.yaml", "etc/kubernetes/manifests/kube-apiserver.yaml"} {
		text := make([]byte, 40<<10)
		_, _ = rand.Read(text)
		if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(text))}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(text); err != nil {
			t.Fatal(err)
		}
	}
	w.Close()
	z.Close()
	for cut, want := range map[int]Reason{0: Absent, b.Len() / 4 * 3: NotCollected} {
		data := b.Bytes()
		if cut > 0 {
			data = data[:cut]
		}
		name := filepath.Join(t.TempDir(), "node.tar.gz")
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := Open(t.Context(), []string{name}, Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		_, err = s.Nodes[0].Stat("/etc/kubernetes/manifests/kube-scheduler.yaml")
		if got := ReasonOf(err); got != want {
			t.Errorf("cut at %d (%s): %s, want %s", cut, s.Inputs[0].State, got, want)
		}
	}
}

// The last file of a cut archive is there in part. As a whole it is Truncated,
// so that nobody takes the archive's end for damage on the node.
func TestFileCutByItsArchive(t *testing.T) {
	big := make([]byte, 3<<20)
	_, _ = rand.Read(big)
	var plain bytes.Buffer
	w := tar.NewWriter(&plain)
	for _, f := range []struct {
		name string
		body []byte
	}{{"etc/kubernetes/admin.conf", []byte("whole")}, {"var/lib/etcd/member/snap/db", big}} {
		if err := w.WriteHeader(&tar.Header{Name: f.name, Size: int64(len(f.body)), Mode: 0o600, Typeflag: tar.TypeReg}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(f.body); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(plain.Bytes())
	z.Close()
	for name, b := range map[string][]byte{"node.tar": plain.Bytes(), "node.tar.gz": packed.Bytes()} {
		p := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(p, b[:len(b)/2], 0o600); err != nil {
			t.Fatal(err)
		}
		s := open(t, p)
		n := s.Nodes[0]
		if s.Inputs[0].State != "damaged" {
			t.Errorf("%s: state %s", name, s.Inputs[0].State)
		}
		if f, err := n.Stat("/etc/kubernetes/admin.conf"); err != nil || f.Cut != "" {
			t.Errorf("%s: what lies before the cut: %v, %v", name, f, err)
		}
		f, err := n.Stat("/var/lib/etcd/member/snap/db")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.Open(); ReasonOf(err) != Truncated {
			t.Errorf("%s: the cut file opens with %v", name, err)
		}
		c, err := f.OpenPart()
		if err != nil {
			t.Fatal(err)
		}
		got := make([]byte, 1<<20)
		if _, err := c.ReadAt(got, 0); err != nil || !bytes.Equal(got, big[:1<<20]) {
			t.Errorf("%s: its beginning is lost: %v", name, err)
		}
		c.Close()
	}
}

// Whatever stands behind the end of an archive was not read, and that is said.
func TestJoinedArchives(t *testing.T) {
	one := tarball(t, []tar.Header{{Name: "etc/kubernetes/manifests/etcd.yaml"}}, "x")
	for what, behind := range map[string][]byte{"nothing": nil, "zeros": make([]byte, 9000), "a second archive": one, "text": []byte("more")} {
		p := filepath.Join(t.TempDir(), "cp1.tar")
		if err := os.WriteFile(p, append(bytes.Clone(one), behind...), 0o600); err != nil {
			t.Fatal(err)
		}
		want := "read"
		if what == "a second archive" || what == "text" {
			want = "damaged"
		}
		if in := open(t, p).Inputs[0]; in.State != want {
			t.Errorf("%s behind it: %s %s, want %s", what, in.State, in.Detail, want)
		}
	}
}

// A bundle that is given twice, as a copy or by two names, is one node.
func TestSameBundleTwice(t *testing.T) {
	golden := "../testdata/golden/bundle-1.tar.zst"
	b, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	p := filepath.Join(t.TempDir(), "copy.tar.zst")
	if err := os.WriteFile(p, b, 0o600); err != nil {
		t.Fatal(err)
	}
	s := open(t, golden, p, golden, p)
	if len(s.Nodes) != 1 || len(s.Inputs) != 2 || s.Inputs[1].Detail == "" {
		t.Errorf("%d nodes of %d inputs", len(s.Nodes), len(s.Inputs))
	}
}

// Files of one name from several machines are several machines.
func TestSameNameIsNotSameNode(t *testing.T) {
	db := string(make([]byte, 16)) + "\xed\xda\x0c\xed" + string(make([]byte, 8192))
	dir := write(t, map[string]string{"cp1/var/lib/etcd/member/snap/db": db, "cp2/var/lib/etcd/member/snap/db": db + db, "mon/snapshot.db": db, "tue/x/snapshot.db": db})
	for _, c := range []struct{ paths, names []string }{
		{[]string{"cp1/var/lib/etcd", "cp2/var/lib/etcd"}, []string{"cp1", "cp2"}},
		{[]string{"cp1/var/lib/etcd/member/snap/db", "cp2/var/lib/etcd/member/snap/db"}, []string{"cp1", "cp2"}},
		{[]string{"mon/snapshot.db", "tue/x/snapshot.db"}, []string{"mon", "tue-x"}},
		{[]string{"mon", "tue/x"}, []string{"mon", "tue-x"}},
		{[]string{"cp1/var/lib/etcd", "mon/snapshot.db"}, []string{"etcd", "snapshot"}},
	} {
		for i := range c.paths {
			c.paths[i] = filepath.Join(dir, c.paths[i])
		}
		s := open(t, c.paths...)
		var got []string
		for i, n := range s.Nodes {
			got = append(got, n.Name)
			if s.Inputs[i].Node != n.Name {
				t.Errorf("input %s is of node %q, not %q", s.Inputs[i].Path, s.Inputs[i].Node, n.Name)
			}
		}
		if !slices.Equal(got, c.names) {
			t.Errorf("%v: nodes %q, want %q", c.paths, got, c.names)
		}
	}
}

// Of a part of the nodes, files that lie beside other nodes only are not given.
func TestSetOfSomeNodes(t *testing.T) {
	a := write(t, map[string]string{"nodes/a1/etc/kubernetes/manifests/etcd.yaml": "{}", "etcdctl/member-list.txt": "of a"})
	b := write(t, map[string]string{"nodes/b1/etc/kubernetes/manifests/etcd.yaml": "{}", "etcdctl/alarm-list.txt": "of b"})
	s := open(t, a, b)
	for name, want := range map[string][2]bool{"a1": {true, false}, "b1": {false, true}} {
		part := s.Of([]*Node{s.Node(name)})
		for i, file := range []string{"/etcdctl/member-list.txt", "/etcdctl/alarm-list.txt"} {
			if got := len(part.Shared.Glob(file)) > 0; got != want[i] {
				t.Errorf("%s beside %s: %v, want %v", file, name, got, want[i])
			}
		}
	}
}

// TestLinkToDirectoryByDots: such a link is the directory it names, and opening it ends.
func TestLinkToDirectoryByDots(t *testing.T) {
	for target, want := range map[string]string{".": "/etc/kubernetes", "..": "/etc", "./": "/etc/kubernetes", "../..": "/"} {
		p := filepath.Join(t.TempDir(), "node.tar")
		if err := os.WriteFile(p, listed([]byte("etc/kubernetes/manifests/etcd.yaml\netc/kubernetes/admin.conf>"+target)), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := open(t, p).Nodes[0].Stat("/etc/kubernetes/admin.conf")
		if err != nil || !f.Mode.IsDir() || f.Resolved != want {
			t.Fatalf("%s: %+v, %v", target, f, err)
		}
		if _, err := f.Open(); ReasonOf(err) != NotRegular {
			t.Errorf("%s: %v", target, err)
		}
	}
}
