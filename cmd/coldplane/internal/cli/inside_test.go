package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Nothing is written into an input, by whatever name it is called.
func TestOutputsStayOutOfInputs(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "node")
	manifest := filepath.Join(dir, "etc/kubernetes/manifests/etcd.yaml")
	if err := os.MkdirAll(filepath.Dir(manifest), 0o755); err != nil {
		t.Fatal(err)
	}
	const before = "apiVersion: v1\nkind: Pod\nmetadata: {name: etcd, namespace: kube-system}\nspec: {containers: [{name: etcd, image: x}]}\n"
	if err := os.WriteFile(manifest, []byte(before), 0o600); err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(filepath.Dir(dir), "link")
	if err := os.Symlink(dir, link); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"analyze", dir, "--out", manifest}, {"analyze", dir, "--report", "json=" + filepath.Join(link, "r.json")}, {"analyze", link, "--out", filepath.Join(dir, "new.txt")},
		{"certs", dir, "--out", filepath.Join(dir, "etc", "c.txt")}, {"diff", dir, dir, "--out", filepath.Join(dir, "d.txt")}, {"etcd", "status", dir, "--out", filepath.Join(dir, "s.txt")},
	} {
		code, _, errs := command(t, args...)
		if code != exitUsage || !strings.Contains(errs, "never modifies") || !strings.Contains(errs, "choose a location outside") {
			t.Errorf("%v: exit %d: %s", args, code, errs)
		}
	}
	if b, err := os.ReadFile(manifest); err != nil || string(b) != before {
		t.Errorf("the manifest is now %q (%v)", b, err)
	}
	n := 0
	_ = filepath.WalkDir(dir, func(string, os.DirEntry, error) error { n++; return nil })
	if n != 5 { // four directories and the file
		t.Errorf("%d files and directories in the input, want 5", n)
	}
	for _, c := range []struct {
		in, out string
		want    bool
	}{{"/", "/etc/kubernetes/x", true}, {"/", "/tmp/report.html", false}, {dir, dir + "-report.html", false}, {dir, dir, true}, {filepath.Dir(dir), manifest, true}} {
		if got := writesInto(c.in, c.out); got != c.want {
			t.Errorf("writesInto(%s, %s) = %v", c.in, c.out, got)
		}
	}
}
