//go:build linux

package collect

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"coldplane/bundle/archive"
)

// What leads to "/" costs its own entry and nothing else, and is not taken for the
// place of something.
func TestLeadsToTheRoot(t *testing.T) {
	n := newTree(t)
	n.put("etc/kubernetes/manifests/etcd.yaml", "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command: [etcd]\n    args:\n    - --data-dir=/\n    - --client-ca-file=/\n  volumes:\n  - hostPath:\n      path: /\n")
	n.put("etc/systemd/system/kubelet.service", "[Service]\nEnvironmentFile=/\nExecStart=/usr/bin/kubelet --config=/ --kubeconfig=/ --pod-manifest-path=/\n")
	n.put("etc/hostname", "cp1\n")
	n.put("stray/file", "not ours\n")
	links := []string{"etc/kubernetes/manifests/x", "etc/kubernetes/x", "etc/kubernetes/pki", "etc/kubernetes/super-admin.conf", "etc/machine-id", "var/lib/kubelet/config.yaml"}
	for _, l := range links {
		p := filepath.Join(n.dir, l)
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink("/", p); err != nil {
			t.Fatal(err)
		}
	}
	var b bytes.Buffer
	if _, err := Run(t.Context(), &b, options(n.dir, t)); err != nil {
		t.Fatal(err)
	}
	stored, linked := []string{}, []string{}
	for _, e := range verified(t, b.Bytes()).Manifest.Entries {
		if e.Stored && !strings.HasPrefix(e.Path, "coldplane/") {
			stored = append(stored, e.Path)
		} else if e.Treatment == archive.LinkOnly {
			linked = append(linked, e.Path)
		}
		if strings.Contains(e.Path, "stray") {
			t.Errorf("%s was taken", e.Path)
		}
	}
	slices.Sort(stored)
	if want := []string{"etc/hostname", "etc/kubernetes/manifests/etcd.yaml", "etc/systemd/system/kubelet.service"}; !slices.Equal(stored, want) {
		t.Errorf("taken: %q, want %q", stored, want)
	}
	for _, l := range links {
		if l != "etc/kubernetes/pki" && !slices.Contains(linked, l) {
			t.Errorf("%s is not recorded as a link", l)
		}
	}
}

// A source that may read nothing has failed; that nothing is there is another answer.
func TestDeniedIsNotAbsent(t *testing.T) {
	n := newTree(t)
	n.put("etc/kubernetes/manifests/etcd.yaml", "kind: Pod\n")
	if err := os.Chmod(filepath.Join(n.dir, "etc/kubernetes/manifests"), 0); err != nil {
		t.Fatal(err)
	}
	defer os.Chmod(filepath.Join(n.dir, "etc/kubernetes/manifests"), 0o700) //nolint:errcheck // for the removal
	root, err := openRoot(n.dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.close()
	r := &run{o: options(n.dir, t).withDefaults(), root: root, scan: newScan(), paths: findWiring(root)}
	w, err := archive.NewWriter(&bytes.Buffer{}, archive.Header{BundleID: "id"}, archive.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		source source
		want   archive.Outcome
	}{{source{name: "manifests", run: r.manifests}, archive.Failure}, {source{name: "pki", run: r.pki}, archive.Missing}} {
		ask := c.source.run
		c.source.run = func(ctx context.Context, s *sink) error { // file access as another user is a matter of its thread
			runtime.LockOSThread() // which ends with the source
			if err := unix.Setfsuid(65534); err != nil && os.Geteuid() == 0 {
				return err
			}
			return ask(ctx, s)
		}
		res, err := r.one(t.Context(), t.Context(), &c.source).flush(w)
		if err != nil {
			t.Fatal(err)
		}
		if res.Outcome != c.want || c.want == archive.Failure && !strings.Contains(res.Error, "/etc/kubernetes/manifests: permission denied") {
			t.Errorf("%s: %s %q, want %s", c.source.name, res.Outcome, res.Error, c.want)
		}
	}
}

// The files of the control plane are taken from a directory full of others, and of
// these always the same.
func TestCrowdedDirectory(t *testing.T) {
	n := newTree(t)
	for i := range 30 {
		n.put(fmt.Sprintf("etc/kubernetes/manifests/a%02d.yaml", i), "kind: Pod\n")
	}
	n.put("etc/kubernetes/manifests/kube-scheduler.yaml", "kind: Pod\n")
	root, err := openRoot(n.dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.close()
	names, more, err := root.readdir("/etc/kubernetes/manifests", 3)
	if want := []string{"kube-scheduler.yaml", "a00.yaml", "a01.yaml"}; err != nil || !more || !slices.Equal(names, want) {
		t.Errorf("%q %v %v, want %q and more", names, more, err, want)
	}
}

// Nothing enters a bundle that a plan does not list with its treatment.
func TestPlanListsWhatIsTaken(t *testing.T) {
	n := newTree(t)
	n.full()
	o := options(n.dir, t)
	items, err := Plan(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	planned := map[string]string{}
	for _, it := range items {
		planned[entryPath(it.What)] = it.Treatment
	}
	var b bytes.Buffer
	if _, err := Run(t.Context(), &b, o); err != nil {
		t.Fatal(err)
	}
	for _, e := range verified(t, b.Bytes()).Manifest.Entries {
		if e.Stored && !strings.HasPrefix(e.Path, "coldplane/") && !strings.HasPrefix(e.Path, "journal/") && planned[e.Path] != string(e.Treatment) {
			t.Errorf("%s is %s, planned %q", e.Path, e.Treatment, planned[e.Path])
		}
	}
	if got := planned["etc/kubernetes/tokens.csv"]; got != string(archive.Dropped) {
		t.Errorf("tokens.csv is planned as %q", got)
	}
}
