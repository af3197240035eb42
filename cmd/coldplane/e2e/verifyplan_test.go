package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

func TestVerifyPrintsARollBack(t *testing.T) {
	dir := t.TempDir()
	snapshot := filepath.Join(dir, "rollback.db")
	if err := storetest.Write(snapshot, "trailer\nput /registry/namespaces/shop x\n"); err != nil {
		t.Fatal(err)
	}
	var nodes []string
	for _, name := range []string{"cp1", "cp2", "cp3"} {
		root := filepath.Join(dir, name)
		if err := os.Mkdir(root, 0o700); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.CommandContext(t.Context(), "tar", "-C", root, "--exclude", "coldplane", "-xf", "../../../testdata/corpus/untouched-three/"+name+".tar.zst").CombinedOutput(); err != nil {
			testenv.Missing(t, "needs tar with zstd: %s", out)
		}
		// A bundle has its links in the index, which is left out here.
		issued, _ := filepath.Glob(filepath.Join(root, "var/lib/kubelet/pki/kubelet-client-*.pem"))
		if err := os.Symlink(filepath.Base(issued[0]), filepath.Join(root, "var/lib/kubelet/pki/kubelet-client-current.pem")); err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, root)
	}
	expect := func(cluster []string, wantCode int, want string) {
		t.Helper()
		code, out, errs := command(t, "verify", snapshot, "--cluster", strings.Join(cluster, ","))
		if code != wantCode || !regexp.MustCompile("(?s)"+want).MatchString(out+errs) {
			t.Errorf("want exit %d and %q, got %d:\n%s%s", wantCode, want, code, out, errs)
		}
	}
	list := func(node string) {
		t.Helper()
		listed := `[{"path":"` + snapshot + `","size":8224,"modTime":"2026-05-03T00:00:00Z","sealed":true}]`
		if err := os.WriteFile(filepath.Join(node, "host/backups.json"), []byte(listed), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	expect(nodes, exitUsage, "no bundle lists")
	list(nodes[1])
	expect(nodes, 0, `Warning: Every change.*# 3\. On cp3: Check the preconditions.*# 4\. On cp2: Restore .*snapshot restore \S+/rollback\.db .*--bump-revision.*On cp1: Stop.*member add cp1 .*member add cp3 `)
	_, plan, _ := command(t, "verify", snapshot, "--cluster", strings.Join(nodes, ","))
	beforeStop, _, _ := strings.Cut(plan, ": Stop etcd")
	guard := regexp.MustCompile(`(?s)\{ ! coldplane verify .*?\}`).FindString(beforeStop)
	for alarm, want := range map[string]string{"": "", "alarm NOSPACE 1\n": "stopped", "alarm CORRUPT 1\n": "stopped"} {
		if err := storetest.Write(snapshot, "trailer\nput /registry/namespaces/shop x\n"+alarm); err != nil {
			t.Fatal(err)
		}
		out, err := exec.CommandContext(t.Context(), "bash", "-c", `coldplane() { "$0" "$@"; }; fail() { printf stopped >&2; }; `+guard+" >/dev/null", clitest.Program(t)).CombinedOutput()
		if err != nil || string(out) != want {
			t.Errorf("%s with %q: %q, %v", guard, alarm, out, err)
		}
	}
	script := filepath.Join(t.TempDir(), "recover.sh")
	for _, want := range []int{exitOK, exitIncomplete} { // the second run, on a cut file, leaves the script alone
		code, _, errs := command(t, "verify", snapshot, "--cluster", strings.Join(nodes, ","), "-o", "script", "--out", script)
		if code != want || !strings.Contains(string(readFile(t, script)), "member add cp3") {
			t.Errorf("exit %d: %s", code, errs)
		}
		if err := os.Truncate(snapshot, 3*4096); err != nil {
			t.Fatal(err)
		}
	}
	if err := storetest.Write(snapshot, "trailer\nput /registry/namespaces/shop x\n"); err != nil {
		t.Fatal(err)
	}
	expect(nodes[:2], exitUsage, "needs the bundles of cp3")
	list(nodes[0])
	expect(nodes, exitUsage, "cp1 and cp2 both have")
}

func TestVerifyGoesOnAfterAFileThatIsNoSnapshot(t *testing.T) {
	snapshot := filepath.Join(t.TempDir(), "a.db")
	if err := storetest.Write(snapshot, "trailer\nput /registry/namespaces/shop x\nalarm CORRUPT 1\n"); err != nil {
		t.Fatal(err)
	}
	code, out, errs := command(t, "verify", corpusDir+"/README.md", snapshot)
	if code != exitUsage || !strings.Contains(errs, "neither a bundle") || !strings.Contains(out, "a.db: intact") || !strings.Contains(out, "may hold the wrong data") {
		t.Errorf("exit %d:\n%s%s", code, out, errs)
	}
}
