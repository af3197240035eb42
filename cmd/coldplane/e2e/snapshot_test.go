package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
)

func restoreInto(t *testing.T, file, dir string, more ...string) (int, string) {
	t.Helper()
	code, _, errs := command(t, append([]string{"snapshot", "restore", file, "--data-dir", dir, "--name", "cp9",
		"--initial-cluster", "cp9=https://10.0.0.9:2380", "--initial-advertise-peer-urls", "https://10.0.0.9:2380"}, more...)...)
	return code, errs
}

func TestSnapshotRestoreWithWALDir(t *testing.T) {
	file := specFile(t, shopSpec+"trailer\n")
	for _, dirs := range [][2]string{{"a/data", "b/wal"}, {"empty", "wal"}, {"data", "empty"}, {"empty", "empty/log"}} {
		root := t.TempDir()
		if err := os.Mkdir(filepath.Join(root, "empty"), 0o700); err != nil {
			t.Fatal(err)
		}
		data, wal := filepath.Join(root, dirs[0]), filepath.Join(root, dirs[1])
		if code, errs := restoreInto(t, file, data, "--wal-dir", wal, "--initial-memory-map-size", "1048576"); code != exitOK {
			t.Fatalf("%v: exit %d: %s", dirs, code, errs)
		}
		if code, out, errs := command(t, "rescue", data, wal, "--dry-run"); code != exitOK || !strings.Contains(out, "9 certain") {
			t.Errorf("%v: rescue: exit %d: %s%s", dirs, code, out, errs)
		}
		if _, _, errs := command(t, "rescue", file, wal, "--dry-run"); !strings.Contains(errs, "DIR/member/wal") {
			t.Errorf("%v: a log without its data directory: %s", dirs, errs)
		}
	}
}

// The lab starts etcd on the result.
func TestSnapshotRestore(t *testing.T) {
	dir := t.TempDir()
	good, bad := filepath.Join(dir, "good.db"), filepath.Join(dir, "bad.db")
	if err := storetest.Write(good, "member a1 name=cp1 peer=https://10.0.0.1:2380 client=https://10.0.0.1:2379\nobject\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\nend\ntrailer\n"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(bad, []byte(strings.Repeat("no database ", 4096)), 0o600); err != nil {
		t.Fatal(err)
	}
	restore := func(file, to string, more ...string) (int, string) {
		return restoreInto(t, file, filepath.Join(dir, to), more...)
	}
	if code, errs := restore(good, "new", "--bump-revision", "1000", "--mark-compacted"); code != exitOK {
		t.Fatalf("exit %d: %s", code, errs)
	}
	for want, args := range map[string][]string{"shop": {"get", "namespaces"}, "cp9": {"etcd", "members"}} {
		if _, out, errs := command(t, append(args, filepath.Join(dir, "new"))...); !strings.Contains(out, want) {
			t.Errorf("%v lacks %s: %s%s", args, want, out, errs)
		}
	}
	for want, args := range map[string][]string{
		"exists":                {good, "new"},
		"go together":           {good, "other", "--bump-revision", "5"},
		"add --skip-hash-check": {specFile(t, shopSpec), "other"},
		"not empty":             {good, "other", "--wal-dir", filepath.Join(dir, "new")},
		"the database too":      {good, "other", "--wal-dir", filepath.Join(dir, "other")},
		"check the flags":       {good, "other", "--wal-dir", filepath.Join(dir, "other-wal"), "--name", "unlisted"},
		"cannot restore":        {bad, "other", "--skip-hash-check"},
	} {
		if code, errs := restore(args[0], args[1], args[2:]...); code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%v: exit %d: %s", args, code, errs)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "other*")); len(left) > 0 {
		t.Errorf("a failed restore has left %v", left)
	}
}
