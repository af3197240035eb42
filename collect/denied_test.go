//go:build linux

package collect

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"coldplane/bundle/archive"
	"coldplane/internal/tools/testenv"
)

// Files and directories that may not be read are noted one by one; what lies
// beside them is taken. File access as another user is a matter of this thread.
func TestDeniedFiles(t *testing.T) {
	n := newTree(t)
	const dir = "etc/kubernetes/manifests/"
	n.put(dir+"a.yaml", "kind: Pod\n")
	n.put(dir+"denied.yaml", "kind: Pod\n")
	n.put(dir+"z.yaml", "kind: Pod\n")
	n.put("etc/kubernetes/pki/etcd/ca.key", n.key("a key"))
	n.put("etc/kubernetes/pki/ca.crt", "not readable as PEM\n")
	for p, mode := range map[string]os.FileMode{dir + "a.yaml": 0o644, dir + "z.yaml": 0o644, dir + "denied.yaml": 0, "etc/kubernetes/pki/ca.crt": 0o644, "etc/kubernetes/pki/etcd": 0} {
		if err := os.Chmod(filepath.Join(n.dir, p), mode); err != nil {
			t.Fatal(err)
		}
	}
	defer os.Chmod(filepath.Join(n.dir, "etc/kubernetes/pki/etcd"), 0o700) //nolint:errcheck // for the removal
	root, err := openRoot(n.dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.close()
	r := &run{o: options(n.dir, t).withDefaults(), root: root, scan: newScan(), paths: findWiring(root)}
	k := &sink{run: r, src: &source{name: "manifests"}, spool: &spoolFile{dir: t.TempDir(), room: r.o.Room}, absent: map[string]bool{}, dirs: map[string]bool{}, capsHit: map[string]bool{}}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if os.Geteuid() == 0 {
		if err := unix.Setfsuid(65534); err != nil {
			testenv.Missing(t, "cannot become another user: %v", err)
		}
		defer unix.Setfsuid(0) //nolint:errcheck // back to what it was
	}
	if err := r.manifests(t.Context(), k); err != nil {
		t.Fatal(err)
	}
	if err := r.pki(t.Context(), k); err != nil {
		t.Fatal(err)
	}
	got := map[string]archive.Entry{}
	stored := map[string]bool{}
	for _, s := range k.staged {
		got[s.entry.Path] = s.entry
		stored[s.entry.Path] = !s.record
	}
	for p, want := range map[string]bool{dir + "a.yaml": true, dir + "z.yaml": true, dir + "denied.yaml": false, "etc/kubernetes/pki/ca.crt": true} {
		if stored[p] != want {
			t.Errorf("%s: taken %v, want %v: %+v", p, stored[p], want, got[p])
		}
	}
	if e := got[dir+"denied.yaml"]; e.Treatment != archive.Failed || !strings.Contains(e.Error, "permission denied") {
		t.Errorf("denied.yaml: %+v", e)
	}
	if notes := strings.Join(k.res.Notes, "\n"); k.failed < 2 || !strings.Contains(notes, "/etc/kubernetes/pki/etcd: permission denied") {
		t.Errorf("%d failures noted: %s", k.failed, notes)
	}
	if k.dirs["/etc/kubernetes/pki/etcd"] {
		t.Error("a directory that could not be listed counts as complete")
	}
}
