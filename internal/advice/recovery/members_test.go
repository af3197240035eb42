package recovery_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// expectAdvice checks a report's plan, "" for none, and its steps as "NODE: TEXT COMMAND".
func expectAdvice(t *testing.T, r *report.Report, plan, want, not string) {
	t.Helper()
	var got, steps string
	if r.Recovery != nil {
		got = r.Recovery.Plan
	}
	for _, s := range r.Verdict.Do {
		steps += s.Node + ": " + s.Text + " " + s.Command + "\n"
	}
	if got != plan || !regexp.MustCompile("(?s)"+want).MatchString(steps) || not != "" && regexp.MustCompile(not).MatchString(steps) {
		t.Errorf("want the plan %q with %q and without %q, got %q:\n%s", plan, want, not, got, steps)
	}
}

func TestMemberPlans(t *testing.T) {
	for _, c := range []struct{ input, plan, want, not string }{
		{"member-initial-cluster/cp?", "join-member", `^cp3: .*--initial-cluster=cp1=\S+,cp2=\S+,cp3=`, `member (remove|add)`},
		{"member-initial-cluster/cp[12]", "", `^: Collect cp3 .*coldplane collect`, ""},
		{"member-initial-cluster/cp3", "", `^: Collect .* member list`, ""},
		{"member-wiped-first/cp1", "", `^: Collect every node .* member list`, ""},
		{"member-corrupt/cp2", "replace-member", `^cp2: [^\n]*assumes that etcd works on cp1, cp3`, ""},
		{"wal-lost/cp1", "restore-database", `checked=passed\ncp1: Confirm that etcd is still not healthy[^\n]*\ncp1: Stop etcd.*snapshot restore /var/lib/etcd/member/snap/db --skip-hash-check`, `/var/backups`},
		{"restored-outside-volume-three/cp?", "use-data-dir", `cp1: Save a snapshot.*cp3: Stop etcd.*cp1: Mount /var/lib/etcd-restored .*cp3: Mount /var/lib/etcd-restored `, `member add`},
		{"restored-outside-volume-three/cp[23]", "", `^: Collect cp1 `, ""},
	} {
		t.Run(c.input, func(t *testing.T) {
			t.Parallel()
			expectAdvice(t, analyzed(t, time.Time{}, glob(t, testdata+"corpus/"+c.input+".tar.zst")...), c.plan, c.want, c.not)
		})
	}
}

// unpacked returns a directory with the content of an archive.
func unpacked(t *testing.T, archive string) string {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "tar", "-C", dir, "-xf", archive).CombinedOutput(); err != nil {
		testenv.Missing(t, "needs tar with zstd: %s", out)
	}
	return dir
}

func replaceIn(t *testing.T, file, old, new string) {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(b), old) {
		t.Fatalf("%s lacks %q (%v)", file, old, err)
	}
	if err := os.WriteFile(file, []byte(strings.Replace(string(b), old, new, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestTheMajorityKeepsRunning(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, os.DirFS(testdata+"incident")); err != nil {
		t.Fatal(err)
	}
	asOf := time.Date(2026, 5, 12, 9, 30, 0, 0, time.UTC)
	const stopsMajority = `cp[23]: Stop|on all nodes`
	expectAdvice(t, analyzed(t, asOf, root), "replace-member", `cp1: Stop.*member remove 2779c8a54c92a398`, stopsMajority)
	expectAdvice(t, analyzed(t, asOf, filepath.Join(root, "nodes/cp1")), "", `^: Collect cp2, cp3 `, stopsMajority)

	// No plan moves a separate write-ahead log. The steps in words keep the majority too.
	replaceIn(t, filepath.Join(root, "nodes/cp1/etc/kubernetes/manifests/etcd.yaml"), "    - --name=", "    - --wal-dir=/var/lib/etcd/member/wal\n    - --name=")
	expectAdvice(t, analyzed(t, asOf, root), "", `If a majority of the original members still has quorum, do not restore`, stopsMajority)
}

// An older snapshot is no substitute for a database that is only missing from the input.
func TestAnUnreadDatabaseIsAskedFor(t *testing.T) {
	root := unpacked(t, testdata+"corpus/wal-lost/cp1.tar.zst")
	if err := os.Remove(filepath.Join(root, "var/lib/etcd/member/snap/db")); err != nil {
		t.Fatal(err)
	}
	r := analyzed(t, time.Time{}, root)
	expectAdvice(t, r, "", `^: Collect the etcd database of cp1 .*coldplane collect`, "")
	if len(r.Verdict.Collect) == 0 || r.Verdict.Collect[0].What != "the etcd database of cp1" {
		t.Errorf("to collect: %+v", r.Verdict.Collect)
	}
}

// startInContainer gives etcd's manifest and its containers a data directory that no volume mounts.
func startInContainer(t *testing.T, root string) {
	t.Helper()
	for _, file := range append(glob(t, root+"/crictl/inspect/*"), root+"/etc/kubernetes/manifests/etcd.yaml") {
		b, err := os.ReadFile(file)
		if err == nil {
			err = os.WriteFile(file, bytes.ReplaceAll(b, []byte("--data-dir=/var/lib/etcd"), []byte("--data-dir=/data")), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// The data of a running etcd is only in its container, and its certificates have expired.
func TestNoPlanEndsTheOnlyCopy(t *testing.T) {
	root := unpacked(t, testdata+"corpus/certificates-expired/cp1.tar.zst")
	expectAdvice(t, analyzed(t, time.Time{}, root), "renew-certificates", `crictl stop`, "")
	startInContainer(t, root)
	expectAdvice(t, analyzed(t, time.Time{}, root), "", `Do not restart etcd`, `crictl stop`)
}

func TestDataOutsideTheVolumeIsNotGivenUpBlindly(t *testing.T) {
	const manifest = "etc/kubernetes/manifests/etcd.yaml"
	node := func(t *testing.T) string {
		root := unpacked(t, testdata+"corpus/untouched-one/cp1.tar.zst")
		if err := os.Remove(filepath.Join(root, "etcd/status.json")); err != nil {
			t.Fatal(err)
		}
		return root
	}
	t.Run("what the container holds is not known", func(t *testing.T) {
		root := node(t)
		startInContainer(t, root)
		expectAdvice(t, analyzed(t, time.Time{}, root), "", `Do not restart etcd`, "")
	})
	t.Run("an emptyDir", func(t *testing.T) {
		root := node(t)
		replaceIn(t, filepath.Join(root, manifest), "hostPath:\n      path: /var/lib/etcd\n      type: DirectoryOrCreate", "emptyDir: {}")
		expectAdvice(t, analyzed(t, time.Time{}, root), "", `Do not restart etcd`, "Collect")
	})
}
